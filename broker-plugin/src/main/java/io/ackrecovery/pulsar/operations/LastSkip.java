package io.ackrecovery.pulsar.operations;

import io.ackrecovery.pulsar.runtime.Clocks;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import java.time.Duration;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/** Remembers when this broker has last skipped data. Thread-safe. */
final class LastSkip implements RecoveryObserver {

    private final Clocks clocks;
    private volatile Clocks.@Nullable Moment skipped;

    LastSkip(InstantSource clock) {
        clocks = Clocks.of(clock);
    }

    @Override
    public void skipped(String id, Gap gap) {
        skipped = clocks.now();
    }

    /** The transactions of a log show only after its replay, which can end long after the skip. */
    @Override
    public void ended(String id, Outcome outcome, int attempts, Duration took) {
        if (outcome instanceof Outcome.Partial partial && !partial.gaps().isEmpty()) {
            skipped = clocks.now();
        }
    }

    /** In milliseconds since 1970. */
    long at() {
        Clocks.Moment last = skipped;
        return last == null ? Long.MIN_VALUE : clocks.wallOf(last);
    }
}
