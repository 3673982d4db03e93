package io.ackrecovery.lines.metadata;

import static io.ackrecovery.it.support.MetadataLayout.OXIA;
import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static io.ackrecovery.lines.fixtures.DoomedBookies.DOOMED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.ClusterBrokers;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.OxiaServers;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.AuditedHanging;
import io.ackrecovery.lines.fixtures.DoomedBookies;
import io.ackrecovery.lines.fixtures.LostLedger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Brokers, bookies and commands on two running {@link OxiaServers}. The stages {@code oxia-LINE} of .ci/long run it. */
@EnabledIf("isAskedFor")
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Tag("oxia")
class OxiaIT {

    private static final String TOPIC = "persistent://public/default/orders";
    private static final String NODES = "/ack-recovery/nodes";

    @TempDir
    private Path folder;

    /** If it is named without its servers, it fails. */
    static boolean isAskedFor() {
        return System.getProperty(OxiaServers.PROPERTY) != null
                || System.getProperty("it.test", "").contains("OxiaIT");
    }

    @Test
    void aLostLedgerStopsEachKindOfLogAndItsSkipLastsThroughARestart() throws Exception {
        try (BrokerCluster cluster = BrokerCluster.with(OXIA, 1, null)) {
            try (RunningBroker broker = cluster.run(BrokerCluster.OURS, OxiaIT::configure)) {
                LostLedger.writeHealthy(broker);
                List<Long> lost = new ArrayList<>(
                        List.of(LostLedger.SUBSCRIPTION.create(broker), LostLedger.TOPIC.create(broker)));
                broker.client().close();
                lost.add(LostLedger.COORDINATOR.create(broker));

                assertThat(audit(cluster, 2).root().get("logs"))
                        .filteredOn(log -> !log.get("verdict").asText().equals("loads"))
                        .extracting(log -> log.at("/cause/ledger").asLong())
                        .containsExactlyInAnyOrderElementsOf(lost);
                for (LostLedger log : LostLedger.values()) {
                    log.loadOnce(broker);
                    RecoveryResource recovery = new RecoveryResource(broker, log.recovery());
                    recovery.await("stopped");
                    assertThat(recovery.skipAll()).as(log.name()).hasSize(1);
                }
            }
            try (RunningBroker restarted = cluster.run(BrokerCluster.OURS, OxiaIT::configure)) {
                assertThat(delivered(restarted, LostLedger.SUBSCRIPTION.topic()))
                        .containsExactly(0, 36, 37, 38, 39);
                assertThat(delivered(restarted, LostLedger.TOPIC.topic()))
                        .isEqualTo(IntStream.range(10, 25).boxed().toList());
                assertThat(delivered(restarted, LostLedger.HEALTHY)).containsExactly(1, 2);
                Coordinators.of(restarted.broker()).loadEventually(0);
                TransactionClient.commit(restarted.client().begin());
            }
        }
    }

    private static void configure(ServiceConfiguration conf) {
        HangingResource.configure(conf);
        BrokerCluster.keepMessages(conf);
        LostLedger.configure(conf);
    }

    @Test
    void theBrokerAndTheAuditFindAHangingTransactionAndThePrintedCommandEndsIt() throws Exception {
        try (BrokerCluster cluster = BrokerCluster.with(OXIA, 1, null);
                RunningBroker broker = cluster.run(BrokerCluster.OURS, OxiaIT::configure)) {
            TxnID hanging = new HangingCases(broker).sendAfterCommit(TOPIC);

            JsonNode found = new HangingResource(broker).awaitHanging(hanging);
            JsonNode audited = new AuditedHanging(cluster, folder).run(Set.of(2), "audit", "--fail-on-hanging");
            assertThat(audited.get("transactions").findValuesAsText("transaction"))
                    .containsExactly(hanging.toString());
            MetadataStoresIT.assertRefused(folder, "audit", "--metadata-url=" + cluster.metadataUrl());

            new OperatorShell(folder, broker.broker().getWebServiceAddress())
                    .paste(found.at("/commands/0").asText() + " --yes");
            broker.unload(TOPIC);
            assertThat(delivered(broker, TOPIC)).containsExactly(0, 1, 2, 3);
        }
    }

    /** ZooKeeper refuses such names. */
    @Test
    void theLogsOfSubscriptionsNamedWithDotsAreNoOrphans() throws Exception {
        try (BrokerCluster cluster = BrokerCluster.with(OXIA, 1, null);
                RunningBroker broker = cluster.run(BrokerCluster.OURS, OxiaIT::configure)) {
            List<String> subscriptions = List.of(".", "..");
            broker.client().produce(TOPIC, 2);
            for (String subscription : subscriptions) {
                try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC, subscription)) {
                    TransactionClient.ack(consumer, broker.client().begin(), 1);
                }
            }
            broker.unload(TOPIC);

            assertThat(audit(cluster, 0).logsOf(TOPIC)).containsOnlyKeys(subscriptions);
            for (String subscription : subscriptions) {
                try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC, subscription)) {
                    assertThat(TransactionClient.receive(consumer, 1).get(0).getValue())
                            .as("the first message that no transaction holds")
                            .isOne();
                }
            }
        }
    }

    @Test
    void anEmptiedBookieIsFoundAndCutsNoLog() throws Exception {
        MetadataStoresIT.assertAnEmptiedBookieCutsNoLog(OXIA, folder);
    }

    @Test
    void aRepairLeavesHealthyDataAloneAndGivesUpOnlyWhatIsLost() throws Exception {
        try (DoomedBookies bookies = new DoomedBookies(OXIA, conf -> {})) {
            String healthy = bookies.newTopic("public/healthy");
            bookies.commit(healthy, 0);
            String damaged = bookies.newTopic("public/damaged");
            bookies.commit(damaged, 0);
            long ledger = bookies.newLedgerOn(DOOMED, damaged);
            bookies.commit(damaged, 1);
            bookies.crash(damaged, ledger);
            bookies.stop(DOOMED);

            assertThat(bookies.repairOf("public/healthy").repair().get("totals"))
                    .isEmpty();
            JsonNode repair = bookies.repairOf("").repair();

            assertThat(repair.get("totals")).as("%s", repair).hasSize(1);
            assertThat(repair.at("/totals/0/ends").asInt()).as("%s", repair).isOne();
            bookies.commit(damaged, 2);
            bookies.reload(damaged);
            assertThat(bookies.delivered(damaged, SUBSCRIPTION)).containsExactly(0, 2);
            assertThat(bookies.delivered(healthy, SUBSCRIPTION)).containsExactly(0);
            assertThat(bookies.repairOf("").repair().get("totals")).isEmpty();
        }
    }

    @Test
    void aRepairSeesThatAnOpenLedgerHasLostAllItsCopies() throws Exception {
        MetadataStoresIT.assertARepairSeesEmptiedBookies(OXIA);
    }

    @Test
    void brokersFindEachOtherInTheRegistryAlsoAfterTheFounderHasLeft() throws Exception {
        try (ClusterBrokers brokers = new ClusterBrokers(BrokerCluster.with(OXIA, 1, null))) {
            brokers.start(Map.of());
            Pause.until(() -> brokers.members(0) == 1);
            MetadataStore store = brokers.start(Map.of()).broker().getLocalMetadataStore();
            Pause.until(() -> brokers.members(0) == 2 && brokers.members(1) == 2);
            assertThat(store.getChildrenFromStore(NODES).get()).hasSize(2);

            brokers.stop(0);
            Pause.until(() -> brokers.members(1) == 1
                    && store.getChildrenFromStore(NODES).get().size() == 1);

            brokers.start(Map.of());
            Pause.until(() -> brokers.members(1) == 2 && brokers.members(2) == 2);
        }
    }

    @Test
    void noTestTakesServersThatHaveData() throws Exception {
        try (BrokerCluster first = BrokerCluster.with(OXIA, 1, null)) {
            assertThatThrownBy(() -> BrokerCluster.with(OXIA, 1, null)).hasMessageContaining("is not empty");
            assertThat(first.bookKeeperStore().getChildren("/ledgers/cookies").get())
                    .hasSize(1);
        }
    }

    private AuditDocument audit(BrokerCluster cluster, int exitCode) throws Exception {
        try (JavaProcess audit =
                JavaProcess.audit(Files.createTempDirectory(folder, "audit"), cluster.connectOption(folder))) {
            assertThat(audit.awaitExit()).as("%s %s", audit.out(), audit.err()).isEqualTo(exitCode);
            return AuditDocument.of(audit.out());
        }
    }

    private static List<Integer> delivered(RunningBroker broker, String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            return broker.client().deliveredBeforeNext(consumer);
        }
    }
}
