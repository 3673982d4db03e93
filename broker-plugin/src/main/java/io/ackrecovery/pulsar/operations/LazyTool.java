package io.ackrecovery.pulsar.operations;

import io.ackrecovery.log.bookkeeper.Stages;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks and starts a tool at its first use, on a thread of its own. Thread-safe; no method blocks. */
final class LazyTool<T> {

    private final Tools tools;
    private final Tool tool;
    private final Supplier<T> start;
    private @Nullable CompletableFuture<Optional<T>> started;

    LazyTool(Tools tools, Tool tool, Supplier<T> start) {
        this.tools = tools;
        this.tool = tool;
        this.start = start;
    }

    /** Fails with a refusal if the tool is off. */
    <R> CompletionStage<R> call(Function<T, CompletionStage<? extends R>> request) {
        return started()
                .thenCompose(on ->
                        request.apply(on.orElseThrow(() -> tools.refusal(tool))).thenApply(result -> result));
    }

    /** The next request repeats a start that has failed. */
    private synchronized CompletableFuture<Optional<T>> started() {
        if (started == null || started.isCompletedExceptionally()) {
            started = CompletableFuture.supplyAsync(() -> tools.start(tool, start), Stages.BLOCKING);
        }
        return started;
    }
}
