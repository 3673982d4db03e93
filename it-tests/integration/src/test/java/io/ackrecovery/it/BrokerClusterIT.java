package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.BrokerHome;
import io.ackrecovery.it.support.ClusterBrokers;
import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.ManySubscriptions;
import io.ackrecovery.it.support.Metrics;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.PluginThreads;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.supervisor.cluster.KeyStores;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.transaction.pendingack.PendingAckHandle;
import org.apache.pulsar.client.api.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three brokers that discover each other through their metadata store. Tests that stop a broker run last. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class BrokerClusterIT {

    private static final int BROKERS = 3;
    private static final int LOGS = 20;
    private static final int CAP = 9;
    private static final int RETRIES_PER_SECOND = 20;
    private static final Map<String, String> SETTINGS = Map.of(
            "cluster.maxAttempts",
            "" + CAP,
            "cluster.fallbackPermits",
            "1",
            "cluster.maxRetriesPerSecond",
            "" + RETRIES_PER_SECOND);

    private ClusterBrokers fleet;

    @BeforeAll
    void startBrokers() throws Exception {
        fleet = new ClusterBrokers();
        for (int i = 0; i < BROKERS; i++) {
            fleet.start(SETTINGS);
        }
        for (int i = 0; i < BROKERS; i++) {
            int broker = i;
            Pause.until(() -> fleet.members(broker) == BROKERS);
        }
        assertThat(fleet.lines().all())
                .filteredOn(line -> line.contains("registered the cluster"))
                .hasSize(1);
    }

    @AfterAll
    void stopBrokersAndCheckThreads() throws Exception {
        fleet.close();
        PluginThreads.awaitEnd();
    }

    @Test
    @Order(1)
    void retriesAreLimitedDuringAndAfterAnOutage() throws Exception {
        List<ManySubscriptions> topics = new ArrayList<>();
        List<Long> ledgers = new ArrayList<>();
        for (int i = 0; i < BROKERS; i++) {
            ManySubscriptions many = new ManySubscriptions(
                    fleet.broker(i), ClusterBrokers.topic(i, "many"), LOGS, BrokerCluster.ENTRIES_PER_LEDGER);
            many.unload();
            ledgers.addAll(many.ledgersOfLogs());
            topics.add(many);
        }
        failReads(ledgers, Integer.MAX_VALUE);
        List<CompletableFuture<PendingAckHandle>> loading = new ArrayList<>();
        for (ManySubscriptions many : topics) {
            loading.addAll(many.load().values());
        }
        Pause.until(() -> storesThatFailed() == loading.size());
        int before = failedReads();
        Pause.until(() -> failedReads() - before >= 2 * loading.size());
        Pause.until(() -> fleet.sumOfNodes("/leased") == CAP && fleet.sumOfNodes("/summary/permits/retryLimit") == CAP);

        failReads(ledgers, 0);
        long back = System.nanoTime();
        int most = 0;
        CompletableFuture<Void> all = CompletableFuture.allOf(loading.toArray(CompletableFuture[]::new));
        while (!all.isDone()) {
            most = Math.max(most, fleet.sumOfNodes("/summary/permits/retriesInUse"));
        }
        all.get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(most).isLessThanOrEqualTo(CAP);
        assertThat(Duration.ofNanos(System.nanoTime() - back))
                .as("%d recoveries, at most %d retries per second", loading.size(), RETRIES_PER_SECOND)
                .isGreaterThan(Duration.ofSeconds(loading.size() / RETRIES_PER_SECOND - 1));
    }

    @Test
    @Order(2)
    void everyBrokerListsAllRecoveriesAndForwardsRetries() throws Exception {
        String topic = ClusterBrokers.topic(2, "sick");
        String store = SubscriptionLogs.name(topic);
        RunningBroker owner = fleet.broker(2);
        try (Consumer<Integer> consumer = owner.client().subscribe(topic)) {
            owner.client().produce(topic, 40);
            TransactionClient.ack(consumer, owner.client().begin(), 35);
        }
        long lost = owner.loseMiddleLedgerOfLog(topic);
        owner.unload(topic);
        assertThatThrownBy(() -> owner.client().subscribe(topic)).hasMessageContaining("ledger " + lost);

        JsonNode all = fleet.get(0, "/api/v1/recoveries?scope=cluster&limit=1000");
        assertThat(all.get("unresponsive")).isEmpty();
        assertThat(all.findValuesAsText("id")).contains(store);
        assertThat(fleet.get(1, "/api/v1/recoveries?scope=cluster&query=own-2%2Fpersistent%2Fsick")
                        .toString())
                .contains("ledger " + lost);

        assertThat(fleet.post(0, "/api/v1/recoveries/" + encoded(store) + "/retry", "")
                        .statusCode())
                .isEqualTo(202);
        Pause.until(() -> fleet.lines().all().stream().anyMatch(line -> line.contains("Reloading topic " + topic)));
    }

    @Test
    @Order(3)
    void aBrokerRegistersAgainWhenItsSessionExpires() {
        String entry = "/ack-recovery/nodes/" + fleet.broker(1).broker().getBrokerId();
        long before = fleet.cluster().sessionOf(entry).orElseThrow();

        fleet.cluster().expire(before);

        Pause.until(() -> fleet.cluster().sessionOf(entry).orElse(before) != before);
        assertThat(fleet.members(1)).isEqualTo(BROKERS);
        assertThat(fleet.members(0)).isEqualTo(BROKERS);
        assertThat(createdClusters()).isEqualTo(1);
    }

    @Test
    @Order(4)
    void aStoppedBrokerLeavesAndABrokerOutsideTheClusterIsReportedAsUnanswered() throws Exception {
        fleet.stop(2);
        Pause.until(() -> fleet.members(0) == BROKERS - 1);

        RunningBroker alone = fleet.start(Map.of("cluster.enabled", "false"));
        alone.client().subscribe(ClusterBrokers.topic(2, "first")).close();

        JsonNode cluster = fleet.get(0, "/api/v1/cluster");
        assertThat(cluster.get("nodes")).hasSize(BROKERS - 1);
        assertThat(cluster.get("unresponsive").toString())
                .contains(alone.broker().getBrokerId());
        assertThat(fleet.get(BROKERS, "/api/v1/cluster").get("state").asText()).isEqualTo("none");
    }

    @Test
    @Order(5)
    void aBrokerThatIsNotLetInIsShown(@TempDir Path folder) throws Exception {
        PulsarService outside = fleet.start(Map.of(
                        "cluster.tls.keyStore",
                                KeyStores.key(folder, "stranger").toString(),
                        "cluster.tls.trustStore",
                                KeyStores.trust(folder, "own", "stranger").toString(),
                        "cluster.tls.password", KeyStores.PASSWORD))
                .broker();
        String id = outside.getBrokerId();
        Pause.until(() -> fleet.cluster().sessionOf("/ack-recovery/nodes/" + id).isPresent());

        assertThat(fleet.get(0, "/api/v1/diagnosis/cluster").get("findings"))
                .filteredOn(finding -> finding.toString().contains("outside_cluster"))
                .singleElement()
                .asString()
                .contains("1 broker has not joined", id);
        assertThat(fleet.get(0, "/api/v1/cluster").get("unresponsive").toString())
                .contains(id);
        assertThat(Metrics.ofPlugin(outside.getWebServiceAddress())).containsEntry("ack_recovery_cluster_joined", 0.0);
        assertThat(Metrics.ofPlugin(fleet.broker(0).broker().getWebServiceAddress()))
                .containsEntry("ack_recovery_cluster_joined", 1.0);
    }

    @Test
    @Order(6)
    void theGovernorOfTwoBrokersHandsOverBeforeItsProcessEnds(@TempDir Path home) throws Exception {
        int port = FreePort.take();
        int last = fleet.started();
        BrokerHome.install(
                home,
                fleet.cluster().metadataUrl(),
                FreePort.take(),
                FreePort.take(),
                List.of(
                        "transactionPendingAckStoreProviderClassName=" + BrokerCluster.OURS,
                        "additionalServlets=ack-recovery",
                        "additionalServletDirectory=brokerAdditionalServlet",
                        "loadBalancerEnabled=false",
                        "ackRecoveryClusterEnabled=true",
                        "ackRecoveryClusterPort=" + port));
        try (JavaProcess governor = JavaProcess.broker(home)) {
            for (int other = 1; other < last; other++) {
                fleet.stop(other);
            }
            governor.awaitReady();
            Pause.until(() -> fleet.members(0) == 2);
            fleet.start(Map.of());
            Pause.until(() -> fleet.members(last) == 3);
            fleet.stop(0);
            governor.awaitOut(Pattern.compile("(now the recovery governor)"));
            Pause.until(() -> fleet.members(last) == 2);
            assertThat(fleet.get(last, "/api/v1/cluster").get("governor").asText())
                    .endsWith(":" + port);
            // Only the process has default settings, and with them a lease that grows.
            Pause.until(() -> fleet.get(last, "/api/v1/cluster")
                    .findValuesAsText("leased")
                    .contains("24"));
            long before = governors();
            governor.newOut();

            governor.signal("TERM");
            governor.awaitExit();

            assertThat(governors()).as("%s", governor.newOut()).isEqualTo(before + 1);
        }
        Pause.until(() -> fleet.members(last) == 1);
        assertThat(createdClusters()).isEqualTo(1);
    }

    private long governors() {
        return fleet.lines().all().stream()
                .filter(line -> line.contains("now the recovery governor"))
                .count();
    }

    private long createdClusters() {
        return fleet.lines().all().stream()
                .filter(line -> line.contains("registered the cluster"))
                .count();
    }

    private static String encoded(String store) {
        return URLEncoder.encode(store, StandardCharsets.UTF_8);
    }

    /** Number of recoveries that have failed. */
    private long storesThatFailed() {
        JsonNode stores = fleet.get(0, "/api/v1/recoveries?scope=cluster&limit=1000&query=many");
        return stores.findValues("lastCause").stream()
                .filter(cause -> !cause.isNull())
                .count();
    }

    private void failReads(List<Long> ledgers, int times) {
        for (int i = 0; i < BROKERS; i++) {
            RunningBroker broker = fleet.broker(i);
            ledgers.forEach(ledger -> broker.tap().failReads(ledger, times));
        }
    }

    private int failedReads() {
        int sum = 0;
        for (int i = 0; i < BROKERS; i++) {
            sum += fleet.broker(i).tap().failedReads();
        }
        return sum;
    }
}
