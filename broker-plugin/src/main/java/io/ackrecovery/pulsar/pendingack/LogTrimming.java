package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.LogParts;
import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.pulsar.checkpoint.TopicPositions;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.topics.Cursors;
import io.ackrecovery.store.PendingAckTarget.Appended;
import io.ackrecovery.store.record.TopicPosition;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.commons.lang3.ObjectUtils;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStore;

/** Says how far a store's log may be trimmed, and keeps Pulsar's own trim index in step. Thread-safe. */
final class LogTrimming {

    private final MLPendingAckStore store;
    private final LogParts parts;
    private final ManagedCursor subscriptionCursor;
    private final ReplayedIndex index;
    private final RewindGuard rewindGuard;
    private final AtomicReference<TopicPosition> highestAcked = new AtomicReference<>(TopicPosition.EARLIEST);
    private final AtomicBoolean isJustLoaded = new AtomicBoolean(true);

    LogTrimming(MLPendingAckStore store, LogParts parts, ManagedCursor subscriptionCursor, long minIndexLag) {
        this.store = store;
        this.parts = parts;
        this.subscriptionCursor = subscriptionCursor;
        index = new ReplayedIndex(subscriptionCursor, minIndexLag);
        rewindGuard = new RewindGuard(subscriptionCursor);
    }

    HandleTarget.EntryListener replayedEntries() {
        return index;
    }

    /**
     * Leaves the store and its log as Pulsar's replay does. On each append, Pulsar may trim the log based on the
     * highest position acknowledged so far. If that ignored the replayed records, open transactions would be trimmed.
     */
    void continueFrom(HandleTarget replayed) {
        updateHighestAcked(replayed.highestAcked());
        StockInternals.setMaxAckPosition(store, TopicPositions.toPulsar(replayed.highestAcked()));
        index.moveTo(store);
        // Pulsar's replay of a log without entries never ends.
        ManagedLedger log = parts.managedLedger();
        index.trimmable()
                .map(entry -> ObjectUtils.min(entry, log.getPreviousPosition(log.getLastConfirmedEntry())))
                .ifPresent(entry -> Cursors.trim(parts.cursor(), entry));
    }

    void beforeAppend(Position position) {
        updateHighestAcked(TopicPositions.fromPulsar(position));
    }

    private void updateHighestAcked(TopicPosition position) {
        highestAcked.accumulateAndGet(position, (one, other) -> one.compareTo(other) > 0 ? one : other);
    }

    /**
     * The subscription's persistent mark-delete position. Empty while Pulsar could rewind the subscription: a stock
     * broker keeps the last entries of a log, and their replay restores the position.
     */
    Optional<TopicPosition> settled() {
        return Optional.ofNullable(subscriptionCursor.getPersistentMarkDeletedPosition())
                .map(TopicPositions::fromPulsar)
                // The log cannot restore more than it has acknowledged.
                .filter(position -> rewindGuard.isSafe(ObjectUtils.min(position, highestAcked.get())));
    }

    /**
     * Like {@link #settled()}, but empty right after the replay, which trims only what Pulsar's would: a trim creates a
     * cursor ledger, which delays the logs that are still loading. Housekeeping asks again.
     */
    Optional<TopicPosition> settledAfterLoad() {
        boolean canWait = isJustLoaded.getAndSet(false);
        return settled().filter(position -> !canWait);
    }

    /** Reads the last entry first. Appends update {@link #highestAcked} before they write, so it covers that entry. */
    Optional<Appended> appended() {
        Position last = parts.managedLedger().getLastConfirmedEntry();
        return last == null || last.getEntryId() < 0
                ? Optional.empty()
                : Optional.of(new Appended(Positions.fromManagedLedger(last), highestAcked.get()));
    }

    /**
     * Moves the marks of Pulsar's index behind what is about to be trimmed: otherwise its next trim would move
     * backwards. Removing them would change the distance to the next mark, which depends on their number.
     */
    void beforeTrim(LogPosition upTo) {
        // A cursor at the end of a ledger moves on to the start of the next one.
        Position next = parts.managedLedger().getNextValidPosition(Positions.toManagedLedger(upTo));
        Position trimmed = PositionFactory.create(next.getLedgerId(), next.getEntryId() - 1);
        StockInternals.trimIndex(store).replaceAll((acked, mark) -> ObjectUtils.max(mark, trimmed));
    }
}
