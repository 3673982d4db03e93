package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.record.TxnId;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.ManagedCursor;

/**
 * The log of a loaded subscription. All appends of its store go through this class, so that a checkpoint can hold them
 * and a seek is noticed. Append, commit and abort on the owner's thread; the rest is thread-safe.
 */
public final class CheckpointedLog {
    private final LogStorage storage;
    private final SubscriptionCursor subscription;
    private final HeldAcks held;
    private final Executor owner;
    private final CheckpointSetup setup;
    private final AppendGate gate;
    private final AppendPause pause;
    private final SeekWatch seeks;

    CheckpointedLog(LogStorage storage, ManagedCursor cursor, HeldAcks held, Executor owner, CheckpointSetup setup) {
        this.storage = storage;
        this.held = held;
        this.owner = owner;
        this.setup = setup;
        subscription = new SubscriptionCursor(cursor);
        gate = new AppendGate(owner);
        pause = new AppendPause(owner, gate, setup);
        seeks = new SeekWatch(
                subscription,
                storage::last,
                () -> new CommitsAfterSeek(setup.commitBytes(), setup.settings().maxBytes()));
    }

    /**
     * Call this once, before the handle receives the first replayed record.
     *
     * @param highestAtLoad see {@link LoadedCursors}
     */
    public ReplayedCommits beginReplay(Optional<AckedPosition> highestAtLoad) {
        highestAtLoad.ifPresent(seeks::startFrom);
        return new ReplayedCommits(seeks, held, isAfterSeekOn());
    }

    /**
     * Call this when the handle has received all replayed records.
     *
     * @param batches the highest entries of which the log acknowledges parts
     */
    public void replayed(Collection<TopicPosition> batches) {
        seeks.watch(subscription.highestAcknowledged());
        batches.forEach(seeks::watch);
    }

    /** Whether a seek since the load has had its repair, or will get it. */
    public boolean repairsSeek() {
        return isAfterSeekOn() && seeks.hasNoticedAny();
    }

    private boolean isAfterSeekOn() {
        return setup.settings().enabled() && setup.settings().afterSeek();
    }

    /** Appends an acknowledgement or an abort. */
    public CompletableFuture<Void> append(Supplier<CompletionStage<Void>> append) {
        if (!setup.settings().isAnyOn()) {
            return Stages.call(append);
        }
        return gate.append(append, () -> {});
    }

    public CompletableFuture<Void> commit(TxnId transaction, Supplier<CompletionStage<Void>> append) {
        if (!isAfterSeekOn()) {
            return append(append);
        }
        Optional<AckedPosition> highest = held.highestOf(transaction);
        return gate.append(() -> appendCommit(transaction, append), () -> highest.ifPresent(this::onCommitted));
    }

    private CompletionStage<Void> appendCommit(TxnId transaction, Supplier<CompletionStage<Void>> append) {
        if (held.cumulativeHolder().isPresent()) {
            seeks.watchWholeEntriesOnly();
        } else {
            seeks.check();
        }
        // A seek can also come while the commit is being written.
        return append.get()
                .thenRun(() -> seeks.check().ifPresent(seek -> seek.commits().add(transaction, held.of(transaction))));
    }

    /** If the append was faster than the owner, the cursor receives the commit later in the owner's current task. */
    private void onCommitted(AckedPosition highest) {
        if (seeks.isApplied(highest)) {
            seeks.committed(highest);
        } else {
            owner.execute(() -> seeks.committed(highest));
        }
    }

    LogStorage storage() {
        return storage;
    }

    SubscriptionCursor subscription() {
        return subscription;
    }

    SeekWatch seeks() {
        return seeks;
    }

    CheckpointAttempt newAttempt() {
        return new CheckpointAttempt(storage, subscription, held, seeks, pause, setup);
    }
}
