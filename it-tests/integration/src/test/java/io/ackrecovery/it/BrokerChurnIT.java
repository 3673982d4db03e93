package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.ChurnedTopic;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.namespace.NamespaceService;
import org.apache.pulsar.common.naming.NamespaceBundle;
import org.apache.pulsar.common.naming.NamespaceName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Moves topics between two brokers while their subscriptions are used, unloaded, deleted and created again. For a longer run use {@code
 * -Dackrecovery.it.churn=PT10M}. A failure prints the seed for {@code -Dackrecovery.it.seed}; thread scheduling still differs between runs.
 */
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("weekly")
class BrokerChurnIT {

    private static final Duration CHURN = Duration.parse(System.getProperty("ackrecovery.it.churn", "PT20S"));
    private static final long SEED = Long.getLong("ackrecovery.it.seed", System.nanoTime());
    private static final int TOPICS = 4;
    private static final String NAMESPACE = "public/default";
    private static final String LOGS = "/managed-ledgers/" + NAMESPACE + "/persistent";

    @Test
    void everySubscribeIsAnsweredAndNoLogIsLeftOver() throws Exception {
        Queue<String> violations = new ConcurrentLinkedQueue<>();
        ExecutorService threads = Executors.newCachedThreadPool();
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker first = cluster.run(BrokerCluster.OURS, BrokerChurnIT::configure);
                RunningBroker second = cluster.run(BrokerCluster.OURS, BrokerChurnIT::configure);
                TransactionClient client = new TransactionClient(first.broker(), ChurnedTopic.ANSWER)) {
            List<RunningBroker> brokers = List.of(first, second);
            SplittableRandom random = new SplittableRandom(SEED);
            List<ChurnedTopic> topics = new ArrayList<>();
            List<CompletableFuture<Void>> churning = new ArrayList<>();
            for (int i = 0; i < TOPICS; i++) {
                ChurnedTopic topic = new ChurnedTopic(
                        "persistent://" + NAMESPACE + "/churn-" + i, brokers, client, random.split(), violations);
                topics.add(topic);
                churning.add(CompletableFuture.runAsync(() -> topic.churn(CHURN), threads));
            }
            CompletableFuture<Void> all = CompletableFuture.allOf(churning.toArray(CompletableFuture[]::new));
            int moves = moveUntil(all, brokers, random.split());
            all.get(5, TimeUnit.MINUTES);
            topics.forEach(ChurnedTopic::end);

            assertThat(violations).as("seed %d", SEED).isEmpty();
            assertThat(topics).allMatch(topic -> topic.received() > 0);
            assertThat(moves).isPositive();
            await().atMost(Pause.TIMEOUT)
                    .untilAsserted(() -> assertThat(first.broker()
                                    .getLocalMetadataStore()
                                    .getChildren(LOGS)
                                    .get())
                            .as("managed ledgers left with seed %d", SEED)
                            .noneMatch(log -> log.endsWith("__transaction_pending_ack")));
        } finally {
            threads.shutdownNow();
        }
    }

    /** Disables rollover, so that only opening a log creates a ledger for it. */
    private static void configure(ServiceConfiguration conf) {
        conf.setManagedLedgerMaxEntriesPerLedger(50_000);
    }

    /** Moves the topics and the transaction coordinators to the other broker, again and again. Returns how often that succeeded. */
    private static int moveUntil(CompletableFuture<Void> end, List<RunningBroker> brokers, SplittableRandom random)
            throws Exception {
        int moves = 0;
        while (!end.isDone()) {
            Pause.of(Duration.ofMillis(random.nextInt(500, 3_000)));
            String namespace = random.nextInt(3) == 0 ? NamespaceName.SYSTEM_NAMESPACE.toString() : NAMESPACE;
            NamespaceService next = brokers.get(moves % brokers.size()).broker().getNamespaceService();
            NamespaceBundle bundle = next.getNamespaceBundleFactory().getFullBundle(NamespaceName.get(namespace));
            try {
                brokers.get(0)
                        .broker()
                        .getAdminClient()
                        .namespaces()
                        .unloadNamespaceBundleAsync(namespace, bundle.getBundleRange())
                        .get(30, TimeUnit.SECONDS);
                next.getOwnershipCache().tryAcquiringOwnership(bundle).get(10, TimeUnit.SECONDS);
                moves++;
            } catch (Exception refused) {
                // The bundle is already moving, or the other broker acquired it first.
            }
        }
        return moves;
    }
}
