package io.ackrecovery.pulsar.checkpoint;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Passes on the appends to one log, and can hold new ones until the owner of the log has processed the results of all earlier ones. Its
 * state then is exactly what the log says.
 *
 * <p>Call {@link #append}, {@link #hold} and {@link #release} on the thread of the owner.
 */
final class AppendGate {

    private final Executor owner;
    private final Queue<Runnable> held = new ArrayDeque<>();
    private int unfinished;
    private boolean holding;
    private Runnable whenQuiet;

    /** @param owner the single thread that appends */
    AppendGate(Executor owner) {
        this.owner = owner;
    }

    /**
     * Appends, or waits for {@link #release}.
     *
     * @param written runs if the append has succeeded, after the callbacks that the owner has added so far
     * @return completes like the append. Callbacks that the owner adds immediately count as processing the result.
     */
    CompletableFuture<Void> append(Supplier<CompletionStage<Void>> append, Runnable written) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        synchronized (this) {
            if (holding) {
                held.add(() -> start(append, answer, written));
                return answer;
            }
            unfinished++;
        }
        start(append, answer, written);
        return answer;
    }

    private void start(Supplier<CompletionStage<Void>> append, CompletableFuture<Void> answer, Runnable written) {
        CompletionStage<Void> appended;
        try {
            appended = append.get();
        } catch (RuntimeException thrown) {
            appended = CompletableFuture.failedFuture(thrown);
        }
        appended.whenComplete((none, failure) -> {
            if (failure == null) {
                answer.complete(null);
                written.run();
            } else {
                answer.completeExceptionally(failure);
            }
            finished();
        });
    }

    /** The owner may receive an answer before it can add its callback, so this continues after the owner's current task. */
    private synchronized void finished() {
        unfinished--;
        if (unfinished == 0 && whenQuiet != null) {
            owner.execute(whenQuiet);
            whenQuiet = null;
        }
    }

    /**
     * Holds new appends.
     *
     * @param then runs on the owner's thread when all earlier appends have been processed, and must call {@link #release}; not called after
     *     an earlier release
     */
    void hold(Runnable then) {
        synchronized (this) {
            holding = true;
            if (unfinished > 0) {
                whenQuiet = () -> {
                    if (isHolding()) {
                        then.run();
                    }
                };
                return;
            }
        }
        then.run();
    }

    private synchronized boolean isHolding() {
        return holding;
    }

    /** Starts the appends that were held, in their order. */
    void release() {
        Runnable[] waiting;
        synchronized (this) {
            holding = false;
            whenQuiet = null;
            waiting = held.toArray(Runnable[]::new);
            held.clear();
            unfinished += waiting.length;
        }
        for (Runnable append : waiting) {
            append.run();
        }
    }
}
