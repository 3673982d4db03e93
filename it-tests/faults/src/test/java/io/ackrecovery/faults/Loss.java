package io.ackrecovery.faults;

import java.util.Locale;

/** What a drill destroys. */
enum Loss {
    /** Two bookies; see {@link Disaster}. */
    BOOKIES,
    /** The volume of one bookie, which returns by the manual's steps. */
    VOLUME,
    /** The volume and the cookie of one bookie. */
    VOLUME_AND_COOKIE,
    /** The volumes of two bookies. */
    TWO_VOLUMES,
    /** The volumes of two bookies with BookKeeper's data integrity check. */
    TWO_CHECKED_VOLUMES,
    /** The volumes of all bookies, one after the other. */
    ALL_IN_TURN,
    /** The control of {@link #ALL_IN_TURN}, with steps that lose messages. */
    ALL_WITHOUT_RESTART;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
