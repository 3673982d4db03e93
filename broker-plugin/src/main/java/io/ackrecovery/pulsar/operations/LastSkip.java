package io.ackrecovery.pulsar.operations;

import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import java.time.Duration;
import java.time.InstantSource;

/** Remembers when this broker has last skipped data. Thread-safe. */
final class LastSkip implements RecoveryObserver {

    private final InstantSource clock;
    private volatile long skippedAt = Long.MIN_VALUE;

    LastSkip(InstantSource clock) {
        this.clock = clock;
    }

    @Override
    public void skipped(String id, Gap gap) {
        skippedAt = clock.millis();
    }

    /** The transactions of a log show only after its replay, which can end long after the skip. */
    @Override
    public void ended(String id, Outcome outcome, int attempts, Duration took) {
        if (outcome instanceof Outcome.Partial partial && !partial.gaps().isEmpty()) {
            skippedAt = clock.millis();
        }
    }

    /** In milliseconds since 1970. */
    long at() {
        return skippedAt;
    }
}
