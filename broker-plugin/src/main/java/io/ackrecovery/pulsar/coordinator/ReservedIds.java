package io.ackrecovery.pulsar.coordinator;

import io.ackrecovery.store.CoordinatorTransactions.LastGap;
import io.ackrecovery.store.internal.KeptIds;
import io.ackrecovery.store.internal.TransactionCounter;
import java.util.Optional;

/**
 * Where a coordinator's counter continues after a replay, and which earlier numbers its participants keep open.
 *
 * @param counter above every number that lost records, another Pulsar cluster or an operator's decision may have used
 */
record ReservedIds(TransactionCounter counter, KeptIds kept) {

    /** Passes the numbers that skipped records may have used. */
    ReservedIds afterSkip() {
        return new ReservedIds(new TransactionCounter(counter.last() + TransactionCounter.NUMBERS_OF_A_GAP), kept);
    }

    ReservedIds keeping(Optional<LastGap> gap) {
        return gap.map(last -> new ReservedIds(
                        counter, kept.withGap(last.end(), last.highestId().orElse(counter.last()))))
                .orElse(this);
    }

    /**
     * Jumps if an operator has ended an id before this coordinator existed, or an earlier jump has not reached the log.
     *
     * @param arbitrary see {@link TransactionCounter#beyond}
     */
    ReservedIds beyond(long highestDecided, long arbitrary) {
        long taken = Math.max(highestDecided, kept.highest());
        return counter.hasPassed(taken)
                ? this
                : counter.beyond(taken, arbitrary)
                        .map(moved -> new ReservedIds(moved, kept.withJump(counter, moved)))
                        .orElse(this);
    }
}
