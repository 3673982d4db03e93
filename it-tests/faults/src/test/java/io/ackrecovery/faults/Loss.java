package io.ackrecovery.faults;

import java.util.Locale;

/** What a drill destroys. */
enum Loss {
    /** Two bookies; see {@link Disaster}. */
    BOOKIES,
    /** The volume of one bookie with the shipped Helm values. */
    VOLUME,
    /** The volume and the cookie of one bookie. */
    VOLUME_AND_COOKIE,
    /** The volumes of two bookies. */
    TWO_VOLUMES,
    /** The volumes of two bookies with BookKeeper's data integrity check. */
    TWO_CHECKED_VOLUMES;

    boolean needsRepair() {
        return this != VOLUME && this != VOLUME_AND_COOKIE;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
