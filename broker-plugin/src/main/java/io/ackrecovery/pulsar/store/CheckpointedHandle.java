package io.ackrecovery.pulsar.store;

import com.google.common.collect.Range;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.LogParts;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLog;
import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.store.checkpoint.CheckpointedSubscription;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.policy.Causes;
import io.netty.buffer.ByteBuf;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.bookkeeper.mledger.AsyncCallbacks.AddEntryCallback;
import org.apache.bookkeeper.mledger.AsyncCallbacks.DeleteCallback;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.AckSetStateUtil;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A broker's pending-ack handle with the cursor of its subscription and its log.
 *
 * @param cursor of the subscription
 * @param log the open log
 * @param beforeTrim see {@link ManagedLedgerLog#over}
 */
record CheckpointedHandle(
        PendingAckHandleImpl handle, ManagedCursor cursor, LogParts log, Consumer<LogPosition> beforeTrim)
        implements CheckpointedSubscription {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointedHandle.class);

    @Override
    public Map<TxnId, List<AckedPosition>> open() {
        Map<TxnId, List<AckedPosition>> open = new LinkedHashMap<>();
        synchronized (handle) {
            StockInternals.individualAcks(handle)
                    .forEach((transaction, positions) -> open.put(
                            TxnIds.fromPulsar(transaction),
                            positions.values().stream()
                                    .map(position -> acked(position, batchSize(position)))
                                    .toList()));
        }
        return open;
    }

    /** The highest position that a commit of this transaction would acknowledge in the cursor; empty if there is none. */
    Optional<AckedPosition> highestOf(TxnID transaction) {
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

    static AckedPosition acked(Position position, int batchSize) {
        long[] ackSet = AckSetStateUtil.getAckSetArrayOrNull(position);
        return ackSet == null
                ? new AckedPosition(position.getLedgerId(), position.getEntryId())
                : new AckedPosition(position.getLedgerId(), position.getEntryId(), batchSize, ackSet);
    }

    @Override
    public boolean hasCumulativeAck() {
        return StockInternals.cumulativeAck(handle) != null;
    }

    static TopicPosition topicPosition(Position position) {
        return new TopicPosition(position.getLedgerId(), position.getEntryId());
    }

    @Override
    public boolean isAcknowledged(TopicPosition position) {
        return cursor.isMessageDeleted(PositionFactory.create(position.ledgerId(), position.entryId()));
    }

    @Override
    public long[] ackSet(TopicPosition position) {
        return cursor.getBatchPositionAckSet(PositionFactory.create(position.ledgerId(), position.entryId()));
    }

    @Override
    public TopicPosition highestAcknowledged() {
        Range<Position> last = cursor.getLastIndividualDeletedRange();
        return topicPosition(last == null ? cursor.getMarkDeletedPosition() : last.upperEndpoint());
    }

    @Override
    public TopicPosition stored() {
        Position stored = cursor.getPersistentMarkDeletedPosition();
        return stored == null ? TopicPosition.EARLIEST : topicPosition(stored);
    }

    /**
     * If a write ends during a seek, Pulsar 4.2 keeps its position as the persistent one, and skips all writes below it. This counts as stored: without a
     * checkpoint, the next load would undo the seek.
     */
    @Override
    public boolean isStored() {
        return stored().compareTo(topicPosition(cursor.getMarkDeletedPosition())) >= 0;
    }

    @Override
    public LogPosition last() {
        return Positions.fromManagedLedger(log.managedLedger().getLastConfirmedEntry());
    }

    @Override
    public CompletionStage<?> append(byte[] entry) {
        CompletableFuture<Position> appended = new CompletableFuture<>();
        log.managedLedger()
                .asyncAddEntry(
                        entry,
                        new AddEntryCallback() {
                            @Override
                            public void addComplete(Position position, ByteBuf data, Object context) {
                                appended.complete(position);
                            }

                            @Override
                            public void addFailed(ManagedLedgerException failure, Object context) {
                                appended.completeExceptionally(failure);
                            }
                        },
                        null);
        return appended;
    }

    @Override
    public CompletionStage<Void> trim(LogPosition upTo) {
        return ManagedLedgerLog.over(log, Set.of(), beforeTrim).trim(upTo);
    }
}
