package io.ackrecovery.pulsar.checkpoint;

import static io.ackrecovery.pulsar.checkpoint.TestRecords.END;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.ack;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.commit;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.commitUpTo;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.own;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.txn;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.upTo;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.pulsar.checkpoint.CheckpointResult.Postponed;
import io.ackrecovery.pulsar.checkpoint.CheckpointResult.Shortened;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TopicPosition;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What may happen to a log and its subscription between the steps of one attempt. */
class CheckpointAttemptTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final FakeStorage storage = new FakeStorage();
    private final FakeCursor cursor = new FakeCursor();
    private final CheckpointedLog log;

    CheckpointAttemptTest() throws IllegalAccessException {
        log = new CheckpointedLog(
                storage,
                cursor.cursor(),
                new StockHandle(cursor),
                tasks::add,
                TestSettings.setup((delay, task) -> {}, tasks::add));
        Stream.of(ack(txn(1), 1), ack(txn(1), 2), ack(txn(1), 3), commit(txn(1)))
                .forEach(this::store);
        cursor.markDelete = 3;
    }

    @Test
    void eachMarkTrimsTheSameAcknowledgementsAsBefore() throws Exception {
        storage.trimIndex.put(1L, new LogPosition(1, 0));
        storage.trimIndex.put(3L, new LogPosition(1, 2));

        assertThat(finish(start())).isInstanceOf(Shortened.class);

        storage.trim(storage.trimIndex.get(1L));
        assertThat(storage.records()).containsExactly(ack(own(2), 2), ack(own(2), 3), commit(own(2)), END);
        storage.trim(storage.trimIndex.get(3L));
        assertThat(storage.records()).containsExactly(END);
    }

    @Test
    void theMarkOfUndoneAcknowledgementsStaysAndTrimsNothing() {
        storage.trimIndex.put(2L, new LogPosition(1, 1));
        seekToStart();

        assertThat(finish(start())).isInstanceOf(Shortened.class);

        assertThat(storage.trimIndex).containsExactly(Map.entry(2L, storage.markDelete()));
    }

    @Test
    void aRepairWaitsUntilTheCursorHasAStoredCommit() throws Exception {
        Stream.of(upTo(txn(2), 0), commitUpTo(txn(2))).forEach(this::store);
        CompletableFuture<Void> answer = new CompletableFuture<>();
        log.append(() -> answer).thenRun(() -> cursor.deleteUpTo(0));
        seekToStart();
        CompletableFuture<CheckpointResult> attempt = start();
        runTasks();

        answer.complete(null);

        assertThat(finish(attempt)).isInstanceOf(Shortened.class);
        assertThat(storage.records()).containsExactly(upTo(txn(2), 0), commitUpTo(txn(2)), END);
    }

    @Test
    void whatPulsarHasTrimmedMeanwhileIsNotWrittenAgain() {
        assertPostponedBy(() -> storage.trim(new LogPosition(1, 1)));
    }

    /** The recovery of a ledger can find an entry whose append has failed. */
    @Test
    void anEntryThatAppearsAfterTheLastReadIsNotTrimmed() {
        assertPostponedBy(() -> store(ack(txn(2), 7)));
    }

    @Test
    void whatASeekHasUndoneMeanwhileIsNotWrittenAgain() {
        assertPostponedBy(this::seekToStart);
    }

    /** Nothing is watched here, as with {@code after-seek} off. */
    @Test
    void nothingIsLeftOutForAPositionThatTheCursorHasLost() {
        storage.rewindPosition = new TopicPosition(1, 3);
        assertPostponedBy(() -> cursor.seek(0));
    }

    @Test
    void aClosedSubscriptionGetsNoCheckpoint() {
        assertPostponedBy(() -> cursor.isClosed = true);
    }

    private void assertPostponedBy(Runnable rightBeforeTheWrite) {
        CompletableFuture<CheckpointResult> attempt = start();
        tasks.remove().run(); // Summarises the log.
        tasks.remove().run(); // Holds appends, and finds no further entry.
        rightBeforeTheWrite.run();
        long entries = storage.entries();

        assertThat(finish(attempt)).isInstanceOf(Postponed.class);
        assertThat(storage.entries()).isEqualTo(entries);
    }

    private void seekToStart() {
        log.replayed(List.of());
        cursor.seek(0);
    }

    private void store(PendingAckRecord record) {
        storage.written.add(PendingAckRecordFormat.encode(record));
    }

    private CompletableFuture<CheckpointResult> start() {
        return log.newAttempt().start(Duration.ofMinutes(1));
    }

    private CheckpointResult finish(CompletableFuture<CheckpointResult> attempt) {
        runTasks();
        return attempt.getNow(null);
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }
}
