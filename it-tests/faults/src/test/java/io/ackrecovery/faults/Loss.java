package io.ackrecovery.faults;

import java.util.Locale;

/** What a drill destroys. */
enum Loss {
    /** Two bookies without the data integrity check; see {@link Disaster}. */
    BOOKIES,
    /** The volume of one bookie with the check. */
    VOLUME,
    /** The volume and the cookie of one bookie without the check. */
    VOLUME_AND_COOKIE,
    /** The volumes of two bookies with the check. */
    TWO_VOLUMES;

    boolean needsRepair() {
        return this == BOOKIES || this == TWO_VOLUMES;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
