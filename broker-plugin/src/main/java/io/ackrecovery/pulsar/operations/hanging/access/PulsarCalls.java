package io.ackrecovery.pulsar.operations.hanging.access;

import io.ackrecovery.log.bookkeeper.Stages;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Makes calls into Pulsar. They start and complete on one thread of this package, which owns the state of the check and
 * holds up no actor or callback of the broker. Calls that take a lock of a topic go through {@link ParticipantLocks}.
 */
public record PulsarCalls(Executor thread, Duration timeout) {

    /** For calls that need only the metadata store, or a topic each. */
    public static final int AT_ONCE = 16;

    public <T> CompletableFuture<T> make(Callable<? extends CompletionStage<T>> call) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        thread.execute(() -> {
            try {
                Stages.forward(call.call(), answer);
            } catch (Exception | LinkageError failed) {
                answer.completeExceptionally(failed);
            }
        });
        return Stages.withTimeout(
                        timeout, answer, () -> new TimeoutException("no answer within ackRecoveryHangingTimeout"))
                .whenCompleteAsync((result, failure) -> {}, thread);
    }

    /** For a long read. Its argument turns false at the timeout, and the read must then stop. */
    public <T> CompletableFuture<T> read(Function<BooleanSupplier, CompletableFuture<T>> read) {
        AtomicBoolean isAwaited = new AtomicBoolean(true);
        return make(() -> read.apply(isAwaited::get)).whenComplete((result, failure) -> isAwaited.set(false));
    }
}
