package io.ackrecovery.log.bookkeeper;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.ManagedLedgerException.CursorAlreadyClosedException;

/**
 * Keeps the current ledger open between reads, and opens the next one in advance. Closes a ledger when reading moves
 * on. Thread-safe.
 */
final class ReaderSlot {

    private record Opened(long ledger, CompletableFuture<LedgerReader> reader) {

        static final Opened NOTHING = new Opened(-1, null);

        boolean isOf(long other) {
            return other == ledger;
        }

        /**
         * Completes when an open reader is closed. Does not wait for a reader that is still opening; it is closed once
         * it is open.
         */
        CompletableFuture<Void> close() {
            CompletableFuture<Void> nothing = CompletableFuture.completedFuture(null);
            if (reader == null) {
                return nothing;
            }
            CompletableFuture<Void> closed = reader.exceptionally(failure -> null)
                    .thenCompose(opened -> opened == null ? CompletableFuture.completedFuture(null) : opened.close());
            return reader.isDone() ? closed : nothing;
        }
    }

    private Opened current = Opened.NOTHING;
    private Opened next = Opened.NOTHING;
    private boolean closed;

    /**
     * Returns the open reader, or the one that {@link #prepare} is opening; otherwise opens the ledger. If the current
     * reader is still opening, its caller has timed out, since callers make one request after the other. A new one
     * replaces it, and the old one is closed once it is open.
     */
    CompletableFuture<LedgerReader> reader(long ledger, Supplier<CompletableFuture<LedgerReader>> open) {
        Opened previous;
        Opened skipped;
        CompletableFuture<LedgerReader> reader;
        boolean prepared;
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedFuture(new CursorAlreadyClosedException("the log is closed"));
            }
            if (current.isOf(ledger) && current.reader.isDone()) {
                return current.reader;
            }
            previous = current;
            prepared = next.isOf(ledger);
            skipped = prepared ? Opened.NOTHING : next;
            current = prepared ? next : new Opened(ledger, new CompletableFuture<>());
            next = Opened.NOTHING;
            reader = current.reader;
        }
        previous.close();
        skipped.close();
        if (!prepared) {
            Stages.forward(Stages.call(open), reader);
        }
        return reader;
    }

    /** Starts to open the next ledger, unless this was done already. {@link #reader} reports a failure. */
    void prepare(long ledger, Supplier<CompletableFuture<LedgerReader>> open) {
        Opened previous;
        Opened opening;
        synchronized (this) {
            if (closed || next.isOf(ledger) || current.isOf(ledger)) {
                return;
            }
            previous = next;
            opening = new Opened(ledger, new CompletableFuture<>());
            next = opening;
        }
        previous.close();
        Stages.forward(Stages.call(open), opening.reader);
    }

    /** Closes a reader after a failure. The next read opens the ledger again, with its current metadata. */
    void discard(CompletableFuture<LedgerReader> failed) {
        Opened discarded;
        synchronized (this) {
            if (current.reader != failed) {
                return;
            }
            discarded = current;
            current = Opened.NOTHING;
        }
        discarded.close();
    }

    /** Completes when the open readers are closed. Readers that are still opening are closed once they are open. */
    CompletableFuture<Void> close() {
        Opened last;
        Opened skipped;
        synchronized (this) {
            closed = true;
            last = current;
            skipped = next;
            current = Opened.NOTHING;
            next = Opened.NOTHING;
        }
        CompletableFuture<Void> skippedClosed = skipped.close();
        return last.close().thenCombine(skippedClosed, (one, other) -> null);
    }
}
