package io.ackrecovery.pulsar.buffer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.pulsar.buffer.SnapshotReads.Sharing;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.junit.jupiter.api.Test;

class SnapshotReadsTest {

    private static final Sharing ALONE = sharing("with snapshot", Object.class);
    private static final Sharing ORDINARY = sharing("ordinary", Object.class);

    private final SnapshotReads reads = new SnapshotReads();
    private final CompletableFuture<Position> running = new CompletableFuture<>();

    @Test
    void aReadWithoutASnapshotAnswersTheOrdinaryTopicsThatWaitedWhenItBegan() {
        CompletableFuture<Position> catchUp = new CompletableFuture<>();
        reads.read("a", () -> running, ORDINARY, () -> {});
        reads.read("a", () -> catchUp, ORDINARY, () -> {});
        CompletableFuture<Position> withSnapshot = enqueue("a", ALONE);
        CompletableFuture<Position> otherFormat = enqueue("a", sharing("ordinary", String.class));
        CompletableFuture<Position> ordinary = enqueue("a", ORDINARY);
        enqueue("b", ORDINARY);
        CompletableFuture<Position> elsewhere = enqueue("b", ORDINARY);
        running.complete(null);
        assertThat(ordinary).isNotDone();
        CompletableFuture<Position> later = enqueue("a", ORDINARY);

        catchUp.complete(null);

        assertThat(ordinary).isCompletedWithValue(null);
        assertThat(List.of(withSnapshot, otherFormat, elsewhere, later)).noneMatch(CompletableFuture::isDone);
    }

    /** A read that finds a segmented snapshot leaves the table of the older format as it is. */
    @Test
    void aReadThatFailsOrFindsASnapshotAnswersNoOther() {
        reads.read("a", () -> running, ORDINARY, () -> {});
        reads.read("a", () -> CompletableFuture.failedFuture(new TimeoutException()), ORDINARY, () -> {});
        reads.read("a", () -> CompletableFuture.completedFuture(PositionFactory.LATEST), ORDINARY, () -> {});
        CompletableFuture<Position> ordinary = enqueue("a", ORDINARY);

        running.complete(null);

        assertThat(ordinary).isNotDone();
    }

    @Test
    void ifTheTablesCannotBeReadEachTopicReadsForItself() {
        Sharing failing = new Sharing(
                "ordinary",
                Object.class,
                false,
                waiting -> CompletableFuture.failedFuture(new TimeoutException()),
                () -> true);
        reads.read("a", () -> running, ORDINARY, () -> {});
        CompletableFuture<Position> first = reads.read("a", () -> running, failing, () -> {});
        CompletableFuture<Position> second =
                reads.read("a", () -> CompletableFuture.completedFuture(PositionFactory.LATEST), ORDINARY, () -> {});

        running.complete(null);

        assertThat(first).isCompletedWithValue(null);
        assertThat(second).isCompletedWithValue(PositionFactory.LATEST);
    }

    /** A search of the queue after each read would take quadratic time. */
    @Test
    void topicsThatReadAloneDoNotSearchTheQueue() {
        AtomicInteger searches = new AtomicInteger();
        Sharing alone = new Sharing(
                "ordinary",
                Object.class,
                true,
                waiting -> {
                    searches.incrementAndGet();
                    return CompletableFuture.completedFuture(topic -> true);
                },
                () -> true);
        reads.read("a", () -> running, ORDINARY, () -> {});
        reads.read("a", () -> running, ORDINARY, () -> {});
        CompletableFuture<Position> first = reads.read("a", () -> running, alone, () -> {});
        CompletableFuture<Position> second = enqueue("a", alone);

        running.complete(null);

        assertThat(first).isCompletedWithValue(null);
        assertThat(second).isNotDone();
        assertThat(searches).hasValue(0);
    }

    private static Sharing sharing(String topic, Class<?> processor) {
        return new Sharing(
                topic, processor, false, waiting -> CompletableFuture.completedFuture("ordinary"::equals), () -> true);
    }

    private CompletableFuture<Position> enqueue(String namespace, Sharing sharing) {
        return reads.read(namespace, CompletableFuture::new, sharing, () -> {});
    }

    @Test
    void aReadSucceedsAfterAnyNumberOfOthersHaveFailed() {
        CompletableFuture<Position> first = reads.read("a", () -> running, ALONE, () -> {});
        Exception closed = new IllegalStateException("closed");
        for (int i = 0; i < 50_000; i++) {
            reads.read("a", () -> CompletableFuture.failedFuture(closed), ALONE, () -> {});
        }
        CompletableFuture<Position> last =
                reads.read("a", () -> CompletableFuture.completedFuture(PositionFactory.LATEST), ALONE, () -> {});
        assertThat(last).isNotDone();
        running.completeExceptionally(closed);
        assertThat(first).isCompletedExceptionally();
        assertThat(last).isCompletedWithValue(PositionFactory.LATEST);
    }

    @Test
    void onlyAFailureOfTheReaderDelaysTheOthers() {
        CompletableFuture<Position> second = new CompletableFuture<>();
        AtomicInteger delays = new AtomicInteger();
        reads.read("a", () -> running, ALONE, () -> {});
        reads.read("a", () -> second, ALONE, () -> {});
        reads.read("a", CompletableFuture::new, ALONE, delays::incrementAndGet);

        running.completeExceptionally(new ServiceUnitNotReadyException("closed"));
        assertThat(delays).hasValue(0);
        second.completeExceptionally(new RuntimeException(new TimeoutException()));
        assertThat(delays).hasValue(1);
    }

    @Test
    void aLossDoesNotAbandonTheRunningRead() {
        CompletableFuture<Position> first = reads.read("a", () -> running, ALONE, () -> {});
        CompletableFuture<Position> waiting = reads.read("a", CompletableFuture::new, ALONE, () -> {});
        reads.failWaiting("a", new IllegalStateException("lost"));
        assertThat(waiting).isCompletedExceptionally();
        assertThat(first).isNotDone();
    }
}
