package io.ackrecovery.it.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.commons.lang3.reflect.FieldUtils;
import org.apache.pulsar.broker.PulsarServerException;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.namespace.NamespaceService;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.TransactionBufferProvider;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBufferProvider;
import org.apache.pulsar.broker.transaction.pendingack.TransactionPendingAckStoreProvider;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.common.naming.NamespaceBundle;
import org.apache.pulsar.common.naming.NamespaceName;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.policies.data.ManagedLedgerInternalStats.LedgerInfo;
import org.apache.pulsar.metadata.impl.AbstractMetadataStore;

/** A running broker with a client, and with intercepted BookKeeper requests. Blocking; every call has a timeout. */
public final class RunningBroker implements AutoCloseable {

    public interface Steps {
        void run() throws Exception;
    }

    private final PulsarService broker;
    private TransactionClient client;
    private final BookKeeperTap tap;

    RunningBroker(PulsarService broker) throws Exception {
        this(broker, new TransactionClient(broker));
    }

    /** @param client null to connect one at its first use */
    RunningBroker(PulsarService broker, TransactionClient client) throws Exception {
        this.broker = broker;
        this.client = client;
        this.tap = BookKeeperTap.on(broker);
    }

    public PulsarService broker() {
        return broker;
    }

    /** The URL of the dashboard, without a slash at the end. */
    public String api() {
        return broker.getWebServiceAddress() + "/admin/v3/ack-recovery";
    }

    public synchronized TransactionClient client() {
        if (client == null) {
            try {
                client = new TransactionClient(broker);
            } catch (PulsarClientException failed) {
                throw new UncheckedIOException(failed);
            }
        }
        return client;
    }

    /** The next call of {@link #client} connects another one. */
    synchronized void closeClient() throws PulsarClientException {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    public BookKeeperTap tap() {
        return tap;
    }

    /** The subscription {@link TransactionClient#SUBSCRIPTION}, which must be loaded. */
    public PersistentSubscription subscription(String topic) {
        return loaded(topic).getSubscription(TransactionClient.SUBSCRIPTION);
    }

    public PersistentTopic loaded(String topic) {
        return (PersistentTopic)
                broker.getBrokerService().getTopicReference(topic).orElseThrow();
    }

    /** The class loader of the jars nested in the plug-in. The broker must use the plug-in. */
    public ClassLoader pluginLoader() throws ReflectiveOperationException {
        Object provider = broker.getTransactionPendingAckStoreProvider();
        return Interception.field(provider.getClass(), "plugin", provider)
                .getClass()
                .getClassLoader();
    }

    /** The ledgers of a topic, which must be loaded. */
    public List<Long> ledgersOf(String topic) {
        return List.copyOf(loaded(topic).getManagedLedger().getLedgersInfo().keySet());
    }

    /** Subscriptions that are loaded during these steps use Pulsar's own pending-ack store. */
    public <T> T withStockStores(Callable<T> steps) throws Exception {
        TransactionPendingAckStoreProvider configured = broker.getTransactionPendingAckStoreProvider();
        BrokerCluster.use(broker, TransactionPendingAckStoreProvider.newProvider(BrokerCluster.STOCK));
        try {
            return steps.call();
        } finally {
            BrokerCluster.use(broker, configured);
        }
    }

    /** Topics that are loaded during these steps use Pulsar's own transaction buffer. */
    public void withStockBuffers(Steps steps) throws Exception {
        TransactionBufferProvider configured = broker.getTransactionBufferProvider();
        broker.setTransactionBufferProvider(new TopicTransactionBufferProvider());
        try {
            steps.run();
        } finally {
            broker.setTransactionBufferProvider(configured);
        }
    }

    /** The broker must then ask the metadata store again whether a path exists, and which children it has. */
    public void clearMetadataCaches() throws IllegalAccessException {
        Object local = broker.getLocalMetadataStore();
        // Pulsar 5 wraps the store, so that it can migrate to another one.
        Object store =
                local instanceof AbstractMetadataStore ? local : FieldUtils.readField(local, "sourceStore", true);
        ((AbstractMetadataStore) store).invalidateAll();
    }

    public void unload(String topic) throws Exception {
        broker.getAdminClient().topics().unloadAsync(topic).get(15, TimeUnit.SECONDS);
    }

    /** The ledgers of the log of {@link TransactionClient#SUBSCRIPTION}, which must be loaded. */
    public List<Long> ledgersOfLog(String topic) throws Exception {
        return ledgersOfLog(topic, TransactionClient.SUBSCRIPTION);
    }

    public List<Long> ledgersOfLog(String topic, String subscription) throws Exception {
        return broker
                .getAdminClient()
                .transactions()
                .getPendingAckInternalStatsAsync(topic, subscription, false)
                .get(15, TimeUnit.SECONDS)
                .pendingAckLogStats
                .managedLedgerInternalStats
                .ledgers
                .stream()
                .map((LedgerInfo ledger) -> ledger.ledgerId)
                .toList();
    }

    /** The cursor of the log of {@link TransactionClient#SUBSCRIPTION}, which must be loaded. */
    public ManagedCursor cursorOfLog(String topic) throws Exception {
        return subscription(topic)
                .getPendingAckManageLedger()
                .get(15, TimeUnit.SECONDS)
                .getCursors()
                .iterator()
                .next();
    }

    /** Writes a log of {@link TransactionClient#SUBSCRIPTION} and deletes its middle ledger. The loss stops the next load. */
    public void writeDamagedLog(String topic) throws Exception {
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            client.produce(topic, 40);
            TransactionClient.ack(consumer, client.begin(), 35);
        }
        loseMiddleLedgerOfLog(topic);
    }

    /** Deletes the middle ledger of that log and returns its id. */
    public long loseMiddleLedgerOfLog(String topic) throws Exception {
        List<Long> ledgers = ledgersOfLog(topic);
        assertThat(ledgers).as("ledgers of the log of %s", topic).hasSizeGreaterThan(2);
        long lost = ledgers.get(ledgers.size() / 2);
        broker.getBookKeeperClient().deleteLedger(lost);
        return lost;
    }

    /** Creates and acquires the namespace. Otherwise the leader of the brokers would assign its topics. */
    void own(String namespace) throws Exception {
        broker.getAdminClient().namespaces().createNamespace(namespace, Set.of("it"));
        NamespaceService namespaces = broker.getNamespaceService();
        for (NamespaceBundle bundle : namespaces
                .getNamespaceBundleFactory()
                .getBundles(NamespaceName.get(namespace))
                .getBundles()) {
            namespaces.getOwnershipCache().tryAcquiringOwnership(bundle).get(30, TimeUnit.SECONDS);
        }
    }

    /** A bundle is not active while it is being unloaded. */
    public void setBundleActive(String topic, boolean active) throws Exception {
        NamespaceService namespaces = broker.getNamespaceService();
        NamespaceBundle bundle = namespaces.getBundle(TopicName.get(topic));
        namespaces.getOwnershipCache().updateBundleState(bundle, active).get(15, TimeUnit.SECONDS);
    }

    @Override
    public void close() throws PulsarClientException, PulsarServerException {
        closeClient();
        // Pulsar can wait forever: it may stop its event loops while BookKeeper's client still closes a channel.
        FutureTask<Void> closing = new FutureTask<>(() -> {
            broker.close();
            return null;
        });
        Thread closer = new Thread(closing, "close-broker");
        closer.setDaemon(true);
        closer.start();
        try {
            closing.get(2, TimeUnit.MINUTES);
        } catch (ExecutionException | InterruptedException | TimeoutException e) {
            throw new PulsarServerException("The broker did not close", e);
        }
    }
}
