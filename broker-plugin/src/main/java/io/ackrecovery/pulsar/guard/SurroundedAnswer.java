package io.ackrecovery.pulsar.guard;

import io.ackrecovery.log.bookkeeper.Stages;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The answer to an append, with code of a guard around the handle's callback. Surrounding the completion would not do,
 * because it may come before the callback is added. The other guards must pass on this object itself.
 */
final class SurroundedAnswer extends CompletableFuture<Void> {

    /** Stands for a callback that was added without an executor. */
    static final Executor DIRECT = Runnable::run;

    private final Consumer<Runnable> around;

    /** Belongs to the handle's thread. */
    private UnaryOperator<Executor> onCallback = UnaryOperator.identity();

    private SurroundedAnswer(Consumer<Runnable> around) {
        this.around = around;
    }

    /** @param around receives the handle's callback, and must run it */
    static SurroundedAnswer of(CompletableFuture<Void> appended, Consumer<Runnable> around) {
        SurroundedAnswer answer = new SurroundedAnswer(around);
        Stages.forward(appended, answer);
        return answer;
    }

    /** @param onCallback receives the executor with which a callback is added, and returns the one to use */
    static SurroundedAnswer observe(CompletableFuture<Void> appended, UnaryOperator<Executor> onCallback) {
        SurroundedAnswer answer =
                appended instanceof SurroundedAnswer surrounded ? surrounded : of(appended, Runnable::run);
        answer.onCallback = onCallback;
        return answer;
    }

    @Override
    public CompletableFuture<Void> thenAccept(Consumer<? super Void> callback) {
        return thenAcceptAsync(callback, DIRECT);
    }

    @Override
    public CompletableFuture<Void> thenAcceptAsync(Consumer<? super Void> callback, Executor executor) {
        return super.thenAcceptAsync(none -> around.accept(() -> callback.accept(null)), onCallback.apply(executor));
    }

    @Override
    public CompletableFuture<Void> thenRun(Runnable callback) {
        return thenRunAsync(callback, DIRECT);
    }

    @Override
    public CompletableFuture<Void> thenRunAsync(Runnable callback, Executor executor) {
        return super.thenRunAsync(() -> around.accept(callback), onCallback.apply(executor));
    }

    @Override
    public CompletableFuture<Void> whenComplete(BiConsumer<? super Void, ? super Throwable> callback) {
        return whenCompleteAsync(callback, DIRECT);
    }

    @Override
    public CompletableFuture<Void> whenCompleteAsync(
            BiConsumer<? super Void, ? super Throwable> callback, Executor executor) {
        return super.whenCompleteAsync(
                (none, failure) -> around.accept(() -> callback.accept(null, failure)), onCallback.apply(executor));
    }

    @Override
    public <U> CompletableFuture<U> thenApply(Function<? super Void, ? extends U> callback) {
        return thenApplyAsync(callback, DIRECT);
    }

    @Override
    public <U> CompletableFuture<U> thenApplyAsync(Function<? super Void, ? extends U> callback, Executor executor) {
        return super.thenApplyAsync(none -> surround(() -> callback.apply(null)), onCallback.apply(executor));
    }

    @Override
    public <U> CompletableFuture<U> thenCompose(Function<? super Void, ? extends CompletionStage<U>> callback) {
        return thenComposeAsync(callback, DIRECT);
    }

    @Override
    public <U> CompletableFuture<U> thenComposeAsync(
            Function<? super Void, ? extends CompletionStage<U>> callback, Executor executor) {
        return super.thenComposeAsync(none -> surround(() -> callback.apply(null)), onCallback.apply(executor));
    }

    @Override
    public <U> CompletableFuture<U> handle(BiFunction<? super Void, Throwable, ? extends U> callback) {
        return handleAsync(callback, DIRECT);
    }

    @Override
    public <U> CompletableFuture<U> handleAsync(
            BiFunction<? super Void, Throwable, ? extends U> callback, Executor executor) {
        return super.handleAsync(
                (none, failure) -> surround(() -> callback.apply(null, failure)), onCallback.apply(executor));
    }

    private <U> U surround(Supplier<U> callback) {
        CompletableFuture<U> result = new CompletableFuture<>();
        around.accept(() -> result.complete(callback.get()));
        return result.getNow(null);
    }
}
