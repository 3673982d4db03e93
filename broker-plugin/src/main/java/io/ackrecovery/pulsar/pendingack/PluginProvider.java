package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.checkpoint.LoadedCursors;
import io.ackrecovery.pulsar.logs.HandleExceptions;
import io.ackrecovery.pulsar.pendingack.LogClaims.Claim;
import io.ackrecovery.pulsar.runtime.BrokerSupervision;
import io.ackrecovery.pulsar.runtime.BrokerSupervisions;
import io.ackrecovery.pulsar.runtime.Rehearsal;
import io.ackrecovery.pulsar.subscriptions.FoundLogs.Found;
import io.ackrecovery.pulsar.subscriptions.TopicLog;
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

/**
 * Creates the pending-ack stores of a broker's subscriptions. Failures are mapped by {@link HandleExceptions}, so that a handle retries
 * transient ones and gives up if its topic is closing or was replaced.
 */
@SuppressWarnings("overloads") // Of andThen, which is never called.
public final class PluginProvider
        implements TransactionPendingAckStoreProvider,
                Function<PulsarService, Servlet>,
                Consumer<ServiceConfiguration> {

    private final TransactionPendingAckStoreProvider stock;
    private final RunningCalls running = new RunningCalls();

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
            LoadedCursors.add(subscription);
            Optional<Exception> reason = live.closedReason();
            if (reason.isPresent()) {
                return CompletableFuture.failedFuture(reason.get());
            }
            return LogLookup.mustLoad(live, BrokerSupervisions.of(live.broker()));
        });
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
                handle.getInternalPinnedExecutor().execute(() -> ReplayedHandle.passAborts(handle));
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
        BrokerSupervision recovery = BrokerSupervisions.of(live.broker());
        Found found = recovery.found().take(live).orElseGet(() -> new Found(live.log(), false));
        TopicLog log = found.log();
        Supplier<CompletableFuture<PendingAckStore>> stockStore = () -> stock.newPendingAckStore(subscription);
        SubscriptionLoadRequest load = new SubscriptionLoadRequest(live, log, recovery, running, stockStore);
        CompletableFuture<Claim> claimed = found.hasNoNamesake()
                ? CompletableFuture.completedFuture(new LogClaims.NoNamesake())
                : LogLookup.findClaim(live, log, recovery);
        return claimed.thenCompose(
                claim -> LogLookup.claims(live, recovery).newStore(subscription, claim, load::start, stockStore));
    }

    /** Returns the admin API of a broker. */
    @Override
    public Servlet apply(PulsarService broker) {
        return BrokerSupervisions.of(broker).api();
    }

    /** Checks the settings of broker.conf. */
    @Override
    public void accept(ServiceConfiguration conf) {
        BrokerSupervisions.settings(conf);
    }
}
