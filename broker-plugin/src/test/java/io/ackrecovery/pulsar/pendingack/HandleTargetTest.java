package io.ackrecovery.pulsar.pendingack;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.PendingAckEntry;
import io.ackrecovery.store.PendingAckTarget;
import io.ackrecovery.store.checkpoint.Checkpoint;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.record.TxnId;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HandleTargetTest {

    private static final TopicPosition SETTLED = new TopicPosition(4, 2);
    private static final PendingAckTarget.Appended APPENDED =
            new PendingAckTarget.Appended(new LogPosition(8, 1), SETTLED);

    private static final Supplier<Position> MARK_DELETE = () -> PositionFactory.EARLIEST;

    private final Queue<Runnable> executor = new ArrayDeque<>();
    private final List<Long> handled = new ArrayList<>();
    private final List<Position> committed = new ArrayList<>();
    private long nanos;
    private long nanosPerRecord;

    private final List<String> indexed = new ArrayList<>();
    private final HandleTarget target = new HandleTarget(() -> nanos);

    @BeforeEach
    void attach() {
        target.attach(
                record -> {
                    handled.add(record.getTxnidLeastBits());
                    nanos += nanosPerRecord;
                },
                committed::addAll,
                (entry, records, highest) -> indexed.add(records + " up to " + highest),
                MARK_DELETE,
                executor::add,
                () -> Optional.of(SETTLED),
                () -> Optional.of(APPENDED));
    }

    @Test
    void appliesRecordsOnTheHandlesExecutor() {
        CompletionStage<Void> applied = target.apply(List.of(entry(commit(1))));
        assertThat(handled).isEmpty();
        assertThat(applied.toCompletableFuture()).isNotDone();

        executor.remove().run();

        assertThat(handled).hasSize(1);
        assertThat(applied.toCompletableFuture()).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(strings = {"applied", "withdrawn", "failed"})
    void keepsNothingOfABatchThatHasEnded(String end) {
        List<WeakReference<Object>> parts = new ArrayList<>();
        target.attach(
                record -> {
                    parts.add(new WeakReference<>(record));
                    nanos += TimeUnit.SECONDS.toNanos(1);
                    if (end.equals("failed") && record.getTxnidLeastBits() == 2) {
                        throw new IllegalStateException("refused");
                    }
                },
                committed::addAll,
                (entry, records, highest) -> {},
                MARK_DELETE,
                executor::add,
                Optional::empty,
                Optional::empty);
        parts.add(applyWeakly(entry(commit(1)), entry(commit(2))));
        executor.remove().run();
        System.gc();
        assertThat(parts).as("the control: a running batch").hasSize(2).noneMatch(part -> part.refersTo(null));

        if (end.equals("withdrawn")) {
            assertThat(target.withdraw()).hasValue(1);
        }
        executor.remove().run();
        System.gc();

        assertThat(parts).allMatch(part -> part.refersTo(null));
    }

    private WeakReference<Object> applyWeakly(PendingAckEntry... entries) {
        target.apply(List.of(entries));
        return new WeakReference<>(entries[0].payload());
    }

    @Test
    void yieldsAfterTwoMilliseconds() {
        nanosPerRecord = TimeUnit.MICROSECONDS.toNanos(500);
        CompletionStage<Void> applied = target.apply(
                LongStream.range(0, 10).mapToObj(txn -> entry(commit(txn))).toList());

        executor.remove().run();
        assertThat(handled).hasSize(4);
        executor.remove().run();
        assertThat(handled).hasSize(8);
        assertThat(applied.toCompletableFuture()).isNotDone();
        executor.remove().run();

        assertThat(handled).containsExactly(0L, 1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L);
        assertThat(applied.toCompletableFuture()).isCompleted();
        assertThat(executor).isEmpty();
    }

    @Test
    void yieldsWithinABatchedEntry() {
        nanosPerRecord = TimeUnit.MICROSECONDS.toNanos(500);
        target.apply(List.of(
                new PendingAckEntry(
                        new LogPosition(1, 1), List.of(commit(0), commit(1), commit(2), commit(3), commit(4))),
                entry(commit(5))));

        executor.remove().run();
        assertThat(handled).containsExactly(0L, 1L, 2L, 3L);
        executor.remove().run();

        assertThat(handled).containsExactly(0L, 1L, 2L, 3L, 4L, 5L);
        assertThat(executor).isEmpty();
    }

    @Test
    void letsTheHandleForgetACommittedTransactionBeforeItsLateAcknowledgement() {
        PendingAckRecord late = new PendingAckRecord.IndividualAck(new TxnId(0, 1), List.of(new AckedPosition(3, 7)));
        target.apply(List.of(entry(commit(1)), entry(commit(2)), entry(late), entry(commit(1))));

        executor.remove().run();
        assertThat(handled).containsExactly(1L, 2L);
        executor.remove().run();

        assertThat(handled).containsExactly(1L, 2L, 1L, 1L);
    }

    @Test
    void withdrawsABatchThatHasNotStarted() {
        target.apply(List.of(entry(commit(1)), entry(commit(2))));

        assertThat(target.withdraw()).hasValue(0);
        assertThat(target.isUntouched()).isTrue();
        target.apply(List.of(entry(commit(1))));
        executor.forEach(Runnable::run);

        assertThat(handled).containsExactly(1L);
    }

    /** Each record must be applied once, even if the batch is withdrawn in the middle of an entry. */
    @Test
    void continuesAPartlyAppliedEntryAfterItsLastAppliedRecord() {
        nanosPerRecord = TimeUnit.MICROSECONDS.toNanos(500);
        PendingAckEntry first = entry(commit(0));
        PendingAckEntry second = new PendingAckEntry(
                new LogPosition(1, 2), List.of(commit(1), commit(2), commit(3), commit(4), commit(5), commit(6)));
        target.apply(List.of(first, second));
        executor.remove().run();
        assertThat(handled).containsExactly(0L, 1L, 2L, 3L);

        assertThat(target.withdraw()).hasValue(1);
        executor.remove().run();
        assertThat(handled).hasSize(4);
        target.apply(List.of(second));
        assertThat(target.withdraw()).hasValue(0);
        executor.remove().run();
        CompletionStage<Void> applied = target.apply(List.of(second));
        executor.remove().run();

        assertThat(handled).containsExactly(0L, 1L, 2L, 3L, 4L, 5L, 6L);
        assertThat(applied.toCompletableFuture()).isCompleted();
        assertThat(target.withdraw()).hasValue(1);
    }

    @Test
    void appliesTheWholeNextEntryIfThePartlyAppliedOneIsSkipped() {
        nanosPerRecord = TimeUnit.MILLISECONDS.toNanos(2);
        target.apply(List.of(new PendingAckEntry(new LogPosition(1, 0), List.of(commit(1), commit(2)))));
        executor.remove().run();
        assertThat(target.withdraw()).hasValue(0);

        target.apply(List.of(entry(commit(3))));
        executor.forEach(Runnable::run);

        assertThat(handled).containsExactly(1L, 3L);
    }

    @Test
    void cannotWithdrawWhileARecordIsBeingApplied() {
        List<OptionalInt> answers = new ArrayList<>();
        HandleTarget busy = new HandleTarget(() -> 0);
        busy.attach(
                record -> answers.add(busy.withdraw()),
                committed::addAll,
                (entry, records, highest) -> indexed.add(records + " up to " + highest),
                MARK_DELETE,
                Runnable::run,
                Optional::empty,
                Optional::empty);

        busy.apply(List.of(entry(commit(1))));

        assertThat(answers).containsExactly(OptionalInt.empty());
    }

    @Test
    void failsWithTheHandlesException() {
        StackOverflowError thrown = new StackOverflowError();
        HandleTarget broken = new HandleTarget(() -> 0);
        broken.attach(
                record -> {
                    throw thrown;
                },
                committed::addAll,
                (entry, records, highest) -> indexed.add(records + " up to " + highest),
                MARK_DELETE,
                Runnable::run,
                Optional::empty,
                Optional::empty);

        assertThat(broken.apply(List.of(entry(commit(1)))))
                .failsWithin(0, TimeUnit.SECONDS)
                .withThrowableThat()
                .havingCause()
                .isSameAs(thrown);
    }

    @Test
    void failsIfTheExecutorRejectsTheTask() {
        HandleTarget late = new HandleTarget(() -> 0);
        late.attach(
                record -> {},
                committed::addAll,
                (entry, records, highest) -> indexed.add(records + " up to " + highest),
                MARK_DELETE,
                step -> {
                    throw new RejectedExecutionException();
                },
                Optional::empty,
                Optional::empty);

        assertThat(late.apply(List.of(entry(commit(1))))).isCompletedExceptionally();
    }

    @Test
    void appliesCommittedPositionsOfACheckpointAtOnce() {
        PendingAckRecord whole =
                new PendingAckRecord.IndividualAck(Checkpoint.TRANSACTION, List.of(new AckedPosition(4, 1)));
        PendingAckRecord part = new PendingAckRecord.IndividualAck(
                Checkpoint.TRANSACTION, List.of(new AckedPosition(4, 2, 3, new long[] {6})));
        PendingAckRecord commit = new PendingAckRecord.Commit(Checkpoint.TRANSACTION, AckType.INDIVIDUAL);

        target.apply(List.of(new PendingAckEntry(new LogPosition(1, 1), List.of(whole, part, commit))));
        executor.forEach(Runnable::run);

        assertThat(committed).containsExactly(PositionFactory.create(4, 1));
        assertThat(handled).as("the part and the commit").hasSize(2);
    }

    @Test
    void tracksTheHighestAcknowledgedPosition() {
        assertThat(target.highestAcked()).isEqualTo(TopicPosition.EARLIEST);

        target.apply(List.of(
                entry(new PendingAckRecord.IndividualAck(
                        new TxnId(0, 1), List.of(new AckedPosition(3, 7), new AckedPosition(3, 5)))),
                entry(new PendingAckRecord.CumulativeAck(new TxnId(0, 2), new AckedPosition(3, 6))),
                entry(commit(1))));
        executor.remove().run();

        assertThat(target.highestAcked()).isEqualTo(new TopicPosition(3, 7));
        assertThat(indexed).containsExactly("1 up to 3:7", "1 up to 3:7", "1 up to null");
    }

    @Test
    void returnsTheSettledAndAppendedPositionsOfTheStore() {
        assertThat(target.settled()).contains(SETTLED);
        assertThat(target.markDeleted()).contains(TopicPosition.EARLIEST);
        assertThat(target.appended()).contains(APPENDED);
    }

    private static PendingAckEntry entry(PendingAckRecord record) {
        return new PendingAckEntry(new LogPosition(1, 1), List.of(record));
    }

    private static PendingAckRecord commit(long txn) {
        return new PendingAckRecord.Commit(new TxnId(0, txn), AckType.INDIVIDUAL);
    }
}
