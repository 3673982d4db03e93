package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.CumulativeAck;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.record.TxnId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.commons.lang3.ObjectUtils;

/** The records of one transaction that a {@link LogSummary} has read and not yet written. Not thread-safe. */
final class LoggedTransaction {
    /** @param number the order in the log */
    record Numbered(long number, PendingAckRecord record) {}

    private final TxnId id;
    private final List<Numbered> records = new ArrayList<>(2);
    /** The acknowledgements that wait for an end. A commit or abort ends those of its own type only, as in the handle. */
    private final List<Numbered> pending = new ArrayList<>(1);

    private TopicPosition highestCommitted = TopicPosition.EARLIEST;

    LoggedTransaction(TxnId id) {
        this.id = id;
    }

    TxnId id() {
        return id;
    }

    boolean isOpen() {
        return !pending.isEmpty();
    }

    TopicPosition highestCommitted() {
        return highestCommitted;
    }

    /** In no particular order. */
    Stream<Numbered> records() {
        return Stream.concat(records.stream(), pending.stream());
    }

    void acknowledge(Numbered ack) {
        pending.add(ack);
    }

    /** @param remaining returns what a seek has left of an acknowledgement */
    void commit(Numbered commit, AckType type, Function<PendingAckRecord, Optional<PendingAckRecord>> remaining) {
        for (Numbered ack : take(type)) {
            remaining.apply(ack.record()).ifPresent(left -> {
                records.add(new Numbered(ack.number(), left));
                for (AckedPosition position : AckSets.positionsOf(left)) {
                    highestCommitted = ObjectUtils.max(highestCommitted, position.position());
                }
            });
        }
        records.add(commit);
    }

    void abort(Numbered abort, AckType type) {
        records.addAll(take(type));
        records.add(abort);
    }

    /** For cumulative acknowledgements that the broker is known to have refused. */
    void dropCumulative() {
        take(AckType.CUMULATIVE);
    }

    private List<Numbered> take(AckType type) {
        Predicate<Numbered> hasType = ack -> ack.record() instanceof CumulativeAck == (type == AckType.CUMULATIVE);
        List<Numbered> taken = pending.stream().filter(hasType).toList();
        pending.removeIf(hasType);
        return taken;
    }
}
