package io.ackrecovery.lines.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.BookieSettings;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.RunningBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.MetadataStoreFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a broker can read, {@code audit} and {@code inspect} can read; otherwise their error names their limit. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class CommandClientsIT {

    private static final int MIB = 1 << 20;
    private static final int RAISED_MESSAGE_SIZE = 6 * MIB;

    private static final String PLAIN = "persistent://public/plain/orders";
    private static final String CHUNKED = "persistent://public/large/chunked";
    private static final String RAISED = "persistent://public/large/raised";

    /** The names in its namespace exceed ZooKeeper's default limit of 1 MiB. */
    private static final String AMONG_MANY = "persistent://public/wide/orders";

    private static BrokerCluster storage;
    private static ProductionCluster cluster;

    @TempDir
    private Path folder;

    /** Leaves one open transaction in each topic, so that the commands read everything after it. */
    @BeforeAll
    static void write() throws Exception {
        cluster = ProductionCluster.withoutBrokers(BookieSettings.ofPulsar().setNettyMaxFrameSizeBytes(7 * MIB));
        storage = cluster.storage();
        try (RunningBroker broker = storage.run(BrokerCluster.OURS, BrokerCluster::useDefaults)) {
            for (String namespace : List.of("public/plain", "public/large", "public/wide")) {
                broker.broker().getAdminClient().namespaces().createNamespace(namespace, Set.of("it"));
            }
            leaveOpen(broker, PLAIN);
            leaveOpen(broker, AMONG_MANY);
            deliverInChunks(broker, CHUNKED);
        }
        try (RunningBroker broker = storage.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.useDefaults(conf);
            conf.setMaxMessageSize(RAISED_MESSAGE_SIZE);
        })) {
            deliverInChunks(broker, RAISED);
        }
        MetadataStore store = MetadataStoreFactory.create(
                storage.metadataUrl(), MetadataStoreConfig.builder().build());
        try {
            for (int topic = 0; topic < 300; topic++) {
                String path = "/managed-ledgers/public/wide/persistent/" + "n".repeat(4_000) + topic;
                store.put(path, new byte[0], Optional.empty()).get(1, TimeUnit.MINUTES);
            }
        } finally {
            store.close();
        }
    }

    private static void leaveOpen(RunningBroker broker, String topic) throws Exception {
        broker.client().subscribe(topic).close();
        broker.client().produce(topic, broker.client().begin(Duration.ofHours(1)), 0, 1);
    }

    /** The first message precedes the transaction, which holds back the second. */
    private static void deliverInChunks(RunningBroker broker, String topic) throws Exception {
        // A readable entry in the same ledger can make the chunks look lost.
        broker.client().subscribe(topic).close();
        broker.client().produce(topic, 1);
        try (PulsarClient client = PulsarClient.builder()
                        .serviceUrl(broker.broker().getBrokerServiceUrl())
                        .build();
                Consumer<byte[]> consumer = client.newConsumer()
                        .topic(topic)
                        .subscriptionName("chunks")
                        .subscribe();
                Producer<byte[]> producer = client.newProducer()
                        .topic(topic)
                        .enableBatching(false)
                        .enableChunking(true)
                        .create()) {
            producer.send(new byte[12_000_000]);
            assertThat(consumer.receive(1, TimeUnit.MINUTES).size()).isEqualTo(12_000_000);
            leaveOpen(broker, topic);
            producer.send(new byte[12_000_000]);
        }
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void takesNoPlacementSettings() throws Exception {
        String conf = brokerConf("""
                bookkeeper_ensemblePlacementPolicy=org.apache.bookkeeper.client.ZoneawareEnsemblePlacementPolicy
                bookkeeper_enforceMinNumRacksPerWriteQuorum=true
                bookkeeper_reppDnsResolverClass=com.example.OnlyInTheBroker
                """);

        assertLoads(audit(0, conf, "--namespace=public/plain"), PLAIN);
    }

    @Test
    void readsEntriesOfAnySizeThatABrokerWrites() throws Exception {
        for (String address : List.of(metadataUrl(), brokerConf("maxMessageSize=" + RAISED_MESSAGE_SIZE))) {
            JsonNode report = audit(0, address, "--namespace=public/large");

            assertLoads(report, CHUNKED);
            assertLoads(report, RAISED);
        }
    }

    @Test
    void listsANamespaceAboveTheDefaultLimitOfZooKeeper() throws Exception {
        assertLoads(audit(0, metadataUrl(), "--namespace=public/wide"), AMONG_MANY);
        try (JavaProcess inspect = start("inspect", metadataUrl(), "--connect-timeout=1m", AMONG_MANY)) {
            assertThat(inspect.awaitExit())
                    .as("%s%s", inspect.out(), inspect.err())
                    .isZero();
        }
    }

    @Test
    void namesItsLimitForAListing() throws Exception {
        Path settings = Files.writeString(folder.resolve("zookeeper.conf"), "jute.maxbuffer=" + MIB);
        String conf = brokerConf("metadataStoreConfigPath=" + settings);

        try (JavaProcess audit = start("audit", conf, "--connect-timeout=30s", "--namespace=public/wide")) {
            assertThat(audit.awaitExit()).isEqualTo(3);
            assertThat(String.join("\n", audit.err())).contains("-Djute.maxbuffer=", "public/wide");
        }
    }

    @Test
    void namesItsLimitForASlowBookie() throws Exception {
        String conf = brokerConf("bookkeeper_readEntryTimeoutSec=1\nbookkeeper_timeoutMonitorIntervalSec=1");
        List<Integer> all = List.of(0, 1, 2, 3);
        cluster.inject(ProductionCluster.Fault.HANG, all);
        try {
            JsonNode report =
                    audit(3, conf, "--namespace=public/plain", "--set=ack-recovery.supervisor.restart-budget=1");

            JsonNode log = logOf(report, PLAIN);
            assertThat(log.get("verdict").asText()).isEqualTo("unknown");
            assertThat(log.at("/cause/message").asText()).contains("bookkeeper_readEntryTimeoutSec");
        } finally {
            cluster.heal();
        }
    }

    @Test
    void namesAClassThatOnlyTheBrokerHas() throws Exception {
        String conf = brokerConf("bookkeeperClientAuthenticationPlugin=com.example.OnlyInTheBroker");

        try (JavaProcess audit = start("audit", conf, "--connect-timeout=1m")) {
            assertThat(audit.awaitExit()).isOne();
            assertThat(String.join("\n", audit.err())).contains("com.example.OnlyInTheBroker", "copy its jar");
        }
    }

    private static void assertLoads(JsonNode report, String topic) {
        JsonNode log = logOf(report, topic);
        assertThat(log.get("verdict").asText()).as("%s", log).isEqualTo("loads");
        assertThat(log.get("openTransactions").asInt()).as("%s", log).isOne();
    }

    private static JsonNode logOf(JsonNode report, String topic) {
        for (JsonNode log : report.get("logs")) {
            if (log.path("topic").asText().equals(topic) && !log.hasNonNull("subscription")) {
                return log;
            }
        }
        throw new AssertionError(topic + " is not in " + report);
    }

    private static String metadataUrl() {
        return "--metadata-url=" + storage.metadataUrl();
    }

    private String brokerConf(String lines) throws Exception {
        return "--broker-conf="
                + Files.writeString(
                        folder.resolve("broker.conf"), "metadataStoreUrl=" + storage.metadataUrl() + "\n" + lines);
    }

    private JsonNode audit(int exitCode, String... options) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("audit", "--output=json", "--connect-timeout=1m"));
        arguments.addAll(List.of(options));
        try (JavaProcess audit = start(arguments.toArray(String[]::new))) {
            assertThat(audit.awaitExit()).as("%s%s", audit.out(), audit.err()).isEqualTo(exitCode);
            return AuditDocument.of(audit.out()).root();
        }
    }

    private JavaProcess start(String... arguments) throws Exception {
        return JavaProcess.ackRecovery(Files.createTempDirectory(folder, "run"), arguments);
    }
}
