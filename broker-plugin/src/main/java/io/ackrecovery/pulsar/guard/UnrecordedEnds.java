package io.ackrecovery.pulsar.guard;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.logs.LowWaterMarks;
import io.ackrecovery.supervisor.policy.Backoff;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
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
    /** Each query occupies a web thread of the coordinator's broker. */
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
     * Releases each transaction once it has ended, until none is left or the subscription is closed.
     *
     * @param held called on the handle's thread, after its replay
     */
    public void releaseWhenEnded(Supplier<Collection<TxnID>> held) {
        lookLater(held, 1);
    }

    private void lookLater(Supplier<Collection<TxnID>> held, int attempt) {
        Future<?> unused = broker().getExecutor()
                .schedule(
                        () -> lookOnHandle(held, attempt), PAUSES.step(attempt).toMillis(), TimeUnit.MILLISECONDS);
    }

    /** A subscription that is still being created has no handle. */
    private void lookOnHandle(Supplier<Collection<TxnID>> held, int attempt) {
        PendingAckHandleImpl handle = (PendingAckHandleImpl) subscription.getPendingAckHandle();
        if (handle != null && handle.checkIfReady()) {
            handle.getInternalPinnedExecutor().execute(() -> look(held, attempt));
        } else if (handle == null || handle.getState() == State.Initializing) {
            lookLater(held, attempt + 1);
        }
    }

    private void look(Supplier<Collection<TxnID>> held, int attempt) {
        Collection<TxnID> open = held.get();
        if (!open.isEmpty()) {
            Future<?> unused = among(open).thenAccept(ended -> {
                ended.forEach(this::release);
                lookLater(held, attempt + 1);
            });
        }
    }

    private void release(TxnID ended) {
        Future<?> unused = subscription.endTxn(
                ended.getMostSigBits(), ended.getLeastSigBits(), TxnAction.ABORT_VALUE, LowWaterMarks.KEEP_OTHERS);
    }

    private PulsarService broker() {
        return subscription.getTopic().getBrokerService().getPulsar();
    }
}
