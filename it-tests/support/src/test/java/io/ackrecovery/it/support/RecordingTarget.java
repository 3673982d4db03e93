package io.ackrecovery.it.support;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.FoldingTarget;
import io.ackrecovery.store.PendingAckEntry;
import io.ackrecovery.store.PendingAckTarget;
import io.ackrecovery.store.record.PendingAckState;
import io.ackrecovery.store.record.TopicPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A target that records all applied positions. One of its apply calls can be replaced. */
public final class RecordingTarget implements PendingAckTarget {

    private final FoldingTarget fold = new FoldingTarget();
    private final List<LogPosition> applied = new ArrayList<>();
    private final CompletableFuture<Void> held = new CompletableFuture<>();
    private volatile int replacedCall = -1;
    private volatile Supplier<CompletionStage<Void>> replacement;
    private volatile int applies;

    /** Replaces the n-th apply, starting with 1. That call applies nothing. */
    public RecordingTarget replaceApply(int nth, Supplier<CompletionStage<Void>> replacement) {
        this.replacedCall = nth;
        this.replacement = replacement;
        return this;
    }

    /** Delays the n-th apply until {@code released} completes. {@link #held()} completes when the apply starts to wait. */
    public RecordingTarget holdUntil(int nth, CompletionStage<Void> released) {
        this.replacedCall = nth;
        this.replacement = () -> {
            held.complete(null);
            return released.toCompletableFuture();
        };
        return this;
    }

    public CompletableFuture<Void> held() {
        return held;
    }

    @Override
    public CompletionStage<Void> apply(List<PendingAckEntry> entries) {
        applies++;
        if (applies == replacedCall) {
            CompletionStage<Void> replaced = replacement.get();
            return held.isDone() ? replaced.thenCompose(released -> applyAndRecord(entries)) : replaced;
        }
        return applyAndRecord(entries);
    }

    private CompletionStage<Void> applyAndRecord(List<PendingAckEntry> entries) {
        synchronized (applied) {
            entries.forEach(entry -> applied.add(entry.position()));
        }
        return fold.apply(entries);
    }

    @Override
    public Optional<TopicPosition> settled() {
        return fold.settled();
    }

    /** Sets the position that the subscription has settled. */
    public void settle(TopicPosition position) {
        fold.settle(position);
    }

    /** The applied positions in order, including duplicates. */
    public List<LogPosition> applied() {
        synchronized (applied) {
            return List.copyOf(applied);
        }
    }

    public PendingAckState state() {
        return fold.state();
    }
}
