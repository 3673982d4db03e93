package io.ackrecovery.store.replay;

import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Applies each batch as one task of the program's executor. Only the replay's actor calls these methods. */
final class BlockingHandler<R> implements RecordHandler<R> {

    private final Decoder<R> decoder;
    private final Applier<R> applier;
    private final Executor executor;
    private @Nullable Turns current;
    private CompletableFuture<Void> task = CompletableFuture.completedFuture(null);

    BlockingHandler(Decoder<R> decoder, Applier<R> applier, Executor executor) {
        this.decoder = decoder;
        this.applier = applier;
        this.executor = executor;
    }

    /** Whether the handler is of this class, and has applied a record of its batch since the previous call. */
    static boolean hasAdvanced(RecordHandler<?> handler) {
        return handler instanceof BlockingHandler<?> blocking
                && blocking.current != null
                && blocking.current.hasAdvanced();
    }

    /** If the handler is of this class, it begins no further record of its batch. */
    static void abandon(RecordHandler<?> handler) {
        if (handler instanceof BlockingHandler<?> blocking && blocking.current != null) {
            blocking.current.abandon();
        }
    }

    @Override
    public Decoder<R> decoder() {
        return decoder;
    }

    @Override
    public CompletionStage<Void> apply(List<R> records) {
        // A record of a closed recovery can still hang. It must not land after those of the next one.
        if (current != null && current.isApplying() && !task.isDone()) {
            return CompletableFuture.failedFuture(
                    new PartlyApplied(0, new ReplayTargetBusy("a record of an earlier batch is still being applied")));
        }
        Turns turns = new Turns();
        current = turns;
        try {
            task = CompletableFuture.runAsync(() -> applyInOrder(records, turns), executor);
            return task;
        } catch (RejectedExecutionException rejected) {
            boolean forGood = executor instanceof ExecutorService service && service.isShutdown();
            return CompletableFuture.failedFuture(new PartlyApplied(
                    0, forGood ? rejected : new ReplayTargetBusy("the executor has rejected a batch: " + rejected)));
        }
    }

    @Override
    public OptionalInt withdraw() {
        return current == null ? OptionalInt.empty() : current.withdraw();
    }

    /** After an {@code Error}, the turn stays open, because the effect of that record is unknown. */
    private void applyInOrder(List<R> records, Turns turns) {
        for (int index = 0; index < records.size(); index++) {
            if (!turns.begin()) {
                throw new PartlyApplied(index, new ReplayTargetBusy("the rest of the batch was abandoned"));
            }
            try {
                applier.apply(records.get(index));
            } catch (Exception failure) {
                turns.end(index);
                if (failure instanceof InterruptedException) {
                    Thread.currentThread().interrupt();
                }
                throw new PartlyApplied(index, failure);
            }
            turns.end(index + 1);
        }
    }

    /** How far one batch has got. The lock is never held during a call of the applier. */
    private static final class Turns {
        private int applied;
        private int seen;
        private boolean applying;
        private boolean abandoned;

        synchronized boolean begin() {
            applying = !abandoned;
            return applying;
        }

        synchronized void end(int appliedSoFar) {
            applied = appliedSoFar;
            applying = false;
        }

        synchronized boolean isApplying() {
            return applying;
        }

        synchronized boolean hasAdvanced() {
            boolean advanced = applied > seen;
            seen = applied;
            return advanced;
        }

        synchronized void abandon() {
            abandoned = true;
        }

        /** Changes nothing while a record is being applied: the replay then waits for the whole batch. */
        synchronized OptionalInt withdraw() {
            if (applying) {
                return OptionalInt.empty();
            }
            abandoned = true;
            return OptionalInt.of(applied);
        }
    }
}
