package io.ackrecovery.pulsar.logs;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class OwnerCallsTest {

    private final BlockingQueue<Runnable> threads = new LinkedBlockingQueue<>();
    private final OwnerCalls calls = new OwnerCalls("log", threads::add);

    @Test
    void stepsTakeOneThreadAndKeepTheirOrderAfterAFailure() {
        List<Integer> done = new ArrayList<>();
        calls.run(() -> done.add(1));
        CompletableFuture<Void> failed = calls.run(() -> {
            throw new NoSuchMethodError();
        });
        calls.run(() -> done.add(2));
        assertThat(done).isEmpty();
        assertThat(threads).hasSize(1);

        threads.remove().run();

        assertThat(done).containsExactly(1, 2);
        assertThat(failed).isCompletedExceptionally();
    }

    @Test
    void aStuckLogRefusesRepeatedCallsButNotItsAnswer() {
        for (int i = 0; i < OwnerCalls.MAX_WAITING; i++) {
            assertThat(calls.call(CompletableFuture::new)).isNotDone();
        }
        assertThat(calls.call(CompletableFuture::new)).isCompletedExceptionally();
        CompletableFuture<Void> answer = calls.run(() -> {});

        threads.remove().run();

        assertThat(answer).isCompleted();
        assertThat(calls.call(CompletableFuture::new)).isNotDone();
    }

    @Test
    void aCloseEndsOnAnotherThreadWhileTheLogIsStuck() throws Exception {
        CompletableFuture<Void> closed = calls.within(Duration.ofMillis(1), CompletableFuture::new);
        threads.remove();
        Runnable afterTimeout = threads.poll(1, TimeUnit.MINUTES);
        assertThat(closed).isNotDone();

        afterTimeout.run();

        assertThat(closed).isCompletedExceptionally();
    }
}
