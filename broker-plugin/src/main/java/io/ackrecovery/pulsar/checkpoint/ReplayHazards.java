package io.ackrecovery.pulsar.checkpoint;

import static java.util.function.Predicate.not;

import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.Abort;
import io.ackrecovery.store.record.PendingAckRecord.Commit;
import io.ackrecovery.store.record.PendingAckRecord.CumulativeAck;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import io.ackrecovery.store.record.TopicPosition;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the open transactions for which a checkpoint has to wait. After a crash before the trim, a replay of the old
 * entries holds their acknowledgements when it reaches the checkpoint. Pulsar then applies any
 * cumulative end to the open acknowledgement, and throws at a part of an entry that is held whole. Not thread-safe.
 */
final class ReplayHazards {
    private final Set<TopicPosition> writtenInParts = new HashSet<>();
    private final Set<TopicPosition> openWhole = new HashSet<>();
    private boolean endsCumulative;
    private boolean hasOpenCumulative;

    /** Takes a record that the checkpoint repeats. */
    void written(PendingAckRecord record) {
        endsCumulative |= isCumulativeEnd(record);
        entries(record, not(AckedPosition::isWholeEntry)).forEach(writtenInParts::add);
    }

    /** Takes an acknowledgement without an end. */
    void open(PendingAckRecord ack) {
        hasOpenCumulative |= ack instanceof CumulativeAck;
        entries(ack, AckedPosition::isWholeEntry).forEach(openWhole::add);
    }

    boolean mustWait() {
        return endsCumulative && hasOpenCumulative || !Collections.disjoint(writtenInParts, openWhole);
    }

    private static Stream<TopicPosition> entries(PendingAckRecord record, Predicate<AckedPosition> which) {
        return record instanceof IndividualAck ack
                ? ack.positions().stream().filter(which).map(AckedPosition::position)
                : Stream.empty();
    }

    static boolean isCumulativeEnd(PendingAckRecord record) {
        return record instanceof Commit commit && commit.ackType() == AckType.CUMULATIVE
                || record instanceof Abort abort && abort.ackType() == AckType.CUMULATIVE;
    }
}
