package io.ackrecovery.pulsar.guard;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.ObjectUtils;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.jspecify.annotations.Nullable;

/**
 * Coordinators repeat requests, so a cumulative acknowledgement may be ended twice at the same time. The handle then
 * commits or forgets that of the next transaction, or throws an exception after which the coordinator gives up. This
 * lets one end of the holder pass at a time. The aborts of other transactions neither wait nor make it wait.
 */
final class RepeatedEnd extends AppendGuard {

    /** Pulsar has no event for a stored mark-delete position. A check follows after half of the time so far. */
    private static final Duration MIN_PAUSE = Duration.ofMillis(1);

    private static final Duration MAX_PAUSE = Duration.ofMillis(100);

    /** Further acknowledgements go to the handle, which refuses them. */
    private static final int MAX_WAITING = 10_000;

    private final Duration markDeleteTimeout;
    private final Ticker ticker;

    /** Completes after the handle has processed the holder's last end. Belongs to the handle's thread. */
    private CompletableFuture<Void> ended = CompletableFuture.completedFuture(null);

    /** The transaction of that end, if it is an abort. Same thread. */
    private @Nullable TxnID aborting;

    /** The last acknowledgement whose commit is in the log. */
    private volatile @Nullable Pair<TxnID, Position> committed;

    private volatile long committedAt;

    /** The cumulative acknowledgements that the handle would refuse now. Belongs to the handle's thread. */
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    RepeatedEnd(Appends next, GuardedSubscription subscription, Duration markDeleteTimeout, Ticker ticker) {
        super(next, subscription);
        this.markDeleteTimeout = markDeleteTimeout;
        this.ticker = ticker;
    }

    @Override
    public CompletableFuture<Void> cumulativeAck(TxnID txn, Position position) {
        if (waiting.isEmpty() ? !isStoringMarkDelete() : waiting.size() >= MAX_WAITING) {
            return next.cumulativeAck(txn, position);
        }
        CompletableFuture<Void> answer = new CompletableFuture<>();
        waiting.add(() -> Stages.forward(Stages.call(() -> next.cumulativeAck(txn, position)), answer));
        if (waiting.size() == 1) {
            subscription.schedule(MIN_PAUSE, this::resumeWaiting);
        }
        return answer;
    }

    /** In their order, because the handle refuses an acknowledgement that a later one has overtaken. */
    private void resumeWaiting() {
        if (isStoringMarkDelete()) {
            Duration half = Duration.ofNanos((ticker.nanos() - committedAt) / 2);
            subscription.schedule(ObjectUtils.min(ObjectUtils.max(half, MIN_PAUSE), MAX_PAUSE), this::resumeWaiting);
            return;
        }
        while (!waiting.isEmpty()) {
            waiting.remove().run();
        }
    }

    /** The handle has chosen the type without a lock, so the holder may have changed since. */
    @Override
    public CompletableFuture<Void> commit(TxnID txn, AckType type) {
        if (type != AckType.Cumulative) {
            return next.commit(txn, type);
        }
        return endOnce(
                null,
                () -> txn.equals(subscription.holder())
                        ? next.commit(txn, type).thenRun(this::onCommitted)
                        : repeatRequest());
    }

    @Override
    public CompletableFuture<Void> abort(TxnID txn, AckType type) {
        if (type != AckType.Cumulative) {
            return next.abort(txn, type);
        }
        Supplier<CompletableFuture<Void>> abort =
                () -> subscription.holder() == null ? repeatRequest() : next.abort(txn, type);
        return SurroundedAnswer.of(
                txn.equals(subscription.holder()) ? abortOnce(txn, abort) : abort.get(), RepeatedEnd::applyAbort);
    }

    /** A repetition shares the write of the first abort, and the handle processes it after that abort. */
    private CompletableFuture<Void> abortOnce(TxnID txn, Supplier<CompletableFuture<Void>> abort) {
        return isEnding() && txn.equals(aborting) ? ended : endOnce(txn, abort);
    }

    /**
     * Some releases throw if the holder has ended meanwhile. The handle takes no lock, so an earlier check could miss
     * that end.
     */
    private static void applyAbort(Runnable callback) {
        try {
            callback.run();
        } catch (NullPointerException noHolder) {
            throw new CompletionException(notReady());
        }
    }

    /** The cursor refuses a position behind its own at once: see {@link CommitBehindCursor}. */
    private void onCommitted() {
        Pair<TxnID, Position> held = subscription.cumulativeAck();
        committedAt = ticker.nanos();
        committed = held == null || subscription.isBehindCursor(held.getValue()) ? null : held;
    }

    /** Since Pulsar 5.0, the handle keeps a committed acknowledgement until the mark-delete position is stored. */
    @SuppressWarnings("ReferenceEquality") // An equal one is a new acknowledgement.
    private boolean isStoringMarkDelete() {
        return committed != null
                && committed == subscription.cumulativeAck()
                && ticker.nanos() - committedAt < markDeleteTimeout.toNanos();
    }

    private boolean isEnding() {
        return !ended.isDone();
    }

    /** @param aborted null for a commit */
    private CompletableFuture<Void> endOnce(@Nullable TxnID aborted, Supplier<CompletableFuture<Void>> end) {
        if (isEnding() || isStoringMarkDelete()) {
            return repeatRequest();
        }
        CompletableFuture<Void> answer = new CompletableFuture<>();
        CompletableFuture<Void> written = Stages.call(end);
        aborting = aborted;
        ended = written.whenComplete((none, failure) -> Stages.forward(written, answer));
        return answer;
    }
}
