package io.ackrecovery.pulsar.guard;

import io.ackrecovery.log.bookkeeper.Stages;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.broker.transaction.buffer.impl.RecentAborts;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;

/**
 * An acknowledgement that the network has delayed opens its aborted transaction again, and its messages stay held. This
 * does not write it. The handle takes it in any case, so it is then released.
 */
final class LateAck extends AppendGuard {

    private final RecentAborts aborts;
    private final Redeliveries redeliveries;
    private final boolean mayLockDispatcher;

    /** @param mayLockDispatcher false without {@link AbortDeadlock}: an abort then locks the handle first */
    LateAck(Appends next, GuardedSubscription subscription, RecentAborts aborts, boolean mayLockDispatcher) {
        super(next, subscription);
        this.aborts = aborts;
        this.mayLockDispatcher = mayLockDispatcher;
        redeliveries = new Redeliveries(subscription, aborts::contains);
    }

    @Override
    public CompletableFuture<Void> individualAck(TxnID txn, List<MutablePair<Position, Integer>> positions) {
        if (mayLockDispatcher
                && aborts.contains(txn)
                && redeliveries.hasRedelivered(txn)
                && subscription.redeliversAll()) {
            return SurroundedAnswer.of(
                    CompletableFuture.completedFuture(null),
                    take -> subscription.withDispatcherLocked(() -> takeAndRelease(txn, take)));
        }
        return acknowledge(txn, () -> next.individualAck(txn, positions), () -> redeliveries.abortAgain(txn));
    }

    /** The abort has rewound the dispatcher, which would skip these messages if it could see them held. */
    private void takeAndRelease(TxnID txn, Runnable take) {
        boolean needsRedelivery = subscription.mayHold(txn);
        take.run();
        if (needsRedelivery) {
            subscription.thread().execute(() -> redeliveries.abortAgain(txn));
        } else {
            subscription.forget(txn);
        }
    }

    @Override
    public CompletableFuture<Void> cumulativeAck(TxnID txn, Position position) {
        return acknowledge(txn, () -> next.cumulativeAck(txn, position), () -> {
            if (txn.equals(subscription.holder())) {
                subscription.abortAgain(txn);
            }
        });
    }

    /**
     * An abort during the append may release nothing either, because the handle holds the messages only afterwards.
     *
     * @param release runs on the handle's thread, after the handle has processed a late acknowledgement
     */
    private CompletableFuture<Void> acknowledge(TxnID txn, Supplier<CompletableFuture<Void>> append, Runnable release) {
        if (aborts.contains(txn)) {
            subscription.thread().execute(release);
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> answer = new CompletableFuture<>();
        CompletableFuture<Void> appended = append.get();
        appended.whenComplete((none, failure) -> {
            Stages.forward(appended, answer);
            if (aborts.contains(txn)) {
                subscription.thread().execute(release);
            }
        });
        return answer;
    }

    /** Remembers the abort first, so that an acknowledgement that completes meanwhile is seen here or above. */
    @Override
    public CompletableFuture<Void> abort(TxnID txn, AckType type) {
        return aborts.add(txn, () -> {
            if (type == AckType.Cumulative) {
                return next.abort(txn, type);
            }
            return txn.equals(subscription.holder())
                    ? repeatRequest()
                    : next.abort(txn, type).thenRun(() -> redeliveries.beforeAbort(txn));
        });
    }
}
