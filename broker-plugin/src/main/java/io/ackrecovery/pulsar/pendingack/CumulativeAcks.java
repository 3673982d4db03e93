package io.ackrecovery.pulsar.pendingack;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.AckSetStateUtil;
import org.apache.bookkeeper.mledger.util.PositionAckSetUtil;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadata;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckOp;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;

/**
 * Passes on the cumulative acknowledgements of a replayed log, except those that the broker had refused. A subscription accepts them from one
 * transaction at a time, but writes them to the log before it decides. A stock broker, when it replays them, can commit a refused one in place of the
 * accepted one: messages are never delivered. Not thread-safe.
 */
final class CumulativeAcks {

    /** The last acknowledgement of each transaction that has not ended. */
    private final Map<TxnID, PendingAckMetadataEntry> open = new HashMap<>();

    /** The transaction whose acknowledgement was accepted; null if there is none. */
    private TxnID accepted;

    /** The last committed acknowledgement; null if there is none. */
    private PendingAckMetadataEntry committed;

    /** Transactions whose acknowledgement the cursor has passed, before or after the broker checked it. */
    private final Set<TxnID> passed = new HashSet<>();

    /** Whether the holder may be a transaction whose acknowledgement was trimmed: no holder has ended yet. */
    private boolean isAtStart = true;
    /** Whether such a transaction may have aborted, so that the next acknowledgement was accepted. */
    private boolean isInDoubt;

    private final Supplier<Position> markDelete;

    /** @param markDelete the current position of the subscription */
    CumulativeAcks(Supplier<Position> markDelete) {
        this.markDelete = markDelete;
    }

    /**
     * Takes cumulative acknowledgements, and the ends of all transactions. The end of one whose acknowledgement was refused is written as if it had
     * acknowledged single messages. Must not keep the record, which the caller reuses.
     */
    void replay(PendingAckMetadataEntry record, Consumer<PendingAckMetadataEntry> handle) {
        TxnID transaction = new TxnID(record.getTxnidMostBits(), record.getTxnidLeastBits());
        if (record.getPendingAckOp() == PendingAckOp.ACK) {
            acknowledge(transaction, record);
            return;
        }
        PendingAckMetadataEntry ended = open.remove(transaction);
        // As in Pulsar's replay, such a transaction then counts as the holder, and the others as refused.
        boolean wasHolder = passed.remove(transaction) && record.getAckType() == AckType.Cumulative;
        if (record.getPendingAckOp() == PendingAckOp.COMMIT && record.getAckType() == AckType.Cumulative) {
            if (ended != null) {
                handle.accept(ended);
                handle.accept(record);
                committed = ended;
            }
            // Only the transaction whose acknowledgement was accepted can commit, so all others were refused.
            open.clear();
            passed.clear();
            accepted = null;
            isAtStart = false;
        } else if (wasHolder || transaction.equals(accepted)) {
            accepted = null;
            isAtStart = false;
        } else if (isAtStart && ended == null && record.getAckType() == AckType.Cumulative) {
            isAtStart = false;
            isInDoubt = true;
        }
    }

    private void acknowledge(TxnID transaction, PendingAckMetadataEntry record) {
        if (committed != null && !isAfter(record, committed)) {
            return; // Was refused.
        }
        if (isPassed(record)) {
            if (accepted == null) {
                passed.add(transaction);
                // An earlier one beyond the cursor was refused: otherwise this transaction would be the holder.
                open.computeIfPresent(transaction, (same, earlier) -> isPassed(earlier) ? earlier : null);
            }
        } else if (accepted == null || isInDoubt && !transaction.equals(accepted)) {
            isInDoubt = false;
            accepted = transaction;
            open.remove(transaction); // Was refused.
        }
        PendingAckMetadataEntry last = open.get(transaction);
        if (last == null || isAfter(record, last)) {
            open.put(transaction, new PendingAckMetadataEntry().copyFrom(record));
        }
    }

    /** Passes on the acknowledgement of the transaction that is still open. Call this once, after the last record. */
    void finish(Consumer<PendingAckMetadataEntry> handle) {
        if (accepted != null) {
            handle.accept(open.get(accepted));
        }
    }

    private boolean isPassed(PendingAckMetadataEntry record) {
        return position(record.getPendingAckMetadataAt(0)).compareTo(markDelete.get()) <= 0;
    }

    private static boolean isAfter(PendingAckMetadataEntry one, PendingAckMetadataEntry other) {
        return PositionAckSetUtil.compareToWithAckSet(
                        position(one.getPendingAckMetadataAt(0)), position(other.getPendingAckMetadataAt(0)))
                > 0;
    }

    /** The acknowledged position, with its ack set if it is inside a batch. */
    static Position position(PendingAckMetadata acknowledged) {
        if (acknowledged.getAckSetsCount() == 0) {
            return PositionFactory.create(acknowledged.getLedgerId(), acknowledged.getEntryId());
        }
        return AckSetStateUtil.createPositionWithAckSet(
                acknowledged.getLedgerId(), acknowledged.getEntryId(), HandleTarget.ackSet(acknowledged));
    }
}
