package io.ackrecovery.pulsar.buffer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.junit.jupiter.api.Test;

class SnapshotReadsTest {

    private final SnapshotReads reads = new SnapshotReads();
    private final CompletableFuture<Position> running = new CompletableFuture<>();

    @Test
    void aReadSucceedsAfterAnyNumberOfOthersHaveFailed() {
        CompletableFuture<Position> first = reads.read("a", () -> running, () -> {});
        Exception closed = new IllegalStateException("closed");
        for (int i = 0; i < 50_000; i++) {
            reads.read("a", () -> CompletableFuture.failedFuture(closed), () -> {});
        }
        CompletableFuture<Position> last =
                reads.read("a", () -> CompletableFuture.completedFuture(PositionFactory.LATEST), () -> {});
        assertThat(last).isNotDone();
        running.completeExceptionally(closed);
        assertThat(first).isCompletedExceptionally();
        assertThat(last).isCompletedWithValue(PositionFactory.LATEST);
    }

    @Test
    void onlyAFailureOfTheReaderDelaysTheOthers() {
        CompletableFuture<Position> second = new CompletableFuture<>();
        AtomicInteger delays = new AtomicInteger();
        reads.read("a", () -> running, () -> {});
        reads.read("a", () -> second, () -> {});
        reads.read("a", CompletableFuture::new, delays::incrementAndGet);

        running.completeExceptionally(new ServiceUnitNotReadyException("closed"));
        assertThat(delays).hasValue(0);
        second.completeExceptionally(new RuntimeException(new TimeoutException()));
        assertThat(delays).hasValue(1);
    }

    @Test
    void aLossDoesNotAbandonTheRunningRead() {
        CompletableFuture<Position> first = reads.read("a", () -> running, () -> {});
        CompletableFuture<Position> waiting = reads.read("a", CompletableFuture::new, () -> {});
        reads.failWaiting("a", new IllegalStateException("lost"));
        assertThat(waiting).isCompletedExceptionally();
        assertThat(first).isNotDone();
    }
}
