package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.log.bookkeeper.Stages;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;

/**
 * Makes calls into Pulsar. They start and complete on one thread of this package, because they take locks of topics and
 * subscriptions, which must not hold up an actor or a callback of the broker.
 */
record Calls(Executor thread, Duration timeout) {

    /** For calls that need only the metadata store, or a topic each. */
    static final int AT_ONCE = 16;

    <T> CompletableFuture<T> make(Callable<? extends CompletionStage<T>> call) {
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
}
