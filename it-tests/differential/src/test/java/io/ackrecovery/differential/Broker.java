package io.ackrecovery.differential;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.Metrics;
import io.ackrecovery.it.support.RunningBroker;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.apache.pulsar.broker.PulsarServerException;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.pendingack.TransactionPendingAckStoreProvider;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.transaction.TransactionCoordinatorClient;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.client.impl.PulsarClientImpl;
import org.apache.pulsar.common.util.FieldParser;

/** One broker in this JVM, from its start to its kill, with a client. Blocking. */
final class Broker {

    static final String NAMESPACE = "public/default";

    /** In the rounds with checkpoints for the size, an idle log is due for one after so many entries. */
    static final int ENTRIES_FOR_CHECKPOINT = 5;

    /** These warn at each start or kill. A logger keeps its level only while it is referenced. */
    private static final List<Logger> NOISY = Stream.of(
                    "com.github.benmanes.caffeine",
                    "org.glassfish.jersey.server.wadl",
                    "io.opentelemetry.sdk.OpenTelemetrySdk")
            .map(Logger::getLogger)
            .toList();

    private final PulsarService service;
    private final boolean plugin;
    private final Object providerLock = new Object();
    private PulsarClientImpl client;
    private Outages outages;

    Broker(BrokerCluster cluster, boolean plugin, Map<String, String> settings) throws Exception {
        this.plugin = plugin;
        NOISY.forEach(logger -> logger.setLevel(Level.OFF));
        service = cluster.start(plugin ? BrokerCluster.OURS : BrokerCluster.STOCK, conf -> configure(conf, settings));
        // Takes the bundle. A client's lookup could also load all its topics.
        admin().lookups().lookupTopic(NAMESPACE + "/any");
    }

    private static void configure(ServiceConfiguration conf, Map<String, String> settings) {
        ServiceConfiguration defaults = new ServiceConfiguration();
        conf.setAcknowledgmentAtBatchIndexLevelEnabled(defaults.isAcknowledgmentAtBatchIndexLevelEnabled());
        conf.setManagedLedgerMaxEntriesPerLedger(defaults.getManagedLedgerMaxEntriesPerLedger());
        conf.setManagedLedgerMinLedgerRolloverTimeMinutes(defaults.getManagedLedgerMinLedgerRolloverTimeMinutes());
        conf.setNumTransactionReplayThreadPoolSize(defaults.getNumTransactionReplayThreadPoolSize());
        BrokerCluster.keepMessages(conf);
        // These two only add delays.
        conf.setActiveConsumerFailoverDelayTimeMillis(0);
        conf.setMetadataStoreBatchingEnabled(false);
        // A WireConsumer answers no pings.
        conf.setKeepAliveIntervalSeconds(0);
        // A commit that the coordinator repeats because the machine is busy would be a step that no seed has.
        conf.setTransactionBufferClientOperationTimeoutInMills(Wait.LIMIT.toMillis());
        // Nor may a busy machine prevent the repair of a seek.
        conf.getProperties().setProperty("ackRecoveryCheckpointMaxHold", "1s");
        FieldParser.update(settings, conf);
        conf.getProperties().putAll(settings);
    }

    boolean hasPlugin() {
        return plugin;
    }

    PulsarService service() {
        return service;
    }

    /** The first call begins the interception, which covers only logs that are opened later. */
    synchronized Outages outages() throws ReflectiveOperationException {
        if (outages == null) {
            outages = new Outages(service);
        }
        return outages;
    }

    PulsarAdmin admin() throws PulsarServerException {
        return service.getAdminClient();
    }

    /** The first call loads a coordinator. */
    synchronized PulsarClientImpl client() throws PulsarClientException {
        if (client == null) {
            client = (PulsarClientImpl) PulsarClient.builder()
                    .serviceUrl(service.getBrokerServiceUrl())
                    .operationTimeout((int) Wait.LIMIT.toSeconds(), TimeUnit.SECONDS)
                    .enableTransaction(true)
                    .build();
        }
        return client;
    }

    TransactionCoordinatorClient coordinator() throws PulsarClientException {
        return client().getTcClient();
    }

    TxnID begin() throws Exception {
        return Wait.get(coordinator().newTransactionAsync(1, TimeUnit.HOURS));
    }

    /** The checkpoints that this broker has completed. */
    long checkpoints() throws Exception {
        return Metrics.ofPlugin(service.getWebServiceAddress()).entrySet().stream()
                .filter(sample -> sample.getKey().matches("ack_recovery_checkpoints_total.*\"shortened\".*"))
                .mapToLong(sample -> sample.getValue().longValue())
                .findAny()
                .orElseThrow(() -> new IllegalStateException(
                        "the plug-in is not active; check that this jar knows each ackRecovery setting"));
    }

    /** The steps load the topic. Its subscription begins its replay after them, on both kinds of broker. */
    void beforeReplay(String topic, RunningBroker.Steps steps) throws Exception {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        synchronized (providerLock) {
            TransactionPendingAckStoreProvider configured = service.getTransactionPendingAckStoreProvider();
            Object delaying = Interception.wrap(
                    TransactionPendingAckStoreProvider.class, configured, (provider, method, arguments) -> {
                        Object answer = Interception.proceed(provider, method, arguments);
                        boolean waits = method.getName().equals("checkInitializedBefore")
                                && ((PersistentSubscription) arguments[0])
                                        .getTopicName()
                                        .equals(topic);
                        return waits ? ended.thenCompose(none -> (CompletableFuture<?>) answer) : answer;
                    });
            BrokerCluster.use(service, (TransactionPendingAckStoreProvider) delaying);
            try {
                steps.run();
            } finally {
                BrokerCluster.use(service, configured);
                ended.complete(null);
            }
        }
    }

    /**
     * Cuts the broker off from the metadata store and the bookies, and only then releases its threads. Storage is left
     * as after the end of a process: no ledger is closed and no cursor is written.
     */
    void kill() throws Exception {

        service.getLocalMetadataStore().close();
        service.getBookKeeperClient().close();
        if (client != null) {
            client.closeAsync();
        }
        // Closing would wait five seconds for its retries.
        Object coordination = service.getCoordinationService();
        ((ExecutorService) Interception.field(coordination.getClass(), "executor", coordination)).shutdownNow();
        Wait.get(service.closeAsync().exceptionally(withoutStorage -> null));
    }
}
