package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.ClusterBrokers;
import io.ackrecovery.it.support.ClusterCertificates;
import io.ackrecovery.it.support.ManySubscriptions;
import io.ackrecovery.it.support.Metrics;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.TransactionClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pulsar.broker.transaction.pendingack.PendingAckHandle;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.assertj.core.api.ThrowingConsumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Brokers form a cluster with the certificates of the manual. */
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ClusterSetUpIT {
    private static final String IPV4 = "127.0.0.1";

    @AutoClose
    private ClusterBrokers brokers;

    private ClusterCertificates certificates;

    @BeforeEach
    void prepare(@TempDir Path folder) throws Exception {
        certificates = new ClusterCertificates(folder);
        brokers = new ClusterBrokers();
    }

    @Test
    void theLinesOfTheManualFormAClusterWithALimit() throws Exception {
        certificates.createAuthority();
        for (String node : List.of("node1", "node2")) {
            Map<String, String> settings = linesOfTheManual();
            settings.replace("ClusterBindAddress", IPV4);
            settings.replace("ClusterPort", "0");
            settings.replace("ClusterTlsKeyStore", certificates.signed(node).toString());
            settings.replace("ClusterTlsTrustStore", certificates.trustStore().toString());
            settings.replace("ClusterTlsPassword", ClusterCertificates.PASSWORD);
            // The fixture's own value would turn on fixed limits.
            settings.put("ClusterAttemptLimit", "");
            brokers.start(settings);
        }
        awaitCluster(0, 1);
        int limit = Integer.parseInt(linesOfTheManual().get("ClusterMaxAttempts"));
        int fallback = Integer.parseInt(linesOfTheManual().get("ClusterFallbackPermits"));
        // Without a limit, each idle node would have a lease of 24.
        Pause.until(() -> brokers.sumOfNodes("/leased") == 2 * fallback);

        List<Long> ledgers = new ArrayList<>();
        List<CompletableFuture<PendingAckHandle>> loading = new ArrayList<>();
        for (int broker = 0; broker < 2; broker++) {
            ManySubscriptions many = new ManySubscriptions(
                    brokers.broker(broker),
                    ClusterBrokers.topic(broker, "many"),
                    limit,
                    BrokerCluster.ENTRIES_PER_LEDGER);
            many.unload();
            ledgers.addAll(many.ledgersOfLogs());
            failReads(ledgers, Integer.MAX_VALUE);
            loading.addAll(many.load().values());
        }
        // Leases follow the number of retries that wait at one moment, which need not reach the limit.
        Pause.until(() -> brokers.sumOfNodes("/leased") > 2 * fallback);
        assertThat(brokers.sumOfNodes("/summary/permits/retryLimit")).isBetween(2 * fallback, limit);

        failReads(ledgers, 0);
        assertThat(CompletableFuture.allOf(loading.toArray(CompletableFuture[]::new)))
                .succeedsWithin(Pause.TIMEOUT);
        assertServes(0);
        awaitFindings(0, findings -> assertThat(findings).isEmpty());
    }

    /** By their names without the prefix {@code ackRecovery}. */
    private static Map<String, String> linesOfTheManual() throws IOException {
        return Files.readAllLines(Path.of("../../docs/cluster.md")).stream()
                .filter(line -> line.startsWith("ackRecoveryCluster"))
                .map(line -> line.substring("ackRecovery".length()).split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1], (first, second) -> second, HashMap::new));
    }

    private void failReads(List<Long> ledgers, int times) {
        for (int broker = 0; broker < brokers.started(); broker++) {
            for (long ledger : ledgers) {
                brokers.broker(broker).tap().failReads(ledger, times);
            }
        }
    }

    @Test
    void aNewBrokerAndARenewalRestartNoOtherBroker() throws Exception {
        certificates.createAuthority();
        start(IPV4, certificates.signed("node1"));
        start(IPV4, certificates.signed("node2"));
        awaitCluster(0, 1);

        start(IPV4, certificates.signed("node3"));
        awaitCluster(0, 1, 2);

        Path renewed = certificates.signed("node1");
        brokers.stop(0);
        start(IPV4, renewed);
        awaitCluster(1, 2, 3);
        assertThat(brokers.lines().all()).noneMatch(line -> line.contains("Cluster system is down"));
    }

    @Test
    void anExpiryIsAnnouncedAndNotBlamedOnTheRenewedBroker() throws Exception {
        certificates.createAuthority();
        start(IPV4, certificates.expiringIn(Duration.ofMinutes(-1), "node1"));
        awaitCluster(0);
        start(IPV4, certificates.expiringIn(Duration.ofHours(12), "node2"));
        String expired = brokers.broker(0).broker().getBrokerId();
        String valid = brokers.broker(1).broker().getBrokerId();

        Awaitility.await().atMost(Pause.TIMEOUT).untilAsserted(() -> {
            assertThat(brokers.get(1, "/api/v1/diagnosis/cluster").get("findings"))
                    .extracting(Object::toString)
                    .satisfiesExactly(
                            first -> assertThat(first)
                                    .contains(
                                            "certificate_expired", expired + ": the certificate CN=node1 expired at 2")
                                    .doesNotContain(valid),
                            second -> assertThat(second)
                                    .contains("outside_cluster", "renew the expired certificate of " + expired),
                            third -> assertThat(third)
                                    .contains(
                                            "certificate_expiring", valid + ": the certificate CN=node2 expires at 2"));
            assertThat(brokers.lines().all())
                    .filteredOn(line -> line.contains("Cluster certificate"))
                    .satisfiesExactly(
                            first -> assertThat(first).contains("has expired", "CN=node1"),
                            second -> assertThat(second).contains("expires soon", "CN=node2"));
        });
        assertThat(Metrics.ofPlugin(brokers.broker(0).broker().getWebServiceAddress()))
                .anySatisfy((name, seconds) -> {
                    assertThat(name).contains("cluster_certificate_left_seconds");
                    assertThat(seconds).isNegative();
                });
    }

    @Test
    void anExpiredAuthorityIsRenewedWhileTheOtherBrokerServes() throws Exception {
        certificates.createExpiredAuthority();
        Path first = certificates.signed("node1");
        Path second = certificates.signed("node2");
        start(IPV4, first);
        start(IPV4, second);
        awaitCluster(0, 1);
        awaitFindings(
                1,
                findings -> assertThat(findings.toString())
                        .contains(
                                "2 brokers have",
                                "the authority CN=ack-recovery expired at 2",
                                "Make a new authority",
                                "#renew-the-authority")
                        .doesNotContain("Renew the certificate", "kept out"));

        certificates.addAuthority();
        restart(0, first);
        restart(1, second);
        restart(2, certificates.signed("node1"));
        restart(3, certificates.signed("node2"));
        awaitFindings(5, findings -> assertThat(findings).isEmpty());

        certificates.removeOldAuthority();
        restart(4, first);
        assertThat(brokers.lines().all()).noneMatch(line -> line.contains("Cluster system is down"));
    }

    /** Replaces the older of two brokers. The other commits a transaction while it is down, and when it has joined. */
    private void restart(int older, Path keyStore) throws Exception {
        brokers.stop(older);
        assertServes(older + 1);
        start(IPV4, keyStore);
        awaitCluster(older + 1, older + 2);
        assertServes(older + 1);
    }

    private void assertServes(int broker) throws Exception {
        TransactionClient client = brokers.broker(broker).client();
        String topic = ClusterBrokers.topic(broker, "served-" + brokers.started());
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            Transaction transaction = client.begin();
            client.produce(topic, transaction, 0, 2);
            TransactionClient.commit(transaction);
            assertThat(TransactionClient.receive(consumer, 2))
                    .extracting(Message::getValue)
                    .containsExactly(0, 1);
        }
    }

    private void awaitFindings(int broker, ThrowingConsumer<JsonNode> check) {
        Awaitility.await()
                .atMost(Pause.TIMEOUT)
                .untilAsserted(() -> check.accept(
                        brokers.get(broker, "/api/v1/diagnosis/cluster").get("findings")));
    }

    @Test
    void selfSignedCertificatesWorkBesideAnAuthority() throws Exception {
        Path selfSigned = certificates.selfSigned("node1");
        certificates.createAuthority();
        start(IPV4, selfSigned);
        start(IPV4, certificates.signed("node2"));
        awaitCluster(0, 1);
    }

    @Test
    void ipv6AddressesWorkWithAndWithoutBrackets() throws Exception {
        assumeTrue(
                NetworkInterface.getByInetAddress(InetAddress.getAllByName("::1")[0]) != null, "this host has no IPv6");
        certificates.createAuthority();
        start("[::1]", certificates.signed("node1"));
        start("::1", certificates.signed("node2"));
        awaitCluster(0, 1);
        assertThat(brokers.get(1, "/api/v1/cluster").get("governor").asText()).startsWith("[::1]:");
    }

    private void start(String address, Path keyStore) throws Exception {
        brokers.start(Map.of(
                "cluster.bindAddress",
                address,
                "cluster.tls.keyStore",
                keyStore.toString(),
                "cluster.tls.trustStore",
                certificates.trustStore().toString(),
                "cluster.tls.password",
                ClusterCertificates.PASSWORD));
    }

    private void awaitCluster(int... running) {
        Pause.until(() -> IntStream.of(running).allMatch(broker -> brokers.members(broker) == running.length));
    }
}
