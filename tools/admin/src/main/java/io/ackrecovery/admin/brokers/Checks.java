package io.ackrecovery.admin.brokers;

import io.ackrecovery.admin.recoveries.Caller.Need;

/** What a broker checks of its callers, the weakest first. */
public enum Checks {
    NONE,
    AUTHENTICATION,
    AUTHORIZATION;

    /** Whether a caller that has passed these checks needs no further one in a broker with the other checks. */
    boolean suffice(Checks other, Need need) {
        return compareTo(other) >= 0 || (this == AUTHENTICATION && need != Need.COMMAND);
    }
}
