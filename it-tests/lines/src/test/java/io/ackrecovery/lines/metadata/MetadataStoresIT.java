package io.ackrecovery.lines.metadata;

import static io.ackrecovery.lines.fixtures.DoomedBookies.DOOMED;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.MetadataLayout;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.it.support.ZooKeeperWrites;
import io.ackrecovery.lines.fixtures.DoomedBookies;
import io.ackrecovery.lines.fixtures.FragileCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The layouts of Pulsar's Helm chart, in which BookKeeper's client does not share the broker's metadata connection. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class MetadataStoresIT {

    private static final String TOPIC = "persistent://public/default/orders";

    @TempDir
    private Path folder;

    @Test
    void theCommandsRefuseTheBrokersStoreAloneAndFindAHangingTransactionWithBoth() throws Exception {
        try (BrokerCluster cluster = BrokerCluster.with(MetadataLayout.TWO_STORES, 1, null);
                RunningBroker broker = cluster.run(BrokerCluster.OURS, BrokerCluster::useDefaults)) {
            assertThat(broker.broker()
                            .getLocalMetadataStore()
                            .exists("/ledgers/INSTANCEID")
                            .get())
                    .as("left by the initialization")
                    .isTrue();
            TxnID hanging = new HangingCases(broker).sendAfterCommit(TOPIC);
            // Its log is also that of a subscription "..", which ZooKeeper refuses to look up.
            try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC + "-in", "a-..")) {
                broker.client().produce(TOPIC + "-in", 1);
                broker.client().subscribe(TOPIC + "-in-a").close();
                TransactionClient.ack(consumer, broker.client().begin(), 1);
            }
            String brokersStore = "--metadata-url=" + cluster.metadataUrl();

            assertRefused(folder, "audit", brokersStore);
            assertRefused(folder, "inspect", TOPIC, brokersStore);
            Path wrong = Files.writeString(
                    folder.resolve("wrong.conf"),
                    "bookkeeperMetadataServiceUri=metadata-store:" + cluster.metadataUrl());
            assertRefused(folder, "audit", brokersStore, "--broker-conf=" + wrong);

            ZooKeeperWrites writes = ZooKeeperWrites.watch(cluster.zooKeeper());
            // Through a pipe, as the page on Kubernetes says.
            try (JavaProcess audit = JavaProcess.audit(
                    folder,
                    "--broker-conf=/dev/stdin",
                    "--fail-on-hanging",
                    "--hanging-after=0s",
                    "--confirm-after=0s")) {
                audit.pipe(cluster.brokerConf());
                assertThat(audit.awaitExit())
                        .as("%s %s", audit.out(), audit.err())
                        .isEqualTo(2);
                AuditDocument found = AuditDocument.of(audit.out());
                assertThat(found.root().get("logs"))
                        .extracting(log -> log.get("verdict").asText())
                        .containsOnly("loads");
                assertThat(found.logsOf(TOPIC + "-in")).containsOnlyKeys("a-..");
                assertThat(found.root().at("/hanging/transactions").findValuesAsText("transaction"))
                        .containsExactly(hanging.toString());
            }
            assertThat(writes.kinds()).contains("createSession").isSubsetOf("createSession", "closeSession");
        }
    }

    static void assertRefused(Path folder, String... command) throws Exception {
        String[] arguments = Stream.concat(Stream.of(command), Stream.of("--connect-timeout=1m"))
                .toArray(String[]::new);
        try (JavaProcess process = JavaProcess.ackRecovery(Files.createTempDirectory(folder, "run"), arguments)) {
            assertThat(process.awaitExit())
                    .as("%s %s", process.out(), process.err())
                    .isOne();
            assertThat(process.out()).isEmpty();
            assertThat(String.join("\n", process.err()))
                    .contains("has no ledgers of these logs", "bookkeeperMetadataServiceUri");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"TWO_STORES", "CHART_URI"})
    void anEmptiedBookieIsFoundAndCutsNoLog(MetadataLayout layout) throws Exception {
        assertAnEmptiedBookieCutsNoLog(layout, folder);
    }

    static void assertAnEmptiedBookieCutsNoLog(MetadataLayout layout, Path folder) throws Exception {
        try (FragileCluster cluster = new FragileCluster(layout, folder, 2, 2, conf -> {})) {
            RunningBroker broker = cluster.broker;
            Transaction transaction = broker.client().begin();
            List<String> subscriptions = List.of("a", "b", "c", "d");
            broker.client().produce(TOPIC, 3);
            for (String subscription : subscriptions) {
                try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC, subscription)) {
                    TransactionClient.ack(consumer, transaction, 3);
                }
            }
            cluster.diagnosis.assertHealthy();
            cluster.crash(TOPIC);

            JsonNode emptied = AuditDocument.of(List.of(cluster.audit(2, "--output=json")))
                    .root()
                    .get("emptiedBookies");
            assertThat(emptied.get("unprotected")).extracting(JsonNode::asText).containsExactly(cluster.ids.get(0));
            JsonNode ofTopic = AuditDocument.of(List.of(cluster.audit(2, "--output=json", "--topic", TOPIC)))
                    .root();
            assertThat(ofTopic.at("/emptiedBookies/ledgers").asInt())
                    .isBetween(1, emptied.get("ledgers").asInt() - 1);
            assertThat(ofTopic.at("/scope/notExamined").toString()).contains("lost ledgers outside the filter");

            Coordinators coordinators = Coordinators.of(broker.broker());
            coordinators.loadEventually(0);
            assertThat(coordinators.unfinished(0))
                    .containsExactly(transaction.getTxnID().getLeastSigBits());
            broker.client().produce(TOPIC, 100, 1);
            for (String subscription : subscriptions) {
                try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC, subscription)) {
                    assertThat(TransactionClient.receive(consumer, 1).get(0).getValue())
                            .as("the first message that the transaction does not hold")
                            .isEqualTo(100);
                }
            }
            cluster.diagnosis.ofCluster("bookies_emptied", cluster.ids.get(0));
        }
    }

    /** Only the cookies tell this ledger from one that was never written to. */
    @ParameterizedTest
    @EnumSource(names = {"TWO_STORES", "CHART_URI"})
    void aRepairSeesThatAnOpenLedgerHasLostAllItsCopies(MetadataLayout layout) throws Exception {
        assertARepairSeesEmptiedBookies(layout);
    }

    static void assertARepairSeesEmptiedBookies(MetadataLayout layout) throws Exception {
        try (DoomedBookies bookies = new DoomedBookies(layout, conf -> {})) {
            String topic = bookies.newTopic("public/emptied");
            bookies.commit(topic, 0);
            long ledger = bookies.newLedgerOn(DOOMED, topic);
            bookies.commit(topic, 1);
            bookies.crash(topic, ledger);
            bookies.empty(DOOMED, ledger);

            JsonNode repair = bookies.repairOf("public/emptied").repair();

            assertThat(repair.at("/totals/0/ends").asInt()).as("%s", repair).isOne();
            bookies.commit(topic, 2);
            assertThat(bookies.delivered(topic, TransactionClient.SUBSCRIPTION)).containsExactly(0, 2);
        }
    }
}
