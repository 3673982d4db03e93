package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.TopicPosition;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.AckSetStateUtil;

/** Converts positions in a topic between Pulsar's type and those of the log's records. */
public final class TopicPositions {
    private TopicPositions() {}

    public static TopicPosition fromPulsar(Position position) {
        return new TopicPosition(position.getLedgerId(), position.getEntryId());
    }

    public static Position toPulsar(TopicPosition position) {
        return PositionFactory.create(position.ledgerId(), position.entryId());
    }

    /** With the ack set of the position, if it has one. */
    public static AckedPosition acked(Position position, int batchSize) {
        long[] ackSet = AckSetStateUtil.getAckSetArrayOrNull(position);
        return ackSet == null
                ? new AckedPosition(position.getLedgerId(), position.getEntryId())
                : new AckedPosition(position.getLedgerId(), position.getEntryId(), batchSize, ackSet);
    }
}
