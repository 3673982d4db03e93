package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.pulsar.transactions.TxnIds;
import io.ackrecovery.store.PendingAckEntry;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.policy.Ticker;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckOp;

/**
 * Applies the records of one batch on a shared executor, and yields to its other tasks after 2 ms, or after one record if that takes longer.
 * Between two slices the rest of the batch can be withdrawn.
 */
final class TimeSlices {

    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private enum State {
        QUEUED,
        WORKING,
        DONE,
        WITHDRAWN
    }

    private final Consumer<PendingAckMetadataEntry> handler;
    private final ObjIntConsumer<LogPosition> onEntry;
    private final Executor executor;
    private final Ticker ticker;
    private final CompletableFuture<Void> applied = new CompletableFuture<>();
    private final AtomicReference<State> state = new AtomicReference<>(State.QUEUED);

    /** This and the fields below are written by the running slice, and read by others only after {@link #state} has changed. */
    private int parsed;

    private List<PendingAckEntry> entries;
    private EntryParser entry = new EntryParser();
    private LogPosition position;
    private int count;
    private int done;
    private int skip;

    /**
     * @param skip the number of records of the first entry that an earlier batch has applied
     * @param onEntry receives each entry with its number of records, after the last of them
     */
    TimeSlices(
            List<PendingAckEntry> entries,
            int skip,
            Consumer<PendingAckMetadataEntry> handler,
            ObjIntConsumer<LogPosition> onEntry,
            Executor executor,
            Ticker ticker) {
        this.entries = entries;
        this.skip = skip;
        position = entries.get(0).position();
        this.handler = handler;
        this.onEntry = onEntry;
        this.executor = executor;
        this.ticker = ticker;
    }

    /** Completes when all records are applied. */
    CompletableFuture<Void> start() {
        submit();
        return applied;
    }

    /** See {@link io.ackrecovery.store.PendingAckTarget#withdraw}. */
    OptionalInt withdraw() {
        if (state.compareAndSet(State.QUEUED, State.WITHDRAWN) || state.get() == State.DONE) {
            release();
            return OptionalInt.of(done == count ? parsed : parsed - 1);
        }
        return OptionalInt.empty();
    }

    /** After a withdrawal: how many records of the next entry are applied. None if a skip has left out the partial one. */
    int appliedOf(LogPosition next) {
        if (!next.equals(position)) {
            return 0;
        }
        return parsed == 0 ? skip : done == count ? 0 : done;
    }

    private void submit() {
        try {
            executor.execute(this::work);
        } catch (Throwable refused) {
            release();
            applied.completeExceptionally(refused);
        }
    }

    private void work() {
        if (!state.compareAndSet(State.QUEUED, State.WORKING)) {
            return;
        }
        long start = ticker.nanos();
        Set<TxnId> committed = new HashSet<>();
        try {
            while (hasNext()) {
                if (followsItsCommit(entry.record(done), committed)) {
                    endSlice();
                    return;
                }
                handler.accept(entry.record(done++));
                if (done == count) {
                    onEntry.accept(position, count);
                }
                if (ticker.nanos() - start >= SLICE_NANOS && hasNext()) {
                    endSlice();
                    return;
                }
            }
            release();
            state.set(State.DONE);
            applied.complete(null);
        } catch (Throwable thrown) {
            release();
            applied.completeExceptionally(thrown);
        }
    }

    /** The target keeps its last batch for as long as the subscription is loaded. */
    private void release() {
        entries = List.of();
        entry = new EntryParser();
    }

    private void endSlice() {
        state.set(State.QUEUED);
        submit();
    }

    /**
     * Pulsar 5.0.2 forgets a committed transaction in a later task. A late acknowledgement must wait for that task, or
     * the handle would hold its messages without a transaction that can end.
     *
     * @param committed the transactions that this slice has committed; a commit is added
     */
    private static boolean followsItsCommit(PendingAckMetadataEntry record, Set<TxnId> committed) {
        TxnId transaction = TxnIds.of(record);
        if (record.getPendingAckOp() == PendingAckOp.COMMIT) {
            committed.add(transaction);
        }
        return record.getPendingAckOp() == PendingAckOp.ACK && committed.contains(transaction);
    }

    private boolean hasNext() throws MalformedRecord {
        while (done == count && parsed < entries.size()) {
            position = entries.get(parsed).position();
            entry.parse(entries.get(parsed++).payload());
            count = entry.count();
            done = skip;
            skip = 0;
        }
        return done < count;
    }
}
