package io.ackrecovery.simulation.checkpoint;

import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.Abort;
import io.ackrecovery.store.record.PendingAckRecord.Commit;
import io.ackrecovery.store.record.PendingAckRecord.CumulativeAck;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.record.TxnId;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Pulsar's cursor and pending-ack handle, reduced to what decides whether a message is delivered again. Follows {@code PendingAckHandleImpl}
 * line by line, including its mistakes.
 */
final class StockSubscription {

    static final int ENTRIES = 8;
    static final int LEDGERS = 2;

    /** Acknowledged messages of each entry. Entries without any are missing. */
    final TreeMap<TopicPosition, BitSet> acked = new TreeMap<>();

    TopicPosition markDelete = new TopicPosition(1, -1);
    final Map<TxnId, Map<TopicPosition, AckedPosition>> open = new LinkedHashMap<>();
    /** Also has acknowledged parts of batches, as long as other messages of the batch are not acknowledged. */
    private final Map<TopicPosition, AckedPosition> pending = new HashMap<>();

    TxnId cumulativeBy;
    private AckedPosition cumulative;

    static int batchSize(TopicPosition position) {
        return position.entryId() % 3 == 0 ? 3 : 1;
    }

    static TopicPosition next(TopicPosition position) {
        return position.entryId() + 1 < ENTRIES
                ? new TopicPosition(position.ledgerId(), position.entryId() + 1)
                : new TopicPosition(position.ledgerId() + 1, 0);
    }

    private static TopicPosition previous(TopicPosition position) {
        return position.entryId() > 0 || position.ledgerId() == 1
                ? new TopicPosition(position.ledgerId(), position.entryId() - 1)
                : new TopicPosition(position.ledgerId() - 1, ENTRIES - 1);
    }

    static boolean exists(TopicPosition position) {
        return position.ledgerId() <= LEDGERS;
    }

    boolean isDeleted(TopicPosition position) {
        return position.compareTo(markDelete) <= 0
                || acked.containsKey(position) && acked.get(position).cardinality() == batchSize(position);
    }

    private static BitSet messages(AckedPosition position) {
        BitSet messages = new BitSet();
        int size = batchSize(position.position());
        messages.set(0, size);
        if (!position.isWholeEntry()) {
            messages.andNot(BitSet.valueOf(position.ackSet()));
        }
        return messages;
    }

    private boolean overlaps(AckedPosition one, BitSet other) {
        return other != null && messages(one).intersects(other);
    }

    /** Returns whether the acknowledgement was accepted. */
    boolean acknowledge(IndividualAck ack) {
        for (AckedPosition position : ack.positions()) {
            TopicPosition at = position.position();
            if (isDeleted(at)) {
                return false;
            }
            if (position.isWholeEntry()) {
                if (pending.containsKey(at)) {
                    return false;
                }
            } else if (overlaps(position, acked.get(at))
                    || pending.containsKey(at) && overlaps(position, messages(pending.get(at)))) {
                return false;
            }
        }
        for (AckedPosition position : ack.positions()) {
            TopicPosition at = position.position();
            open.computeIfAbsent(ack.txnId(), unknown -> new HashMap<>()).merge(at, position, AckedPosition::and);
            pending.merge(at, position, AckedPosition::and);
        }
        return true;
    }

    boolean acknowledge(CumulativeAck ack) {
        if (ack.position().position().compareTo(markDelete) <= 0
                || cumulativeBy != null && (!cumulativeBy.equals(ack.txnId()) || !isAfterCumulative(ack.position()))) {
            return false;
        }
        cumulativeBy = ack.txnId();
        cumulative = ack.position();
        return true;
    }

    private boolean isAfterCumulative(AckedPosition position) {
        int order = position.position().compareTo(cumulative.position());
        return order > 0
                || order == 0
                        && messages(position).cardinality()
                                > messages(cumulative).cardinality();
    }

    void end(PendingAckRecord end) {
        AckType type = end instanceof Commit commit ? commit.ackType() : ((Abort) end).ackType();
        if (type == AckType.CUMULATIVE) {
            if (cumulativeBy != null && end instanceof Commit) {
                acknowledgeUpTo(cumulative);
            }
            cumulativeBy = null;
            cumulative = null;
            return;
        }
        Map<TopicPosition, AckedPosition> held = open.remove(end.txnId());
        if (held == null) {
            return;
        }
        if (end instanceof Commit) {
            held.values().forEach(this::acknowledge);
        } else {
            held.values().forEach(this::release);
        }
    }

    private void release(AckedPosition position) {
        TopicPosition at = position.position();
        AckedPosition others = pending.get(at);
        if (others == null || position.isWholeEntry()) {
            pending.remove(at);
            return;
        }
        BitSet left = messages(others);
        left.andNot(messages(position));
        if (left.isEmpty()) {
            pending.remove(at);
        } else {
            BitSet open = new BitSet();
            open.set(0, batchSize(at));
            open.andNot(left);
            pending.put(at, new AckedPosition(at.ledgerId(), at.entryId(), batchSize(at), open.toLongArray()));
        }
    }

    /** An acknowledgement that takes effect immediately. */
    void acknowledge(AckedPosition position) {
        TopicPosition at = position.position();
        acked.computeIfAbsent(at, unknown -> new BitSet()).or(messages(position));
        if (isDeleted(at)) {
            pending.remove(at);
        }
        advance();
    }

    private void acknowledgeUpTo(AckedPosition to) {
        TopicPosition whole = to.isWholeEntry() ? to.position() : previous(to.position());
        if (whole.compareTo(markDelete) > 0) {
            markDelete = whole;
        }
        if (!to.isWholeEntry() && to.position().compareTo(markDelete) > 0) {
            acked.computeIfAbsent(to.position(), unknown -> new BitSet()).or(messages(to));
        }
        advance();
    }

    private void advance() {
        while (exists(next(markDelete)) && isDeleted(next(markDelete))) {
            markDelete = next(markDelete);
        }
        acked.headMap(markDelete, true).clear();
    }

    /**
     * Unlike here, Pulsar remembers acknowledged parts of batches, and refuses to acknowledge them again until the next load. That would hide
     * other differences.
     */
    void seek(TopicPosition to) {
        acked.clear();
        markDelete = to;
        pending.clear();
        open.values().forEach(held -> held.forEach((at, position) -> pending.merge(at, position, AckedPosition::and)));
    }

    /** Returns whether the record was accepted. */
    boolean apply(PendingAckRecord record) {
        if (record instanceof IndividualAck ack) {
            return acknowledge(ack);
        }
        if (record instanceof CumulativeAck ack) {
            return acknowledge(ack);
        }
        end(record);
        return true;
    }

    /** The cursor as a broker loads it after a crash. */
    static StockSubscription load(TopicPosition markDelete, Map<TopicPosition, BitSet> acked) {
        StockSubscription loaded = new StockSubscription();
        loaded.markDelete = markDelete;
        acked.forEach((position, messages) -> loaded.acked.put(position, (BitSet) messages.clone()));
        loaded.advance();
        return loaded;
    }

    /** What the broker does with each message: delivers it, has it acknowledged, or waits for a transaction. */
    Map<String, String> messages() {
        Map<String, String> messages = new LinkedHashMap<>();
        for (TopicPosition at = new TopicPosition(1, 0); exists(at); at = next(at)) {
            for (int message = 0; message < batchSize(at); message++) {
                messages.put(at + "#" + message, stateOf(at, message));
            }
        }
        if (cumulativeBy != null) {
            messages.put("cumulative", cumulativeBy + " " + cumulative);
        }
        return messages;
    }

    private String stateOf(TopicPosition at, int message) {
        if (isDeleted(at) || acked.containsKey(at) && acked.get(at).get(message)) {
            return "acknowledged";
        }
        return open.entrySet().stream()
                .filter(held -> held.getValue().containsKey(at)
                        && messages(held.getValue().get(at)).get(message))
                .map(held -> "held by " + held.getKey())
                .findFirst()
                .orElse("deliverable");
    }

    Optional<AckedPosition> highestOf(TxnId transaction) {
        return cumulativeBy != null
                ? Optional.of(cumulative)
                : open.getOrDefault(transaction, Map.of()).values().stream()
                        .max(Comparator.comparing(AckedPosition::position));
    }

    List<TxnId> openTransactions() {
        return List.copyOf(open.keySet());
    }
}
