package io.ackrecovery.pulsar;

import io.ackrecovery.pulsar.compat.Feature;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.servlet.Servlet;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.pendingack.PendingAckStore;
import org.apache.pulsar.broker.transaction.pendingack.TransactionPendingAckStoreProvider;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStoreProvider;

/**
 * The class to set as {@code transactionPendingAckStoreProviderClassName} in broker.conf. Its stores are Pulsar's own, except that the
 * replay is supervised.
 *
 * <p>A broker creates one instance. The actor system starts with the servlet or the first log, and ends with the broker.
 */
public final class ActorPendingAckStoreProvider extends MLPendingAckStoreProvider {

    private static final String DEFAULT_SINCE_5_0 =
            "org.apache.pulsar.broker.transaction.pendingack.impl.DispatchingTransactionPendingAckStoreProvider";

    private static final AtomicReference<ServiceConfiguration> UNCHECKED = new AtomicReference<>();

    private TransactionPendingAckStoreProvider plugin;

    /**
     * The broker does not start if this throws.
     *
     * @throws IllegalStateException if this version of Pulsar lacks something that the plug-in needs, or if the plug-in's jar is damaged
     * @throws IllegalArgumentException naming the key, if a setting is invalid and the broker has the plug-in's servlet
     */
    @SuppressWarnings("unchecked") // The plug-in's class is not known here.
    public ActorPendingAckStoreProvider() {
        ServiceConfiguration conf = UNCHECKED.getAndSet(null);
        TransactionPendingAckStoreProvider loaded = plugin();
        if (conf != null) {
            ((Consumer<ServiceConfiguration>) loaded).accept(conf);
        }
    }

    /** Also loads the plug-in if the constructor did not run, as with a mock. */
    private synchronized TransactionPendingAckStoreProvider plugin() {
        if (plugin == null) {
            plugin = PluginClasses.create(
                    Feature.PENDING_ACK_RECOVERY,
                    TransactionPendingAckStoreProvider.class,
                    PluginClasses.PENDING_ACKS,
                    PluginClasses.newInstance(
                            TransactionPendingAckStoreProvider.class,
                            DEFAULT_SINCE_5_0,
                            MLPendingAckStoreProvider::new));
        }
        return plugin;
    }

    /** The next instance checks these settings. Brokers pass them to servlets, which they create first, but not to this class. */
    static void checkWhenCreated(ServiceConfiguration conf) {
        UNCHECKED.set(conf);
    }

    /** The admin API of this broker. Starts the actor system if no subscription has done so. */
    @SuppressWarnings("unchecked") // The plug-in's class is not known here.
    Servlet api(PulsarService broker) {
        return ((Function<PulsarService, Servlet>) plugin()).apply(broker);
    }

    @Override
    public CompletableFuture<PendingAckStore> newPendingAckStore(PersistentSubscription subscription) {
        return plugin().newPendingAckStore(subscription);
    }

    @Override
    public CompletableFuture<Boolean> checkInitializedBefore(PersistentSubscription subscription) {
        return plugin().checkInitializedBefore(subscription);
    }
}
