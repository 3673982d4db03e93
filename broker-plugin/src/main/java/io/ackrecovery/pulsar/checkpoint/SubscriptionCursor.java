package io.ackrecovery.pulsar.checkpoint;

import com.google.common.collect.Range;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.CumulativeAck;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import io.ackrecovery.store.record.TopicPosition;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.impl.ManagedCursorImpl;
import org.apache.commons.lang3.ObjectUtils;

/**
 * The cursor of a subscription, in the terms of its pending-ack log. This only reads: even a mark-delete at the current
 * position moves the read position out of a compacted ledger, and races with a seek. Thread-safe.
 */
record SubscriptionCursor(ManagedCursor cursor) {
    /** See {@link #progress}. */
    static final int NOTHING = -1;

    static final int WHOLE_ENTRY = Integer.MAX_VALUE;

    /** A state of the cursor. */
    interface Acknowledged {
        Optional<AckedPosition> of(TopicPosition entry);
    }

    TopicPosition markDelete() {
        return TopicPositions.fromPulsar(cursor.getMarkDeletedPosition());
    }

    /** The mark-delete position in the cursor ledger. After a seek, Pulsar 4.2 has none, or the one from before. */
    TopicPosition persisted() {
        Position persisted = cursor.getPersistentMarkDeletedPosition();
        return persisted == null || persisted.compareTo(cursor.getMarkDeletedPosition()) > 0
                ? TopicPosition.EARLIEST
                : TopicPositions.fromPulsar(persisted);
    }

    TopicPosition topicEnd() {
        return TopicPositions.fromPulsar(cursor.getManagedLedger().getLastConfirmedEntry());
    }

    /** The highest entry that is acknowledged completely. */
    TopicPosition highestAcknowledged() {
        Range<Position> last = cursor.getLastIndividualDeletedRange();
        return last == null
                ? markDelete()
                : ObjectUtils.max(markDelete(), TopicPositions.fromPulsar(last.upperEndpoint()));
    }

    /** What is acknowledged of the highest entry that has any acknowledgement. */
    Optional<AckedPosition> highestWithParts() {
        TopicPosition whole = highestAcknowledged();
        return Optional.ofNullable(cursor instanceof ManagedCursorImpl stored ? stored.getBatchDeletedIndexes() : null)
                .map(NavigableMap::lastEntry)
                .map(batch -> TopicPositions.fromPulsar(batch.getKey()))
                .filter(batch -> batch.compareTo(whole) > 0)
                .flatMap(this::acknowledged)
                .or(() -> acknowledged(whole));
    }

    /** What is acknowledged of an entry. Reads the ack set first: the cursor drops it after the last message. */
    Optional<AckedPosition> acknowledged(TopicPosition entry) {
        Position position = TopicPositions.toPulsar(entry);
        long[] ackSet = cursor.getBatchPositionAckSet(position);
        return Optional.ofNullable(cursor.isMessageDeleted(position) ? new long[0] : ackSet)
                .map(left -> new AckedPosition(entry.ledgerId(), entry.entryId(), AckedPosition.NO_BATCH_SIZE, left));
    }

    /**
     * The index of the first unacknowledged message of an entry, {@link #NOTHING} or {@link #WHOLE_ENTRY}. Only a seek
     * lowers it. The rest of the ack set does not show a seek, because a cumulative acknowledgement overwrites it.
     */
    int progress(TopicPosition entry) {
        return acknowledged(entry).map(SubscriptionCursor::progressOf).orElse(NOTHING);
    }

    static int progressOf(AckedPosition acked) {
        return acked.canonical().isWholeEntry()
                ? WHOLE_ENTRY
                : AckSets.of(acked).nextSetBit(0);
    }

    /**
     * What is acknowledged now, up to the first gap. That is all that a seek leaves: the cursor has later entries from
     * new acknowledgements. If the old records stayed because of those entries, a replay would drop the new records as
     * conflicts.
     */
    Acknowledged upToFirstGap() {
        TopicPosition last = markDelete();
        Optional<AckedPosition> next = acknowledged(TopicPositions.fromPulsar(
                cursor.getManagedLedger().getNextValidPosition(TopicPositions.toPulsar(last))));
        return entry -> entry.compareTo(last) <= 0
                ? Optional.of(new AckedPosition(entry.ledgerId(), entry.entryId()))
                : next.filter(part -> part.position().equals(entry));
    }

    /** The part of a committed acknowledgement that a seek has left. */
    Optional<PendingAckRecord> remaining(PendingAckRecord record, Acknowledged afterSeek) {
        if (record instanceof CumulativeAck ack) {
            if (progress(ack.position().position()) == WHOLE_ENTRY
                    ? ack.position().position().compareTo(markDelete()) <= 0
                    : isNext(ack.position())) {
                return Optional.of(ack);
            }
            TopicPosition reached = ObjectUtils.min(markDelete(), ack.position().position());
            return reached.entryId() < 0
                    ? Optional.empty()
                    : Optional.of(
                            new CumulativeAck(ack.txnId(), new AckedPosition(reached.ledgerId(), reached.entryId())));
        }
        List<AckedPosition> left = AckSets.positionsOf(record).stream()
                .flatMap(position -> remaining(position, afterSeek).stream())
                .toList();
        return left.isEmpty() ? Optional.empty() : Optional.of(new IndividualAck(record.txnId(), left));
    }

    /** Whether this is a part of the first unacknowledged entry, and the cursor has it. */
    private boolean isNext(AckedPosition part) {
        Position previous = cursor.getManagedLedger().getPreviousPosition(TopicPositions.toPulsar(part.position()));
        return progress(part.position()) >= progressOf(part)
                && previous.compareTo(cursor.getMarkDeletedPosition()) <= 0;
    }

    private static Optional<AckedPosition> remaining(AckedPosition committed, Acknowledged afterSeek) {
        return afterSeek.of(committed.position()).flatMap(known -> {
            if (AckSets.covers(known, committed)) {
                return Optional.of(committed);
            }
            BitSet left = AckSets.of(committed);
            left.or(AckSets.of(known));
            return AckSets.overlap(committed, known) ? Optional.of(AckSets.with(committed, left)) : Optional.empty();
        });
    }
}
