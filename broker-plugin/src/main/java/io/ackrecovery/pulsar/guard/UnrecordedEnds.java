package io.ackrecovery.pulsar.guard;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.transactions.LowWaterMarks;
import io.ackrecovery.supervisor.policy.Backoff;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleState.State;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;

/**
 * A subscription that is refused a shared log cannot record the ends of its transactions. So it, and the log's owner,
 * replay them as open, and must ask their coordinators. An abort releases such a transaction, and takes nothing back
 * that a cursor has.
 */
public record UnrecordedEnds(PersistentSubscription subscription) {
    /** Leaves most connections of the broker's admin client to Pulsar. */
    private static final int AT_ONCE = 2;

    private static final Backoff PAUSES = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));

    /** Those that have ended. Leaves out the ones whose coordinator cannot be asked. Never fails. */
    public CompletableFuture<List<TxnID>> among(Collection<TxnID> open) {
        CoordinatorQueries coordinators = new CoordinatorQueries(broker());
        return Stages.forEach(
                        List.copyOf(open),
                        AT_ONCE,
                        id -> coordinators
                                .hasEnded(id)
                                .thenApply(ended -> Optional.of(id).filter(any -> ended)))
                .thenApply(found -> found.stream().flatMap(Optional::stream).toList());
    }

    /**
     * Releases each transaction once it has ended, until none is left or the subscription is closed. Calls both
     * functions on the handle's thread, after its replay.
     */
    public void releaseWhenEnded(Supplier<Set<TxnID>> held, Consumer<TxnID> release) {
        lookLater(new Watch(held, release), 1);
    }

    private record Watch(Supplier<Set<TxnID>> held, Consumer<TxnID> release) {}

    private void lookLater(Watch watch, int attempt) {
        Future<?> unused = broker().getExecutor()
                .schedule(
                        () -> lookOnHandle(watch, attempt), PAUSES.step(attempt).toMillis(), TimeUnit.MILLISECONDS);
    }

    /** A subscription that is still being created has no handle. */
    private void lookOnHandle(Watch watch, int attempt) {
        PendingAckHandleImpl handle = (PendingAckHandleImpl) subscription.getPendingAckHandle();
        if (handle != null && handle.checkIfReady()) {
            Executor thread = handle.getInternalPinnedExecutor();
            thread.execute(() -> look(watch, attempt, thread));
        } else if (handle == null || handle.getState() == State.Initializing) {
            lookLater(watch, attempt + 1);
        }
    }

    private void look(Watch watch, int attempt, Executor thread) {
        Set<TxnID> open = watch.held().get();
        if (!open.isEmpty()) {
            Future<?> unused = among(open)
                    .thenAcceptAsync(
                            ended -> {
                                // A transaction can have ended in the usual way since the query began.
                                ended.stream()
                                        .filter(watch.held().get()::contains)
                                        .forEach(watch.release());
                                lookLater(watch, attempt + 1);
                            },
                            thread);
        }
    }

    /** Sends the subscription what a coordinator would send. A failure leaves the transaction to the next look. */
    public void end(TxnID ended, TxnAction action) {
        Future<?> unused = subscription.endTxn(
                ended.getMostSigBits(), ended.getLeastSigBits(), action.getValue(), LowWaterMarks.KEEP_OTHERS);
    }

    private PulsarService broker() {
        return subscription.getTopic().getBrokerService().getPulsar();
    }
}
