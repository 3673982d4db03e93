package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.pulsar.checkpoint.LogSummary.SeekFilter;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TopicPosition;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Summaries of {@link TestRecords}. */
final class TestSummaries {
    private static final LogPosition BEFORE_SEEK = new LogPosition(7, 0);

    private TestSummaries() {}

    static LogSummary summary(long durable, SeekFilter seek, int maxEntryBytes) {
        return new LogSummary(new TopicPosition(1, durable), new TopicPosition(1, 1_000_000), seek, maxEntryBytes);
    }

    /** For a seek that has just moved this cursor. */
    static SeekFilter seekFilter(SubscriptionCursor subscription) {
        return seekFilter(subscription, noCommits());
    }

    static CommitsAfterSeek noCommits() {
        return new CommitsAfterSeek(new AtomicLong(), Long.MAX_VALUE);
    }

    static SeekFilter seekFilter(SubscriptionCursor subscription, CommitsAfterSeek commits) {
        SubscriptionCursor.Acknowledged left = subscription.upToFirstGap();
        return new SeekFilter(BEFORE_SEEK, ack -> subscription.remaining(ack, left), commits::heldBy);
    }

    static void addAll(LogSummary summary, List<PendingAckRecord> records) throws MalformedRecord {
        addAll(summary, records, () -> false);
    }

    /** @param followsMark asked for each record */
    static void addAll(LogSummary summary, List<PendingAckRecord> records, BooleanSupplier followsMark)
            throws MalformedRecord {
        add(summary, BEFORE_SEEK, records, followsMark);
    }

    static void addAfterSeek(LogSummary summary, List<PendingAckRecord> records) throws MalformedRecord {
        add(summary, BEFORE_SEEK.next(), records, () -> false);
    }

    private static void add(
            LogSummary summary, LogPosition at, List<PendingAckRecord> records, BooleanSupplier followsMark)
            throws MalformedRecord {
        for (PendingAckRecord record : records) {
            summary.add(
                    new LogEntry(at, PendingAckRecordFormat.encode(record)),
                    followsMark.getAsBoolean() ? Set.of(at) : Set.of());
        }
    }
}
