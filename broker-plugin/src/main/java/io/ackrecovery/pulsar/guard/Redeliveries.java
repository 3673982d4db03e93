package io.ackrecovery.pulsar.guard;

import io.ackrecovery.pulsar.compat.internal.SweptTable;
import io.ackrecovery.supervisor.policy.Backoff;
import java.time.Duration;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * Limits how often the aborts of one transaction redeliver messages. Each abort sends whole batches again, or all that
 * is unacknowledged, and a client that has not noticed the abort acknowledges those messages in the same transaction.
 * Thread-safe; takes only the lock of {@code RecentAborts} while it has its own.
 */
final class Redeliveries {

    /** About 100 kB. A transaction that is forgotten can cause one more redelivery. */
    private static final int MAX_TRANSACTIONS = 1_000;

    private static final Duration SWEEP_INTERVAL = Duration.ofMinutes(1);

    private static final Backoff PAUSES = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));

    private static final class History {
        volatile boolean hasRedelivered;

        /** This field and the next two belong to the handle's thread. */
        boolean isPausing;

        boolean isRequested;
        int pauses;
    }

    private final GuardedSubscription subscription;

    /** The least recently used first. */
    private final SweptTable<TxnID, History> histories;

    Redeliveries(GuardedSubscription subscription, Predicate<TxnID> isRecentAbort) {
        this.subscription = subscription;
        // Once an abort is forgotten, no acknowledgement counts as late.
        histories = new SweptTable<>(
                this,
                sweep -> subscription.schedule(SWEEP_INTERVAL, sweep),
                rows -> rows.keySet().removeIf(isRecentAbort.negate()));
    }

    /** Call this before the handle applies a stored abort of individual acknowledgements. */
    void beforeAbort(TxnID txn) {
        if (subscription.mayHold(txn)) {
            historyOf(txn).hasRedelivered = true;
        }
    }

    boolean hasRedelivered(TxnID txn) {
        return historyOf(txn).hasRedelivered;
    }

    /** Aborts what the transaction holds, now or after the current pause. Call this on the handle's thread. */
    void abortAgain(TxnID txn) {
        History history = historyOf(txn);
        history.isRequested = history.isPausing;
        if (history.isPausing || !subscription.mayHold(txn)) {
            return;
        }
        subscription.abortAgain(txn);
        history.isPausing = true;
        subscription.schedule(PAUSES.step(++history.pauses), () -> endPause(txn, history));
    }

    private void endPause(TxnID txn, History history) {
        history.isPausing = false;
        if (history.isRequested) {
            abortAgain(txn);
        }
    }

    private synchronized History historyOf(TxnID txn) {
        Map<TxnID, History> rows = histories.rows();
        History known = rows.get(txn);
        History history = known == null ? new History() : known;
        histories.putLast(txn, history);
        if (rows.size() > MAX_TRANSACTIONS) {
            rows.remove(rows.keySet().iterator().next());
        }
        return history;
    }
}
