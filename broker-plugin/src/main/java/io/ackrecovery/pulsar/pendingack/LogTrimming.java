package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.LogParts;
import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.pulsar.checkpoint.TopicPositions;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.store.PendingAckTarget.Appended;
import io.ackrecovery.store.record.TopicPosition;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.ObjectUtils;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStore;

/** Says how far a store's log may be trimmed, and keeps Pulsar's own trim index in step. Thread-safe. */
final class LogTrimming {

    private final MLPendingAckStore store;
    private final LogParts parts;
    private final ManagedCursor subscriptionCursor;
    private final RewindGuard rewindGuard;
    private final AtomicReference<TopicPosition> highestAcked = new AtomicReference<>(TopicPosition.EARLIEST);
    private final AtomicBoolean isJustLoaded = new AtomicBoolean(true);

    LogTrimming(MLPendingAckStore store, LogParts parts, ManagedCursor subscriptionCursor) {
        this.store = store;
        this.parts = parts;
        this.subscriptionCursor = subscriptionCursor;
        rewindGuard = new RewindGuard(subscriptionCursor);
    }

    /**
     * On each append, Pulsar may trim the log based on the highest position acknowledged so far. If that ignored the
     * replayed records, entries of open transactions would be trimmed.
     *
     * @param minLag the broker's number of records between two entries of the index
     */
    void continueFrom(HandleTarget replayed, long minLag) {
        updateHighestAcked(replayed.highestAcked());
        StockInternals.setMaxAckPosition(store, TopicPositions.toPulsar(replayed.highestAcked()));
        // Pulsar's replay would have indexed the others. Counting them would trim new entries earlier than it does.
        StockInternals.indexLag(store).addAndGet(replayed.recordsApplied() % Math.max(1, minLag));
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
     * Like {@link #settled()}, but empty right after a replay that Pulsar would not have trimmed either: a trim creates
     * a cursor ledger, which delays the logs that are still loading. Housekeeping asks again.
     */
    Optional<TopicPosition> settledAfter(HandleTarget replayed, long minLag) {
        boolean canWait = isJustLoaded.getAndSet(false) && replayed.recordsApplied() < minLag;
        return settled().filter(position -> !canWait);
    }

    /** Reads the last entry first. Appends update {@link #highestAcked} before they write, so it covers that entry. */
    Optional<Appended> appended() {
        Position last = parts.managedLedger().getLastConfirmedEntry();
        return last == null || last.getEntryId() < 0
                ? Optional.empty()
                : Optional.of(new Appended(Positions.fromManagedLedger(last), highestAcked.get()));
    }

    /** Removes what is about to be trimmed from Pulsar's index: otherwise its next trim would move backwards. */
    void beforeTrim(LogPosition upTo) {
        Position position = Positions.toManagedLedger(upTo);
        StockInternals.trimIndex(store).values().removeIf(indexed -> indexed.compareTo(position) <= 0);
    }
}
