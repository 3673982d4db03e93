package io.ackrecovery.pulsar.runtime;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Delays the exit of the JVM until the broker has left its cluster. A broker can stop sooner than its node leaves. The
 * others would take that for a crash, and the last one of two can then remove itself too.
 */
final class ExitHook {
    /** Leaving cannot finish while another node is unreachable. Well below the 30 s that Kubernetes gives a pod. */
    private static final long LIMIT_SECONDS = 15;

    private ExitHook() {}

    /** @param ended removes the hook, which would otherwise keep a closed broker in memory */
    static void install(Supplier<CompletionStage<Void>> leave, CompletionStage<?> ended) {
        Thread hook = new Thread(
                () -> leave.get()
                        .toCompletableFuture()
                        .completeOnTimeout(null, LIMIT_SECONDS, TimeUnit.SECONDS)
                        .join(),
                "ack-recovery-leave");
        unlessExiting(() -> Runtime.getRuntime().addShutdownHook(hook));
        ended.thenRun(() -> unlessExiting(() -> Runtime.getRuntime().removeShutdownHook(hook)));
    }

    private static void unlessExiting(Runnable change) {
        try {
            change.run();
        } catch (IllegalStateException exiting) {
            // The hooks have started.
        }
    }
}
