package io.ackrecovery.pulsar.guard;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.broker.transaction.buffer.impl.RecentAborts;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;

/**
 * An acknowledgement that the network has delayed opens its aborted transaction again, and its messages stay held. This
 * does not write it. The handle takes it in any case, so the transaction is then aborted once more.
 */
final class LateAck extends AppendGuard {

    private final RecentAborts aborts;

    LateAck(Appends next, GuardedSubscription subscription, RecentAborts aborts) {
        super(next, subscription);
        this.aborts = aborts;
    }

    @Override
    public CompletableFuture<Void> individualAck(TxnID txn, List<MutablePair<Position, Integer>> positions) {
        return acknowledge(txn, () -> next.individualAck(txn, positions));
    }

    @Override
    public CompletableFuture<Void> cumulativeAck(TxnID txn, Position position) {
        return acknowledge(txn, () -> next.cumulativeAck(txn, position));
    }

    /** An abort during the append releases nothing either, because the handle holds the messages only afterwards. */
    private CompletableFuture<Void> acknowledge(TxnID txn, Supplier<CompletableFuture<Void>> append) {
        if (aborts.contains(txn)) {
            subscription.abortAgain(txn);
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> appended = append.get();
        appended.whenComplete((none, failure) -> {
            if (aborts.contains(txn)) {
                subscription.abortAgain(txn);
            }
        });
        return appended;
    }

    /** Remembers the abort first, so that an acknowledgement that completes meanwhile is seen here or above. */
    @Override
    public CompletableFuture<Void> abort(TxnID txn, AckType type) {
        return aborts.add(
                txn,
                () -> type != AckType.Cumulative && txn.equals(subscription.holder())
                        ? repeatRequest()
                        : next.abort(txn, type));
    }
}
