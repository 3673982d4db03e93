package io.ackrecovery.log;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReadLoopTest {
    private static final int STEPS = 200_000;

    private static Optional<Integer> after(int step) {
        return step < STEPS ? Optional.of(step + 1) : Optional.empty();
    }

    @Test
    void stepsThatAreDoneAtOnceDoNotOverflowTheStack() {
        assertThat(ReadLoop.repeat(0, step -> completedFuture(after(step)))).isCompletedWithValue(STEPS);
    }

    @Test
    void aStepBeginsWhenTheLastOneHasEnded() {
        Queue<Runnable> tasks = new ArrayDeque<>();
        CompletableFuture<Integer> last =
                ReadLoop.repeat(0, step -> CompletableFuture.supplyAsync(() -> after(step), tasks::add));

        while (tasks.size() == 1) {
            tasks.remove().run();
        }

        assertThat(tasks).isEmpty();
        assertThat(last).isCompletedWithValue(STEPS);
    }

    @Test
    void aStepThatThrowsEndsTheLoop() {
        IllegalStateException broken = new IllegalStateException("broken");
        CompletableFuture<Integer> last = ReadLoop.repeat(0, step -> {
            if (step == 2) {
                throw broken;
            }
            return completedFuture(after(step));
        });

        assertThat(last).failsWithin(Duration.ZERO).withThrowableThat().withCause(broken);
    }
}
