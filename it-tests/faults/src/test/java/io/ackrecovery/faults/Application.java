package io.ackrecovery.faults;

import io.ackrecovery.faults.Event.History;
import io.ackrecovery.faults.Event.What;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;

/**
 * An application that reads messages, writes a result for each, and acknowledges them, all in one transaction. It writes to its history what it
 * was told by the brokers, and never more than that. Ends when its standard input does, and can be killed at any time.
 */
public final class Application {

    /** In longer batches, Pulsar accepts acknowledgements twice. */
    private static final int MAX_BATCH = 64;

    /** Each has the subscriptions {@link #SINGLE} and {@link #CUMULATIVE}. The messages of the last are sent in batches. */
    static final List<String> TOPICS = topics("in-", 3);

    static final String RESULTS = "persistent://public/default/results";
    static final String SINGLE = "single";
    static final String CUMULATIVE = "cumulative";

    /** After which the coordinator aborts a transaction. */
    static final int TRANSACTION_SECONDS = 10;

    private static final int MESSAGES_PER_SECOND = 2;
    private static final int MOST_PER_TRANSACTION = 5;
    /** Milliseconds. With slow work, faults hit many open transactions although the machine has little to do. */
    private static final int MOST_WORK_PER_MESSAGE = 300;

    private final PulsarClient client;
    private final History history;
    private final Commits commits;
    private final long seed;

    /** False if brokers forget acknowledged parts of a batch: they may then deliver these again. */
    private final boolean sendsBatches;
    /** By subscription: the time of the last {@link What#CONNECTED}. */
    private final Map<String, Long> connected = new ConcurrentHashMap<>();
    /** By subscription. Each is used by one thread. */
    private final Map<String, SplittableRandom> randoms = new ConcurrentHashMap<>();

    private volatile boolean ending;

    private Application(PulsarClient client, History history, long seed, boolean sendsBatches) {
        this.client = client;
        this.history = history;
        commits = new Commits(client, history);
        this.seed = seed;
        this.sendsBatches = sendsBatches;
    }

    static List<String> topics(String prefix, int count) {
        List<String> topics = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            topics.add("persistent://public/default/" + prefix + i);
        }
        return topics;
    }

    /** Takes the service URL, the file for the history, a seed, and whether to send batches. */
    public static void main(String[] arguments) throws Exception {
        long seed = Long.parseLong(arguments[2]);
        try (PulsarClient client = client(arguments[0]);
                History history = new History(Path.of(arguments[1]))) {
            Application application = new Application(client, history, seed, Boolean.parseBoolean(arguments[3]));
            List<Thread> threads = new ArrayList<>();
            for (String topic : TOPICS) {
                threads.add(application.run("produce", topic, () -> application.produce(topic)));
                threads.add(application.run("single", topic, () -> application.acknowledgeSingle(topic)));
                threads.add(application.run("cumulative", topic, () -> application.acknowledgeCumulative(topic)));
            }
            while (System.in.read() >= 0) {
                // Wait for the end.
            }
            application.ending = true;
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
            for (Thread thread : threads) {
                thread.join(Math.max(1, TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime())));
            }
        }
        // Requests that got no answer must not keep the process alive.
        Runtime.getRuntime().halt(0);
    }

    static PulsarClient client(String serviceUrl) throws PulsarClientException {
        return client(serviceUrl, Duration.ofSeconds(15));
    }

    static PulsarClient client(String serviceUrl, Duration operationTimeout) throws PulsarClientException {
        return PulsarClient.builder()
                .serviceUrl(serviceUrl)
                .enableTransaction(true)
                .operationTimeout((int) operationTimeout.toSeconds(), TimeUnit.SECONDS)
                .connectionTimeout(3, TimeUnit.SECONDS)
                .keepAliveInterval(5, TimeUnit.SECONDS)
                .maxBackoffInterval(1, TimeUnit.SECONDS)
                .build();
    }

    static Consumer<String> subscribe(PulsarClient client, String topic, String subscription)
            throws PulsarClientException {
        return client.newConsumer(Schema.STRING)
                .topic(topic)
                .subscriptionName(subscription)
                .subscriptionType(subscription.equals(CUMULATIVE) ? SubscriptionType.Failover : SubscriptionType.Shared)
                .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
                .enableBatchIndexAcknowledgment(true)
                .negativeAckRedeliveryDelay(100, TimeUnit.MILLISECONDS)
                .subscribe();
    }

    private interface Work {
        /** Is called again until the application is ending. */
        void run() throws Exception;
    }

    /** Starts over after a failure, as most applications do. */
    private Thread run(String name, String topic, Work work) {
        Thread thread = new Thread(
                () -> {
                    while (!ending) {
                        try {
                            work.run();
                        } catch (Exception failed) {
                            System.err.println(name + " " + topic + ": " + failed);
                            pause(500);
                        }
                    }
                },
                name + " " + topic);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private static void pause(long milliseconds) {
        try {
            TimeUnit.MILLISECONDS.sleep(milliseconds);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void produce(String topic) throws Exception {
        boolean batches = sendsBatches && topic.equals(TOPICS.get(TOPICS.size() - 1));
        try (Producer<String> producer = client.newProducer(Schema.STRING)
                .topic(topic)
                .enableBatching(batches)
                .batchingMaxMessages(MAX_BATCH)
                .batchingMaxPublishDelay(2, TimeUnit.SECONDS)
                .sendTimeout(10, TimeUnit.SECONDS)
                .create()) {
            while (!ending) {
                String value = Long.toString(System.nanoTime(), 36);
                producer.sendAsync(value)
                        .thenAccept(id -> history.addMessage(What.SENT, topic, MessageKey.of(id), value));
                pause(1_000 / MESSAGES_PER_SECOND);
            }
            producer.flush();
        }
    }

    private void acknowledgeSingle(String topic) throws Exception {
        String where = Event.subscription(topic, SINGLE);
        SplittableRandom random = randomOf(where);
        recordConnection(where, System.currentTimeMillis());
        try (Consumer<String> consumer = subscribe(client, topic, SINGLE);
                Producer<String> results = client.newProducer(Schema.STRING)
                        .topic(RESULTS)
                        .enableBatching(random.nextBoolean())
                        .sendTimeout(0, TimeUnit.SECONDS)
                        .create()) {
            while (!ending) {
                List<Message<String>> messages = receive(consumer, where, 1 + random.nextInt(MOST_PER_TRANSACTION));
                if (messages.isEmpty()) {
                    continue;
                }
                int acknowledged = 0;
                Transaction transaction = null;
                try {
                    transaction = begin(client);
                    for (Message<String> message : messages) {
                        pause(random.nextInt(MOST_WORK_PER_MESSAGE));
                        String result = transaction.getTxnID() + " " + message.getValue();
                        MessageKey stored = MessageKey.of(results.newMessage(transaction)
                                .value(result)
                                .sendAsync()
                                .get(10, TimeUnit.SECONDS));
                        history.addAcknowledgement(What.SENT, RESULTS, stored, name(transaction));
                        consumer.acknowledgeAsync(message.getMessageId(), transaction)
                                .get(10, TimeUnit.SECONDS);
                        acknowledged++;
                        history.addAcknowledgement(
                                What.ACKNOWLEDGED, where, MessageKey.of(message.getMessageId()), name(transaction));
                    }
                    end(transaction, random);
                } catch (Exception failed) {
                    messages.subList(acknowledged, messages.size()).forEach(consumer::negativeAcknowledge);
                    abort(transaction);
                    throw failed;
                }
            }
        }
    }

    private void acknowledgeCumulative(String topic) throws Exception {
        String where = Event.subscription(topic, CUMULATIVE);
        SplittableRandom random = randomOf(where);
        recordConnection(where, System.currentTimeMillis());
        try (Consumer<String> consumer = subscribe(client, topic, CUMULATIVE)) {
            while (!ending) {
                List<Message<String>> messages = receive(consumer, where, 2 * MOST_PER_TRANSACTION);
                if (messages.isEmpty()) {
                    continue;
                }
                Transaction transaction = null;
                try {
                    transaction = begin(client);
                    Message<String> last = messages.get(messages.size() - 1);
                    consumer.acknowledgeCumulativeAsync(last.getMessageId(), transaction)
                            .get(10, TimeUnit.SECONDS);
                    history.addAcknowledgement(
                            What.ACKNOWLEDGED_UP_TO, where, MessageKey.of(last.getMessageId()), name(transaction));
                    pause(random.nextInt(MOST_WORK_PER_MESSAGE));
                    if (!end(transaction, random)) {
                        // With a new consumer, because Pulsar 4.0 can skip messages after a request for a redelivery.
                        return;
                    }
                } catch (Exception failed) {
                    abort(transaction);
                    throw failed;
                }
            }
        }
    }

    /** Outlasts the consumer. Otherwise the next one would repeat the choices that ended the last one. */
    private SplittableRandom randomOf(String subscription) {
        return randoms.computeIfAbsent(subscription, name -> new SplittableRandom(seed ^ name.hashCode()));
    }

    private List<Message<String>> receive(Consumer<String> consumer, String where, int most)
            throws PulsarClientException {
        List<Message<String>> messages = new ArrayList<>();
        while (messages.size() < most) {
            // In this order: a consumer clears its queue before it counts as connected again.
            long disconnected = consumer.getLastDisconnectedTimestamp();
            if (disconnected > connected.get(where) && consumer.isConnected()) {
                recordConnection(where, disconnected);
            }
            Message<String> next = consumer.receive(500, TimeUnit.MILLISECONDS);
            if (next == null) {
                break;
            }
            messages.add(next);
            history.addMessage(What.RECEIVED, where, MessageKey.of(next.getMessageId()), next.getValue());
        }
        return messages;
    }

    private void recordConnection(String where, long since) {
        connected.put(where, since);
        history.addConnection(where, since);
    }

    static Transaction begin(PulsarClient client) throws Exception {
        return client.newTransaction()
                .withTransactionTimeout(TRANSACTION_SECONDS, TimeUnit.SECONDS)
                .build()
                .get(10, TimeUnit.SECONDS);
    }

    private static String name(Transaction transaction) {
        return transaction.getTxnID().toString();
    }

    /** Commits most transactions, aborts some, and leaves a few to their timeout. Returns whether it was committed. */
    private boolean end(Transaction transaction, SplittableRandom random) throws Exception {
        int choice = random.nextInt(20);
        if (choice < 15) {
            commits.commit(transaction).get(15, TimeUnit.SECONDS);
            return true;
        }
        if (choice < 19) {
            history.addTransaction(What.ABORTING, name(transaction));
            transaction.abort().get(15, TimeUnit.SECONDS);
        }
        return false;
    }

    /** If this fails, the transaction times out. */
    private static void abort(Transaction transaction) {
        if (transaction != null && transaction.getState() == Transaction.State.OPEN) {
            transaction.abort();
        }
    }
}
