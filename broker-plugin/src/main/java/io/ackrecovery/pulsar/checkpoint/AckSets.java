package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.CumulativeAck;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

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

    /** One acknowledgement for each acknowledged message. The batch size must be known. */
    static Stream<AckedPosition> singleMessages(AckedPosition position) {
        BitSet ackSet = of(position);
        return IntStream.range(0, position.batchSize())
                .filter(message -> !ackSet.get(message))
                .mapToObj(message -> {
                    BitSet others = new BitSet();
                    others.set(0, position.batchSize());
                    others.clear(message);
                    return with(position, others);
                });
    }

    /** Empty for a commit or abort. */
    static List<AckedPosition> positionsOf(PendingAckRecord record) {
        if (record instanceof IndividualAck ack) {
            return ack.positions();
        }
        return record instanceof CumulativeAck ack ? List.of(ack.position()) : List.of();
    }
}
