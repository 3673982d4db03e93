package io.ackrecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class OnInterruptTest {

    private static final long LONG = 60_000;

    private final AtomicBoolean cleanedUp = new AtomicBoolean();

    @Test
    void returnsTheResultOfTheTask() throws Exception {
        assertThat(OnInterrupt.run(() -> "done", () -> cleanedUp.set(true))).isEqualTo("done");
        assertThat(cleanedUp).isFalse();
    }

    @Test
    void rethrowsTheFailureOfTheTask() {
        assertThatThrownBy(() -> OnInterrupt.run(
                        () -> {
                            throw new IOException("broken");
                        },
                        () -> cleanedUp.set(true)))
                .isInstanceOf(IOException.class);
        assertThat(cleanedUp).isFalse();
    }

    @Test
    void interruptsTheTaskAndCleansUpAfterItsEnd() throws Exception {
        AtomicBoolean ended = new AtomicBoolean();
        AtomicBoolean endedBeforeCleanup = new AtomicBoolean();
        OnInterrupt watch = new OnInterrupt(() -> endedBeforeCleanup.set(ended.get()), LONG);
        Thread hook = new Thread(watch::interrupt);

        assertThatThrownBy(() -> watch.run(() -> {
                    hook.start();
                    try {
                        new CountDownLatch(1).await();
                    } finally {
                        ended.set(true);
                    }
                    return null;
                }))
                .isInstanceOf(InterruptedException.class);

        hook.join(LONG);
        assertThat(endedBeforeCleanup).isTrue();
    }

    @Test
    void throwsInterruptedExceptionWhateverTheTaskThrows() throws Exception {
        OnInterrupt watch = new OnInterrupt(() -> cleanedUp.set(true), LONG);
        Thread hook = new Thread(watch::interrupt);

        assertThatThrownBy(() -> watch.run(() -> {
                    hook.start();
                    try {
                        new CountDownLatch(1).await();
                    } catch (InterruptedException interrupted) {
                        throw new IOException("the channel is closed", interrupted);
                    }
                    return null;
                }))
                .isInstanceOf(InterruptedException.class);
        hook.join(LONG);
    }

    @Test
    void cleansUpEvenIfTheTaskIgnoresTheInterrupt() throws Exception {
        OnInterrupt watch = new OnInterrupt(() -> cleanedUp.set(true), 1);
        Thread hook = new Thread(watch::interrupt);

        watch.run(() -> {
            hook.start();
            boolean running = true;
            while (running) {
                try {
                    hook.join(LONG);
                    running = false;
                } catch (InterruptedException ignored) {
                    // Ignores the interrupt.
                }
            }
            assertThat(cleanedUp).isTrue();
            return null;
        });
    }
}
