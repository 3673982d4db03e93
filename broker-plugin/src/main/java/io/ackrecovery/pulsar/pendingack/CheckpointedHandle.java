package io.ackrecovery.pulsar.pendingack;

import static io.ackrecovery.pulsar.checkpoint.TopicPositions.acked;

import io.ackrecovery.pulsar.checkpoint.HeldAcks;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.topics.Cursors;
import io.ackrecovery.pulsar.transactions.TxnIds;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.TxnId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.impl.AckSetStateUtil;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * A broker's pending-ack handle with the cursor of its subscription.
 *
 * @param cursor of the subscription
 */
record CheckpointedHandle(PendingAckHandleImpl handle, ManagedCursor cursor) implements HeldAcks {
    @Override
    public boolean contains(TxnId transaction) {
        synchronized (handle) {
            return StockInternals.individualAcks(handle).containsKey(TxnIds.toPulsar(transaction));
        }
    }

    @Override
    public List<AckedPosition> of(TxnId transaction) {
        synchronized (handle) {
            return StockInternals.individualAcks(handle)
                    .getOrDefault(TxnIds.toPulsar(transaction), Map.of())
                    .values()
                    .stream()
                    .map(this::held)
                    .toList();
        }
    }

    @Override
    public Optional<AckedPosition> highestOf(TxnId id) {
        TxnID transaction = TxnIds.toPulsar(id);
        boolean keepsParts = cursor.getManagedLedger().getConfig().isDeletionAtBatchIndexLevelEnabled();
        Pair<TxnID, Position> cumulative = StockInternals.cumulativeAck(handle);
        if (cumulative != null && cumulative.getKey().equals(transaction)) {
            Position last = cumulative.getValue();
            return Optional.of(
                    acked(keepsParts ? last : Cursors.markDeleteOf(cursor, last), AckedPosition.NO_BATCH_SIZE));
        }
        // Runs for every commit, so it converts as few positions as possible.
        Position highest = null;
        synchronized (handle) {
            for (Position position : StockInternals.individualAcks(handle)
                    .getOrDefault(transaction, Map.of())
                    .values()) {
                if ((highest == null || position.compareTo(highest) > 0)
                        && (keepsParts
                                || acked(position, AckedPosition.NO_BATCH_SIZE).isWholeEntry())) {
                    highest = position;
                }
            }
            return Optional.ofNullable(highest).map(position -> acked(position, AckedPosition.NO_BATCH_SIZE));
        }
    }

    /** Parts that add up to a batch keep an ack set: the handle treats them differently from the whole entry. */
    private AckedPosition held(Position position) {
        AckedPosition held = acked(position, batchSize(position));
        return held.isWholeEntry() && AckSetStateUtil.hasAckSet(position)
                ? new AckedPosition(held.ledgerId(), held.entryId(), held.batchSize(), new long[1])
                : held;
    }

    private int batchSize(Position position) {
        MutablePair<Position, Integer> pending =
                handle.getIndividualAckPositions().get(position);
        return pending == null ? AckedPosition.NO_BATCH_SIZE : pending.getRight();
    }

    @Override
    public Optional<TxnId> cumulativeHolder() {
        return Optional.ofNullable(StockInternals.cumulativeAck(handle)).map(held -> TxnIds.fromPulsar(held.getKey()));
    }
}
