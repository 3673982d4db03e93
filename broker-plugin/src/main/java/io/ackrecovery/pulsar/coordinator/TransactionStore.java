package io.ackrecovery.pulsar.coordinator;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.TransactionTimeoutTracker;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionLogImpl;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionSequenceIdGenerator;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;

/**
 * Pulsar's own store of a coordinator's transactions, which also knows those that the broker has stopped ending. The broker retries only after some
 * failures. Otherwise, for example if a topic needs too long to load or the log cannot be written at a timeout, the transaction stays until the
 * coordinator is loaded again, and its cumulative acknowledgement keeps the subscription from accepting another.
 */
class TransactionStore extends MLTransactionMetadataStore {

    /** Since the last check. The broker reads a transaction each time it tries to end it. */
    private final Set<TxnID> read = ConcurrentHashMap.newKeySet();

    /** The transactions that are ending, with the number of checks that found no attempt. */
    private Map<TxnID, Integer> missed = Map.of();

    private long lastCheck;

    TransactionStore(
            TransactionCoordinatorID id,
            MLTransactionLogImpl log,
            TransactionTimeoutTracker timeouts,
            MLTransactionSequenceIdGenerator ids,
            long maxActive) {
        super(id, log, timeouts, ids, maxActive);
    }

    @Override
    public CompletableFuture<TxnMeta> getTxnMeta(TxnID transaction) {
        read.add(transaction);
        return super.getTxnMeta(transaction);
    }

    /** The transactions that have not ended. */
    List<TxnMeta> unfinished() {
        long any = -1;
        return getSlowTransactions(any);
    }

    /**
     * Checks which transactions the broker has stopped ending. Returns each at the 1st, 2nd, 4th, 8th, ... check that finds no attempt. Not thread-safe.
     *
     * @param now milliseconds since 1970
     * @param inDoubt the transactions that must stay open after their timeout
     */
    List<TxnMeta> givenUp(long now, Predicate<TxnID> inDoubt) {
        Map<TxnID, Integer> ending = new HashMap<>();
        List<TxnMeta> due = new ArrayList<>();
        for (TxnMeta transaction : unfinished()) {
            TxnStatus status = transaction.status();
            if (status == TxnStatus.COMMITTING
                    || status == TxnStatus.ABORTING
                    || status == TxnStatus.OPEN && hadTimedOut(transaction) && !inDoubt.test(transaction.id())) {
                boolean tried = read.contains(transaction.id());
                int checks = missed.getOrDefault(transaction.id(), 0) + (tried ? 0 : 1);
                ending.put(transaction.id(), checks);
                if (!tried && Integer.bitCount(checks) == 1) {
                    due.add(transaction);
                }
            }
        }
        missed = ending;
        lastCheck = now;
        read.clear();
        return due;
    }

    /** Already at the last check, so that the broker has had time to abort it. Despite its name, {@code getTimeoutAt} is a duration. */
    private boolean hadTimedOut(TxnMeta transaction) {
        return lastCheck - transaction.getOpenTimestamp() > transaction.getTimeoutAt();
    }
}
