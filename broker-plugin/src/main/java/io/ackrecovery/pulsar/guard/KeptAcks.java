package io.ackrecovery.pulsar.guard;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.logs.LeftoverEnd;
import io.ackrecovery.pulsar.logs.OpenTransactions;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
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
 * is withheld until a coordinator or an operator has ended the transaction. The state belongs to the handle's thread.
 */
final class KeptAcks extends AppendGuard {

    private static final Logger LOG = LoggerFactory.getLogger(KeptAcks.class);

    private record Withheld(TxnID transaction, CompletableFuture<Void> answer) {}

    private final Function<TxnID, CompletableFuture<LeftoverEnd>> stored;
    private @Nullable Withheld withheld;

    KeptAcks(Appends next, GuardedSubscription subscription, Function<TxnID, CompletableFuture<LeftoverEnd>> stored) {
        super(next, subscription);
        this.stored = stored;
    }

    @Override
    public CompletableFuture<Void> commit(TxnID txn, AckType type) {
        resumeIfEnded();
        return next.commit(txn, type);
    }

    @Override
    public CompletableFuture<Void> abort(TxnID txn, AckType type) {
        resumeIfEnded();
        if (withheld != null || type == AckType.Cumulative || !isCleanUp(txn)) {
            return next.abort(txn, type);
        }
        Withheld abort = new Withheld(txn, new CompletableFuture<>());
        withheld = abort;
        stored.apply(txn)
                .thenAcceptAsync(end -> onStored(abort, end), subscription.thread())
                .exceptionallyAsync(failure -> onUnread(abort, failure), subscription.thread());
        return abort.answer();
    }

    private void onStored(Withheld abort, LeftoverEnd end) {
        resumeIfEnded();
        if (!abort.equals(withheld)) {
            return;
        }
        if (!end.releasesAcknowledgements()) {
            LOG.warn(
                    "Keeping a transaction open that may have been committed; run find-hanging: transaction={} log={}",
                    abort.transaction(),
                    subscription.log());
            return;
        }
        withheld = null;
        Stages.forward(Stages.call(() -> next.abort(abort.transaction(), AckType.Individual)), abort.answer());
    }

    /** The topic is being closed or deleted. If that fails, the next clean-up asks again. */
    private @Nullable Void onUnread(Withheld abort, Throwable failure) {
        if (abort.equals(withheld)) {
            withheld = null;
        }
        abort.answer().completeExceptionally(failure);
        return null;
    }

    /** Pulsar cleans up only after an end, so this is early enough. The handle finds nothing left to release. */
    private void resumeIfEnded() {
        Withheld abort = withheld;
        if (abort != null && !subscription.mayHold(abort.transaction())) {
            withheld = null;
            abort.answer().complete(null);
        }
    }

    /**
     * A store does not learn who has asked for an abort. If another abort of this transaction overtakes that of the
     * clean-up, the two change places, with the same result.
     */
    private boolean isCleanUp(TxnID txn) {
        PendingAckHandleImpl handle = subscription.handle();
        if (!StockInternals.isCleaningUp(handle)) {
            return false;
        }
        synchronized (handle) {
            return OpenTransactions.oldest(StockInternals.individualAcks(handle), 1)
                            .containsKey(txn)
                    && txn.getLeastSigBits()
                            <= handle.getStats(true).lowWaterMarks.getOrDefault(txn.getMostSigBits(), -1L);
        }
    }
}
