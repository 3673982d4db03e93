package io.ackrecovery.log.bookkeeper;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.AsyncCallbacks.CloseCallback;
import org.apache.bookkeeper.mledger.AsyncCallbacks.MarkDeleteCallback;
import org.apache.bookkeeper.mledger.AsyncCallbacks.OpenCursorCallback;
import org.apache.bookkeeper.mledger.AsyncCallbacks.OpenLedgerCallback;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.ManagedLedgerFactory;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;

/** Adapts the callback methods of the managed ledger to futures. These methods may also throw. */
final class Callbacks {

    private Callbacks() {}

    static CompletableFuture<ManagedLedger> open(
            ManagedLedgerFactory factory,
            String name,
            ManagedLedgerConfig config,
            Supplier<CompletableFuture<Boolean>> isOwned) {
        CompletableFuture<ManagedLedger> answer = new CompletableFuture<>();
        OpenLedgerCallback callback = new OpenLedgerCallback() {
            @Override
            public void openLedgerComplete(ManagedLedger ledger, Object ctx) {
                answer.complete(ledger);
            }

            @Override
            public void openLedgerFailed(ManagedLedgerException exception, Object ctx) {
                answer.completeExceptionally(exception);
            }
        };
        factory.asyncOpen(name, config, callback, isOwned, null);
        return answer;
    }

    static CompletableFuture<ManagedCursor> openCursor(ManagedLedger managedLedger, String name) {
        CompletableFuture<ManagedCursor> answer = new CompletableFuture<>();
        OpenCursorCallback callback = new OpenCursorCallback() {
            @Override
            public void openCursorComplete(ManagedCursor cursor, Object ctx) {
                answer.complete(cursor);
            }

            @Override
            public void openCursorFailed(ManagedLedgerException exception, Object ctx) {
                answer.completeExceptionally(exception);
            }
        };
        managedLedger.asyncOpenCursor(name, InitialPosition.Earliest, callback, null);
        return answer;
    }

    static CompletableFuture<Void> markDelete(ManagedCursor cursor, Position upTo) {
        Done done = new Done();
        cursor.asyncMarkDelete(upTo, done, null);
        return done;
    }

    static CompletableFuture<Void> close(ManagedCursor cursor) {
        Done done = new Done();
        cursor.asyncClose(done, null);
        return done;
    }

    static CompletableFuture<Void> close(ManagedLedger managedLedger) {
        Done done = new Done();
        managedLedger.asyncClose(done, null);
        return done;
    }

    /** For calls without a result. */
    private static final class Done extends CompletableFuture<Void> implements MarkDeleteCallback, CloseCallback {

        @Override
        public void markDeleteComplete(Object ctx) {
            complete(null);
        }

        @Override
        public void markDeleteFailed(ManagedLedgerException exception, Object ctx) {
            completeExceptionally(exception);
        }

        @Override
        public void closeComplete(Object ctx) {
            complete(null);
        }

        @Override
        public void closeFailed(ManagedLedgerException exception, Object ctx) {
            completeExceptionally(exception);
        }
    }
}
