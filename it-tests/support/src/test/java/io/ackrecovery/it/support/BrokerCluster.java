package io.ackrecovery.it.support;

import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdkBuilder;
import io.opentelemetry.sdk.metrics.export.MetricReader;
import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.bookkeeper.bookie.LedgerStorage;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.meta.MetadataDrivers;
import org.apache.bookkeeper.proto.BookieServer;
import org.apache.pulsar.PulsarClusterMetadataSetup;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.transaction.pendingack.TransactionPendingAckStoreProvider;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.common.naming.NamespaceName;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.partition.PartitionedTopicMetadata;
import org.apache.pulsar.common.policies.data.ClusterData;
import org.apache.pulsar.common.policies.data.Policies;
import org.apache.pulsar.common.policies.data.PoliciesUtil;
import org.apache.pulsar.common.policies.data.TenantInfo;
import org.apache.pulsar.functions.runtime.thread.ThreadRuntimeFactory;
import org.apache.pulsar.functions.worker.PulsarWorkerService;
import org.apache.pulsar.functions.worker.WorkerConfig;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.MetadataStoreException;
import org.apache.pulsar.metadata.api.MetadataStoreFactory;
import org.apache.pulsar.metadata.bookkeeper.PulsarMetadataBookieDriver;
import org.apache.pulsar.zookeeper.LocalBookkeeperEnsemble;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.server.ZooKeeperServer;

/** Bookies and a ZooKeeper in this JVM, on which brokers can be started. Blocking. */
public final class BrokerCluster implements AutoCloseable {

    /** The default provider of a broker. */
    public static final String STOCK = new ServiceConfiguration().getTransactionPendingAckStoreProviderClassName();

    public static final String OURS = "io.ackrecovery.pulsar.ActorPendingAckStoreProvider";

    public static final int ENTRIES_PER_LEDGER = 10;

    private static final String CLUSTER = "it";
    private static final String NAMESPACE = "public/default";

    private final LocalBookkeeperEnsemble ensemble;
    private final MetadataLayout layout;

    /** Only with {@link MetadataLayout#TWO_STORES}; null otherwise. The ensemble has the store of BookKeeper. */
    private final LocalZooKeeper brokersStore;

    /** Only with {@link MetadataLayout#OXIA}; null otherwise. */
    private final OxiaServers oxia;

    private MetadataStore bookKeeperStore;
    private boolean prepared;
    private int coordinators = 1;

    /** Starts one bookie. */
    public BrokerCluster() throws Exception {
        this(1);
    }

    public BrokerCluster(int bookies) throws Exception {
        this(bookies, null);
    }

    /**
     * @param data folder for the data of ZooKeeper and the bookies, which may have data of an earlier cluster; null for a temporary one
     */
    public BrokerCluster(int bookies, Path data) throws Exception {
        this(bookies, data, null);
    }

    /** With bookies that queue and refuse reads as they do in production. Others read on their network thread. */
    public static BrokerCluster withProductionQueues(int bookies) throws Exception {
        return new BrokerCluster(bookies, null, BookieSettings.quick());
    }

    /** For 50 minutes. Other bookies collect deleted ledgers each minute, and a lost last ledger then looks unused. */
    public static BrokerCluster withoutGarbageCollection(int bookies) throws Exception {
        return new BrokerCluster(bookies, null, BookieSettings.quick().setGcWaitTime(3_000_000));
    }

    /**
     * For tests that fill a bookie's write cache many times. If an early flush finds that cache empty, BookKeeper starts no
     * other, and rejects writes until its periodic one. That comes each second here, instead of each minute.
     */
    public static BrokerCluster withFrequentFlushes(int bookies) throws Exception {
        return new BrokerCluster(bookies, null, BookieSettings.quick().setFlushInterval(1_000));
    }

    /** Only the brokers that this class starts get the settings of the layout. */
    public static BrokerCluster with(MetadataLayout layout, int bookies, Path data) throws Exception {
        return new BrokerCluster(layout, bookies, data, null);
    }

    BrokerCluster(int bookies, Path data, ServerConfiguration ofBookies) throws Exception {
        this(MetadataLayout.ONE_STORE, bookies, data, ofBookies);
    }

    private BrokerCluster(MetadataLayout layout, int bookies, Path data, ServerConfiguration ofBookies)
            throws Exception {
        this.layout = layout;
        brokersStore = layout == MetadataLayout.TWO_STORES ? new LocalZooKeeper() : null;
        oxia = layout == MetadataLayout.OXIA ? OxiaServers.take() : null;
        String zooKeeper = data == null ? null : data.resolve("zookeeper").toString();
        String ledgers = data == null ? null : data.resolve("bookies").toString();
        prepared = data != null && Files.exists(data);
        ensemble = oxia != null
                ? oxia.ensemble(bookies, ledgers)
                : new LocalBookkeeperEnsemble(bookies, 0, 0, zooKeeper, ledgers, false, "127.0.0.1");
        if (ofBookies != null) {
            ensemble.startStandalone(ofBookies, false);
        } else {
            ensemble.start();
        }
    }

    /**
     * Starts a broker with one replay thread for all subscriptions, and short ledgers.
     *
     * @param provider of pending-ack stores; with ours, the plug-in also recovers the coordinators and the transaction buffers
     */
    public PulsarService start(String provider, Consumer<ServiceConfiguration> change) throws Exception {
        return start(provider, change, telemetry -> {});
    }

    private PulsarService start(
            String provider,
            Consumer<ServiceConfiguration> change,
            Consumer<AutoConfiguredOpenTelemetrySdkBuilder> telemetry)
            throws Exception {
        SharedBroker.stop();
        if ((brokersStore != null || oxia != null) && !prepared) {
            initializeLikeTheChart();
            prepared = true;
        }
        ServiceConfiguration conf = configuration(metadataUrl(), provider);
        layout.serviceUri(bookKeeperUrl()).ifPresent(conf::setBookkeeperMetadataServiceUri);
        change.accept(conf);
        PulsarService broker = conf.isFunctionsWorkerEnabled()
                ? new PulsarService(
                        conf, functionsWorker(conf), Optional.of(new PulsarWorkerService()), status -> {}, telemetry)
                : new PulsarService(conf, new WorkerConfig(), Optional.empty(), status -> {}, telemetry);
        try {
            broker.start();
            if (!prepared) {
                prepare(broker, coordinators);
                prepared = true;
            }
            return broker;
        } catch (Exception failed) {
            broker.close();
            throw failed;
        }
    }

    /** The chart does not name BookKeeper's store to this command, which then formats {@code /ledgers} in this one. */
    private void initializeLikeTheChart() throws Exception {
        // The command registers it with a system property, which BookKeeper has read before in this JVM.
        MetadataDrivers.registerBookieDriver("metadata-store", PulsarMetadataBookieDriver.class, true);
        PulsarClusterMetadataSetup.main(new String[] {
            "--cluster=" + CLUSTER,
            "--metadata-store=" + metadataUrl(),
            "--configuration-store=" + metadataUrl(),
            "--web-service-url=http://127.0.0.1:0",
            "--default-namespace-bundle-number=1",
            "--initial-num-transaction-coordinators=" + coordinators,
            "--initial-num-stream-storage-containers=0"
        });
        // As in the other layouts, the owner of one coordinator owns them all.
        MetadataStore store = MetadataStoreFactory.create(
                metadataUrl(), MetadataStoreConfig.builder().build());
        try {
            store.getMetadataCache(Policies.class)
                    .readModifyUpdate("/admin/policies/" + NamespaceName.SYSTEM_NAMESPACE, policies -> {
                        policies.bundles = PoliciesUtil.defaultBundle();
                        return policies;
                    })
                    .get();
        } finally {
            store.close();
        }
    }

    /** The settings of Pulsar's {@code functions_worker.yml} that have no default, with functions as threads. */
    private static WorkerConfig functionsWorker(ServiceConfiguration conf) {
        return new WorkerConfig()
                .setWorkerId("worker")
                .setWorkerHostname(conf.getAdvertisedAddress())
                .setWorkerPort(0)
                .setPulsarFunctionsCluster(CLUSTER)
                .setPulsarFunctionsNamespace("public/functions")
                .setFunctionMetadataTopicName("metadata")
                .setFunctionAssignmentTopicName("assignments")
                .setClusterCoordinationTopicName("coordinate")
                .setSchedulerClassName("org.apache.pulsar.functions.worker.scheduler.RoundRobinScheduler")
                .setFunctionRuntimeFactoryClassName(ThreadRuntimeFactory.class.getName())
                .setFunctionRuntimeFactoryConfigs(Map.of("threadGroupName", "functions"))
                .setNumFunctionPackageReplicas(1)
                .setFailureCheckFreqMs(30_000)
                .setDownloadDirectory("target/functions");
    }

    /** Otherwise acknowledged messages are deleted with their ledgers, and a seek cannot return to them. */
    public static void keepMessages(ServiceConfiguration conf) {
        conf.setDefaultRetentionTimeInMinutes(60);
        conf.setDefaultRetentionSizeInMB(100);
    }

    /** Restores the Pulsar line's own size of ledgers and its setting for acknowledgements within batches. */
    public static void useDefaults(ServiceConfiguration conf) {
        ServiceConfiguration defaults = new ServiceConfiguration();
        conf.setManagedLedgerMaxEntriesPerLedger(defaults.getManagedLedgerMaxEntriesPerLedger());
        conf.setManagedLedgerMinLedgerRolloverTimeMinutes(defaults.getManagedLedgerMinLedgerRolloverTimeMinutes());
        conf.setAcknowledgmentAtBatchIndexLevelEnabled(defaults.isAcknowledgmentAtBatchIndexLevelEnabled());
    }

    /** Sets the ensemble and both quorums of new ledgers. */
    public static void setCopies(ServiceConfiguration conf, int copies) {
        conf.setManagedLedgerDefaultEnsembleSize(copies);
        conf.setManagedLedgerDefaultWriteQuorum(copies);
        conf.setManagedLedgerDefaultAckQuorum(copies);
    }

    public static void keepIdleLogsClosed(ServiceConfiguration conf) {
        conf.getProperties().setProperty("ackRecoveryBrokerKeepIdleLogsClosed", "true");
    }

    /** Installs the plug-in's servlet in a broker, see {@link RunningBroker#api}. */
    public static void serveApi(ServiceConfiguration conf) {
        conf.getProperties().setProperty("additionalServletDirectory", "target/servlets");
        conf.getProperties().setProperty("additionalServlets", "ack-recovery");
        conf.getProperties().setProperty("narExtractionDirectory", "target/servlets");
    }

    /** Like {@link #start}, with a client and intercepted BookKeeper requests. */
    public RunningBroker run(String provider, Consumer<ServiceConfiguration> change) throws Exception {
        return new RunningBroker(start(provider, change));
    }

    /** Like {@link #run}, but does not wait for the coordinators, which may be damaged. */
    public RunningBroker runWithoutClient(String provider, Consumer<ServiceConfiguration> change) throws Exception {
        return new RunningBroker(start(provider, change), null);
    }

    /** Like {@link #run}, with a reader for the broker's metrics. */
    public RunningBroker run(String provider, Consumer<ServiceConfiguration> change, MetricReader metrics)
            throws Exception {
        return new RunningBroker(start(
                provider,
                change,
                telemetry -> telemetry
                        .addPropertiesCustomizer(properties ->
                                Map.of("otel.sdk.disabled", "false", "otel.java.enabled.resource.providers", "none"))
                        .addMeterProviderCustomizer((meters, properties) -> meters.registerMetricReader(metrics))));
    }

    public RunningBroker run(String provider) throws Exception {
        return run(provider, conf -> {});
    }

    /** Runs a broker with the plug-in that owns this namespace. Creates it, unless it is the default one. */
    public RunningBroker runOwnerOf(String namespace, Consumer<ServiceConfiguration> change) throws Exception {
        RunningBroker broker = run(OURS, change);
        if (namespace.equals(NAMESPACE)) {
            HangingCases.own(broker.broker(), namespace);
        } else {
            broker.own(namespace);
        }
        return broker;
    }

    /** Runs a broker with the plug-in on a metadata store and bookies that the caller has started. */
    public static RunningBroker runOn(String metadataUrl, Consumer<ServiceConfiguration> change) throws Exception {
        ServiceConfiguration conf = configuration(metadataUrl, OURS);
        change.accept(conf);
        PulsarService broker = new PulsarService(conf, Optional.empty(), status -> {});
        try {
            broker.start();
            if (!broker.getPulsarResources().getClusterResources().clusterExists(CLUSTER)) {
                prepare(broker, 1);
            }
            return new RunningBroker(broker);
        } catch (Exception failed) {
            broker.close();
            throw failed;
        }
    }

    /** Runs the broker of a second Pulsar cluster, which has its own metadata store and shares the bookies. */
    public RunningBroker runNeighbour() throws Exception {
        return runOn("memory:" + UUID.randomUUID(), conf -> {
            conf.setBookkeeperMetadataServiceUri("metadata-store:" + bookKeeperUrl());
            useDefaults(conf);
            keepMessages(conf);
            setCopies(conf, 2);
        });
    }

    /** Has an effect only before the first broker starts. */
    void setCoordinators(int count) {
        coordinators = count;
    }

    int zooKeeperPort() {
        return ensemble.getZookeeperPort();
    }

    /** The store of the brokers. */
    public String metadataUrl() {
        if (oxia != null) {
            return oxia.ofBrokers();
        }
        return brokersStore == null ? bookKeeperUrl() : brokersStore.url("");
    }

    public String bookKeeperUrl() {
        return oxia != null ? oxia.ofBookKeeper() : "zk:127.0.0.1:" + ensemble.getZookeeperPort();
    }

    /** The store with the cookies and ledgers. It is closed with this cluster. */
    public MetadataStore bookKeeperStore() throws MetadataStoreException {
        if (bookKeeperStore == null) {
            bookKeeperStore = MetadataStoreFactory.create(
                    bookKeeperUrl(), MetadataStoreConfig.builder().build());
        }
        return bookKeeperStore;
    }

    /** The option with which a command connects. May write a {@code broker.conf} into the folder. */
    public String connectOption(Path folder) throws IOException {
        return layout == MetadataLayout.ONE_STORE
                ? "--metadata-url=" + metadataUrl()
                : "--broker-conf=" + Files.writeString(Files.createTempFile(folder, "broker", ".conf"), brokerConf());
    }

    /** The lines of a {@code broker.conf} that name the metadata stores. */
    public String brokerConf() {
        return "metadataStoreUrl=" + metadataUrl() + "\nbookkeeperMetadataServiceUri="
                + layout.serviceUri(bookKeeperUrl()).orElse("") + "\n";
    }

    /** The one with the metadata of BookKeeper. */
    public ZooKeeperServer zooKeeper() {
        return ensemble.getZkServer();
    }

    /** The running bookies. */
    public List<BookieServer> bookies() {
        return List.of(ensemble.getBookies());
    }

    public List<String> bookieIds() throws UnknownHostException {
        List<String> ids = new ArrayList<>();
        for (BookieServer bookie : bookies()) {
            ids.add(bookie.getBookieId().getId());
        }
        return ids;
    }

    /** Sets the provider that new handles of this broker use. */
    public static void use(PulsarService broker, TransactionPendingAckStoreProvider provider)
            throws ReflectiveOperationException {
        Interception.setField(PulsarService.class, "transactionPendingAckStoreProvider", broker, provider);
    }

    /** The bookies drop the entries of deleted ledgers. */
    public void collectGarbage() throws IOException {
        for (BookieServer bookie : bookies()) {
            LedgerStorage storage = bookie.getBookie().getLedgerStorage();
            storage.flush();
            storage.forceGC();
            Pause.until(() -> !storage.isInForceGC());
        }
    }

    public void stopBookies() {
        ensemble.stopBK();
    }

    /** @param index from 0 */
    public void stopBookie(int index) {
        ensemble.stopBK(index);
    }

    /** Restarts the bookie with its data. */
    public void startBookie(int index) throws Exception {
        ensemble.startBK(index);
    }

    /** Restarts the bookie under another loopback address. Pulsar gives all bookies of one address the same rack. */
    public void moveBookie(int index, String address) throws Exception {
        stopBookie(index);
        ((ServerConfiguration[]) Interception.field(LocalBookkeeperEnsemble.class, "bsConfs", ensemble))
                [index].setAdvertisedAddress(address);
        startBookie(index);
    }

    /** Restarts the bookies with their data. */
    public void startBookies() throws Exception {
        ensemble.startBK();
    }

    /** The session that owns an ephemeral entry of the metadata store, or empty if there is no such entry. */
    public OptionalLong sessionOf(String entry) {
        try {
            return OptionalLong.of(
                    ensemble.getZkServer().getZKDatabase().statNode(entry, null).getEphemeralOwner());
        } catch (KeeperException.NoNodeException gone) {
            return OptionalLong.empty();
        }
    }

    /** The session of the broker with this id, such as "127.0.0.1:8080", or empty if Pulsar does not list it. */
    public OptionalLong sessionOfBroker(String id) {
        return sessionOf("/loadbalance/brokers/" + id);
    }

    /** Expires a session of a ZooKeeper client. */
    public void expire(long session) {
        ensemble.getZkServer().closeSession(session);
    }

    /** The configuration of a broker, which may run in another process. */
    public static ServiceConfiguration configuration(String metadataUrl, String provider) {
        ServiceConfiguration conf = new ServiceConfiguration();
        conf.setClusterName(CLUSTER);
        conf.setMetadataStoreUrl(metadataUrl);
        conf.setConfigurationMetadataStoreUrl(conf.getMetadataStoreUrl());
        conf.setBindAddress("127.0.0.1");
        conf.setAdvertisedAddress("127.0.0.1");
        conf.setBrokerServicePort(Optional.of(0));
        conf.setWebServicePort(Optional.of(0));
        conf.setLoadBalancerEnabled(false);
        conf.setBrokerShutdownTimeoutMs(0);
        setCopies(conf, 1);
        conf.setManagedLedgerMaxEntriesPerLedger(ENTRIES_PER_LEDGER);
        conf.setManagedLedgerMinLedgerRolloverTimeMinutes(0);
        conf.setManagedLedgerCacheSizeMB(8);
        conf.setDefaultNumberOfNamespaceBundles(1);
        conf.setTransactionCoordinatorEnabled(true);
        conf.setTransactionPendingAckStoreProviderClassName(provider);
        if (provider.equals(OURS)) {
            conf.setTransactionMetadataStoreProviderClassName(
                    "io.ackrecovery.pulsar.ActorTransactionMetadataStoreProvider");
            conf.setTransactionBufferProviderClassName("io.ackrecovery.pulsar.ActorTransactionBufferProvider");
        }
        conf.setNumTransactionReplayThreadPoolSize(1);
        conf.setAcknowledgmentAtBatchIndexLevelEnabled(true);
        return conf;
    }

    private static void prepare(PulsarService broker, int coordinators) throws Exception {
        PulsarAdmin admin = broker.getAdminClient();
        admin.clusters()
                .createCluster(
                        CLUSTER,
                        ClusterData.builder()
                                .serviceUrl(broker.getWebServiceAddress())
                                .build());
        TenantInfo tenant =
                TenantInfo.builder().allowedClusters(Set.of(CLUSTER)).build();
        for (String namespace : Set.of(NamespaceName.SYSTEM_NAMESPACE.toString(), NAMESPACE)) {
            String name = NamespaceName.get(namespace).getTenant();
            // The extensible load manager has created the system namespace.
            if (!admin.tenants().getTenants().contains(name)) {
                admin.tenants().createTenant(name, tenant);
                admin.namespaces().createNamespace(namespace, Set.of(CLUSTER));
            }
        }
        broker.getPulsarResources()
                .getNamespaceResources()
                .getPartitionedTopicResources()
                .createPartitionedTopic(
                        SystemTopicNames.TRANSACTION_COORDINATOR_ASSIGN, new PartitionedTopicMetadata(coordinators));
    }

    @Override
    public void close() {
        try (brokersStore;
                oxia) {
            if (bookKeeperStore != null) {
                bookKeeperStore.close();
            }
            ensemble.stop();
        } catch (Exception failed) {
            throw new IllegalStateException("bookies or ZooKeeper did not stop", failed);
        }
    }
}
