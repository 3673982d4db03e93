package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.TopicPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/** A log of one ledger in memory. The test decides when and how reads and appends complete. */
class FakeStorage implements LogStorage {
    final List<byte[]> written = new ArrayList<>();
    /** From an entry of the topic to an entry of the log. */
    final NavigableMap<Long, LogPosition> trimIndex = new TreeMap<>();

    TopicPosition rewindPosition = TopicPosition.EARLIEST;
    CompletableFuture<Void> reads = CompletableFuture.completedFuture(null);
    CompletableFuture<Void> appends = CompletableFuture.completedFuture(null);
    CompletableFuture<Void> trims = CompletableFuture.completedFuture(null);
    private int trimmed;

    /** What a replay would read. */
    List<PendingAckRecord> records() throws MalformedRecord {
        return TestRecords.decode(written.subList(trimmed, written.size()));
    }

    @Override
    public String name() {
        return "orders";
    }

    @Override
    public long entries() {
        return (long) written.size() - trimmed;
    }

    @Override
    public LogPosition markDelete() {
        return new LogPosition(1, trimmed - 1);
    }

    @Override
    public LogPosition last() {
        return new LogPosition(1, written.size() - 1);
    }

    @Override
    public int maxEntryBytes() {
        return 1 << 20;
    }

    @Override
    public PendingAckLog reader() {
        LogPosition end = last();
        return FakeCursor.proxy(PendingAckLog.class, (self, method, arguments) -> switch (method.getName()) {
            case "end" -> end;
            case "read" -> reads.thenApply(answered -> read((LogPosition) arguments[0], end));
            default -> null;
        });
    }

    private LogBatch read(LogPosition from, LogPosition end) {
        return new LogBatch(
                LongStream.rangeClosed(Math.max(trimmed, from.entryId()), end.entryId())
                        .mapToObj(entry -> new LogEntry(new LogPosition(1, entry), written.get((int) entry)))
                        .toList(),
                new LogPosition(2, 0));
    }

    @Override
    public CompletableFuture<LogPosition> append(byte[] entry) {
        return appends.thenApply(stored -> {
            written.add(entry);
            return last();
        });
    }

    @Override
    public Set<LogPosition> trimMarks() {
        return Set.copyOf(trimIndex.values());
    }

    @Override
    public void moveTrimMarks(UnaryOperator<LogPosition> move) {
        trimIndex.replaceAll((acked, mark) -> move.apply(mark));
    }

    @Override
    public CompletionStage<Void> trim(LogPosition upTo) {
        return trims.thenRun(() -> trimmed = Math.max(trimmed, (int) upTo.entryId() + 1));
    }

    @Override
    public CompletableFuture<TopicPosition> rewindPosition() {
        return CompletableFuture.completedFuture(rewindPosition);
    }
}
