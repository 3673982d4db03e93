package io.ackrecovery.pulsar.guard;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;

/**
 * Gives guards and checkpoints one rule on every release of Pulsar: the handle's callback runs when its answer is
 * completed, or in the task of the request if the answer is complete by then.
 *
 * <p>Some releases run that callback on BookKeeper's thread, and others ask for the handle's thread. For the latter,
 * this class changes threads before the guards see the result of a write, instead of afterwards. A handle that does
 * neither bypasses the guards, and its later requests go to the log as in a stock broker.
 *
 * <p>The state belongs to the handle's thread.
 */
public final class HandleCallbacks {

    /** The handle has a separate callback for each. */
    private enum Request {
        INDIVIDUAL_ACK,
        CUMULATIVE_ACK,
        INDIVIDUAL_COMMIT,
        CUMULATIVE_COMMIT,
        INDIVIDUAL_ABORT,
        CUMULATIVE_ABORT
    }

    private final Executor thread;
    private final Runnable onBypassed;

    /** Where the handle wants its callbacks. Known right after the first request. */
    private final CompletableFuture<Executor> wanted = new CompletableFuture<>();

    /** The requests whose callbacks follow the rule. */
    private final Set<Request> confirmed = EnumSet.noneOf(Request.class);

    private boolean isBypassed;

    /**
     * @param thread the handle's
     * @param onBypassed runs at most once, on that thread
     */
    public HandleCallbacks(Executor thread, Runnable onBypassed) {
        this.thread = thread;
        this.onBypassed = onBypassed;
    }

    /**
     * Completes like a write of Pulsar's store, on the thread on which the handle wants its callback. A failure passes
     * at once: the handle changes threads for it, and a second change would let later writes overtake it.
     */
    public CompletableFuture<Void> deliver(CompletableFuture<Void> written) {
        return wanted.thenCompose(executor -> executor == thread ? written.thenRunAsync(() -> {}, thread) : written);
    }

    /** What the handle calls. Both arguments must pass their writes through {@link #deliver}. */
    public Appends inFrontOf(Appends guarded, Appends unguarded) {
        return new Appends() {
            @Override
            public CompletableFuture<Void> individualAck(TxnID txn, List<MutablePair<Position, Integer>> positions) {
                return pass(Request.INDIVIDUAL_ACK, next -> next.individualAck(txn, positions));
            }

            @Override
            public CompletableFuture<Void> cumulativeAck(TxnID txn, Position position) {
                return pass(Request.CUMULATIVE_ACK, next -> next.cumulativeAck(txn, position));
            }

            @Override
            public CompletableFuture<Void> commit(TxnID txn, AckType type) {
                return pass(
                        type == AckType.Cumulative ? Request.CUMULATIVE_COMMIT : Request.INDIVIDUAL_COMMIT,
                        next -> next.commit(txn, type));
            }

            @Override
            public CompletableFuture<Void> abort(TxnID txn, AckType type) {
                return pass(
                        type == AckType.Cumulative ? Request.CUMULATIVE_ABORT : Request.INDIVIDUAL_ABORT,
                        next -> next.abort(txn, type));
            }

            private CompletableFuture<Void> pass(Request request, Function<Appends, CompletableFuture<Void>> append) {
                return isBypassed ? append.apply(unguarded) : observe(request, append.apply(guarded));
            }
        };
    }

    private CompletableFuture<Void> observe(Request request, CompletableFuture<Void> answer) {
        if (!confirmed.contains(request)) {
            thread.execute(() -> check(request));
        }
        return SurroundedAnswer.observe(answer, executor -> onCallback(request, executor));
    }

    private Executor onCallback(Request request, Executor executor) {
        wanted.complete(executor);
        boolean isOnOwnThread = executor == thread && wanted.getNow(executor) == thread;
        if (isOnOwnThread || executor == SurroundedAnswer.DIRECT) {
            confirmed.add(request);
        }
        if (!isOnOwnThread) {
            return executor;
        }
        Thread own = Thread.currentThread();
        return callback -> (Thread.currentThread() == own ? SurroundedAnswer.DIRECT : thread).execute(callback);
    }

    /** Runs after the task of a request, in which the handle has added its callback. */
    private void check(Request request) {
        wanted.complete(SurroundedAnswer.DIRECT);
        if (!confirmed.contains(request) && !isBypassed) {
            isBypassed = true;
            onBypassed.run();
        }
    }
}
