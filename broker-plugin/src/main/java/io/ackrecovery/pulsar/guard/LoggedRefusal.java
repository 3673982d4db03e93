package io.ackrecovery.pulsar.guard;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.jspecify.annotations.Nullable;

/**
 * The handle writes a cumulative acknowledgement before it checks it. A replay with another cursor position can accept
 * a refused one, and keep out the real holder. This does not write one that the handle refuses in the same task.
 */
final class LoggedRefusal extends AppendGuard {

    /**
     * The last holder whose end was requested. That holder may be gone at any moment. Belongs to the handle's thread.
     */
    private @Nullable TxnID ending;

    /** Counts the cumulative aborts in progress, whose transactions may still become the holder. Same thread. */
    private final Map<TxnID, Integer> aborting = new HashMap<>();

    LoggedRefusal(Appends next, GuardedSubscription subscription) {
        super(next, subscription);
    }

    @Override
    public CompletableFuture<Void> cumulativeAck(TxnID txn, Position position) {
        TxnID holder = subscription.holder();
        boolean isRefused = position.compareTo(subscription.owner().getCursor().getMarkDeletedPosition()) <= 0
                || (holder != null && !holder.equals(txn) && !holder.equals(ending) && !aborting.containsKey(holder));
        return isRefused ? CompletableFuture.completedFuture(null) : next.cumulativeAck(txn, position);
    }

    @Override
    public CompletableFuture<Void> commit(TxnID txn, AckType type) {
        onEnd(txn);
        return next.commit(txn, type);
    }

    @Override
    public CompletableFuture<Void> abort(TxnID txn, AckType type) {
        onEnd(txn);
        CompletableFuture<Void> appended = next.abort(txn, type);
        if (type == AckType.Cumulative) {
            aborting.merge(txn, 1, Integer::sum);
            appended.whenCompleteAsync((none, failure) -> afterAbort(txn), subscription.thread());
        }
        return appended;
    }

    /** The handle's callback may not have run yet. */
    private void afterAbort(TxnID txn) {
        onEnd(txn);
        aborting.computeIfPresent(txn, (same, count) -> count == 1 ? null : count - 1);
    }

    private void onEnd(TxnID txn) {
        if (txn.equals(subscription.holder())) {
            ending = txn;
        }
    }
}
