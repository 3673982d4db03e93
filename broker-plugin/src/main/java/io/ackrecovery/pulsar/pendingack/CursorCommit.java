package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.topics.Cursors;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.bookkeeper.mledger.AsyncCallbacks.DeleteCallback;
import org.apache.bookkeeper.mledger.AsyncCallbacks.MarkDeleteCallback;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * Persists a commit in the subscription's cursor, where no log can record it. The handle also acknowledges the messages,
 * but answers the coordinator before that is durable. Call it on the handle's thread.
 */
record CursorCommit(PendingAckHandleImpl handle, ManagedCursor cursor) {

    /**
     * A cursor forgets the acknowledged parts of a batch at an unload, and Pulsar relies on the log to restore them. So
     * the cursor's position gets a property that names the transaction. A seek clears it, as it undoes the commit.
     */
    CompletableFuture<Void> individual(TxnID txn) {
        List<Position> held = new HeldTransactions(handle).individual().getOrDefault(txn, List.of());
        if (held.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> deleted = persist(done -> cursor.asyncDelete(held, done, null));
        if (held.stream().allMatch(cursor::isMessageDeleted)) {
            return deleted;
        }
        cursor.putProperty(property(txn), 1L);
        return CompletableFuture.allOf(deleted, markDelete(cursor.getMarkDeletedPosition()));
    }

    /** Whether the transaction has committed parts of batches, which its replay must restore. Any thread may ask. */
    boolean hasParts(TxnID committed) {
        return cursor.getProperties().containsKey(property(committed));
    }

    private static String property(TxnID txn) {
        return "ackRecoveryCommitted-" + txn.getMostSigBits() + "-" + txn.getLeastSigBits();
    }

    /** The handle asks for this only if the transaction holds its cumulative acknowledgement. */
    CompletableFuture<Void> cumulative() {
        Pair<TxnID, Position> held = StockInternals.cumulativeAck(handle);
        if (held == null) {
            return CompletableFuture.completedFuture(null);
        }
        catchUp(held);
        return markDelete(held.getValue()).thenRun(() -> catchUp(held));
    }

    private CompletableFuture<Void> markDelete(Position position) {
        return persist(done -> cursor.asyncMarkDelete(position, cursor.getProperties(), done, null));
    }

    /** A mark-delete behind the cursor fails, and since Pulsar 5.0 the commit then fails too. */
    private void catchUp(Pair<TxnID, Position> held) {
        Position markDelete = cursor.getMarkDeletedPosition();
        if (Cursors.markDeleteOf(cursor, held.getValue()).compareTo(markDelete) < 0) {
            held.setValue(markDelete);
        }
    }

    /**
     * Mark-delete persistence is rate-limited: above the limit, the cursor reports success without a write. The limit
     * comes from the topic's configuration, because the cursor's getter throws if there is none.
     */
    private CompletableFuture<Void> persist(Consumer<Persisted> acknowledge) {
        Persisted persisted = new Persisted(new CompletableFuture<>());
        cursor.setThrottleMarkDelete(0);
        try {
            acknowledge.accept(persisted);
        } finally {
            cursor.setThrottleMarkDelete(cursor.getManagedLedger().getConfig().getThrottleMarkDelete());
        }
        return persisted.result();
    }

    private record Persisted(CompletableFuture<Void> result) implements DeleteCallback, MarkDeleteCallback {
        @Override
        public void deleteComplete(Object context) {
            result.complete(null);
        }

        @Override
        public void deleteFailed(ManagedLedgerException failure, Object context) {
            result.completeExceptionally(failure);
        }

        @Override
        public void markDeleteComplete(Object context) {
            deleteComplete(context);
        }

        @Override
        public void markDeleteFailed(ManagedLedgerException failure, Object context) {
            deleteFailed(failure, context);
        }
    }
}
