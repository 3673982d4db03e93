package io.ackrecovery.pulsar.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CallThreadsTest {

    private final CallThreads threads = new CallThreads(Ticker.system());
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    @AfterEach
    void close() {
        released.complete(null);
        threads.close();
    }

    @Test
    void aCallPassesManyThatAreStuck() {
        for (int i = 0; i < 10 * CallThreads.FREE_THREADS; i++) {
            threads.execute(released::join);
        }

        assertThat(CompletableFuture.runAsync(() -> {}, threads)).succeedsWithin(Duration.ofMinutes(1));
    }

    @Test
    void aCheckGoesOnAfterARunThatThrowsAndOneThatIsStuck() {
        AtomicInteger runs = new AtomicInteger();
        threads.every(Duration.ofMillis(1), () -> {
            switch (runs.incrementAndGet()) {
                case 1 -> throw new NoSuchMethodError();
                case 2 -> released.join();
                default -> released.complete(null);
            }
        });

        assertThat(released).succeedsWithin(Duration.ofMinutes(1));
    }

    @Test
    void aLogCanCloseAfterItsBroker() {
        threads.close();

        assertThat(CompletableFuture.runAsync(() -> {}, threads)).succeedsWithin(Duration.ofMinutes(1));
    }
}
