package io.ackrecovery.pulsar.buffer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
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
    void aLossDoesNotAbandonTheRunningRead() {
        CompletableFuture<Position> first = reads.read("a", () -> running, () -> {});
        CompletableFuture<Position> waiting = reads.read("a", CompletableFuture::new, () -> {});
        reads.failWaiting("a", new IllegalStateException("lost"));
        assertThat(waiting).isCompletedExceptionally();
        assertThat(first).isNotDone();
    }
}
