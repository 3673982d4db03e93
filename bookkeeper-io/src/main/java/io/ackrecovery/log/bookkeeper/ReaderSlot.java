package io.ackrecovery.log.bookkeeper;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.ManagedLedgerException.CursorAlreadyClosedException;

/**
 * Keeps the current ledger open between reads, and opens the next ones in advance. Closes a ledger when reading moves
 * on. Thread-safe.
 */
final class ReaderSlot {

    private static final int MAX_REACH = 16;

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
    private final NavigableMap<Long, Opened> next = new TreeMap<>();
    private int reach = 1;
    private boolean closed;

    /**
     * Returns the open reader, or the one that {@link #prepare} is opening; otherwise opens the ledger. If the current
     * reader is still opening, its caller has timed out, since callers make one request after the other. A new one
     * replaces it, and the old one is closed once it is open.
     */
    CompletableFuture<LedgerReader> reader(long ledger, Supplier<CompletableFuture<LedgerReader>> open) {
        Opened previous;
        List<Opened> skipped;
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
            // The cause of an earlier failure may have ended.
            Opened early = next.get(ledger);
            prepared = early != null && !early.reader.isCompletedExceptionally();
            skipped = removeAll(prepared ? next.headMap(ledger) : next);
            current = prepared ? next.remove(ledger) : new Opened(ledger, new CompletableFuture<>());
            reach = prepared ? Math.min(MAX_REACH, reach + 1) : 1;
            reader = current.reader;
        }
        previous.close();
        skipped.forEach(Opened::close);
        if (!prepared) {
            Stages.forward(Stages.call(open), reader);
        }
        return reader;
    }

    /** How many ledgers to open in advance. Grows by one for each that is read, which limits unused opens. */
    synchronized int reach() {
        return reach;
    }

    /** Starts to open a later ledger, unless this was done already. If that fails, {@link #reader} opens it again. */
    void prepare(long ledger, Supplier<CompletableFuture<LedgerReader>> open) {
        Opened opening;
        synchronized (this) {
            if (closed || next.containsKey(ledger) || current.isOf(ledger)) {
                return;
            }
            opening = new Opened(ledger, new CompletableFuture<>());
            next.put(ledger, opening);
        }
        Stages.forward(Stages.call(open), opening.reader);
    }

    /**
     * Closes a reader after a failure. The next read opens the ledger again, with its current metadata. The prepared
     * ones are closed too, because each could fail another attempt for a cause that has ended.
     */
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
        dropPrepared();
    }

    void dropPrepared() {
        List<Opened> skipped;
        synchronized (this) {
            skipped = removeAll(next);
            reach = 1;
        }
        skipped.forEach(Opened::close);
    }

    /** Completes when the open readers are closed. Readers that are still opening are closed once they are open. */
    CompletableFuture<Void> close() {
        List<Supplier<CompletableFuture<Void>>> closing = new ArrayList<>();
        synchronized (this) {
            closed = true;
            removeAll(next).forEach(skipped -> closing.add(skipped::close));
            closing.add(current::close);
            current = Opened.NOTHING;
        }
        return Stages.all(closing);
    }

    private static List<Opened> removeAll(Map<Long, Opened> prepared) {
        List<Opened> removed = List.copyOf(prepared.values());
        prepared.clear();
        return removed;
    }
}
