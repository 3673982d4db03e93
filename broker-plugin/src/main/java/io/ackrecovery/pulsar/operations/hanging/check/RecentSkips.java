package io.ackrecovery.pulsar.operations.hanging.check;

import io.ackrecovery.pulsar.operations.hanging.access.Coordinators;
import io.ackrecovery.pulsar.operations.hanging.access.HangingSettings;
import io.ackrecovery.store.hanging.Fact;
import io.ackrecovery.store.internal.TransactionCounter;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;

/** Knows whether this broker has skipped data so recently that periodic checks may not show it yet. Thread-safe. */
public final class RecentSkips implements RecoveryObserver {

    /** A check sees a transaction, asks after the longest pause between queries, and confirms the answer. */
    private static final int INTERVALS = TrackedTransaction.MAX_INTERVALS + 3;

    private final InstantSource clock;
    private volatile long skippedAt = Long.MIN_VALUE;

    public RecentSkips(InstantSource clock) {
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

    /**
     * A coordinator can drop a lost last ledger without a gap. Only its counter shows that, and not when it happened,
     * so each load of such a coordinator counts.
     */
    public boolean any(HangingSettings settings, Collection<Coordinators.Local> coordinators) {
        long since = clock.millis()
                - settings.minAge()
                        .plus(settings.interval().multipliedBy(INTERVALS))
                        .toMillis();
        return skippedAt >= since
                || coordinators.stream()
                        .map(Coordinators.Local::stats)
                        .anyMatch(stats -> stats.recoverEndTime >= since
                                && new TransactionCounter(stats.leastSigBits).whyAbsent(0) == Fact.ERASED);
    }
}
