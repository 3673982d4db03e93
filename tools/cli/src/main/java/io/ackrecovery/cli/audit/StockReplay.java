package io.ackrecovery.cli.audit;

import io.ackrecovery.operations.advice.StockRisk;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.record.TxnId;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the records of a pending-ack log that Pulsar's own replay gets wrong. Like that replay, it ignores what the
 * subscription has passed. Uses memory for open transactions only. Not thread-safe.
 */
final class StockReplay {

    private final TopicPosition markDelete;
    private final Set<StockRisk> risks = EnumSet.noneOf(StockRisk.class);

    /** The highest cumulative acknowledgement of each open transaction. */
    private final Map<TxnId, AckedPosition> cumulative = new HashMap<>();

    private final Map<TxnId, List<TopicPosition>> wholeEntries = new HashMap<>();
    private final Set<TopicPosition> heldWhole = new HashSet<>();

    /** Whether the last committed cumulative acknowledgement covers only a part of its batch. */
    private boolean endsInBatch;

    StockReplay(TopicPosition markDelete) {
        this.markDelete = markDelete;
    }

    /** Records must arrive in log order. */
    void apply(PendingAckRecord record) {
        if (record instanceof PendingAckRecord.CumulativeAck ack) {
            if (isNeeded(ack.position())) {
                cumulative.merge(ack.txnId(), ack.position().canonical(), StockReplay::higher);
                if (cumulative.size() > 1) {
                    risks.add(StockRisk.REFUSED_ACK);
                }
            }
        } else if (record instanceof PendingAckRecord.IndividualAck ack) {
            ack.positions().stream().filter(this::isNeeded).forEach(position -> hold(ack.txnId(), position));
        } else {
            AckedPosition ended = cumulative.remove(record.txnId());
            if (ended != null && record instanceof PendingAckRecord.Commit) {
                endsInBatch = !ended.isWholeEntry();
            }
            // Pulsar's replay applies a cumulative end to the acknowledgement that it holds, of whichever transaction.
            if (isCumulativeEnd(record) && !cumulative.isEmpty()) {
                risks.add(StockRisk.REFUSED_ACK);
            }
            wholeEntries.getOrDefault(record.txnId(), List.of()).forEach(heldWhole::remove);
            wholeEntries.remove(record.txnId());
        }
    }

    private static boolean isCumulativeEnd(PendingAckRecord record) {
        return (record instanceof PendingAckRecord.Commit commit && commit.ackType() == AckType.CUMULATIVE)
                || (record instanceof PendingAckRecord.Abort abort && abort.ackType() == AckType.CUMULATIVE);
    }

    private boolean isNeeded(AckedPosition position) {
        return position.position().compareTo(markDelete) > 0;
    }

    private static AckedPosition higher(AckedPosition one, AckedPosition other) {
        int order = one.position().compareTo(other.position());
        return order == 0 ? one.and(other) : order > 0 ? one : other;
    }

    private void hold(TxnId transaction, AckedPosition position) {
        if (!position.isWholeEntry()) {
            if (heldWhole.contains(position.position())) {
                risks.add(StockRisk.PART_OF_HELD_BATCH);
            }
        } else if (heldWhole.add(position.position())) {
            wholeEntries
                    .computeIfAbsent(transaction, first -> new ArrayList<>())
                    .add(position.position());
        }
    }

    /** Call this after the last record. */
    Set<StockRisk> risks() {
        Set<StockRisk> all = EnumSet.copyOf(risks);
        if (endsInBatch || cumulative.values().stream().anyMatch(open -> !open.isWholeEntry())) {
            all.add(StockRisk.WIDENED_ACK);
        }
        return all;
    }
}
