package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.Abort;
import io.ackrecovery.store.record.PendingAckRecord.CumulativeAck;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.record.TxnId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.lang3.ObjectUtils;

/** The records of one transaction that a {@link LogSummary} has read and not yet written. Not thread-safe. */
final class LoggedTransaction {
    /** @param number the order in the log */
    record Numbered(long number, PendingAckRecord record) {}

    private final TxnId id;
    private final List<Numbered> records = new ArrayList<>(2);
    /** Acknowledgements without an end. A commit or abort ends those of its own type only, as in the handle. */
    private final List<Numbered> pending = new ArrayList<>(1);

    private TopicPosition highestAffected = TopicPosition.EARLIEST;

    /** Those for which the broker may have refused an acknowledgement of this one. */
    private final Set<LoggedTransaction> holders = new HashSet<>();

    private final List<TopicPosition> abortedWithoutBatchSize = new ArrayList<>();
    private boolean isAborted;
    private boolean hasAbortedList;

    LoggedTransaction(TxnId id) {
        this.id = id;
    }

    TxnId id() {
        return id;
    }

    boolean isOpen() {
        return !pending.isEmpty();
    }

    /** The highest position on which the ended records have an effect. */
    TopicPosition highestAffected() {
        return highestAffected;
    }

    /** In no particular order. */
    Stream<Numbered> records() {
        return Stream.concat(records.stream(), pending.stream());
    }

    Stream<AckedPosition> pendingPositions() {
        return pending.stream().flatMap(ack -> AckSets.positionsOf(ack.record()).stream());
    }

    void conflictsWith(LoggedTransaction earlier) {
        if (earlier.isOpen()) {
            holders.add(earlier);
        }
    }

    /**
     * Whether a second replay could accept what the first has refused. It drops an aborted list if a later transaction
     * has taken one of its messages, and the others are then free.
     */
    boolean dependsOnAbortedList() {
        return (isOpen() || !isAborted) && holders.stream().anyMatch(holder -> holder.hasAbortedList);
    }

    List<TopicPosition> abortedWithoutBatchSize() {
        return abortedWithoutBatchSize;
    }

    Stream<LoggedTransaction> holders() {
        return holders.stream();
    }

    /** Only for one that has nothing but individual acknowledgements and their abort. */
    boolean isAbortedWithPartOf(Set<TopicPosition> entries) {
        return !isOpen()
                && records()
                        .map(Numbered::record)
                        .allMatch(record ->
                                record instanceof IndividualAck || record.equals(new Abort(id, AckType.INDIVIDUAL)))
                && records()
                        .map(Numbered::record)
                        .filter(IndividualAck.class::isInstance)
                        .flatMap(ack -> AckSets.positionsOf(ack).stream())
                        .anyMatch(part -> !part.isWholeEntry() && entries.contains(part.position()));
    }

    void acknowledge(Numbered ack) {
        pending.add(ack);
    }

    /** @param remaining returns what a seek has left of an acknowledgement */
    void commit(Numbered commit, AckType type, Function<PendingAckRecord, Optional<PendingAckRecord>> remaining) {
        for (Numbered ack : take(type)) {
            remaining.apply(ack.record()).ifPresent(left -> {
                records.add(new Numbered(ack.number(), left));
                AckSets.positionsOf(left).forEach(this::affects);
            });
        }
        records.add(commit);
        isAborted = false;
    }

    /** Without a batch size, the handle cannot release a part of a batch, and goes on refusing others because of it. */
    void abort(Numbered abort, AckType type) {
        for (Numbered ack : take(type)) {
            records.add(ack);
            if (ack.record() instanceof IndividualAck individual) {
                hasAbortedList |= !AckSets.isSingleMessage(individual.positions());
                individual.positions().stream().filter(AckSets::lacksBatchSize).forEach(part -> {
                    affects(part);
                    abortedWithoutBatchSize.add(part.position());
                });
            }
        }
        records.add(abort);
        isAborted = true;
    }

    private void affects(AckedPosition position) {
        highestAffected = ObjectUtils.max(highestAffected, position.position());
    }

    /** For cumulative acknowledgements that the broker is known to have refused. */
    void dropCumulative() {
        take(AckType.CUMULATIVE);
    }

    /** Returns whether there was an individual acknowledgement with a message that is not among these. */
    boolean dropUnlessHeld(List<AckedPosition> positions) {
        Map<TopicPosition, AckedPosition> held =
                positions.stream().collect(Collectors.toMap(AckedPosition::position, Function.identity()));
        Predicate<AckedPosition> isHeld = position -> Optional.ofNullable(held.get(position.position()))
                .filter(all -> AckSets.covers(all, position))
                .isPresent();
        return pending.removeIf(next -> next.record() instanceof IndividualAck ack
                && !ack.positions().stream().allMatch(isHeld));
    }

    private List<Numbered> take(AckType type) {
        Predicate<Numbered> hasType = ack -> ack.record() instanceof CumulativeAck == (type == AckType.CUMULATIVE);
        List<Numbered> taken = pending.stream().filter(hasType).toList();
        pending.removeIf(hasType);
        return taken;
    }
}
