package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.store.hanging.Decision;
import io.ackrecovery.store.hanging.Fact;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.bookkeeper.mledger.AsyncCallbacks.ReadEntryCallback;
import org.apache.bookkeeper.mledger.Entry;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.ManagedLedgerException.NonRecoverableLedgerException;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * Reads one open log backwards for an end of a transaction. A message or acknowledgement that arrives after that end
 * opens the transaction again, and the marker is then the only record of the decision. Used once.
 */
final class MarkerSearch {

    private static final long MAX_BYTES = 64L << 20;

    /**
     * What the searched entries record.
     *
     * @param isPartial whether entries were left out, because of a limit or a loss
     */
    record Result(Participant log, Set<Fact> facts, boolean isPartial) {

        static Result omitted(Holder holder, TxnID transaction) {
            return new Result(
                    holder.describe("was not searched"), holder.facts(holder.trace(transaction, Set.of())), true);
        }
    }

    private final Calls calls;
    private final Holder holder;
    private final ManagedLedger log;
    private final TxnID transaction;
    private final Set<Decision> markers = ConcurrentHashMap.newKeySet();
    private final AtomicLong bytes = new AtomicLong();
    private final CompletableFuture<Result> result = new CompletableFuture<>();
    private volatile boolean hasLoss;

    private MarkerSearch(Calls calls, Holder holder, ManagedLedger log, TxnID transaction) {
        this.calls = calls;
        this.holder = holder;
        this.log = log;
        this.transaction = transaction;
    }

    /** Fails if an entry that is not lost cannot be read. */
    static CompletableFuture<Result> run(Calls calls, Holder holder, TxnID transaction, int maxEntries) {
        return calls.make(holder::log).thenCompose(log -> {
            MarkerSearch search = new MarkerSearch(calls, holder, log, transaction);
            search.readBack(holder.searchFrom(transaction, log), maxEntries);
            return calls.make(() -> search.result).whenComplete((found, failure) -> search.result.cancel(false));
        });
    }

    private void readBack(Position from, int maxEntries) {
        List<Position> positions = new ArrayList<>();
        Position position = from.getEntryId() < 0 ? log.getPreviousPosition(from) : from;
        for (;
                exists(position) && positions.size() < Math.min(Calls.AT_ONCE, maxEntries);
                position = log.getPreviousPosition(position)) {
            positions.add(position);
        }
        if (positions.isEmpty()
                || markers.contains(Decision.COMMIT)
                || hasLoss
                || bytes.get() > MAX_BYTES
                || result.isDone()) {
            result.complete(new Result(
                    holder.describe("was searched"),
                    holder.facts(holder.trace(transaction, markers)),
                    hasLoss || !positions.isEmpty() || exists(position)));
            return;
        }
        Position next = position;
        Stages.forEach(positions, Calls.AT_ONCE, this::read)
                .thenRunAsync(() -> readBack(next, maxEntries - positions.size()), calls.thread())
                .exceptionally(failure -> {
                    result.completeExceptionally(failure);
                    return null;
                });
    }

    private boolean exists(Position position) {
        return position.getEntryId() >= 0 && log.getLedgersInfo().containsKey(position.getLedgerId());
    }

    private CompletableFuture<Void> read(Position position) {
        CompletableFuture<Void> read = new CompletableFuture<>();
        log.asyncReadEntry(
                position,
                new ReadEntryCallback() {
                    @Override
                    public void readEntryComplete(Entry entry, Object context) {
                        try {
                            bytes.addAndGet(entry.getLength());
                            holder.decisionIn(entry, transaction).ifPresent(markers::add);
                            read.complete(null);
                        } catch (RuntimeException failed) {
                            read.completeExceptionally(failed);
                        } finally {
                            entry.release();
                        }
                    }

                    @Override
                    public void readEntryFailed(ManagedLedgerException failure, Object context) {
                        if (failure instanceof NonRecoverableLedgerException) {
                            hasLoss = true;
                            read.complete(null);
                        } else {
                            read.completeExceptionally(failure);
                        }
                    }
                },
                null);
        return read;
    }
}
