package io.ackrecovery.operations.advice;

import io.ackrecovery.log.LogClosed;
import io.ackrecovery.log.LogCorrupted;
import io.ackrecovery.log.LogFenced;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.MalformedEntry;
import io.ackrecovery.log.ObjectMissing;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;

/** The failures of a recovery that need different {@link Advice}. Brokers exchange these names as JSON. */
public enum Problem {
    LOST,
    DAMAGED,
    MALFORMED,
    REFUSED,
    UNAVAILABLE,
    SNAPSHOT_UNAVAILABLE,
    /** The log was fenced or closed. */
    MOVED,
    /** An exception that nothing has classified. */
    OTHER;

    /** Never {@link #SNAPSHOT_UNAVAILABLE}, which only the status of a recovery shows. */
    public static Problem of(Throwable cause) {
        if (cause instanceof MalformedEntry) {
            return MALFORMED;
        }
        if (cause instanceof ObjectMissing) {
            return UNAVAILABLE;
        }
        if (cause instanceof LogLoss) {
            return cause instanceof LogCorrupted ? DAMAGED : LOST;
        }
        if (cause instanceof LogRefused refused) {
            return refused.isUnexpected() ? OTHER : REFUSED;
        }
        if (cause instanceof LogFenced || cause instanceof LogClosed) {
            return MOVED;
        }
        return cause instanceof LogUnavailable || cause instanceof AttemptGivenUp ? UNAVAILABLE : OTHER;
    }
}
