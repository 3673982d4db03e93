package io.ackrecovery.pulsar.guard;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.commons.lang3.ObjectUtils;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * Limits how often the aborts of one transaction redeliver messages. Each sends whole batches again, or all that is
 * unacknowledged, and a client that has not noticed the abort acknowledges those in the same transaction. Thread-safe;
 * takes no other lock while it has its own.
 */
final class Redeliveries {

    /** About 100 kB. A transaction that is forgotten can cause one more redelivery. */
    private static final int MAX_TRANSACTIONS = 1_000;

    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

    private static final class History {
        volatile boolean hasRedelivered;

        /** This and the next two belong to the handle's thread. */
        boolean isPausing;

        boolean isRequested;
        Duration nextPause = FIRST_PAUSE;
    }

    private final GuardedSubscription subscription;

    /** The least recently used first. */
    private final Map<TxnID, History> histories = new LinkedHashMap<>();

    Redeliveries(GuardedSubscription subscription) {
        this.subscription = subscription;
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
        subscription.schedule(history.nextPause, () -> endPause(txn, history));
        history.nextPause = ObjectUtils.min(history.nextPause.multipliedBy(2), MAX_PAUSE);
    }

    private void endPause(TxnID txn, History history) {
        history.isPausing = false;
        if (history.isRequested) {
            abortAgain(txn);
        }
    }

    private synchronized History historyOf(TxnID txn) {
        History known = histories.remove(txn);
        History history = known == null ? new History() : known;
        histories.put(txn, history);
        if (histories.size() > MAX_TRANSACTIONS) {
            histories.remove(histories.keySet().iterator().next());
        }
        return history;
    }
}
