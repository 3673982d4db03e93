package io.ackrecovery.pulsar.guard;

import io.ackrecovery.pulsar.topics.Cursors;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;

/**
 * Since Pulsar 5.0, the commit of a cumulative acknowledgement fails if the mark-delete position is already further, as
 * after an expiry. The transaction never ends, and keeps out all others. This moves its acknowledgement there, or
 * drops it while a consumer reads compacted keys.
 */
final class CommitBehindCursor extends AppendGuard {
    private final Predicate<TxnID> appliesTo;

    CommitBehindCursor(Appends next, GuardedSubscription subscription, Predicate<TxnID> appliesTo) {
        super(next, subscription);
        this.appliesTo = appliesTo;
    }

    @Override
    public CompletableFuture<Void> commit(TxnID txn, AckType type) {
        return type == AckType.Cumulative && appliesTo.test(txn)
                ? next.commit(txn, type).thenCompose(written -> catchUp(txn))
                : next.commit(txn, type);
    }

    private CompletableFuture<Void> catchUp(TxnID txn) {
        Pair<TxnID, Position> held = subscription.cumulativeAck();
        if (held == null || !held.getKey().equals(txn) || !subscription.isBehindCursor(held.getValue())) {
            return CompletableFuture.completedFuture(null);
        }
        ManagedCursor cursor = subscription.owner().getCursor();
        if (!isReadingCompactedKeys(cursor)) {
            // Only a part of the first batch in a ledger can be left.
            Cursors.delete(cursor, List.of(held.getValue()));
            held.setValue(cursor.getMarkDeletedPosition());
        } else if (subscription.failsCommitBehindCursor()
                && held.getValue().compareTo(cursor.getMarkDeletedPosition()) <= 0) {
            // Nothing is left to acknowledge. The handle would throw now, but confirms a repetition.
            subscription.forgetCumulativeAck(txn);
            return repeatRequest();
        }
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Whether a consumer reads before the mark-delete position, which only the compacted ledger allows. A mark-delete
     * would make it skip the remaining keys, and so would the flush after a delete.
     */
    private static boolean isReadingCompactedKeys(ManagedCursor cursor) {
        Position markDelete = cursor.getMarkDeletedPosition();
        return cursor.getReadPosition().compareTo(markDelete) < 0;
    }
}
