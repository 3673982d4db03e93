package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.pulsar.checkpoint.LogSummary.SeekFilter;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TopicPosition;
import java.util.List;

/** Summaries of {@link TestRecords}. */
final class TestSummaries {
    private static final LogPosition BEFORE_SEEK = new LogPosition(7, 0);

    private TestSummaries() {}

    static LogSummary summary(long durable, SeekFilter seek, int maxEntryBytes) {
        return new LogSummary(new TopicPosition(1, durable), new TopicPosition(1, 1_000_000), seek, maxEntryBytes);
    }

    /** For a seek that has just moved this cursor. */
    static SeekFilter seekFilter(SubscriptionCursor subscription) {
        return new SeekFilter(BEFORE_SEEK, ack -> subscription.remaining(ack, subscription.upToFirstGap()));
    }

    static void addAll(LogSummary summary, List<PendingAckRecord> records) throws MalformedRecord {
        for (PendingAckRecord record : records) {
            summary.add(new LogEntry(BEFORE_SEEK, PendingAckRecordFormat.encode(record)));
        }
    }

    static void addAfterSeek(LogSummary summary, PendingAckRecord... records) throws MalformedRecord {
        summary.add(new LogEntry(BEFORE_SEEK.next(), PendingAckRecordFormat.encodeBatch(List.of(records))));
    }
}
