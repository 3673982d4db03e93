package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.CumulativeAck;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import io.ackrecovery.store.record.TopicPosition;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Operations on acknowledgements of the same entry. In an ack set, a bit is clear if its message is acknowledged. */
final class AckSets {
    private AckSets() {}

    /** Whether both acknowledge some message. Clients may omit the batch size; the ack sets give a lower bound. */
    static boolean overlap(AckedPosition one, AckedPosition other) {
        if (one.isWholeEntry() || other.isWholeEntry()) {
            return true;
        }
        BitSet either = of(one);
        either.or(of(other));
        int size = Math.max(either.length(), Math.max(one.batchSize(), other.batchSize()));
        return either.isEmpty() || either.cardinality() < size;
    }

    /**
     * Whether the handle may treat these acknowledgements differently the second time. The handle misses an overlap
     * with a part once the rest of the batch is held too, and an abort uses the batch size of whichever part it has
     * accepted last.
     */
    static boolean conflictInBatch(AckedPosition one, AckedPosition other) {
        return !(one.isWholeEntry() && other.isWholeEntry())
                && (overlap(one, other) || one.batchSize() != other.batchSize());
    }

    /** Empty if no message is left. Without a batch size, an overlap stays: the handle does not look for it. */
    static Optional<AckedPosition> without(AckedPosition position, @Nullable AckedPosition other) {
        if (other == null) {
            return Optional.of(position);
        }
        if (covers(other, position)) {
            return Optional.empty();
        }
        BitSet left = new BitSet();
        // The batch size is whatever the client has sent.
        left.set(
                0,
                Math.min(position.batchSize(), Long.SIZE * Math.max(position.ackSet().length, other.ackSet().length)));
        left.andNot(of(other));
        left.or(of(position));
        return Optional.of(left.isEmpty() ? position : with(position, left));
    }

    /** Whether the first acknowledges every message that the second does. */
    static boolean covers(AckedPosition all, AckedPosition part) {
        BitSet missing = of(all);
        missing.andNot(of(part));
        return missing.isEmpty();
    }

    /** Matches the individual acknowledgements of which every message is among these, which have distinct entries. */
    static Predicate<PendingAckRecord> coveredBy(List<AckedPosition> positions) {
        Map<TopicPosition, AckedPosition> all = byEntry(positions);
        return record -> record instanceof IndividualAck ack
                && ack.positions().stream().allMatch(part -> {
                    AckedPosition known = all.get(part.position());
                    return known != null && covers(known, part);
                });
    }

    static Map<TopicPosition, AckedPosition> byEntry(List<AckedPosition> positions) {
        return positions.stream().collect(Collectors.toMap(AckedPosition::position, Function.identity()));
    }

    /** The abort of such a part releases the other parts of its batch instead of its own. */
    static boolean lacksBatchSize(AckedPosition position) {
        return !position.isWholeEntry() && position.batchSize() == AckedPosition.NO_BATCH_SIZE;
    }

    static BitSet of(AckedPosition position) {
        return BitSet.valueOf(position.ackSet());
    }

    /** The same entry with another ack set. */
    static AckedPosition with(AckedPosition position, BitSet ackSet) {
        return new AckedPosition(position.ledgerId(), position.entryId(), position.batchSize(), ackSet.toLongArray());
    }

    /** Empty for a commit or abort. */
    static List<AckedPosition> positionsOf(PendingAckRecord record) {
        if (record instanceof IndividualAck ack) {
            return ack.positions();
        }
        return record instanceof CumulativeAck ack ? List.of(ack.position()) : List.of();
    }
}
