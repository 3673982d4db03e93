package io.ackrecovery.faults;

import io.ackrecovery.faults.Event.History;
import io.ackrecovery.faults.Event.What;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.transaction.Transaction;

/** Subscriptions with a short log and no work. Whether they accept a consumer shows how much of the cluster can be used. */
final class IdleSubscriptions {

    static final List<String> TOPICS = Application.topics("idle-", 10);
    private static final int CONCURRENT = 32;

    private final PulsarClient client;
    private final History history;
    private final SplittableRandom random;
    private final List<String> names = new ArrayList<>();
    private final Map<String, Boolean> connecting = new ConcurrentHashMap<>();

    IdleSubscriptions(PulsarClient client, History history, long seed, int count) throws Exception {
        this.client = client;
        this.history = history;
        random = new SplittableRandom(seed);
        for (String topic : TOPICS) {
            try (Producer<String> producer =
                    client.newProducer(Schema.STRING).topic(topic).create()) {
                history.addMessage(What.SENT, topic, MessageKey.of(producer.send("idle")), "idle");
            }
        }
        Semaphore slots = new Semaphore(CONCURRENT);
        List<CompletableFuture<Void>> written = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String name = Event.subscription(TOPICS.get(i % TOPICS.size()), "idle-" + i);
            names.add(name);
            slots.acquire();
            written.add(writeLog(name).whenComplete((done, failure) -> slots.release()));
        }
        CompletableFuture.allOf(written.toArray(CompletableFuture[]::new)).get(5, TimeUnit.MINUTES);
    }

    private CompletableFuture<Void> writeLog(String name) {
        return subscribe(name)
                .thenCompose(consumer -> consumer.receiveAsync()
                        .thenCompose(message -> acknowledge(consumer, message))
                        .thenCompose(acknowledged -> consumer.closeAsync()));
    }

    private CompletableFuture<Void> acknowledge(Consumer<String> consumer, Message<String> message) {
        return client.newTransaction()
                .withTransactionTimeout(1, TimeUnit.MINUTES)
                .build()
                .thenCompose((Transaction transaction) -> consumer.acknowledgeAsync(message.getMessageId(), transaction)
                        .thenCompose(acknowledged -> transaction.commit()));
    }

    private CompletableFuture<Consumer<String>> subscribe(String name) {
        int slash = name.lastIndexOf('/');
        return client.newConsumer(Schema.STRING)
                .topic(name.substring(0, slash))
                .subscriptionName(name.substring(slash + 1))
                .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
                .subscribeAsync();
    }

    /** Connects a consumer to one of the subscriptions, and records how long that takes. */
    void probe() {
        String name = names.get(random.nextInt(names.size()));
        if (connecting.putIfAbsent(name, true) == null) {
            long start = System.nanoTime();
            subscribe(name).whenComplete((consumer, failure) -> {
                connecting.remove(name);
                history.add(failure == null ? What.SUBSCRIBED : What.NOT_SUBSCRIBED, name, millisecondsSince(start));
                if (consumer != null) {
                    consumer.closeAsync();
                }
            });
        }
    }

    private static long millisecondsSince(long start) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
    }

    /** Connects a consumer to each subscription. Returns those that do not accept one within this time. */
    List<String> notAccepting(Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        List<String> missing = new ArrayList<>(names);
        while (!missing.isEmpty() && System.nanoTime() < end) {
            Map<String, CompletableFuture<Consumer<String>>> attempts = new ConcurrentHashMap<>();
            missing.forEach(name -> attempts.put(name, subscribe(name)));
            attempts.forEach((name, attempt) -> {
                try {
                    attempt.get(Math.max(1, end - System.nanoTime()), TimeUnit.NANOSECONDS)
                            .close();
                    missing.remove(name);
                } catch (Exception refused) {
                    // Tried again until the time is up.
                    attempt.thenAccept(Consumer::closeAsync);
                }
            });
        }
        return missing;
    }
}
