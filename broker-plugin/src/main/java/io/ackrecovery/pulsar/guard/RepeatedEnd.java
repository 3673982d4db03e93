package io.ackrecovery.pulsar.guard;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.jspecify.annotations.Nullable;

/**
 * Coordinators repeat requests, so a cumulative acknowledgement may be ended twice at the same time. The handle then
 * commits or forgets that of the next transaction, or throws an exception after which the coordinator gives up. This
 * lets one end pass at a time.
 */
final class RepeatedEnd extends AppendGuard {

    private static final long RETRY_MILLIS = 100;

    private final Duration markDeleteTimeout;
    private final Ticker ticker;
    private volatile boolean isEnding;

    /** The last acknowledgement whose commit is in the log. */
    private volatile @Nullable Pair<TxnID, Position> committed;

    private volatile long committedAt;

    RepeatedEnd(Appends next, GuardedSubscription subscription, Duration markDeleteTimeout, Ticker ticker) {
        super(next, subscription);
        this.markDeleteTimeout = markDeleteTimeout;
        this.ticker = ticker;
    }

    @Override
    public CompletableFuture<Void> cumulativeAck(TxnID txn, Position position) {
        if (!isStoringMarkDelete()) {
            return next.cumulativeAck(txn, position);
        }
        // The handle would refuse this one.
        Executor later = CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS, subscription.thread());
        return CompletableFuture.supplyAsync(() -> cumulativeAck(txn, position), later)
                .thenCompose(Function.identity());
    }

    /** The handle has chosen the type without a lock, so the holder may have changed since. */
    @Override
    public CompletableFuture<Void> commit(TxnID txn, AckType type) {
        if (type != AckType.Cumulative) {
            return next.commit(txn, type);
        }
        return endOnce(() -> txn.equals(subscription.holder())
                ? next.commit(txn, type).thenRun(this::onCommitted)
                : repeatRequest());
    }

    @Override
    public CompletableFuture<Void> abort(TxnID txn, AckType type) {
        if (type != AckType.Cumulative) {
            return next.abort(txn, type);
        }
        return endOnce(() -> subscription.holder() == null ? repeatRequest() : next.abort(txn, type));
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

    private CompletableFuture<Void> endOnce(Supplier<CompletableFuture<Void>> end) {
        if (isEnding || isStoringMarkDelete()) {
            return repeatRequest();
        }
        isEnding = true;
        CompletableFuture<Void> answer = new CompletableFuture<>();
        CompletableFuture<Void> ended = Stages.call(end);
        ended.whenComplete((none, failure) -> {
            // In this order: the handle processes the answer before the next request may pass.
            Stages.forward(ended, answer);
            isEnding = false;
        });
        return answer;
    }
}
