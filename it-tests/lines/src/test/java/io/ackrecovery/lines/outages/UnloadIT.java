package io.ackrecovery.lines.outages;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedBroker;
import io.ackrecovery.it.support.SharedBroker.Own;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.pendingack.PendingAckHandle;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Unloads topics and loads them again at once. A subscribe that hangs fails with the client's timeout. */
@ExtendWith({SharedBroker.class, SharedCluster.class})
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class UnloadIT {

    private static final int ROUNDS = 10;
    private static final int ACKED = 3;

    /** Duration of the test with concurrent unloads and subscribes. */
    private static final Duration CONCURRENT_UNLOADS =
            Duration.parse(System.getProperty("ackrecovery.it.crossing", "PT10S"));

    /** Maximum time until the broker accepts or refuses a consumer. */
    private static final Duration ANSWER = Duration.ofSeconds(5);

    private static final long SEED = Long.getLong("ackrecovery.it.seed", 42);

    @Test
    void subscribingRightAfterAnUnloadNeverHangs(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/rounds";
        try (LogLines lines = new LogLines();
                RunningBroker ours = cluster.run(BrokerCluster.OURS)) {
            ours.client().subscribe(topic).close();
            ours.client().produce(topic, ROUNDS * ACKED);
            for (int round = 0; round < ROUNDS; round++) {
                try (Consumer<Integer> consumer = ours.client().subscribe(topic)) {
                    Transaction transaction = ours.client().begin();
                    assertThat(TransactionClient.ack(consumer, transaction, ACKED))
                            .extracting(Message::getValue)
                            .as("round %d", round)
                            .containsExactly(ACKED * round, ACKED * round + 1, ACKED * round + 2);
                    transaction.commit().get(15, TimeUnit.SECONDS);
                }
                ours.unload(topic);
            }
            assertNoLedgerIsOpenedForThreeSeconds(ours);
            for (Level level : List.of(Level.WARN, Level.ERROR)) {
                assertThat(lines.at(level)).noneMatch(line -> line.contains(SubscriptionLogs.name(topic)));
            }
            assertThat(lines.at(Level.INFO))
                    .filteredOn(line -> line.contains(SubscriptionLogs.name(topic)) && line.contains("complete"))
                    .hasSize(ROUNDS);
        }
    }

    /** Otherwise a client that subscribes while the topic is unloaded waits for its timeout. */
    @Test
    void theHandleOfATopicThatIsUnloadedAtOnceIsAnswered(RunningBroker ours, @Own String topic) throws Exception {
        try (LogLines lines = new LogLines()) {
            try (Consumer<Integer> consumer = ours.client().subscribe(topic)) {
                ours.client().produce(topic, ACKED);
                TransactionClient.ack(consumer, ours.client().begin(), ACKED);
            }
            for (int round = 0; round < ROUNDS; round++) {
                ours.unload(topic);
                CompletableFuture<PendingAckHandle> loading = new CompletableFuture<>();
                ours.broker()
                        .getBrokerService()
                        .getOrCreateTopic(topic)
                        .thenCompose(loaded -> {
                            ((PersistentTopic) loaded)
                                    .getSubscription(TransactionClient.SUBSCRIPTION)
                                    .getPendingAckHandle()
                                    .pendingAckHandleFuture()
                                    .whenComplete((handle, failure) -> loading.complete(handle));
                            return loaded.close(false);
                        })
                        .get(15, TimeUnit.SECONDS);
                assertThat(loading).as("round %d", round).succeedsWithin(ANSWER);
            }
            assertThat(lines.at(Level.WARN)).noneMatch(line -> line.startsWith("Recovery partial"));
        }
    }

    /** The first ledger of the log stays open in BookKeeper, and has one entry more than the managed ledger knows. */
    @Test
    void anUncountedEntryDoesNotChangeTheReplay(RunningBroker ours, @Own String topic) throws Exception {
        Transaction open = ours.client().begin();
        try (Consumer<Integer> consumer = ours.client().subscribe(topic)) {
            ours.client().produce(topic, ACKED + 1);
            TransactionClient.ack(consumer, open, 1);
            ours.tap().leaveUncountedEntry(ours.ledgersOfLog(topic).get(0));
            TransactionClient.ack(consumer, open, ACKED - 1);
        }
        assertThat(ours.ledgersOfLog(topic)).hasSize(2);
        ours.unload(topic);
        TransactionClient.commit(open);

        try (Consumer<Integer> consumer = ours.client().subscribe(topic)) {
            assertThat(ours.client().deliveredBeforeNext(consumer)).containsExactly(ACKED);
        }
    }

    private static void assertNoLedgerIsOpenedForThreeSeconds(RunningBroker ours) {
        List<String> created = ours.tap().created();
        int lookups = ours.tap().lookups();
        Pause.of(Duration.ofSeconds(3));
        assertThat(ours.tap().created()).isEqualTo(created);
        assertThat(ours.tap().lookups()).isEqualTo(lookups);
    }

    /**
     * Without topic policies, because Pulsar 5.0 waits for them when it loads a topic again, often until the next unload, and then refuses
     * the consumer.
     */
    @Test
    void everySubscribeIsAnsweredDuringConcurrentUnloads(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/crossing";
        try (LogLines lines = new LogLines();
                RunningBroker ours = cluster.run(BrokerCluster.OURS, conf -> conf.setTopicLevelPoliciesEnabled(false));
                TransactionClient client = new TransactionClient(ours.broker(), ANSWER)) {
            ours.client().subscribe(topic).close();
            ours.client().produce(topic, 200);
            AtomicBoolean done = new AtomicBoolean();
            CompletableFuture<Integer> unloads = CompletableFuture.supplyAsync(() -> unloadUntil(done, ours, topic));
            int subscribed = subscribeFor(CONCURRENT_UNLOADS, client, topic);
            done.set(true);

            int unloaded = unloads.get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(subscribed).isGreaterThan(5);
            assertThat(unloaded).isGreaterThan(3);
            assertThat(lines.at(Level.WARN))
                    .noneMatch(line -> line.contains(SubscriptionLogs.name(topic)) && line.contains("Failed to close"));
        }
    }

    /** Subscribes repeatedly. Each consumer acknowledges one message. Returns the number of accepted consumers. */
    private static int subscribeFor(Duration duration, TransactionClient client, String topic) throws Exception {
        SplittableRandom random = new SplittableRandom(SEED);
        long end = System.nanoTime() + duration.toNanos();
        int subscribed = 0;
        while (System.nanoTime() < end) {
            try (Consumer<Integer> consumer = client.subscribe(topic)) {
                subscribed++;
                acknowledge(consumer, client.begin(), random.nextInt(1, 100));
            } catch (PulsarClientException.TimeoutException unanswered) {
                throw unanswered;
            } catch (PulsarClientException refused) {
                // Each attempt met an unload.
            }
        }
        return subscribed;
    }

    /** Ignores a missing answer, which is expected if the topic was unloaded. */
    private static void acknowledge(Consumer<Integer> consumer, Transaction transaction, int timeoutMillis)
            throws Exception {
        Message<Integer> message = consumer.receive(timeoutMillis, TimeUnit.MILLISECONDS);
        if (message != null) {
            consumer.acknowledgeAsync(message.getMessageId(), transaction)
                    .completeOnTimeout(null, 1, TimeUnit.SECONDS)
                    .exceptionally(refused -> null)
                    .get();
        }
    }

    private static int unloadUntil(AtomicBoolean done, RunningBroker ours, String topic) {
        SplittableRandom random = new SplittableRandom(SEED + 1);
        int unloaded = 0;
        while (!done.get()) {
            Pause.of(Duration.ofMillis(random.nextInt(1, 1_500)));
            try {
                ours.unload(topic);
                unloaded++;
            } catch (Exception refused) {
                // The topic is not loaded, or is already being unloaded.
            }
        }
        return unloaded;
    }
}
