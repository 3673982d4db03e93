package io.ackrecovery.store.checkpoint;

import io.ackrecovery.store.checkpoint.LoggedPositions.Part;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import io.ackrecovery.store.record.TopicPosition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Makes the checkpoints of one subscription's log. All appends to the log go through this class, so that it knows which positions must be
 * kept and when a checkpoint has to be abandoned. Appends are made on the owner's thread.
 *
 * @deprecated without a replacement in the libraries. These checkpoints take the committed positions from the cursor,
 *     and so can lose or redeliver messages. The broker plug-in makes its own from the log.
 */
@Deprecated
public final class Checkpoints {

    private final CheckpointedSubscription subscription;
    private final Executor owner;
    private final AppendGate appends;
    private final HighestCommitted highest;
    private final LoggedPositions logged = new LoggedPositions();
    /** Whether the log has cumulative acknowledgements. */
    private volatile boolean cumulative;

    private volatile TopicPosition prunedUpTo = TopicPosition.EARLIEST;
    private volatile Checkpoint running;
    private CompletionStage<Checkpoint.Result> last = CompletableFuture.completedFuture(null);

    /** @param owner the single thread that appends */
    public Checkpoints(CheckpointedSubscription subscription, Executor owner) {
        this.subscription = subscription;
        this.owner = owner;
        this.appends = new AppendGate(owner);
        this.highest = new HighestCommitted(subscription);
    }

    /** Appends acknowledgements of individual positions. */
    public CompletableFuture<Void> acknowledge(List<AckedPosition> positions, Supplier<CompletionStage<Void>> append) {
        return append(
                () -> {
                    Checkpoint checkpoint = running;
                    if (checkpoint != null && positions.stream().anyMatch(this::isRepeated)) {
                        checkpoint.abandon("a message was acknowledged again");
                    }
                    positions.forEach(logged::add);
                    return append.get();
                },
                () -> {});
    }

    /** Appends a cumulative acknowledgement. */
    public CompletableFuture<Void> acknowledgeCumulatively(
            AckedPosition position, Supplier<CompletionStage<Void>> append) {
        return append(
                () -> {
                    Checkpoint checkpoint = running;
                    if (checkpoint != null) {
                        checkpoint.abandon("a transaction acknowledges cumulatively");
                    }
                    loggedCumulative(position);
                    return append.get();
                },
                () -> {});
    }

    /** @param last the highest position that the subscription will have acknowledged for this transaction; empty if there is none */
    public CompletableFuture<Void> commit(Optional<AckedPosition> last, Supplier<CompletionStage<Void>> append) {
        return append(
                () -> {
                    if (subscription.hasCumulativeAck()) {
                        highest.checkAndForgetParts();
                    } else {
                        highest.check();
                    }
                    return append.get();
                },
                () -> last.ifPresent(this::onCommitted));
    }

    /** If the append was faster than the owner, the subscription receives the acknowledgement later in the owner's current task. */
    private void onCommitted(AckedPosition last) {
        if (highest.isAcknowledged(last)) {
            highest.add(last);
        } else {
            owner.execute(() -> highest.add(last));
        }
    }

    public CompletableFuture<Void> abort(Supplier<CompletionStage<Void>> append) {
        return append(append, () -> {});
    }

    /** After a failure, the owner's state and the log may differ. */
    private CompletableFuture<Void> append(Supplier<CompletionStage<Void>> append, Runnable written) {
        CompletableFuture<Void> appended = appends.append(append, written);
        appended.whenComplete((none, failure) -> {
            Checkpoint checkpoint = running;
            if (failure != null && checkpoint != null) {
                checkpoint.abandon("an append failed");
            }
        });
        return appended;
    }

    /** The log has an acknowledgement of this position. Only for replayed records. */
    public void logged(AckedPosition position) {
        logged.add(position);
    }

    /** Like {@link #logged(AckedPosition)}, for a whole entry. */
    public void logged(long ledgerId, long entryId) {
        logged.add(ledgerId, entryId);
    }

    /** The log has a cumulative acknowledgement up to this position. */
    public void loggedCumulative(AckedPosition position) {
        cumulative = true;
        AckedPosition last = position.canonical();
        if (!last.isWholeEntry()) {
            // The mark-delete position is before this batch. The record has no batch size, but the last message is not
            // acknowledged.
            int batchSize = BitSet.valueOf(last.ackSet()).length();
            logged.add(new AckedPosition(last.ledgerId(), last.entryId(), batchSize, last.ackSet()));
        }
    }

    /** Call this when the subscription has received all replayed records. */
    public void replayed() {
        TopicPosition whole = subscription.highestAcknowledged();
        highest.add(HighestCommitted.whole(whole));
        logged.lastBatch(whole, this::current).forEach(highest::add);
    }

    /** Whether the subscription would refuse this acknowledgement because a part of it is not new. */
    private boolean isRepeated(AckedPosition position) {
        TopicPosition at = position.position();
        long[] left = subscription.ackSet(at);
        return subscription.isAcknowledged(at)
                || left != null
                        && (position.isWholeEntry() || acked(position, left).intersects(acked(position)));
    }

    /** The messages of a batch that are acknowledged in this ack set. */
    private static BitSet acked(AckedPosition batch, long[] ackSet) {
        BitSet acked = BitSet.valueOf(ackSet);
        acked.flip(0, batch.batchSize());
        acked.clear(batch.batchSize(), Math.max(acked.length(), batch.batchSize()));
        return acked;
    }

    private static BitSet acked(AckedPosition batch) {
        return acked(batch, batch.ackSet());
    }

    /**
     * Starts a checkpoint, after the one that is running.
     *
     * @param maxHold how long appends may be held
     * @param timeout after which the checkpoint is abandoned
     * @param timer runs a task after a delay
     * @param worker for the part that takes long
     * @return never fails
     */
    public synchronized CompletionStage<Checkpoint.Result> start(
            Duration maxHold, Duration timeout, BiConsumer<Duration, Runnable> timer, Executor worker) {
        last = last.thenCompose(previous -> startNow(maxHold, timeout, timer, worker));
        return last;
    }

    private CompletionStage<Checkpoint.Result> startNow(
            Duration maxHold, Duration timeout, BiConsumer<Duration, Runnable> timer, Executor worker) {
        Checkpoint checkpoint = new Checkpoint(this, subscription, appends, worker);
        running = checkpoint;
        timer.accept(timeout, () -> checkpoint.abandon("not stored within " + timeout.toMillis() + " ms"));
        try {
            owner.execute(() ->
                    checkpoint.start(maxHold, (delay, task) -> timer.accept(delay, () -> owner.execute(task))));
        } catch (RejectedExecutionException closed) {
            checkpoint.abandon("the broker is closing");
        }
        return checkpoint.ended().thenApply(result -> {
            running = null;
            return result;
        });
    }

    /**
     * Whether the subscription was moved back since the last call, for example by a seek. Its log then acknowledges messages that it must
     * deliver again, until the next checkpoint.
     */
    public boolean wasMovedBack() {
        return highest.wasUndone();
    }

    /** Whether a checkpoint has to wait until the mark-delete position is stored, because it cannot repeat cumulative acknowledgements. */
    public boolean needsStoredSubscription() {
        return cumulative && !subscription.isStored();
    }

    /** Releases the memory for positions that the subscription has stored. */
    public void prune() {
        TopicPosition stored = subscription.stored();
        if (!logged.isEmpty() && !stored.equals(prunedUpTo)) {
            prunedUpTo = stored;
            owner.execute(this::removeStored);
        }
    }

    /** Keeps those of open transactions: the subscription may be moved back before they are committed. */
    private void removeStored() {
        logged.removeUpTo(subscription.stored());
        subscription.open().values().forEach(positions -> positions.forEach(logged::add));
    }

    /**
     * The acknowledgements of the open transactions, in separate parts; empty if there are cumulative ones, which a checkpoint cannot
     * represent.
     */
    Optional<List<IndividualAck>> open() {
        if (subscription.hasCumulativeAck() || needsStoredSubscription()) {
            return Optional.empty();
        }
        removeStored();
        List<IndividualAck> records = new ArrayList<>();
        subscription
                .open()
                .forEach((transaction, positions) -> positions.stream()
                        .filter(position -> !subscription.isAcknowledged(position.position()))
                        .flatMap(this::held)
                        .forEach(part -> records.add(new IndividualAck(transaction, List.of(part)))));
        return Optional.of(records);
    }

    /** What an open transaction has acknowledged, without the messages that a cumulative acknowledgement has acknowledged as well. */
    private Stream<AckedPosition> held(AckedPosition position) {
        long[] left = subscription.ackSet(position.position());
        if (position.isWholeEntry() && (left == null || position.batchSize() == AckedPosition.NO_BATCH_SIZE)) {
            return Stream.of(position);
        }
        BitSet messages = acked(position);
        if (left != null) {
            messages.andNot(acked(position, left));
        }
        return parts(position, messages);
    }

    /** Some of the positions that committed transactions have acknowledged. See {@link LoggedPositions#part}. */
    Part committed(TopicPosition after, int max) {
        return logged.part(after, max, this::current);
    }

    private List<AckedPosition> current(AckedPosition position) {
        TopicPosition at = position.position();
        boolean whole = subscription.isAcknowledged(at);
        if (position.batchSize() <= 0) {
            return whole ? List.of(position) : List.of();
        }
        long[] left = whole ? new long[0] : subscription.ackSet(at);
        if (left == null) {
            return List.of();
        }
        BitSet acked = acked(position);
        acked.and(acked(position, left));
        return parts(position, acked).toList();
    }

    /** One acknowledgement for each of these messages of the batch: a broker ignores an acknowledgement if it already knows part of it. */
    private static Stream<AckedPosition> parts(AckedPosition batch, BitSet messages) {
        return messages.stream().mapToObj(message -> {
            BitSet others = new BitSet();
            others.set(0, batch.batchSize());
            others.clear(message);
            return new AckedPosition(batch.ledgerId(), batch.entryId(), batch.batchSize(), others.toLongArray());
        });
    }
}
