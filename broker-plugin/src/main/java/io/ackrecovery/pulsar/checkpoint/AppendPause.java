package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.log.bookkeeper.Stages;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives one task at a time the end of a log: the owner's earlier appends are stored and processed, and its later
 * appends wait. Thread-safe; the state belongs to the owner's thread.
 */
final class AppendPause {
    private final Executor owner;
    private final AppendGate gate;
    private final CheckpointSetup setup;
    private @Nullable CompletableFuture<Boolean> current;
    private CompletableFuture<Void> appended = CompletableFuture.completedFuture(null);

    AppendPause(Executor owner, AppendGate gate, CheckpointSetup setup) {
        this.owner = owner;
        this.gate = gate;
        this.setup = setup;
    }

    /**
     * Holds appends for at most {@code max-hold}.
     *
     * @param prepare runs first. The result waits for it, even if appends do not.
     * @param write runs on the owner's thread if appends are still held then. Its entries precede the held appends.
     * @return whether {@code write} has run
     */
    CompletableFuture<Boolean> run(Supplier<CompletableFuture<Void>> prepare, Runnable write) {
        CompletableFuture<Boolean> quiet = new CompletableFuture<>();
        return Stages.call(() -> CompletableFuture.runAsync(() -> hold(quiet), owner))
                .thenCompose(holding -> quiet)
                .thenCompose(isQuiet -> isQuiet ? prepare.get() : CompletableFuture.completedFuture(null))
                .thenApplyAsync(
                        prepared -> {
                            if (current != quiet) {
                                return false;
                            }
                            write.run();
                            return true;
                        },
                        owner)
                .whenCompleteAsync((written, failure) -> release(quiet), owner);
    }

    /** For the entries of {@code write}. There is no other pause until they are stored, even after a timeout. */
    CompletableFuture<Void> append(Supplier<CompletableFuture<Void>> entries) {
        appended = Stages.call(entries);
        return appended;
    }

    private void hold(CompletableFuture<Boolean> quiet) {
        if (current != null || !appended.isDone()) {
            quiet.complete(false);
            return;
        }
        // First, so that nothing is held if the timer has ended.
        setup.timer().accept(setup.settings().maxHold(), () -> owner.execute(() -> release(quiet)));
        current = quiet;
        gate.hold(() -> quiet.complete(true));
    }

    private void release(CompletableFuture<Boolean> quiet) {
        if (current == quiet) {
            current = null;
            gate.release();
            quiet.complete(false);
        }
    }
}
