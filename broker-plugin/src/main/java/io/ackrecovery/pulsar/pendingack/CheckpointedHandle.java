package io.ackrecovery.pulsar.pendingack;

import static io.ackrecovery.pulsar.checkpoint.TopicPositions.acked;

import io.ackrecovery.pulsar.checkpoint.HeldAcks;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.compat.TxnIds;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.bookkeeper.mledger.AsyncCallbacks.DeleteCallback;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.AckSetStateUtil;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadata;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A broker's pending-ack handle with the cursor of its subscription.
 *
 * @param cursor of the subscription
 */
record CheckpointedHandle(PendingAckHandleImpl handle, ManagedCursor cursor) implements HeldAcks {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointedHandle.class);

    @Override
    public boolean isEmpty() {
        Map<Position, ?> held = handle.getIndividualAckPositions();
        return held == null || held.isEmpty();
    }

    @Override
    public Set<TxnId> transactions() {
        synchronized (handle) {
            return StockInternals.individualAcks(handle).keySet().stream()
                    .map(TxnIds::fromPulsar)
                    .collect(Collectors.toSet());
        }
    }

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
            return Optional.of(acked(keepsParts ? last : markDeleteOf(last), AckedPosition.NO_BATCH_SIZE));
        }
        synchronized (handle) {
            return StockInternals.individualAcks(handle).getOrDefault(transaction, Map.of()).values().stream()
                    .map(position -> acked(position, AckedPosition.NO_BATCH_SIZE))
                    .filter(position -> keepsParts || position.isWholeEntry())
                    .max(Comparator.comparing(AckedPosition::position));
        }
    }

    /** Where a cumulative acknowledgement moves the mark-delete position. */
    private Position markDeleteOf(Position last) {
        return AckSetStateUtil.hasAckSet(last) ? cursor.getManagedLedger().getPreviousPosition(last) : last;
    }

    /** Parts that add up to a batch keep an ack set: the handle treats them differently from the whole entry. */
    private AckedPosition held(Position position) {
        AckedPosition held = acked(position, batchSize(position));
        return held.isWholeEntry() && AckSetStateUtil.hasAckSet(position)
                ? new AckedPosition(held.ledgerId(), held.entryId(), held.batchSize(), new long[1])
                : held;
    }

    /**
     * Whether the handle refuses this acknowledgement if it checks it in the current task.
     *
     * @param isEnding whether an end is being written, which may release the holder at any moment
     */
    boolean refusesCumulative(TxnID transaction, Position position, boolean isEnding) {
        Pair<TxnID, Position> held = StockInternals.cumulativeAck(handle);
        return position.compareTo(cursor.getMarkDeletedPosition()) <= 0
                || !isEnding && held != null && !held.getKey().equals(transaction);
    }

    /** Whether the record has a part of an entry that is held whole. The handle would throw instead of refusing it. */
    boolean cannotReplay(PendingAckMetadataEntry record) {
        for (int i = 0; record.getAckType() == AckType.Individual && i < record.getPendingAckMetadatasCount(); i++) {
            PendingAckMetadata part = record.getPendingAckMetadataAt(i);
            if (part.getAckSetsCount() > 0) {
                Position held =
                        handle.getPositionInPendingAck(PositionFactory.create(part.getLedgerId(), part.getEntryId()));
                if (held != null && !AckSetStateUtil.hasAckSet(held)) {
                    return true;
                }
            }
        }
        return false;
    }

    private int batchSize(Position position) {
        MutablePair<Position, Integer> pending =
                handle.getIndividualAckPositions().get(position);
        return pending == null ? AckedPosition.NO_BATCH_SIZE : pending.getRight();
    }

    /** Acknowledges entries as the commit of a transaction does, except those that an open transaction holds. */
    void acknowledge(List<Position> entries) {
        Map<Position, ?> held = handle.getIndividualAckPositions();
        delete(
                held == null || held.isEmpty()
                        ? entries
                        : entries.stream()
                                .filter(entry -> !held.containsKey(entry))
                                .toList());
    }

    /**
     * Prepares a committed cumulative acknowledgement for the handle, which moves the mark-delete position to it. Since Pulsar 5.0, this fails if that
     * position is already further, for example because messages have expired. The transaction would never end, and the subscription would refuse the
     * cumulative acknowledgements of all others.
     */
    void prepareAcknowledgement(Pair<TxnID, Position> committed) {
        Position last = committed.getValue();
        Position current = cursor.getMarkDeletedPosition();
        if (markDeleteOf(last).compareTo(current) < 0) {
            // Only a part of the first batch in a ledger can be left.
            delete(List.of(last));
            committed.setValue(current);
        }
    }

    private void delete(List<Position> entries) {
        cursor.asyncDelete(
                entries,
                new DeleteCallback() {
                    @Override
                    public void deleteComplete(Object context) {}

                    @Override
                    public void deleteFailed(ManagedLedgerException failure, Object context) {
                        LOG.warn("Cannot store the acknowledgements of {}: {}", cursor, Causes.text(failure));
                    }
                },
                null);
    }

    @Override
    public Optional<TxnId> cumulativeHolder() {
        return Optional.ofNullable(StockInternals.cumulativeAck(handle)).map(held -> TxnIds.fromPulsar(held.getKey()));
    }
}
