package io.ackrecovery.lines.reads;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BookieLoad;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Metrics;
import io.ackrecovery.it.support.OtherReads;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.ProductionCluster.Fault;
import io.ackrecovery.it.support.ProductionCluster.Quorums;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.Takeover;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.bookkeeper.proto.BookieServer;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Brokers load many healthy logs at once from slow bookies, which have other readers. */
@Tag("I13")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("slow")
@Tag("on-5.0")
class TakeoverIT {
    /** What a stock broker with eight replay threads can request from one bookie. */
    private static final int STOCK_LOAD = 800;

    /** For the neighbour, the snapshots and the probes. */
    private static final int OTHER_READS = 100;

    @AutoClose
    private static ProductionCluster cluster;

    private static OtherReads neighbour;

    /**
     * The client never gives up a hanging bookie, so only the plug-in can get past one. On a busy machine, an open or
     * Pulsar's handle can take longer than the default of {@code stalled-after}, and that attempt would lose its permit.
     * {@code TakeoverSimulationTest} shows with the default that waiting for a window costs no permit.
     */
    @BeforeAll
    static void start() throws Exception {
        cluster = new ProductionCluster(BrokerCluster.OURS, conf -> {
            BrokerCluster.serveApi(conf);
            conf.setBookkeeperClientTimeoutInSeconds(3_600);
            conf.getProperties().put("ackRecoverySupervisorStalledAfter", "1h");
        });
        neighbour = new OtherReads(cluster.brokers().get(0).broker().getBookKeeperClient());
    }

    @AfterEach
    void heal() throws Exception {
        cluster.heal();
        limitReads(BookieLoad.UNLIMITED);
    }

    @Test
    void shortLogsAreReadOnceAndNoReadIsRefused() throws Exception {
        Takeover takeover = new Takeover(cluster, "short", 1, Quorums.MIRRORED).withSubscriptions(6, 10, 100);

        assertConsiderate(takeover, 400, 1);
    }

    @Test
    void moreLogsThanPermitsNeedOneAttemptEach() throws Exception {
        Takeover takeover = new Takeover(cluster, "many", 1, Quorums.MIRRORED).withSubscriptions(30, 10, 400);

        assertConsiderate(takeover, 2_000, 1);

        for (Takeover.Log log : takeover.logs()) {
            JsonNode status = recovery(takeover, log).get();
            assertThat(status.get("attempts").asInt()).as("%s", status).isOne();
        }
    }

    @Test
    void twoBrokersShareTheBookiesOfStripedLedgers() throws Exception {
        Takeover takeover = new Takeover(cluster, "striped", 2, Quorums.STRIPED)
                .withSubscriptions(10, 10, 300)
                .withMessages(10, 20, 128_000);

        assertConsiderate(takeover, 1_000, 2);
    }

    /** A stock broker of 5.0 has about five such messages in flight for each namespace. */
    @Test
    void topicsOfSeveralNamespacesGetMoreInFlightThanThoseOfOne() throws Exception {
        Takeover takeover = new Takeover(cluster, "namespaces", 1, 6, Quorums.MIRRORED).withMessages(6, 15, 1_000_000);
        takeover.unload();
        limitReads(BookieLoad.UNLIMITED);
        cluster.delayReads(
                takeover.logs().stream().flatMap(log -> log.ledgers().stream()).collect(Collectors.toSet()),
                Duration.ofMillis(400));

        List<CompletableFuture<Double>> loading = takeover.load();

        Pause.until(() -> cluster.loads().stream().mapToInt(BookieLoad::pending).sum() > 10);
        awaitAll(loading);
        assertReplayed(takeover);
    }

    @Test
    void aHangingBookieGetsOneWindowOfReads() throws Exception {
        Takeover takeover = new Takeover(cluster, "hanging", 1, Quorums.MIRRORED).withSubscriptions(20, 10, 100);
        takeover.unload();
        limitReads(BookieLoad.UNLIMITED);
        cluster.inject(Fault.HANG, List.of(0));

        awaitAll(takeover.load());

        assertThat(cluster.loads().get(0).mostPending()).isBetween(1, STOCK_LOAD + OTHER_READS);
        assertReplayed(takeover);
    }

    @Test
    void theStatusAndTheMetricsNameTheBookieThatARecoveryWaitsFor() throws Exception {
        Takeover takeover = new Takeover(cluster, "waiting", 1, Quorums.MIRRORED).withSubscriptions(4, 10, 100);
        Takeover.Log log = takeover.logs().get(0);
        RunningBroker owner = takeover.owner(log);
        takeover.unload();
        // Pulsar's first scrape of an idle topic reads its last entry, and waits for that read.
        Metrics.ofPlugin(owner.broker().getWebServiceAddress());
        limitReads(20);

        List<CompletableFuture<Double>> loading = takeover.load();

        recovery(takeover, log).await("recovering");
        Set<String> bookies = new HashSet<>();
        for (BookieServer bookie : cluster.storage().bookies()) {
            bookies.add(bookie.getBookieId().toString());
        }
        Pause.until(() -> bookies.contains(
                recovery(takeover, log).get().path("waitingFor").asText()));
        Awaitility.await()
                .atMost(Pause.TIMEOUT)
                .ignoreException(HttpTimeoutException.class)
                .until(() -> sum(owner, "ack_recovery_reads_waiting{ack_recovery_bookie=") > 0);
        limitReads(BookieLoad.UNLIMITED);
        awaitAll(loading);
        assertThat(recovery(takeover, log).get().has("waitingFor")).isFalse();
        Pause.until(() -> sum(owner, "ack_recovery_reads_") == 0);
    }

    @Test
    void copiesWithManyHolesAreNotReadInBatches() throws Exception {
        Takeover takeover = new Takeover(cluster, "holes", 1, Quorums.TRIPLED).withSubscriptions(1, 1, 2_000);
        Takeover.Log log = takeover.logs().get(0);
        // The first load connects the client for batch reads.
        takeover.unload();
        awaitAll(takeover.load());
        takeover.unload();
        cluster.hideInTurn(log.ledgers().iterator().next(), 1_000);
        int before = takeover.owner(log).tap().failedReads();

        awaitAll(takeover.load());

        assertThat(takeover.owner(log).tap().failedReads() - before)
                .as("failed batches")
                .isLessThan(50);
        assertReplayed(takeover);
    }

    private static void assertConsiderate(Takeover takeover, int readsPerSecond, int brokers) throws Exception {
        takeover.unload();
        limitReads(readsPerSecond);
        try (LogLines lines = new LogLines()) {
            OtherReads.Seen<Void> seen = neighbour.during(() -> awaitAll(takeover.load()));

            assertThat(takeover.readsPerEntry()).isBetween(0.99, 1.1);
            assertThat(cluster.loads()).allSatisfy(bookie -> {
                assertThat(bookie.refused()).isZero();
                assertThat(bookie.mostPending()).isLessThanOrEqualTo(brokers * STOCK_LOAD + OTHER_READS);
            });
            assertThat(seen.reads()).isPositive();
            assertThat(seen.failed()).isZero();
            assertThat(cluster.quarantines()).isZero();
            assertThat(lines.at(Level.WARN))
                    .noneMatch(line -> line.contains("Recovery attempt") || line.contains("Outage"));
        }
        assertReplayed(takeover);
    }

    private static void assertReplayed(Takeover takeover) {
        for (Takeover.Log log : takeover.logs()) {
            var topic = takeover.owner(log).loaded(log.topic());
            if (log.subscription().isEmpty()) {
                assertThat(topic.getTransactionBuffer().getOngoingTxnCount()).isOne();
            } else {
                PendingAckHandleImpl handle = (PendingAckHandleImpl)
                        topic.getSubscription(log.subscription()).getPendingAckHandle();
                assertThat(handle.getIndividualAckPositions()).hasSize(log.entries());
            }
        }
    }

    private static Void awaitAll(List<CompletableFuture<Double>> loading) throws Exception {
        return CompletableFuture.allOf(loading.toArray(CompletableFuture[]::new))
                .get(2, TimeUnit.MINUTES);
    }

    private static void limitReads(int perSecond) {
        cluster.loads().forEach(bookie -> bookie.reset(perSecond));
    }

    private static RecoveryResource recovery(Takeover takeover, Takeover.Log log) {
        return new RecoveryResource(takeover.owner(log), SubscriptionLogs.name(log.topic(), log.subscription()));
    }

    private static double sum(RunningBroker broker, String prefix) throws Exception {
        return Metrics.ofPlugin(broker.broker().getWebServiceAddress()).entrySet().stream()
                .filter(sample -> sample.getKey().startsWith(prefix))
                .mapToDouble(Map.Entry::getValue)
                .sum();
    }
}
