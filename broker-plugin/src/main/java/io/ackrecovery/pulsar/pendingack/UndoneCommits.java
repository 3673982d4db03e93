package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.topics.Cursors;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.AckSetStateUtil;
import org.apache.commons.lang3.ObjectUtils;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadata;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * Takes the place of the cursor for the commits that a seek has undone during their replay. The log also has the
 * acknowledgements that Pulsar refused because of those commits, and the replay must still refuse them. Use this on
 * the handle's thread.
 */
final class UndoneCommits {
    private final PendingAckHandleImpl handle;
    private final ManagedCursor cursor;

    /** A bit for each whole entry, by {@link #wordOf}. A client can send any entry id, so this is no {@link BitSet}. */
    private final Map<Position, Long> entries = new HashMap<>();

    /** Ack sets. As after a commit, these parts stay in the handle, which refuses others by its own rules. */
    private final Map<Position, BitSet> parts = new HashMap<>();

    private Position markDelete = PositionFactory.EARLIEST;

    UndoneCommits(PendingAckHandleImpl handle, ManagedCursor cursor) {
        this.handle = handle;
        this.cursor = cursor;
    }

    /** Whether these commits have a whole entry of this individual acknowledgement. */
    boolean conflictWith(PendingAckMetadataEntry record) {
        for (int i = 0; i < record.getPendingAckMetadatasCount(); i++) {
            PendingAckMetadata acked = record.getPendingAckMetadataAt(i);
            Position entry = PositionFactory.create(acked.getLedgerId(), acked.getEntryId());
            if (entry.compareTo(markDelete) <= 0 || (entries.getOrDefault(wordOf(entry), 0L) & bitOf(entry)) != 0) {
                return true;
            }
        }
        return false;
    }

    /** Adds the cumulative acknowledgement that the handle holds, and leaves it there. */
    void addCumulative() {
        Pair<TxnID, Position> held = StockInternals.cumulativeAck(handle);
        if (held != null) {
            markDelete = ObjectUtils.max(markDelete, Cursors.markDeleteOf(cursor, held.getValue()));
        }
    }

    /** Takes a transaction from the handle. Its abort could release the parts that others hold of a batch. */
    void take(TxnID transaction) {
        synchronized (handle) {
            Map<TxnID, Map<Position, Position>> open = StockInternals.individualAcks(handle);
            if (open.containsKey(transaction)) {
                open.remove(transaction).values().forEach(this::add);
            }
        }
    }

    /** @param acked a whole entry, or a part of a batch that the handle holds */
    void add(Position acked) {
        BitSet left = ackSetOf(acked);
        boolean addsUpParts = cursor.getManagedLedger().getConfig().isDeletionAtBatchIndexLevelEnabled();
        if (left.isEmpty() || and(parts, acked).isEmpty() && addsUpParts) {
            parts.remove(acked);
            entries.merge(wordOf(acked), bitOf(acked), (one, other) -> one | other);
            handle.clearIndividualPosition(acked);
        }
    }

    /** Leaves the handle with only the parts that open transactions hold. Call this after the last record. */
    void releaseParts() {
        synchronized (handle) {
            Map<Position, BitSet> open = new HashMap<>();
            StockInternals.individualAcks(handle).values().stream()
                    .flatMap(held -> held.values().stream())
                    .filter(parts::containsKey)
                    .forEach(part -> and(open, part));
            for (Position batch : parts.keySet()) {
                BitSet left = open.get(batch);
                Position held = handle.getPositionInPendingAck(batch);
                if (left == null) {
                    handle.clearIndividualPosition(batch);
                } else if (held != null && AckSetStateUtil.hasAckSet(held)) {
                    AckSetStateUtil.getAckSetState(held).setAckSet(left.toLongArray());
                }
            }
        }
    }

    /** Adds a part to those of its batch, and returns their ack set. */
    private static BitSet and(Map<Position, BitSet> ackSets, Position part) {
        BitSet left = ackSets.computeIfAbsent(part, UndoneCommits::ackSetOf);
        left.and(ackSetOf(part));
        return left;
    }

    private static BitSet ackSetOf(Position acked) {
        long[] ackSet = AckSetStateUtil.getAckSetArrayOrNull(acked);
        return ackSet == null ? new BitSet() : BitSet.valueOf(ackSet);
    }

    private static Position wordOf(Position entry) {
        return PositionFactory.create(entry.getLedgerId(), Math.floorDiv(entry.getEntryId(), Long.SIZE));
    }

    private static long bitOf(Position entry) {
        return 1L << Math.floorMod(entry.getEntryId(), Long.SIZE);
    }
}
