package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.store.checkpoint.Checkpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadata;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckOp;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;

/**
 * Applies the committed acknowledgements of a checkpoint. Whole entries go to the cursor in bulk, because the handle
 * would take much longer; it gets all other records. Not thread-safe.
 */
public final class CheckpointReplay {
    private final Consumer<PendingAckMetadataEntry> handle;
    private final Consumer<List<Position>> cursor;
    private List<Position> entries = new ArrayList<>();
    /** Checkpoints reuse ids, but Pulsar 5.0 forgets a committed transaction later, and on another thread. */
    private long transaction = 1;

    private boolean needsCommit;

    /** @param cursor acknowledges the entries that no transaction holds */
    public CheckpointReplay(Consumer<PendingAckMetadataEntry> handle, Consumer<List<Position>> cursor) {
        this.handle = handle;
        this.cursor = cursor;
    }

    /** Takes each record of the log, and may change it. Returns false if it is not of a checkpoint's transaction. */
    public boolean apply(PendingAckMetadataEntry record) {
        boolean isOwn = record.getTxnidMostBits() == Checkpoint.TRANSACTION.mostBits();
        if (!isOwn || record.getPendingAckOp() != PendingAckOp.ACK) {
            commit();
        } else if (record.getPendingAckMetadatasCount() == 1
                && record.getPendingAckMetadataAt(0).getAckSetsCount() == 0) {
            PendingAckMetadata entry = record.getPendingAckMetadataAt(0);
            entries.add(PositionFactory.create(entry.getLedgerId(), entry.getEntryId()));
        } else {
            // The handle refuses this record if an earlier one has one of its messages.
            flush();
            handle.accept(record.setTxnidLeastBits(transaction));
            needsCommit = true;
        }
        return isOwn;
    }

    /** Also call this at the end: an interrupted checkpoint lacks its commit, and no coordinator sends one. */
    public void commit() {
        flush();
        if (needsCommit) {
            needsCommit = false;
            handle.accept(new PendingAckMetadataEntry()
                    .setPendingAckOp(PendingAckOp.COMMIT)
                    .setAckType(AckType.Individual)
                    .setTxnidMostBits(Checkpoint.TRANSACTION.mostBits())
                    .setTxnidLeastBits(transaction++));
        }
    }

    private void flush() {
        if (!entries.isEmpty()) {
            cursor.accept(entries);
            entries = new ArrayList<>();
        }
    }
}
