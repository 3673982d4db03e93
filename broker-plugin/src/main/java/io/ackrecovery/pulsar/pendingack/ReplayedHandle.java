package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.pulsar.checkpoint.ReplayedCommits;
import io.ackrecovery.pulsar.checkpoint.TopicPositions;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.topics.Cursors;
import io.ackrecovery.pulsar.transactions.TxnIds;
import io.ackrecovery.store.checkpoint.Checkpoint;
import io.ackrecovery.store.record.TxnId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.AckSetStateUtil;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckReplyCallBack;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadata;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckOp;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.jspecify.annotations.Nullable;

/** A handle that receives replayed records. Use it on the handle's thread, before it learns how its load has ended. */
final class ReplayedHandle {
    private final PendingAckHandleImpl handle;
    private final MLPendingAckReplyCallBack callBack;
    private final ManagedCursor cursor;
    private final ReplayedCommits commits;

    /** Null until the replay has left out a commit, and after its end. */
    private @Nullable UndoneCommits undone;

    /** Saves a lookup for each record of a log that has only parts of batches. */
    private boolean mayHoldWholeEntry;

    ReplayedHandle(
            PendingAckHandleImpl handle,
            MLPendingAckReplyCallBack callBack,
            ManagedCursor cursor,
            ReplayedCommits commits) {
        this.handle = handle;
        this.callBack = callBack;
        this.cursor = cursor;
        this.commits = commits;
        mayHoldWholeEntry = handle.getIndividualAckPositions() != null;
    }

    void apply(PendingAckMetadataEntry record) {
        if (cannotReplay(record) || conflictsWithUndone(record)) {
            return;
        }
        if (record.getPendingAckOp() == PendingAckOp.COMMIT) {
            commit(record);
            return;
        }
        callBack.handleMetadataEntry(record);
        if (record.getAckType() == AckType.Cumulative && record.getPendingAckOp() == PendingAckOp.ACK) {
            restoreAckSet(record);
        }
    }

    private void commit(PendingAckMetadataEntry record) {
        TxnId transaction = TxnIds.of(record);
        if (commits.apply(transaction, () -> callBack.handleMetadataEntry(record))) {
            return;
        }
        if (record.getAckType() == AckType.Cumulative) {
            undone().addCumulative();
            callBack.handleMetadataEntry(
                    new PendingAckMetadataEntry().copyFrom(record).setPendingAckOp(PendingAckOp.ABORT));
        } else {
            undone().take(TxnIds.toPulsar(transaction));
        }
    }

    private UndoneCommits undone() {
        if (undone == null) {
            undone = new UndoneCommits(handle, cursor);
        }
        return undone;
    }

    private boolean conflictsWithUndone(PendingAckMetadataEntry record) {
        return undone != null && record.getAckType() == AckType.Individual && undone.conflictWith(record);
    }

    /** Whether a commit was left out because of a seek. The cursor then no longer shows all conflicts. */
    boolean hasUndoneCommits() {
        return undone != null;
    }

    /** Call this after the last record. */
    void finish() {
        if (undone != null) {
            undone.releaseParts();
            undone = null;
        }
    }

    /**
     * Pulsar's callback drops the ack set from a cumulative acknowledgement, which would then acknowledge the whole
     * batch.
     */
    private void restoreAckSet(PendingAckMetadataEntry record) {
        Pair<TxnID, Position> cumulative = StockInternals.cumulativeAck(handle);
        if (cumulative != null) {
            cumulative.setValue(CumulativeAcks.position(record.getPendingAckMetadataAt(0)));
        }
    }

    /** Whether the record has a part of an entry that is held whole. The handle would throw instead of refusing it. */
    private boolean cannotReplay(PendingAckMetadataEntry record) {
        for (int i = 0; record.getAckType() == AckType.Individual && i < record.getPendingAckMetadatasCount(); i++) {
            PendingAckMetadata part = record.getPendingAckMetadataAt(i);
            if (part.getAckSetsCount() == 0) {
                mayHoldWholeEntry = true;
            } else if (mayHoldWholeEntry) {
                Position held =
                        handle.getPositionInPendingAck(PositionFactory.create(part.getLedgerId(), part.getEntryId()));
                if (held != null && !AckSetStateUtil.hasAckSet(held)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Also forgets the held entries that the mark-delete position has passed. */
    void release(Position entry) {
        handle.clearIndividualPosition(entry);
    }

    boolean holds(Position entry) {
        Map<Position, ?> held = handle.getIndividualAckPositions();
        return held != null && held.containsKey(entry);
    }

    /** Acknowledges entries as the commit of a transaction does, except those that an open transaction holds. */
    void acknowledge(List<Position> entries) {
        Map<Position, ?> held = handle.getIndividualAckPositions();
        // Even a delete that changes nothing can leave the cursor dirty, and its flush skips compacted keys.
        List<Position> missing = entries.stream()
                .filter(entry -> (held == null || !held.containsKey(entry)) && !cursor.isMessageDeleted(entry))
                .toList();
        if (missing.isEmpty()) {
            return;
        }
        if (commits.areUndone()) {
            missing.forEach(undone()::add);
        } else {
            Cursors.delete(cursor, missing);
            commits.applied(TopicPositions.fromPulsar(Collections.max(missing)));
        }
    }

    /**
     * Until a transaction has acknowledged single messages, the handle reports aborts as done without its store. But
     * they must fail if the log was not replayed, and the guard {@code LateAck} must see them. So this acknowledges a
     * message that does not exist, and aborts that.
     */
    static void passAborts(PendingAckHandleImpl handle) {
        if (handle.getStats(false).ongoingTxnSize > 0) {
            return;
        }

        PendingAckMetadataEntry record = new PendingAckMetadataEntry()
                .setTxnidMostBits(Checkpoint.TRANSACTION.mostBits())
                .setTxnidLeastBits(Checkpoint.TRANSACTION.leastBits())
                .setAckType(AckType.Individual);
        record.addPendingAckMetadata()
                .setLedgerId(PositionFactory.LATEST.getLedgerId())
                .setEntryId(PositionFactory.LATEST.getEntryId())
                .setBatchSize(0);
        MLPendingAckReplyCallBack replayed = new MLPendingAckReplyCallBack(handle);
        replayed.handleMetadataEntry(record.setPendingAckOp(PendingAckOp.ACK));
        replayed.handleMetadataEntry(record.setPendingAckOp(PendingAckOp.ABORT));
    }
}
