package io.ackrecovery.pulsar.transactions;

import org.apache.pulsar.common.policies.data.TransactionCoordinatorStats;

/**
 * What the statistics of a coordinator show about a transaction that a client has used. Pulsar reads them one after the
 * other: the low-water mark, the state, the counter, and the number of transactions.
 */
public final class CoordinatorStats {

    private CoordinatorStats() {}

    /** A coordinator that is closed has no transactions. */
    public static boolean isReady(TransactionCoordinatorStats stats) {
        return "Ready".equals(stats.state);
    }

    /**
     * Whether a ready coordinator does not have this number. False says nothing, because the low-water mark stays below
     * the oldest transaction. True needs a second reading: the coordinator may have closed during this one.
     */
    public static boolean excludes(TransactionCoordinatorStats stats, long number) {
        // Without transactions, the mark is 0. On Pulsar 5, their number alone can be 0 while others begin and end.
        boolean isEmpty = stats.ongoingTxnSize == 0 && stats.lowWaterMark == 0;
        return isEmpty || number <= stats.lowWaterMark || number > stats.leastSigBits;
    }

    /** Whether this is the oldest transaction that the coordinator has. */
    public static boolean isOldest(TransactionCoordinatorStats stats, long number) {
        return !excludes(stats, number) && number == stats.lowWaterMark + 1;
    }

    /**
     * Whether one reading says that the transaction has ended. A number beyond the counter has not: a coordinator that
     * another broker has taken over lacks the newer transactions.
     */
    public static boolean showsEnd(TransactionCoordinatorStats stats, long number) {
        return isReady(stats) && number <= stats.leastSigBits && excludes(stats, number);
    }

    /** Whether two successive readings prove that the transaction has ended. */
    public static boolean provesEnd(
            TransactionCoordinatorStats first, TransactionCoordinatorStats second, long number) {
        return first.recoverStartTime == second.recoverStartTime && showsEnd(first, number) && showsEnd(second, number);
    }
}
