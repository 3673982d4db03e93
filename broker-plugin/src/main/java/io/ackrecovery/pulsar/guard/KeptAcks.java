package io.ackrecovery.pulsar.guard;

import static io.ackrecovery.pulsar.transactions.LowWaterMarks.KEEP_OTHERS;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.compat.InstalledServlet;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.transactions.LeftoverEnd;
import io.ackrecovery.pulsar.transactions.OpenTransactions;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.supervisor.policy.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the handle's clean-up from releasing the acknowledgements of a transaction that may have been committed. It
 * belongs to the recovery of coordinators, so no setting turns it off.
 *
 * <p>The clean-up aborts only the oldest transaction, and does nothing more until that abort is answered. So the answer
 * is withheld until a coordinator or an operator has ended the transaction. Only the handle's thread changes the state.
 */
final class KeptAcks extends AppendGuard {

    private static final Logger LOG = LoggerFactory.getLogger(KeptAcks.class);

    /** Pulsar has no event for the end of a commit, which since 5.0 waits for the cursor. These looks take a minute. */
    private static final Backoff PAUSES = new Backoff(Duration.ofMillis(10), Duration.ofSeconds(1));

    private static final int LOOKS = 66;

    private record Withheld(TxnID transaction, CompletableFuture<Void> answer) {}

    private final Function<List<TxnID>, CompletableFuture<Map<TxnID, LeftoverEnd>>> stored;
    private volatile @Nullable Withheld withheld;

    /** @param stored see {@link LeftoverEnd#await} */
    KeptAcks(
            Appends next,
            GuardedSubscription subscription,
            Function<List<TxnID>, CompletableFuture<Map<TxnID, LeftoverEnd>>> stored) {
        super(next, subscription);
        this.stored = stored;
    }

    @Override
    public CompletableFuture<Void> commit(TxnID txn, AckType type) {
        resumeIfEnded();
        return watch(txn, type, next.commit(txn, type));
    }

    /**
     * A store does not learn who has asked for an abort. If another abort of the oldest leftover overtakes that of the
     * clean-up, the two change places, with the same result.
     */
    @Override
    public CompletableFuture<Void> abort(TxnID txn, AckType type) {
        resumeIfEnded();
        List<TxnID> leftovers = withheld == null && type == AckType.Individual && isCleaningUp() ? oldest() : List.of();
        if (leftovers.indexOf(txn) != 0) {
            return watch(txn, type, next.abort(txn, type));
        }
        Withheld abort = new Withheld(txn, new CompletableFuture<>());
        withheld = abort;
        stored.apply(leftovers)
                .thenAcceptAsync(ends -> onStored(abort, ends), subscription.thread())
                .exceptionallyAsync(failure -> onUnread(abort, failure), subscription.thread());
        return abort.answer();
    }

    /** Writes all aborts at once, so that none follows a read that has grown old. */
    private void onStored(Withheld abort, Map<TxnID, LeftoverEnd> ends) {
        resumeIfEnded();
        if (!abort.equals(withheld)) {
            return;
        }
        List<TxnID> released = released(ends);
        if (released.isEmpty()) {
            LOG.warn(
                    "Keeping a transaction open that may have been committed; run find-hanging: transaction={} log={}{}",
                    abort.transaction(),
                    subscription.log(),
                    InstalledServlet.noteIfMissing(subscription.broker()));
            return;
        }
        released.stream().skip(1).forEach(this::release);
        // After the others, so that the handle goes on behind them.
        subscription.thread().execute(() -> {
            if (abort.equals(withheld)) {
                answer(abort, () -> next.abort(abort.transaction(), AckType.Individual));
            }
        });
    }

    private static List<TxnID> released(Map<TxnID, LeftoverEnd> ends) {
        return ends.entrySet().stream()
                .takeWhile(end -> end.getValue().releasesAcknowledgements())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The handle logs a failure, and a later clean-up tries again. */
    private void release(TxnID txn) {
        if (subscription.mayHold(txn)) {
            LeftoverEnd.log(txn, Decision.ABORT, subscription.log());
            Future<?> unused = subscription.handle().abortTxn(txn, null, KEEP_OTHERS);
        }
    }

    /** The topic is being closed or deleted. If that fails, the next clean-up asks again. */
    private @Nullable Void onUnread(Withheld abort, Throwable failure) {
        if (abort.equals(withheld)) {
            withheld = null;
        }
        abort.answer().completeExceptionally(failure);
        return null;
    }

    private CompletableFuture<Void> watch(TxnID txn, AckType type, CompletableFuture<Void> end) {
        if (type == AckType.Individual) {
            Future<?> unused = end.thenRun(() -> resumeAfterEnd(txn, 1));
        }
        return end;
    }

    private void resumeAfterEnd(TxnID txn, int look) {
        Withheld abort = withheld;
        if (abort != null && abort.transaction().equals(txn) && look <= LOOKS) {
            subscription.schedule(PAUSES.step(look), () -> {
                resumeIfEnded();
                resumeAfterEnd(txn, look + 1);
            });
        }
    }

    /** The handle finds nothing left to release. */
    private void resumeIfEnded() {
        Withheld abort = withheld;
        if (abort != null && !subscription.mayHold(abort.transaction())) {
            answer(abort, () -> CompletableFuture.completedFuture(null));
        }
    }

    private void answer(Withheld abort, Supplier<CompletableFuture<Void>> write) {
        withheld = null;
        CompletableFuture<Void> written = Stages.call(write);
        Future<?> unused = written.whenComplete((none, failure) -> Stages.forward(written, abort.answer()))
                .thenRunAsync(this::goOn, subscription.thread());
    }

    /** The handle's clean-up ends early if its abort has released nothing. An abort that does begins the next. */
    private void goOn() {
        List<TxnID> rest = isCleaningUp() ? List.of() : oldest();
        if (!rest.isEmpty()) {
            Future<?> unused = stored.apply(rest.subList(0, 1))
                    .thenAcceptAsync(ends -> released(ends).forEach(this::release), subscription.thread());
        }
    }

    private boolean isCleaningUp() {
        return StockInternals.isCleaningUp(subscription.handle());
    }

    private List<TxnID> oldest() {
        PendingAckHandleImpl handle = subscription.handle();
        synchronized (handle) {
            return OpenTransactions.leftovers(
                    StockInternals.individualAcks(handle), handle.getStats(true).lowWaterMarks);
        }
    }
}
