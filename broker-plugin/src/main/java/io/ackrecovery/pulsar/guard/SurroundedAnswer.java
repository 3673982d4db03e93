package io.ackrecovery.pulsar.guard;

import io.ackrecovery.log.bookkeeper.Stages;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The answer to an append, with code of a guard around the handle's callback. Surrounding the completion would not do,
 * because it may come before the callback is added. The other guards must return this object itself to the handle.
 */
final class SurroundedAnswer extends CompletableFuture<Void> {

    private final Consumer<Runnable> around;

    private SurroundedAnswer(Consumer<Runnable> around) {
        this.around = around;
    }

    /** @param around receives the handle's callback, and must run it */
    static CompletableFuture<Void> of(CompletableFuture<Void> appended, Consumer<Runnable> around) {
        SurroundedAnswer answer = new SurroundedAnswer(around);
        Stages.forward(appended, answer);
        return answer;
    }

    @Override
    public CompletableFuture<Void> thenAccept(Consumer<? super Void> callback) {
        return super.thenAccept(none -> around.accept(() -> callback.accept(null)));
    }
}
