package io.ackrecovery.store.checkpoint;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.checkpoint.LoggedPositions.Part;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.Commit;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.PendingAckState;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.record.TxnId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Shortens the log of a subscription that is in use. Appends what its entries amount to, then deletes them:
 *
 * <ol>
 *   <li>Holds the owner's appends until the earlier ones have been processed, and appends the acknowledgements of the open transactions.
 *   <li>While the owner continues, appends the positions that committed transactions have acknowledged.
 *   <li>When all of that is stored, trims the log up to the last entry before it.
 * </ol>
 *
 * A crash at any point leaves a log whose replay has the same result. The records are ordinary ones, so that every broker can read them.
 * Each has one position: a broker ignores a record if its subscription already knows one of the positions, and how many it knows after a
 * crash is unpredictable.
 *
 * <p>These are the steps of the deprecated {@link Checkpoints}. The static members also apply to those of the plug-in.
 */
@SuppressWarnings("deprecation")
public final class Checkpoint {

    /** Acknowledges and commits the positions of committed transactions. No coordinator has this number. */
    public static final TxnId TRANSACTION = new TxnId(16_383, 0);

    /** About 100 KB. */
    private static final int RECORDS_IN_ENTRY = 5_000;

    /**
     * @param trimmedUpTo the last deleted entry; null if the log was not shortened
     * @param committed the number of committed positions that were written
     * @param open the number of acknowledgements of open transactions that were written
     * @param reason why the log was not shortened; empty if it was
     */
    public record Result(LogPosition trimmedUpTo, long committed, int open, String reason) {

        public boolean shortened() {
            return trimmedUpTo != null;
        }
    }

    /** The approximate number of entries that a checkpoint would leave of a log. */
    public static long entriesLeft(PendingAckState log) {
        return Math.max(1, (log.positions() + RECORDS_IN_ENTRY - 1) / RECORDS_IN_ENTRY);
    }

    private final Checkpoints state;
    private final CheckpointedSubscription log;
    private final AppendGate appends;
    private final Executor worker;
    private final CompletableFuture<Result> ended = new CompletableFuture<>();
    /** The last entry that this checkpoint replaces; null until the earlier appends have been processed. Only for the owner's thread. */
    private LogPosition last;

    private volatile int open;
    private volatile long committed;

    Checkpoint(Checkpoints state, CheckpointedSubscription log, AppendGate appends, Executor worker) {
        this.state = state;
        this.log = log;
        this.appends = appends;
        this.worker = worker;
    }

    /**
     * Call this once, on the owner's thread.
     *
     * @param timer runs a task after a delay, on the owner's thread
     */
    void start(Duration maxHold, BiConsumer<Duration, Runnable> timer) {
        appends.hold(this::writeOpen);
        timer.accept(maxHold, () -> {
            if (last == null) {
                abandon("earlier appends took longer than " + maxHold.toMillis() + " ms");
                appends.release();
            }
        });
    }

    /** Never fails. */
    CompletionStage<Result> ended() {
        return ended;
    }

    /**
     * Keeps the old entries. Called before the owner appends an acknowledgement that repeats a committed one, or is cumulative: a replay
     * needs the old entries to refuse it.
     */
    void abandon(String reason) {
        ended.complete(new Result(null, committed, open, reason));
    }

    private void writeOpen() {
        LogPosition upTo = log.last();
        last = upTo;
        CompletableFuture<?> written;
        try {
            Optional<List<IndividualAck>> records = state.open();
            if (records.isEmpty()) {
                abandon("a cumulative acknowledgement is pending or not stored yet");
            }
            if (ended.isDone()) {
                return;
            }
            open = records.get().size();
            written = CompletableFuture.allOf(inEntries(records.get())
                    .map(entry -> log.append(entry).toCompletableFuture())
                    .toArray(CompletableFuture[]::new));
        } catch (RuntimeException failed) {
            abandon(failed.toString());
            return;
        } finally {
            appends.release();
        }
        written.thenComposeAsync(stored -> writeCommitted(TopicPosition.EARLIEST), worker)
                .thenComposeAsync(stored -> trim(upTo), worker)
                .whenComplete((trimmed, failure) -> {
                    if (failure != null) {
                        abandon(failure.toString());
                    }
                });
    }

    /** At least one entry: the last entry of a log cannot be deleted, and it may be one that acknowledges messages. */
    private static Stream<byte[]> inEntries(List<IndividualAck> records) {
        if (records.isEmpty()) {
            return Stream.of(PendingAckRecordFormat.encode(new Commit(TRANSACTION, AckType.INDIVIDUAL)));
        }
        return IntStream.iterate(0, from -> from < records.size(), from -> from + RECORDS_IN_ENTRY)
                .mapToObj(from -> PendingAckRecordFormat.encodeBatch(
                        List.copyOf(records.subList(from, Math.min(records.size(), from + RECORDS_IN_ENTRY)))));
    }

    private CompletionStage<?> writeCommitted(TopicPosition after) {
        if (ended.isDone()) {
            return ended;
        }
        Part part = state.committed(after, RECORDS_IN_ENTRY);
        CompletionStage<?> written = part.positions().isEmpty()
                ? CompletableFuture.completedFuture(null)
                : log.append(PendingAckRecordFormat.encodeBatch(recordsOf(part.positions())));
        committed += part.positions().size();
        return part.next().isEmpty()
                ? written
                : written.thenComposeAsync(stored -> writeCommitted(part.next().get()), worker);
    }

    private static List<PendingAckRecord> recordsOf(List<AckedPosition> positions) {
        List<PendingAckRecord> records = new ArrayList<>(positions.size() + 1);
        for (AckedPosition position : positions) {
            records.add(new IndividualAck(TRANSACTION, List.of(position)));
        }
        records.add(new Commit(TRANSACTION, AckType.INDIVIDUAL));
        return records;
    }

    private CompletionStage<?> trim(LogPosition upTo) {
        return ended.isDone()
                ? ended
                : log.trim(upTo).thenRun(() -> ended.complete(new Result(upTo, committed, open, "")));
    }
}
