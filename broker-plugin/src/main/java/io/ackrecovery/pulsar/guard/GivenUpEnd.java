package io.ackrecovery.pulsar.guard;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;

/**
 * The broker retries the end of a transaction only after some failures. If a topic needs too long to load, or the log
 * cannot be written at a timeout, the transaction stays until the coordinator is loaded again. This finds such
 * transactions, so that the coordinator ends them again.
 */
public final class GivenUpEnd {

    /** Since the last check. The broker reads a transaction each time it tries to end it. */
    private final Set<TxnID> read = ConcurrentHashMap.newKeySet();

    /** The transactions that are ending, with the number of checks that found no attempt. */
    private Map<TxnID, Integer> missed = Map.of();

    private long lastCheck;

    /** Thread-safe. */
    public void onRead(TxnID transaction) {
        read.add(transaction);
    }

    /**
     * Returns each transaction at the 1st, 2nd, 4th, 8th, ... check that finds no attempt to end it. Not thread-safe.
     *
     * @param now milliseconds since 1970
     * @param inDoubt the transactions that must stay open after their timeout
     */
    public List<TxnMeta> check(List<TxnMeta> unfinished, long now, Predicate<TxnID> inDoubt) {
        Map<TxnID, Integer> ending = new HashMap<>();
        List<TxnMeta> due = new ArrayList<>();
        for (TxnMeta transaction : unfinished) {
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

    /** At the last check, so that the broker has had time to abort it. {@code getTimeoutAt} is a duration. */
    private boolean hadTimedOut(TxnMeta transaction) {
        return lastCheck - transaction.getOpenTimestamp() > transaction.getTimeoutAt();
    }
}
