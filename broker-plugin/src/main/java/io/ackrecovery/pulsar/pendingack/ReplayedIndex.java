package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.pulsar.compat.StockInternals;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStore;
import org.apache.pulsar.broker.transaction.util.LogIndexLagBackoff;
import org.jspecify.annotations.Nullable;

/**
 * The trim index that Pulsar's own replay builds. Its marks must be on the same entries: a log that is trimmed later
 * undoes more of a seek, and one that is trimmed sooner restores less of a lost cursor. The distance between the marks
 * grows with their number, so a billion records have 2,000 by default. Not thread-safe.
 */
final class ReplayedIndex implements HandleTarget.EntryListener {

    private final ManagedCursor subscription;
    private final LogIndexLagBackoff lags;

    /** Maps the highest acknowledged position of the topic to the log entry at which it was the highest. */
    private final NavigableMap<Position, Position> marks = new TreeMap<>();

    private long lag;
    private long maxLag;
    private @Nullable Position trimmable;

    /** @param minLag the least number of records between two marks */
    ReplayedIndex(ManagedCursor subscription, long minLag) {
        this.subscription = subscription;
        lags = new LogIndexLagBackoff(minLag, Long.MAX_VALUE, 1);
        maxLag = lags.next(0);
    }

    @Override
    public void onApplied(LogPosition entry, int records, @Nullable Position highestAcked) {
        lag += records;
        if (highestAcked != null && lag >= maxLag) {
            marks.put(highestAcked, Positions.toManagedLedger(entry));
            maxLag = lags.next(marks.size());
            lag = 0;
        }
        Position persisted = subscription.getPersistentMarkDeletedPosition();
        while (persisted != null && !marks.isEmpty() && marks.firstKey().compareTo(persisted) <= 0) {
            trimmable = marks.pollFirstEntry().getValue();
            maxLag = lags.next(marks.size());
        }
    }

    /** The entry up to which Pulsar's replay would have trimmed the log. */
    Optional<Position> trimmable() {
        return Optional.ofNullable(trimmable);
    }

    /** Call this once, before the store's first append. */
    void moveTo(MLPendingAckStore store) {
        StockInternals.trimIndex(store).putAll(marks);
        StockInternals.indexLag(store).set(lag);
        StockInternals.setMaxIndexLag(store, maxLag);
        marks.clear();
    }
}
