package io.ackrecovery.pulsar.guard;

import java.util.List;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TransactionSubscription;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.jspecify.annotations.Nullable;

/**
 * A transaction at one moment, as an attempt to end it must see it. The broker refuses to end a transaction that has
 * ended, so such a transaction appears as still ending, with no topic or subscription left to reach.
 */
record TransactionCopy(
        TxnID id,
        TxnStatus actual,
        List<String> producedPartitions,
        List<TransactionSubscription> ackedPartitions,
        long getOpenTimestamp,
        long getTimeoutAt,
        @Nullable String getOwner)
        implements TxnMeta {

    static TransactionCopy of(TxnMeta transaction) {
        if (transaction instanceof TransactionCopy copy) {
            return copy;
        }
        // The status is read first, because participants can join until it changes.
        TxnStatus status = transaction.status();
        return new TransactionCopy(
                transaction.id(),
                status,
                isFinal(status) ? List.of() : transaction.producedPartitions(),
                isFinal(status) ? List.of() : transaction.ackedPartitions(),
                transaction.getOpenTimestamp(),
                transaction.getTimeoutAt(),
                transaction.getOwner());
    }

    static boolean isFinal(TxnStatus status) {
        return status == TxnStatus.COMMITTED || status == TxnStatus.ABORTED;
    }

    @Override
    public TxnStatus status() {
        return switch (actual) {
            case COMMITTED -> TxnStatus.COMMITTING;
            case ABORTED -> TxnStatus.ABORTING;
            default -> actual;
        };
    }

    /** Whether the transaction has this status, or has passed it on the way to its end. */
    boolean hasReached(TxnStatus wanted) {
        return actual == wanted || status() == wanted;
    }

    @Override
    public TxnMeta addProducedPartitions(List<String> partitions) {
        throw new UnsupportedOperationException();
    }

    @Override
    public TxnMeta addAckedPartitions(List<TransactionSubscription> subscriptions) {
        throw new UnsupportedOperationException();
    }

    @Override
    public TxnMeta updateTxnStatus(TxnStatus next, TxnStatus expected) {
        throw new UnsupportedOperationException();
    }
}
