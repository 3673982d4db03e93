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
 * after an expiry. The transaction never ends, and keeps out all others. This moves its acknowledgement there.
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
                ? next.commit(txn, type).thenRun(() -> catchUp(txn))
                : next.commit(txn, type);
    }

    private void catchUp(TxnID txn) {
        Pair<TxnID, Position> held = subscription.cumulativeAck();
        ManagedCursor cursor = subscription.owner().getCursor();
        if (held != null
                && held.getKey().equals(txn)
                && subscription.isBehindCursor(held.getValue())
                && !isReadingCompactedKeys(cursor)) {
            // Only a part of the first batch in a ledger can be left.
            Cursors.delete(cursor, List.of(held.getValue()));
            held.setValue(cursor.getMarkDeletedPosition());
        }
    }

    /**
     * Whether a consumer reads before the mark-delete position, which only the compacted ledger allows. A mark-delete
     * would make it skip the remaining keys, so the commit is left to Pulsar.
     */
    private static boolean isReadingCompactedKeys(ManagedCursor cursor) {
        Position markDelete = cursor.getMarkDeletedPosition();
        return cursor.getReadPosition().compareTo(markDelete) < 0;
    }
}
