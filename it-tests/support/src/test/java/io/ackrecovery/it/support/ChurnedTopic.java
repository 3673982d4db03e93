package io.ackrecovery.it.support;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pulsar.broker.service.TopicEventsListener.EventStage;
import org.apache.pulsar.broker.service.TopicEventsListener.TopicEvent;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.transaction.Transaction;

/**
 * A topic whose only client subscribes, sends and acknowledges in transactions, unloads the topic and deletes the subscription, in random
 * order.
 * Violations are collected, so that one run shows all of them. Blocking.
 */
public final class ChurnedTopic {

    private static final int MESSAGES = 5;

    /** Is only sent in transactions that are aborted. */
    private static final int ABORTED = -1;

    /** After a transaction whose end is unknown, the next messages are delivered only when it has timed out. */
    private static final Duration TRANSACTION_TIMEOUT = Duration.ofSeconds(3);

    /** Timeout of the client for one subscribe. */
    public static final Duration ANSWER = Duration.ofSeconds(20);

    /** Maximum time for which the subscription may reject clients. */
    private static final Duration AVAILABLE = Duration.ofSeconds(60);

    private final String topic;
    private final List<RunningBroker> brokers;
    private final TransactionClient client;
    private final SplittableRandom random;
    private final Collection<String> violations;

    /** For each message the round in which its acknowledgement was committed. A producer that is redirected may send a value twice. */
    private final Map<MessageId, Integer> acknowledged = new HashMap<>();

    private int rounds;
    private int received;

    /** Number of times that a broker started to load the topic. */
    private final AtomicLong loads = new AtomicLong();

    /** Whether the last transaction and its consumer have ended. Otherwise they may still need the log. */
    private boolean settled;

    public ChurnedTopic(
            String topic,
            List<RunningBroker> brokers,
            TransactionClient client,
            SplittableRandom random,
            Collection<String> violations) {
        this.topic = topic;
        this.brokers = brokers;
        this.client = client;
        this.random = random;
        this.violations = violations;
        brokers.forEach(broker -> broker.broker()
                .getBrokerService()
                .addTopicEventListener((name, event, stage, error) -> {
                    if (name.equals(topic) && event == TopicEvent.LOAD && stage == EventStage.BEFORE) {
                        loads.incrementAndGet();
                    }
                }));
    }

    public int rounds() {
        return rounds;
    }

    public int received() {
        return received;
    }

    public void churn(Duration duration) {
        long end = System.nanoTime() + duration.toNanos();
        while (System.nanoTime() < end) {
            rounds++;
            settled = acknowledgeSome();
            switch (random.nextInt(4)) {
                case 0 -> changeAndCheckLogStaysClosed("unload", this::unload, true);
                case 1 -> deleteSubscription();
                default -> {}
            }
        }
    }

    /** Deletes the subscription. Call this when topics no longer move, because a delete may be rejected while they do. */
    public void end() {
        Pause.until(() -> {
            deleteSubscription();
            return !admin().topics().getSubscriptions(topic).contains(TransactionClient.SUBSCRIPTION);
        });
    }

    private PulsarAdmin admin() throws Exception {
        return brokers.get(random.nextInt(brokers.size())).broker().getAdminClient();
    }

    /** Returns whether the transaction was committed. */
    private boolean acknowledgeSome() {
        try (Consumer<Integer> consumer = subscribe()) {
            if (consumer == null) {
                return false;
            }
            sendSome();
            Transaction transaction = client.begin();
            List<MessageId> pending = new ArrayList<>();
            for (int i = 0; i < MESSAGES; i++) {
                Message<Integer> message = consumer.receive(2, TimeUnit.SECONDS);
                if (message == null) {
                    break;
                }
                if (message.getValue() == ABORTED) {
                    violations.add("%s: an aborted message was delivered in round %d".formatted(topic, rounds));
                }
                received++;
                Integer before = acknowledged.get(message.getMessageId());
                if (before != null) {
                    violations.add("%s: message %s was acknowledged in round %d and redelivered in round %d"
                            .formatted(topic, message.getMessageId(), before, rounds));
                }
                consumer.acknowledgeAsync(message.getMessageId(), transaction).get(10, TimeUnit.SECONDS);
                pending.add(message.getMessageId());
            }
            transaction.commit().get(30, TimeUnit.SECONDS);
            pending.forEach(message -> acknowledged.put(message, rounds));
        } catch (Exception moved) {
            // The outcome of the transaction is unknown.
            return false;
        }
        return true;
    }

    private void sendSome() throws Exception {
        Transaction committed = client.begin(TRANSACTION_TIMEOUT);
        Transaction aborted = client.begin(TRANSACTION_TIMEOUT);
        client.produce(topic, committed, rounds * MESSAGES, MESSAGES);
        client.produce(topic, aborted, ABORTED, 1);
        TransactionClient.commit(committed);
        TransactionClient.abort(aborted);
    }

    /** Returns null if the subscription stays unavailable. */
    private Consumer<Integer> subscribe() {
        long start = System.nanoTime();
        String last = "";
        while (System.nanoTime() - start < AVAILABLE.toNanos()) {
            try {
                return client.subscribe(topic);
            } catch (PulsarClientException.TimeoutException unanswered) {
                violations.add(
                        topic + ": subscribe was not answered in round " + rounds + ": " + unanswered.getMessage());
            } catch (PulsarClientException refused) {
                last = refused.toString();
            }
        }
        violations.add(topic + ": no subscribe succeeded in round " + rounds + ", the last one failed with " + last);
        return null;
    }

    private void unload() throws Exception {
        admin().topics().unload(topic);
        if (brokers.stream()
                .anyMatch(
                        broker -> broker.broker().getBrokerService().getTopics().containsKey(topic))) {
            throw new IllegalStateException(topic + " is already loading again");
        }
    }

    private void deleteSubscription() {
        changeAndCheckLogStaysClosed(
                "delete",
                () -> admin().topics().deleteSubscription(topic, TransactionClient.SUBSCRIPTION, true),
                false);
        acknowledged.clear();
    }

    private interface Change {
        void run() throws Exception;
    }

    /**
     * Makes a change after which the topic has no client, and checks that its log stays closed.
     *
     * @param keepsLog whether the subscription still exists. If so, a broker that loads the topic again needs the log.
     */
    private void changeAndCheckLogStaysClosed(String name, Change change, boolean keepsLog) {
        try {
            change.run();
        } catch (Exception refused) {
            return;
        }
        long loadsBefore = loads.get();
        long before = ledgersOfLog();
        Pause.of(Duration.ofMillis(random.nextInt(1, 500)));
        boolean opened = ledgersOfLog() != before;
        boolean needed = keepsLog && loads.get() != loadsBefore;
        if (settled && opened && !needed) {
            violations.add(topic + ": its log was opened after " + name + " in round " + rounds);
        }
    }

    /** Number of ledgers created for the log. Opening the log creates one. */
    private long ledgersOfLog() {
        return brokers.stream()
                .mapToLong(broker -> broker.tap().createdForEntries(SubscriptionLogs.name(topic)))
                .sum();
    }
}
