package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.CumulativeAck;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import java.util.BitSet;
import java.util.List;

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

    /** Whether the first acknowledges every message that the second does. */
    static boolean covers(AckedPosition all, AckedPosition part) {
        BitSet missing = of(all);
        missing.andNot(of(part));
        return missing.isEmpty();
    }

    /** The abort of such a part releases the other parts of its batch instead of its own. */
    static boolean lacksBatchSize(AckedPosition position) {
        return !position.isWholeEntry() && position.batchSize() == AckedPosition.NO_BATCH_SIZE;
    }

    static boolean isSingleMessage(List<AckedPosition> positions) {
        return positions.size() == 1
                && (positions.get(0).isWholeEntry()
                        || of(positions.get(0)).cardinality()
                                == positions.get(0).batchSize() - 1);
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
