package io.ackrecovery.pulsar.checkpoint;

import static io.ackrecovery.pulsar.checkpoint.TestRecords.END;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.decode;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.txn;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.upTo;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.admin.RecoveryHistory;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.Abort;
import io.ackrecovery.store.record.PendingAckRecord.Commit;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.record.TxnId;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * One subscription with Pulsar's own handle and a {@link CheckpointSchedule}, whose threads run in random order. At
 * random points, another handle replays what a crash would leave, and must get the state of the live one.
 *
 * <p>No request is refused or has a list, so Pulsar's replay of the whole log would be exact but for seeks. The other
 * simulations of this package have conflicts and lists.
 */
public final class SimulatedBroker {
    private static final int ENTRIES = 16;
    private static final int BATCH_SIZE = 3;

    private final SplittableRandom random;
    private final boolean hasSeeks;
    private final boolean isCumulative;
    private final List<AckedPosition> messages;
    private final Queue<Runnable> owner = new ArrayDeque<>();
    private final Queue<Runnable> worker = new ArrayDeque<>();
    private final List<Runnable> timers = new ArrayList<>();
    /** Requests that the handle has not applied yet. A crash may or may not keep them. */
    private final List<PendingAckRecord> unanswered = new ArrayList<>();

    private FakeCursor stored = new FakeCursor();
    private FakeCursor cursor;
    private StockHandle handle;
    private SimulatedStorage storage;
    private CheckpointSchedule schedule;
    private CheckpointedLog log;
    private long nanos;
    private long transactions;
    private int crashesWithCheckpoint;

    SimulatedBroker(long seed) {
        random = new SplittableRandom(seed);
        hasSeeks = random.nextBoolean();
        isCumulative = random.nextInt(4) == 0;
        // Pulsar's handle keeps parts of batches after a seek.
        boolean hasBatches = !hasSeeks && !isCumulative && random.nextBoolean();
        messages = IntStream.range(0, ENTRIES)
                .boxed()
                .flatMap(entry -> hasBatches && entry % 3 == 1
                        ? LongStream.of(0b110, 0b101, 0b011)
                                .mapToObj(left -> new AckedPosition(1, entry, BATCH_SIZE, new long[] {left}))
                        : Stream.of(new AckedPosition(1, entry)))
                .toList();
    }

    /** Returns the violation, or null. */
    public static String breachOf(long seed) throws Exception {
        try {
            new SimulatedBroker(seed).run();
            return null;
        } catch (AssertionError violation) {
            return violation.toString();
        }
    }

    /** Returns how many of the crashes have left a complete checkpoint. */
    int run() throws Exception {
        start(List.of());
        for (int steps = random.nextInt(100, 600); steps > 0; steps--) {
            step();
            // Until its repair, a replay undoes a seek, as in a stock broker.
            if (random.nextInt(12) == 0 && log.seeks().check().isEmpty()) {
                crash();
            }
        }
        return crashesWithCheckpoint;
    }

    private void start(List<byte[]> entries) throws Exception {
        Stream.of(owner, worker, timers, unanswered).forEach(Collection::clear);
        storage = SimulatedStorage.reopen(entries);
        cursor = stored.copy();
        cursor.persisted = () -> stored.markDelete;
        handle = new StockHandle(cursor);
        handle.replay(decode(entries));
        RecoveryHistory history = new RecoveryHistory(1, InstantSource.fixed(Instant.EPOCH));
        schedule = new CheckpointSchedule(
                TestSettings.EAGER, (delay, task) -> timers.add(task), worker::add, () -> nanos, history, List.of());
        log = schedule.newLog(storage, cursor.cursor(), handle, owner::add);
        log.replayed(List.of());
        schedule.add(log);
    }

    private void step() {
        List<Queue<Runnable>> busy = Stream.of(owner, worker, storage.tasks)
                .filter(tasks -> !tasks.isEmpty())
                .toList();
        int choice = random.nextInt(busy.isEmpty() ? 100 : 300);
        if (choice < 30) {
            owner.add(this::acknowledge);
        } else if (choice < 55) {
            owner.add(this::end);
        } else if (choice < 85) {
            nanos += TestSettings.EAGER.timeout().toNanos();
            schedule.check();
        } else if (choice < 92) {
            anyOf(timers.stream()).filter(timers::remove).ifPresent(Runnable::run);
        } else if (choice < 96) {
            storeCursor();
        } else if (choice >= 100) {
            busy.get(random.nextInt(busy.size())).remove().run();
        } else if (hasSeeks) {
            cursor.seek(random.nextLong(cursor.markDelete + 2));
            storeCursor();
        }
    }

    /** Only the mark-delete position, as beyond the limit for ranges. A rollover also updates the metadata store. */
    private void storeCursor() {
        stored = new FakeCursor();
        stored.markDelete = cursor.markDelete;
        if (random.nextBoolean()) {
            storage.rewindPosition = new TopicPosition(1, stored.markDelete);
        }
    }

    private void acknowledge() {
        anyOf(messages.stream()
                        .filter(message -> !handle.isWithheld(message) && !isInFlight(message))
                        .limit(3))
                .ifPresent(message -> {
                    TxnId id = anyOf(idleTransactions())
                            .filter(open -> random.nextBoolean())
                            .orElse(txn(transactions++));
                    if (!isCumulative) {
                        request(new IndividualAck(id, List.of(message)));
                    } else if (handle.cumulativeHolder().isEmpty()) {
                        request(upTo(id, message.entryId()));
                    }
                });
    }

    private void end() {
        AckType type = isCumulative ? AckType.CUMULATIVE : AckType.INDIVIDUAL;
        anyOf(idleTransactions())
                .ifPresent(id -> request(random.nextInt(4) == 0 ? new Abort(id, type) : new Commit(id, type)));
    }

    private void request(PendingAckRecord record) {
        Supplier<CompletionStage<Void>> append = () -> storage.append(PendingAckRecordFormat.encode(record))
                .thenAccept(at -> storage.index(record, stored.markDelete));
        unanswered.add(record);
        CompletableFuture<Void> answer =
                record instanceof Commit ? log.commit(record.txnId(), append) : log.append(append);
        answer.thenRun(() -> {
            handle.replay(List.of(record));
            unanswered.remove(record);
        });
    }

    private Stream<TxnId> idleTransactions() {
        return Stream.concat(handle.transactions().stream(), handle.cumulativeHolder().stream())
                .filter(id ->
                        unanswered.stream().noneMatch(record -> record.txnId().equals(id)))
                .sorted(Comparator.comparingLong(TxnId::leastBits));
    }

    private boolean isInFlight(AckedPosition message) {
        return unanswered.stream()
                .anyMatch(record -> isCumulative
                        || StockHandle.covers(AckSets.positionsOf(record).stream(), message)
                        || StockHandle.covers(handle.of(record.txnId()).stream(), message));
    }

    /** Usually the live broker goes on, so that one run tries many points. */
    private void crash() throws Exception {
        List<byte[]> entries = storage.afterCrash(random);
        List<PendingAckRecord> records = decode(entries);
        StockHandle loaded = new StockHandle(stored.copy());
        assertThat(loaded.replay(records) ? stateOf(loaded) : null)
                .as(() -> "cursor %s, stored %s, log %s".formatted(cursor, stored, records))
                .isEqualTo(stateOf(handle));
        crashesWithCheckpoint += records.contains(END) ? 1 : 0;
        if (random.nextInt(20) == 0) {
            start(entries);
        }
    }

    private List<List<Object>> stateOf(StockHandle one) {
        return messages.stream()
                .filter(message -> !isInFlight(message))
                .map(message -> List.<Object>of(
                        message, one.isAcknowledged(message), one.holders(message), one.cumulativeHolder()))
                .toList();
    }

    private <T> Optional<T> anyOf(Stream<T> candidates) {
        List<T> all = candidates.toList();
        return all.isEmpty() ? Optional.empty() : Optional.of(all.get(random.nextInt(all.size())));
    }
}
