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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.commons.lang3.ObjectUtils;

/** The records of one transaction that a {@link LogSummary} has read and not yet written. Not thread-safe. */
final class LoggedTransaction {
    /** @param number the order in the log */
    record Numbered(long number, PendingAckRecord record) {
        boolean isAck() {
            return record instanceof IndividualAck || record instanceof CumulativeAck;
        }

        List<AckedPosition> positions() {
            return AckSets.positionsOf(record);
        }
    }

    private final TxnId id;
    private final List<Numbered> records = new ArrayList<>(2);
    /**
     * Acknowledgements without an end. A commit or abort ends only acknowledgements of its own type, as in the handle.
     */
    private final List<Numbered> pending = new ArrayList<>(1);

    private TopicPosition highestAffected = TopicPosition.EARLIEST;

    private boolean hasAbortedPart;
    private boolean isAborted;
    private boolean mayBeRefused;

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

    Stream<PendingAckRecord> pending() {
        return pending.stream().map(Numbered::record);
    }

    /** One of the transaction's messages is already held or committed. */
    void conflicts() {
        mayBeRefused = true;
    }

    /**
     * Whether a second replay could accept an acknowledgement that was refused and is not aborted, or release the parts
     * that other transactions hold of a batch.
     */
    boolean isUnrepeatable() {
        return mayBeRefused && (isOpen() || !isAborted) || hasAbortedPart;
    }

    /** Whether the transaction has nothing but individual acknowledgements and their abort. */
    boolean isOnlyAborted() {
        return !isOpen()
                && records()
                        .map(Numbered::record)
                        .allMatch(record ->
                                record instanceof IndividualAck || record.equals(new Abort(id, AckType.INDIVIDUAL)));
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

    void abort(Numbered abort, AckType type) {
        for (Numbered ack : take(type)) {
            records.add(ack);
            if (ack.record() instanceof IndividualAck individual) {
                individual.positions().stream()
                        .filter(position -> !position.isWholeEntry())
                        .forEach(this::abortPart);
            }
        }
        records.add(abort);
        isAborted = true;
    }

    /** Without a batch size, the handle cannot release a part of a batch, and goes on refusing others because of it. */
    private void abortPart(AckedPosition part) {
        hasAbortedPart = true;
        if (AckSets.lacksBatchSize(part)) {
            affects(part);
        }
    }

    private void affects(AckedPosition position) {
        highestAffected = ObjectUtils.max(highestAffected, position.position());
    }

    /** For cumulative acknowledgements that the broker is known to have refused. */
    void dropCumulative() {
        take(AckType.CUMULATIVE);
    }

    /**
     * Keeps the individual acknowledgements that the handle holds, and each message once, so that a replay accepts them
     * without the records of other transactions. Lists stay lists: a replay drops one that a later seek has undone in
     * part, but would apply its single positions.
     *
     * @return whether there were others
     */
    boolean keepHeld(List<AckedPosition> positions) {
        Map<TopicPosition, AckedPosition> held = AckSets.byEntry(positions);
        Predicate<PendingAckRecord> isHeld = AckSets.coveredBy(positions);
        boolean hadOthers =
                pending.removeIf(next -> next.record() instanceof IndividualAck && !isHeld.test(next.record()));
        Map<TopicPosition, AckedPosition> kept = new HashMap<>();
        for (Numbered ack : take(AckType.INDIVIDUAL)) {
            List<AckedPosition> rest = new ArrayList<>();
            for (AckedPosition logged : AckSets.positionsOf(ack.record())) {
                TopicPosition entry = logged.position();
                AckedPosition all = Objects.requireNonNull(held.get(entry));
                AckedPosition position = logged.isWholeEntry() == all.isWholeEntry() ? logged : all;
                AckSets.without(position, kept.get(entry)).ifPresent(rest::add);
                kept.merge(entry, position, AckedPosition::and);
            }
            if (!rest.isEmpty()) {
                pending.add(new Numbered(ack.number(), new IndividualAck(id, rest)));
            }
        }
        return hadOthers;
    }

    private List<Numbered> take(AckType type) {
        Predicate<Numbered> hasType = ack -> ack.record() instanceof CumulativeAck == (type == AckType.CUMULATIVE);
        List<Numbered> taken = pending.stream().filter(hasType).toList();
        pending.removeIf(hasType);
        return taken;
    }
}
