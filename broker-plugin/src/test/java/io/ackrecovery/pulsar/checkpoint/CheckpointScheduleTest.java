package io.ackrecovery.pulsar.checkpoint;

import static io.ackrecovery.pulsar.checkpoint.TestRecords.END;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.ack;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.commit;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.own;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.txn;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.admin.RecoveryHistory;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checkpoints of logs in memory, under virtual time. */
class CheckpointScheduleTest {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final int TIMEOUT_CHECKS = 60;

    private record Task(long at, long number, Runnable action) {}

    private final Queue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::at).thenComparingLong(Task::number));
    private long nanos;
    private long scheduled;
    private CheckpointSchedule schedule = schedule(true, true);

    /** Has committed the entries 1 to 3, and has entry 9 in an open transaction. */
    private final class Subscription {
        final FakeStorage storage = new FakeStorage();
        final FakeCursor cursor = new FakeCursor();
        List<AckedPosition> held = List.of(new AckedPosition(1, 9));
        final CheckpointedLog log = schedule.newLog(
                storage,
                cursor.cursor(),
                FakeCursor.proxy(HeldAcks.class, (self, method, arguments) -> switch (method.getName()) {
                    case "of" -> held;
                    case "contains" -> arguments[0].equals(txn(9)) && !held.isEmpty();
                    default -> Optional.empty();
                }),
                CheckpointScheduleTest.this::execute);

        Subscription() {
            Stream.of(ack(txn(9), 9), ack(txn(1), 1), ack(txn(1), 2), ack(txn(1), 3), commit(txn(1)))
                    .forEach(this::append);
            cursor.markDelete = 3;
            log.replayed(List.of());
            schedule.add(log);
        }

        CompletableFuture<Void> append(PendingAckRecord record) {
            return log.append(() -> store(record));
        }

        void commitOpen() {
            log.commit(txn(9), () -> store(commit(txn(9)))).thenRun(() -> held = List.of());
        }

        /** The commit is in the log at once. The handle applies it when the result is completed. */
        CompletableFuture<Void> commitOpenWithoutAnswer() {
            CompletableFuture<Void> answer = new CompletableFuture<>();
            log.commit(txn(9), () -> store(commit(txn(9))).thenCompose(stored -> answer))
                    .thenRun(() -> held = List.of());
            return answer;
        }

        private CompletableFuture<Void> store(PendingAckRecord record) {
            return storage.append(PendingAckRecordFormat.encode(record)).thenAccept(at -> {});
        }
    }

    @Test
    void entriesThatArriveDuringTheReadAreIncluded() throws Exception {
        Subscription orders = new Subscription();
        orders.storage.reads = new CompletableFuture<>();
        check(2);

        assertThat(orders.append(commit(txn(9)))).isCompleted();
        orders.storage.reads.complete(null);
        check(1);

        assertThat(orders.storage.records())
                .containsExactly(ack(own(1), 1), ack(own(1), 2), ack(own(1), 3), ack(own(1), 9), commit(own(1)), END);
    }

    @Test
    void anAppendThatHangsHoldsOthersOnlyBriefly() {
        Subscription orders = new Subscription();
        orders.log.append(CompletableFuture::new);
        check(1);
        schedule.check();
        pass(Duration.ZERO);

        CompletableFuture<Void> held = orders.append(commit(txn(9)));
        assertThat(held).isNotDone();
        pass(Duration.ofMillis(50));

        assertThat(held).isCompleted();
        assertThat(orders.storage.entries()).isEqualTo(6);
    }

    @Test
    void aFailedWriteTrimsNothingAndIsRepeatedAfterTheTimeout() {
        Subscription orders = new Subscription();
        orders.storage.appends = CompletableFuture.failedFuture(new IOException("no bookies"));
        check(2);
        orders.storage.appends = CompletableFuture.completedFuture(null);

        assertThat(orders.append(commit(txn(9)))).isCompleted();
        check(TIMEOUT_CHECKS - 2);
        assertThat(orders.storage.entries()).isEqualTo(6);

        check(3);
        assertThat(orders.storage.entries()).isEqualTo(2);
    }

    @Test
    void aReadThatHasTimedOutChangesNothingLater() {
        Subscription orders = new Subscription();
        orders.storage.reads = new CompletableFuture<>();
        check(TIMEOUT_CHECKS + 3);

        orders.storage.reads.complete(null);
        check(2);

        assertThat(orders.storage.written).hasSize(5);
    }

    @Test
    void aTrimDuringTheReadEndsTheAttempt() {
        Subscription orders = new Subscription();
        orders.storage.reads = new CompletableFuture<>();
        check(2);

        orders.storage.trim(new LogPosition(1, 1));
        orders.storage.reads.complete(null);
        check(1);

        assertThat(orders.storage.written).hasSize(5);
    }

    @Test
    void aRepeatedRepairKeepsTheCommitsFromAfterTheSeek() throws Exception {
        Subscription orders = new Subscription();
        orders.cursor.markDelete = 1;
        orders.log.seeks().check();
        orders.commitOpen();
        orders.storage.trims = CompletableFuture.failedFuture(new IOException("no bookies"));
        check(2);

        orders.storage.trims = CompletableFuture.completedFuture(null);
        check(TIMEOUT_CHECKS + 2);

        assertThat(orders.storage.records().stream().flatMap(record -> AckSets.positionsOf(record).stream()))
                .containsOnly(new AckedPosition(1, 1), new AckedPosition(1, 9));
    }

    @Test
    void aCommitThatASeekOvertakesSurvivesItsRepetition() throws Exception {
        Subscription orders = new Subscription();
        orders.storage.appends = new CompletableFuture<>();
        orders.commitOpen();
        orders.cursor.markDelete = -1;
        orders.log.seeks().check();
        orders.storage.appends.complete(null);

        orders.commitOpen();
        check(1);

        assertThat(orders.storage.records()).containsExactly(ack(own(1), 9), commit(own(1)), END);
    }

    @Test
    void aRepairKeepsALateAcknowledgementThatARepeatedCommitHasApplied() throws Exception {
        Subscription orders = new Subscription();
        orders.cursor.markDelete = -1;
        orders.commitOpen();
        orders.append(ack(txn(9), 10));
        orders.held = List.of(new AckedPosition(1, 10));

        orders.commitOpen();
        check(1);

        assertThat(orders.storage.records()).containsExactly(ack(own(1), 9), ack(own(1), 10), commit(own(1)), END);
    }

    @Test
    void aRepeatedCommitAppliesNoRefusedAcknowledgement() throws Exception {
        Subscription orders = new Subscription();
        orders.append(ack(txn(9), 3, 4));
        orders.cursor.markDelete = -1;
        orders.commitOpen();
        orders.append(ack(txn(9), 10));
        orders.held = List.of(new AckedPosition(1, 10));

        orders.commitOpen();
        check(1);

        assertThat(orders.storage.records()).containsExactly(ack(own(1), 9), ack(own(1), 10), commit(own(1)), END);
    }

    @Test
    void aCommitThatIsReadBeforeItsAnswerAppliesNoRefusedAcknowledgement() throws Exception {
        Subscription orders = new Subscription();
        orders.append(ack(txn(9), 3, 4));
        orders.cursor.markDelete = -1;
        orders.storage.reads = new CompletableFuture<>();
        check(1);
        CompletableFuture<Void> answer = orders.commitOpenWithoutAnswer();
        orders.storage.reads.complete(null);
        pass(Duration.ZERO);

        answer.complete(null);
        check(3);

        assertThat(orders.storage.records()).containsExactly(ack(own(1), 9), commit(own(1)), END);
    }

    @Test
    void aRepairKeepsACommitThatIsStoredBeforeTheSeekAndAppliedAfterIt() throws Exception {
        Subscription orders = new Subscription();
        CompletableFuture<Void> answer = orders.commitOpenWithoutAnswer();
        orders.cursor.markDelete = -1;
        schedule.check();
        pass(Duration.ZERO);

        answer.complete(null);
        check(1);

        assertThat(orders.storage.records()).containsExactly(ack(own(1), 9), commit(own(1)), END);
    }

    @Test
    void aSeekWithTooManyLaterCommitsGetsNoRepair() {
        schedule = schedule(false, true);
        Subscription orders = soughtAndCommitted(20_000);

        check(3);

        assertThat(orders.storage.entries()).isEqualTo(6);
        assertThat(orders.log.seeks().check()).isEmpty();
    }

    /** There is memory for 13,000 positions. */
    @Test
    void theMemoryForCommitsIsFreeAfterAnOverflowARepairAndAClose() throws Exception {
        schedule = schedule(false, true);
        soughtAndCommitted(20_000);
        soughtAndCommitted(10_000);
        check(1);
        Subscription sick = soughtAndCommitted(10_000);
        sick.storage.reads = CompletableFuture.failedFuture(new IOException("no bookies"));
        CompletableFuture<Void> closed = schedule.remove(sick.log, Duration.ofHours(1));
        check(1);
        assertThat(closed).isCompleted();

        Subscription orders = soughtAndCommitted(10_000);
        check(1);

        assertThat(orders.storage.records()).containsExactly(ack(own(1), 9), commit(own(1)), END);
    }

    private Subscription soughtAndCommitted(int positions) {
        Subscription orders = new Subscription();
        orders.cursor.markDelete = -1;
        orders.held = IntStream.range(9, 9 + positions)
                .mapToObj(entry -> new AckedPosition(1, entry))
                .toList();
        orders.commitOpen();
        return orders;
    }

    @Test
    void aSeekDuringTheWriteIsRepairedAfterIt() throws Exception {
        Subscription orders = new Subscription();
        orders.storage.appends = new CompletableFuture<>();
        check(2);
        orders.cursor.markDelete = 1;
        check(1);

        orders.storage.appends.complete(null);
        check(2);

        assertThat(orders.storage.records()).containsExactly(ack(own(1), 1), commit(own(1)), ack(txn(9), 9), END);
    }

    @Test
    void oneCheckRepairsAllLogsAlthoughSomeHang() {
        schedule = schedule(false, true);
        List<Subscription> partitions =
                Stream.generate(Subscription::new).limit(48).toList();
        partitions.subList(0, 24).forEach(sick -> sick.storage.reads = new CompletableFuture<>());
        partitions.forEach(partition -> partition.cursor.markDelete = -1);

        check(1);

        assertThat(partitions.subList(24, 48))
                .allSatisfy(healthy -> assertThat(healthy.storage.records()).containsExactly(ack(txn(9), 9), END));
    }

    @Test
    void withBothSwitchesOffNothingIsWritten() {
        schedule = schedule(false, false);
        Subscription orders = new Subscription();
        orders.cursor.markDelete = -1;

        check(3);

        assertThat(schedule.remove(orders.log, INTERVAL)).isCompleted();
        assertThat(orders.storage.written).hasSize(5);
    }

    private CheckpointSchedule schedule(boolean forSize, boolean afterSeek) {
        CheckpointSettings settings = new CheckpointSettings(
                true,
                forSize,
                afterSeek,
                100,
                1 << 20,
                INTERVAL,
                Duration.ofMillis(50),
                20_000,
                INTERVAL.multipliedBy(TIMEOUT_CHECKS));
        RecoveryHistory history = new RecoveryHistory(10, InstantSource.fixed(Instant.EPOCH));
        return new CheckpointSchedule(settings, this::after, this::execute, () -> nanos, history, List.of());
    }

    private void check(int times) {
        for (int i = 0; i < times; i++) {
            schedule.check();
            pass(INTERVAL);
        }
    }

    private void execute(Runnable action) {
        after(Duration.ZERO, action);
    }

    private void after(Duration delay, Runnable action) {
        tasks.add(new Task(nanos + delay.toNanos(), scheduled++, action));
    }

    private void pass(Duration time) {
        long end = nanos + time.toNanos();
        while (!tasks.isEmpty() && tasks.peek().at() <= end) {
            nanos = tasks.peek().at();
            tasks.remove().action().run();
        }
        nanos = end;
    }
}
