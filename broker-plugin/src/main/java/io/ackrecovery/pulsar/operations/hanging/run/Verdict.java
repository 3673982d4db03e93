package io.ackrecovery.pulsar.operations.hanging.run;

import io.ackrecovery.store.internal.Decision;
import java.util.Optional;

/**
 * What a command has done with one transaction, or would do.
 *
 * @param end the one that was asked for, or that the evidence proves
 */
record Verdict(State state, Optional<Decision> end, String message) {

    /** openapi.json explains them. */
    enum State {
        OPEN,
        UNDECIDED,
        COORDINATOR_UNLOADED,
        NOT_OPEN,
        OBSTRUCTED,
        REFUSED,
        ENDED,
        ENDED_IN_PART,
        FAILED;

        boolean isFailure() {
            return this == OBSTRUCTED || this == REFUSED || this == ENDED_IN_PART || this == FAILED;
        }

        boolean hasEnded() {
            return this == ENDED || this == ENDED_IN_PART;
        }
    }

    static Verdict of(State state, String message) {
        return new Verdict(state, Optional.empty(), message);
    }
}
