package io.ackrecovery.pulsar.logs;

import io.ackrecovery.log.bookkeeper.LogParts;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.AsyncCallbacks.CloseCallback;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.ManagedLedgerException.BadVersionException;
import org.apache.bookkeeper.mledger.ManagedLedgerException.ManagedLedgerFencedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a log. Pulsar's own store gives up at the first step that fails, and waits without a limit.
 *
 * @param timeout for each step
 */
public record LogCloser(LogParts parts, OwnerCalls calls, Duration timeout) {

    private static final Logger LOG = LoggerFactory.getLogger(LogCloser.class);

    /** Closes the cursor, the managed ledger and the writer in this order. Never fails. */
    public CompletableFuture<Void> close(Supplier<CompletableFuture<Void>> closeWriter) {
        parts.early().close();
        return step("cursor", this::closeCursor)
                .thenCompose(none -> step(
                        "managed ledger",
                        () -> closing(callback -> parts.managedLedger().asyncClose(callback, null))))
                .thenCompose(none -> step("writer", closeWriter));
    }

    /**
     * Closing fails if the cursor is switching to a new ledger, so it is retried once. The mark-delete position is
     * already durable then.
     */
    private CompletableFuture<Void> closeCursor() {
        Supplier<CompletableFuture<Void>> close =
                () -> closing(callback -> parts.cursor().asyncClose(callback, null));
        return close.get()
                .exceptionallyCompose(failure -> Causes.unwrap(failure) instanceof BadVersionException
                        ? calls.within(timeout, close)
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Void> step(String what, Supplier<CompletableFuture<Void>> call) {

        return calls.within(timeout, call).exceptionally(failure -> {
            LOG.warn(
                    "Failed to close the {} of log {}: {}",
                    what,
                    parts.managedLedger().getName(),
                    Causes.text(failure));
            return null;
        });
    }

    private static CompletableFuture<Void> closing(Consumer<CloseCallback> call) {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        call.accept(new CloseCallback() {
            @Override
            public void closeComplete(Object context) {
                closed.complete(null);
            }

            @Override
            public void closeFailed(ManagedLedgerException failure, Object context) {
                if (failure instanceof ManagedLedgerFencedException) {
                    // Another owner has the log: there is nothing left to close.
                    closed.complete(null);
                } else {
                    closed.completeExceptionally(failure);
                }
            }
        });
        return closed;
    }
}
