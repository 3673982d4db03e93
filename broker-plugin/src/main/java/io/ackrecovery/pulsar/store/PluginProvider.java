package io.ackrecovery.pulsar.store;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.logs.HandleExceptions;
import io.ackrecovery.pulsar.pendingack.CreationOrder;
import io.ackrecovery.pulsar.pendingack.LogClaims.Claim;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.servlet.Servlet;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.pendingack.PendingAckStore;
import org.apache.pulsar.broker.transaction.pendingack.TransactionPendingAckStoreProvider;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleState.State;

/**
 * Creates the pending-ack stores of a broker's subscriptions. Failures are mapped by {@link HandleExceptions}, so that a handle retries
 * transient ones and gives up if its topic is closing, was replaced, or belongs to another broker.
 */
public final class PluginProvider
        implements TransactionPendingAckStoreProvider,
                Function<PulsarService, Servlet>,
                Consumer<ServiceConfiguration> {

    private final TransactionPendingAckStoreProvider stock;

    /** @param stock Pulsar's default provider, used for topics that are not {@code persistent://} and for storage other than BookKeeper */
    public PluginProvider(TransactionPendingAckStoreProvider stock) {
        this.stock = stock;
        Rehearsal.begin();
    }

    @Override
    public CompletableFuture<Boolean> checkInitializedBefore(PersistentSubscription subscription) {
        return Stages.call(() -> {
            LiveSubscription live = new LiveSubscription(subscription);
            if (!live.hasLog()) {
                return stock.checkInitializedBefore(subscription);
            }
            CreationOrder.add(subscription);
            TopicLog log = log(live);
            Optional<Exception> reason = live.closedReason();
            if (reason.isPresent()) {
                return CompletableFuture.failedFuture(reason.get());
            }
            Optional<BrokerSupervision> recovery = BrokerSupervisions.active(live.broker());
            if (recovery.isEmpty()) {
                return stock.checkInitializedBefore(subscription);
            }
            boolean mayStayClosed = recovery.get().brokerSettings().keepIdleLogsClosed() && live.isFirstLoad();
            return Stages.withTimeout(
                            recovery.get().settings().store().openTimeout(),
                            Stages.call(log::find),
                            () -> HandleExceptions.transientFailure(
                                    "Could not check whether log " + log.name() + " exists: timed out", null))
                    .thenCompose(found -> mayStayClosed
                            ? withoutIdle(found, live, recovery.get(), !live.hasStoredAll())
                            : CompletableFuture.completedFuture(found))
                    .thenApply(found -> recovery.get().found().keep(subscription, found))
                    .exceptionallyCompose(failure -> failUnlessLoading(live, Causes.unwrap(failure)));
        });
    }

    /**
     * The request of a transaction makes a handle load its log without waiting for the lookup. A failed lookup would then reset the handle, which would
     * refuse the replay and stay failed, or replay its log twice. The state must be checked and the failure reported in one task of the handle, so the
     * returned future, whose failure would arrive in a later one, is left incomplete.
     */
    private static CompletableFuture<Boolean> failUnlessLoading(LiveSubscription live, Throwable failure) {
        PendingAckHandleImpl handle = live.handle();
        if (handle == null) {
            return CompletableFuture.failedFuture(failure);
        }
        handle.getInternalPinnedExecutor().execute(() -> {
            if (!answerIfClosed(live.subscription()) && handle.getState() == State.None) {
                handle.exceptionHandleFuture(failure);
            }
        });
        return new CompletableFuture<>();
    }

    /**
     * A handle without a log is ready at once, and asks for its store with the first request of a transaction. This also suits an
     * idle log, and saves its opening, which creates a ledger.
     */
    private static CompletableFuture<Optional<TopicLog>> withoutIdle(
            Optional<TopicLog> found, LiveSubscription live, BrokerSupervision recovery, boolean isNeeded) {
        return found.map(log -> findClaim(live, log, recovery)
                        .thenCompose(claim -> claim.isExclusive()
                                ? log.isIdle(recovery.settings(), recovery.batches(), isNeeded)
                                : CompletableFuture.completedFuture(false))
                        .thenApply(idle -> idle ? Optional.<TopicLog>empty() : found))
                .orElseGet(() -> CompletableFuture.completedFuture(found));
    }

    @Override
    public CompletableFuture<PendingAckStore> newPendingAckStore(PersistentSubscription subscription) {
        if (subscription == null) {
            return stock.newPendingAckStore(null);
        }
        LiveSubscription live = new LiveSubscription(subscription);
        return Stages.call(() -> store(live)).whenComplete((store, failure) -> {
            PendingAckHandleImpl handle = failure == null ? null : live.handle();
            if (handle != null) {
                // The handle receives the failure in a later task.
                handle.getInternalPinnedExecutor().execute(() -> ActorPendingAckStore.passAborts(handle));
            }
        });
    }

    private CompletableFuture<PendingAckStore> store(LiveSubscription live) {
        PersistentSubscription subscription = live.subscription();
        if (!live.hasLog()) {
            return stock.newPendingAckStore(subscription);
        }
        Optional<Exception> reason = live.closedReason();
        if (reason.isPresent()) {
            return CompletableFuture.failedFuture(reason.get());
        }
        Optional<BrokerSupervision> recovery = BrokerSupervisions.active(live.broker());
        if (recovery.isEmpty()) {
            return stock.newPendingAckStore(subscription);
        }
        TopicLog log = recovery.get().found().take(subscription).orElseGet(() -> log(live));
        Supplier<CompletableFuture<PendingAckStore>> stockStore = () -> stock.newPendingAckStore(subscription);
        SubscriptionLoadRequest load = new SubscriptionLoadRequest(live, log, recovery.get(), stockStore);
        return findClaim(live, log, recovery.get())
                .thenCompose(claim -> recovery.get().claims().newStore(subscription, claim, load::start, stockStore));
    }

    /** If the subscription was closed meanwhile, fails in a way that its handle does not retry. */
    private static CompletableFuture<Claim> findClaim(LiveSubscription live, TopicLog log, BrokerSupervision recovery) {
        CompletableFuture<Claim> found = Stages.withTimeout(
                recovery.settings().store().openTimeout(),
                Stages.call(() -> recovery.claims().find(live.subscription())),
                () -> HandleExceptions.transientFailure(
                        "Could not check which subscription uses log " + log.name() + ": timed out", null));
        return found.handle((claim, failure) -> live.closedReason())
                .thenCompose(closed ->
                        closed.map(CompletableFuture::<Claim>failedFuture).orElse(found));
    }

    /** Returns the admin API of a broker. */
    @Override
    public Servlet apply(PulsarService broker) {
        return BrokerSupervisions.of(broker).api();
    }

    /** A handle that is closed after its log was found does not ask for a store, and would not answer its clients. */
    static boolean answerIfClosed(PersistentSubscription subscription) {
        LiveSubscription live = new LiveSubscription(subscription);
        Optional<Exception> reason = live.closedReason();
        reason.ifPresent(closed -> live.handle().pendingAckHandleFuture().completeExceptionally(closed));
        return reason.isPresent();
    }

    private static TopicLog log(LiveSubscription live) {
        return TopicLog.of(
                live.brokerService(),
                live.topic().getName(),
                live.subscription().getName());
    }

    /** Checks the settings of broker.conf. */
    @Override
    public void accept(ServiceConfiguration conf) {
        BrokerSupervisions.settings(conf);
    }
}
