package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.store.internal.CumulativeHolder;
import io.ackrecovery.store.record.TxnId;
import java.util.Comparator;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.AckSetStateUtil;
import org.apache.bookkeeper.mledger.util.PositionAckSetUtil;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadata;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckOp;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;

/**
 * Passes on the cumulative acknowledgements of a replayed log, except those that the broker had refused. A subscription accepts them from one
 * transaction at a time, but writes them to the log before it decides. A stock broker, when it replays them, can commit a refused one in place of the
 * accepted one: messages are never delivered. Not thread-safe.
 */
final class CumulativeAcks {

    private final CumulativeHolder<PendingAckMetadataEntry> holder;

    /** @param markDelete the current position of the subscription */
    CumulativeAcks(Supplier<Position> markDelete) {
        holder = new CumulativeHolder<>(
                Comparator.comparing(
                        record -> position(record.getPendingAckMetadataAt(0)), PositionAckSetUtil::compareToWithAckSet),
                record -> position(record.getPendingAckMetadataAt(0)).compareTo(markDelete.get()) <= 0);
    }

    /**
     * Takes cumulative acknowledgements, and the ends of all transactions. The end of one whose acknowledgement was refused is written as if it had
     * acknowledged single messages. Must not keep the record, which the caller reuses.
     */
    void replay(PendingAckMetadataEntry record, Consumer<PendingAckMetadataEntry> handle) {
        TxnId transaction = new TxnId(record.getTxnidMostBits(), record.getTxnidLeastBits());
        if (record.getPendingAckOp() == PendingAckOp.ACK) {
            holder.onAck(transaction, new PendingAckMetadataEntry().copyFrom(record));
            return;
        }
        holder.onEnd(
                        transaction,
                        record.getPendingAckOp() == PendingAckOp.COMMIT,
                        record.getAckType() == AckType.Cumulative)
                .ifPresent(committed -> {
                    handle.accept(committed);
                    handle.accept(record);
                });
    }

    /** Passes on the acknowledgement of the transaction that is still open. Call this once, after the last record. */
    void finish(Consumer<PendingAckMetadataEntry> handle) {
        holder.held().ifPresent(handle);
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
