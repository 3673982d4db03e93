package io.ackrecovery.log;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/** The loop of the readers that no supervisor watches. It repeats no failed read, and its callers bound its time. */
public final class ReadLoop {
    public static final int ENTRIES = 1_000;
    public static final int BYTES = 1 << 20;

    private ReadLoop() {}

    /** Passes on each batch that has entries, until the log ends or {@code more} returns false. */
    public static CompletableFuture<Void> readWhile(
            PendingAckLog log, LogPosition from, int maxEntries, int maxBytes, Predicate<LogBatch> more) {
        return repeat(
                        from,
                        at -> log.read(at, maxEntries, maxBytes)
                                .thenApply(batch -> Optional.of(batch.next())
                                        .filter(next -> !batch.entries().isEmpty() && more.test(batch))))
                .thenAccept(last -> {});
    }

    /**
     * Runs the step with its own result until that is empty, and returns its last argument. Fails with the first
     * failure. Neither the stack nor the heap grows with the number of steps.
     */
    public static <S> CompletableFuture<S> repeat(S first, Function<S, CompletionStage<Optional<S>>> step) {
        CompletableFuture<S> last = new CompletableFuture<>();
        run(first, step, last);
        return last;
    }

    private static <S> void run(S from, Function<S, CompletionStage<Optional<S>>> step, CompletableFuture<S> last) {
        Optional<S> state = Optional.of(from);
        while (state.isPresent()) {
            S current = state.get();
            CompletableFuture<Optional<S>> next = CompletableFuture.completedFuture(current)
                    .thenCompose(step)
                    .handle((result, failure) -> {
                        if (failure != null) {
                            last.completeExceptionally(failure);
                            return Optional.empty();
                        }
                        if (result.isEmpty()) {
                            last.complete(current);
                        }
                        return result;
                    });
            if (!next.isDone()) {
                next.thenAccept(later -> later.ifPresent(more -> run(more, step, last)));
                return;
            }
            state = next.getNow(Optional.empty());
        }
    }
}
