package io.ackrecovery.pulsar.operations.hanging.check;

import io.ackrecovery.pulsar.operations.hanging.access.Coordinators;
import io.ackrecovery.pulsar.runtime.HangingSettings;
import io.ackrecovery.store.internal.TransactionCounter;
import java.time.InstantSource;
import java.util.Collection;
import java.util.function.LongSupplier;

/** Knows whether this broker has skipped data so recently that periodic checks may not show it yet. Thread-safe. */
public record RecentSkips(InstantSource clock, LongSupplier skippedAt) {

    /** A check sees a transaction, asks after the longest pause between queries, and confirms the answer. */
    private static final int INTERVALS = TrackedTransaction.MAX_INTERVALS + 3;

    /**
     * A coordinator can drop a lost last ledger without a gap. Only its counter shows that, and not when it happened,
     * so each load of such a coordinator counts.
     */
    public boolean any(HangingSettings settings, Collection<Coordinators.Local> coordinators) {
        long now = clock.millis();
        long recent = settings.minAge()
                .plus(settings.interval().multipliedBy(INTERVALS))
                .toMillis();
        return skippedAt.getAsLong() >= now - recent
                || coordinators.stream()
                        .anyMatch(each -> each.millisSinceLoad(now) <= recent
                                && new TransactionCounter(each.stats().leastSigBits).hasSkippedSince(0));
    }
}
