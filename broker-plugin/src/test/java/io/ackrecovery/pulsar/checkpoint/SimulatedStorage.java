package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.PendingAckRecord;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** A log whose appends, answers and trims are separate tasks, with a trim index like Pulsar's. */
final class SimulatedStorage extends FakeStorage {
    private static final int INDEX_LAG = 4;

    /** The log's thread. */
    final Queue<Runnable> tasks = new ArrayDeque<>();

    private final Queue<byte[]> sent = new ArrayDeque<>();
    private int durablyTrimmed;
    private long highestAcked = -1;
    private int lag;

    @Override
    public CompletableFuture<LogPosition> append(byte[] entry) {
        CompletableFuture<LogPosition> answer = new CompletableFuture<>();
        sent.add(entry);
        tasks.add(() -> written.add(sent.remove()));
        tasks.add(() -> answer.complete(last()));
        return answer;
    }

    @Override
    public CompletionStage<Void> trim(LogPosition upTo) {
        return super.trim(upTo)
                .thenRunAsync(() -> durablyTrimmed = Math.max(durablyTrimmed, (int) upTo.entryId() + 1), tasks::add);
    }

    /** As Pulsar's store after an append, but with a constant distance between marks. */
    void index(PendingAckRecord record, long persistedMarkDelete) {
        List<AckedPosition> acked = AckSets.positionsOf(record);
        acked.forEach(position -> highestAcked = Math.max(highestAcked, position.entryId()));
        if (++lag >= INDEX_LAG && !acked.isEmpty()) {
            trimIndex.put(highestAcked, last());
            lag = 0;
        }
        Map<Long, LogPosition> passed = trimIndex.headMap(persistedMarkDelete, true);
        passed.values().forEach(this::trim);
        passed.clear();
    }

    /** The entries that the next broker finds: some that were sent are stored, and the last trims may be lost. */
    List<byte[]> afterCrash(SplittableRandom random) {
        int trimmed = random.nextBoolean() ? durablyTrimmed : (int) markDelete().entryId() + 1;
        return Stream.concat(written.stream().skip(trimmed), sent.stream().limit(random.nextInt(sent.size() + 1)))
                .toList();
    }

    /** A log with these entries, and no marks. */
    static SimulatedStorage reopen(List<byte[]> entries) throws MalformedRecord {
        SimulatedStorage next = new SimulatedStorage();
        next.written.addAll(entries);
        next.highestAcked = TestRecords.decode(entries).stream()
                .flatMap(record -> AckSets.positionsOf(record).stream())
                .mapToLong(AckedPosition::entryId)
                .max()
                .orElse(-1);
        return next;
    }
}
