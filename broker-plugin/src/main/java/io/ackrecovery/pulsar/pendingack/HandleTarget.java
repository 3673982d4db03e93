package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.pulsar.checkpoint.TopicPositions;
import io.ackrecovery.store.PendingAckEntry;
import io.ackrecovery.store.PendingAckTarget;
import io.ackrecovery.store.PendingAckTarget.Appended;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.supervisor.policy.Ticker;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadata;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckOp;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.jspecify.annotations.Nullable;

/**
 * Applies replayed records to a broker's pending-ack handle. The handle is not thread-safe, so this runs on the handle's executor. Other
 * handles share that executor, so the work is split into {@link TimeSlices}.
 */
final class HandleTarget implements PendingAckTarget {

    /** Enough to have a committed one among those of open and aborted transactions. */
    private static final int HIGHEST_BATCHES = 1_000;

    private final Ticker ticker;
    private volatile Attached attached;
    private volatile boolean untouched = true;
    private final CumulativeAcks cumulativeAcks =
            new CumulativeAcks(() -> attached.markDelete().get());
    private final HighestPositions highestBatches = new HighestPositions(HIGHEST_BATCHES);

    private TimeSlices last;
    private boolean wasWithdrawn;
    private long ackedLedgerId = TopicPosition.EARLIEST.ledgerId();
    private long ackedEntryId = TopicPosition.EARLIEST.entryId();
    private boolean entryAcknowledges;

    /** Follows the replay on the handle's executor. */
    interface EntryListener {

        /** @param highestAcked by this entry and the earlier ones; null if this entry acknowledges nothing */
        void onApplied(LogPosition entry, int records, @Nullable Position highestAcked);
    }

    private record Attached(
            Consumer<PendingAckMetadataEntry> handle,
            CheckpointReplay checkpoint,
            EntryListener entries,
            Supplier<Position> markDelete,
            Executor executor,
            Supplier<Optional<TopicPosition>> settled,
            Supplier<Optional<Appended>> appended) {}

    HandleTarget(Ticker ticker) {
        this.ticker = ticker;
    }

    /**
     * Must be called before the first batch.
     *
     * @param handle applies one record and must not keep a reference to it
     * @param committed acknowledges whole entries that a checkpoint lists. The handle would take much longer.
     * @param markDelete the current mark-delete position of the subscription
     * @param settled see {@link PendingAckTarget#settled}
     * @param appended see {@link PendingAckTarget#appended}
     */
    void attach(
            Consumer<PendingAckMetadataEntry> handle,
            Consumer<List<Position>> committed,
            EntryListener entries,
            Supplier<Position> markDelete,
            Executor executor,
            Supplier<Optional<TopicPosition>> settled,
            Supplier<Optional<Appended>> appended) {
        attached = new Attached(
                handle, new CheckpointReplay(handle, committed), entries, markDelete, executor, settled, appended);
    }

    /** Whether no record has been applied yet. */
    boolean isUntouched() {
        return untouched;
    }

    @Override
    public CompletionStage<Void> apply(List<PendingAckEntry> entries) {
        Attached to = attached;
        int applied = wasWithdrawn ? last.appliedOf(entries.get(0).position()) : 0;
        last = new TimeSlices(
                entries, applied, record -> applyRecord(record, to), this::endEntry, to.executor(), ticker);
        wasWithdrawn = false;
        return last.start();
    }

    /** If an entry was applied in part, the next batch starts with it and continues after its last applied record. */
    @Override
    public OptionalInt withdraw() {
        OptionalInt applied = last.withdraw();
        wasWithdrawn = applied.isPresent();
        return applied;
    }

    private void applyRecord(PendingAckMetadataEntry record, Attached to) {
        untouched = false;
        boolean cumulative = record.getAckType() == AckType.Cumulative;
        if (record.getPendingAckOp() == PendingAckOp.ACK) {
            for (int i = 0; i < record.getPendingAckMetadatasCount(); i++) {
                PendingAckMetadata position = record.getPendingAckMetadataAt(i);
                updateHighestAcked(position);
                entryAcknowledges = true;
                if (position.getAckSetsCount() > 0) {
                    highestBatches.add(position.getLedgerId(), position.getEntryId());
                }
            }
        }
        if (to.checkpoint().apply(record)) {
            return;
        }
        if (cumulative || record.getPendingAckOp() != PendingAckOp.ACK) {
            cumulativeAcks.replay(record, to.handle());
        }
        if (!cumulative) {
            to.handle().accept(record);
        }
    }

    private void endEntry(LogPosition entry, int records) {
        Position highest = entryAcknowledges ? PositionFactory.create(ackedLedgerId, ackedEntryId) : null;
        entryAcknowledges = false;
        attached.entries().onApplied(entry, records, highest);
    }

    /** Returns the highest entries of which the log acknowledges parts, and forgets them. */
    List<TopicPosition> takeHighestBatches() {
        return highestBatches.take();
    }

    static long[] ackSet(PendingAckMetadata position) {
        long[] ackSet = new long[position.getAckSetsCount()];
        Arrays.setAll(ackSet, position::getAckSetAt);
        return ackSet;
    }

    /** Must be called on the handle's executor after the last record has been applied. */
    void finish() {
        attached.checkpoint().commit();
        cumulativeAcks.finish(attached.handle());
    }

    private void updateHighestAcked(PendingAckMetadata position) {
        long ledgerId = position.getLedgerId();
        long entryId = position.getEntryId();
        if (ledgerId > ackedLedgerId || ledgerId == ackedLedgerId && entryId > ackedEntryId) {
            ackedLedgerId = ledgerId;
            ackedEntryId = entryId;
        }
    }

    /**
     * The highest topic position that the applied records acknowledge; {@link TopicPosition#EARLIEST} if there is none. Not thread-safe: call
     * this only after the replay.
     */
    TopicPosition highestAcked() {
        return new TopicPosition(ackedLedgerId, ackedEntryId);
    }

    @Override
    public Optional<TopicPosition> settled() {
        return attached.settled().get();
    }

    @Override
    public Optional<TopicPosition> markDeleted() {
        return Optional.ofNullable(attached.markDelete().get()).map(TopicPositions::fromPulsar);
    }

    @Override
    public Optional<Appended> appended() {
        return attached.appended().get();
    }
}
