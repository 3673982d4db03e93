package io.ackrecovery.it.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.api.ClientBuilder;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.ConsumerBuilder;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.SubscriptionMode;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TransactionCoordinatorClient;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.client.impl.ClientBuilderImpl;
import org.apache.pulsar.client.impl.PulsarClientImpl;
import org.apache.pulsar.common.util.netty.EventLoopUtil;

/** A Pulsar client that acknowledges messages in transactions. Blocking; every call has a timeout. */
public final class TransactionClient implements AutoCloseable {

    public static final String SUBSCRIPTION = "sub";

    private static final int NEXT = -1;

    /** A client that has created its own waits two seconds for them when it is closed. */
    private final EventLoopGroup eventLoops =
            EventLoopUtil.newEventLoopGroup(2, false, new DefaultThreadFactory("pulsar-client-io"));

    private final PulsarClient client;

    public TransactionClient(PulsarService broker) throws PulsarClientException {
        this(broker, Duration.ofSeconds(15));
    }

    /** @param timeout of subscribe and other operations */
    public TransactionClient(PulsarService broker, Duration timeout) throws PulsarClientException {
        this(
                PulsarClient.builder()
                        .serviceUrl(broker.getBrokerServiceUrl())
                        .authentication(
                                broker.getConfiguration().getBrokerClientAuthenticationPlugin(),
                                broker.getConfiguration().getBrokerClientAuthenticationParameters()),
                timeout);
    }

    /** @param timeout of subscribe and other operations */
    public TransactionClient(String serviceUrl, Duration timeout) throws PulsarClientException {
        this(PulsarClient.builder().serviceUrl(serviceUrl), timeout);
    }

    private TransactionClient(ClientBuilder connection, Duration timeout) throws PulsarClientException {
        ClientBuilderImpl builder = (ClientBuilderImpl) connection
                .enableTransaction(true)
                .operationTimeout((int) timeout.toSeconds(), TimeUnit.SECONDS)
                // By default, a client whose attempts were refused during unloads pauses for up to a minute.
                .maxBackoffInterval(200, TimeUnit.MILLISECONDS);
        try {
            client = new PulsarClientImpl(builder.getClientConfigurationData(), eventLoops);
        } catch (PulsarClientException | RuntimeException failed) {
            eventLoops.shutdownGracefully();
            throw failed;
        }
    }

    public Consumer<Integer> subscribe(String topic) throws PulsarClientException {
        return consumer(topic).subscribe();
    }

    public Consumer<Integer> subscribe(String topic, SubscriptionType type) throws PulsarClientException {
        return consumer(topic).subscriptionType(type).subscribe();
    }

    public Consumer<Integer> subscribe(String topic, String subscription) throws PulsarClientException {
        return consumer(topic).subscriptionName(subscription).subscribe();
    }

    public Consumer<Integer> subscribe(String topic, String subscription, SubscriptionType type)
            throws PulsarClientException {
        return consumer(topic)
                .subscriptionName(subscription)
                .subscriptionType(type)
                .subscribe();
    }

    /** Subscribes with acknowledgements of single messages of a batch. */
    public Consumer<Integer> subscribeToBatches(String topic) throws PulsarClientException {
        return subscribeToBatches(topic, SubscriptionType.Shared);
    }

    public Consumer<Integer> subscribeToBatches(String topic, SubscriptionType type) throws PulsarClientException {
        return consumer(topic)
                .subscriptionType(type)
                .enableBatchIndexAcknowledgment(true)
                .subscribe();
    }

    /**
     * Loads the subscription, and lets its dispatcher read nothing. Pulsar can hand a read to a later consumer, even if
     * the messages were acknowledged in between.
     */
    public void load(String topic) throws PulsarClientException {
        consumer(topic).startPaused(true).subscribe().close();
    }

    /** Completes when the broker has accepted the consumer, or has rejected it for good. */
    public CompletableFuture<Consumer<Integer>> subscribeAsync(String topic) {
        return consumer(topic).subscribeAsync();
    }

    public CompletableFuture<Consumer<Integer>> subscribeNonDurable(String topic) {
        return consumer(topic).subscriptionMode(SubscriptionMode.NonDurable).subscribeAsync();
    }

    private ConsumerBuilder<Integer> consumer(String topic) {
        return client.newConsumer(Schema.INT32)
                .topic(topic)
                .subscriptionName(SUBSCRIPTION)
                .subscriptionType(SubscriptionType.Shared)
                .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
                .receiverQueueSize(1_000);
    }

    /** Sends the numbers from 0 to {@code count - 1}, one per message. */
    public void produce(String topic, int count) throws PulsarClientException {
        produce(topic, 0, count);
    }

    /** Sends {@code count} numbers starting with {@code first}, one per message. */
    public void produce(String topic, int first, int count) throws PulsarClientException {
        try (Producer<Integer> producer = client.newProducer(Schema.INT32)
                .topic(topic)
                .enableBatching(false)
                .create()) {
            for (int i = first; i < first + count; i++) {
                producer.send(i);
            }
        }
    }

    /** Sends the numbers from 0 to {@code count - 1} in batches of this size. */
    public void produceBatches(String topic, int count, int batchSize) throws PulsarClientException {
        try (Producer<Integer> producer = client.newProducer(Schema.INT32)
                .topic(topic)
                .batchingMaxMessages(batchSize)
                .batchingMaxPublishDelay(1, TimeUnit.MINUTES)
                .create()) {
            for (int i = 0; i < count; i++) {
                producer.sendAsync(i);
            }
            producer.flush();
        }
    }

    /** Sends {@code count} numbers starting with {@code first} in the transaction. */
    public void produce(String topic, Transaction transaction, int first, int count) throws PulsarClientException {
        try (Producer<Integer> producer = producer(topic)) {
            for (int i = first; i < first + count; i++) {
                producer.newMessage(transaction).value(i).send();
            }
        }
    }

    /** A producer that can send in transactions. */
    public Producer<Integer> producer(String topic) throws PulsarClientException {
        return client.newProducer(Schema.INT32)
                .topic(topic)
                .enableBatching(false)
                .sendTimeout(0, TimeUnit.SECONDS)
                .create();
    }

    /** Sends requests that a {@link Transaction} would refuse itself. */
    public TransactionCoordinatorClient coordinators() {
        return ((PulsarClientImpl) client).getTcClient();
    }

    /** Ends a transaction that another client has begun. */
    public void end(TxnID transaction, boolean commit) throws Exception {
        TransactionCoordinatorClient coordinators = coordinators();
        (commit ? coordinators.commitAsync(transaction) : coordinators.abortAsync(transaction))
                .get(15, TimeUnit.SECONDS);
    }

    public static void commit(Transaction transaction) throws Exception {
        transaction.commit().get(15, TimeUnit.SECONDS);
    }

    public static void abort(Transaction transaction) throws Exception {
        transaction.abort().get(15, TimeUnit.SECONDS);
    }

    public Transaction begin() throws Exception {
        return begin(Duration.ofHours(1));
    }

    public Transaction begin(Duration timeout) throws Exception {
        return client.newTransaction()
                .withTransactionTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .build()
                .get(15, TimeUnit.SECONDS);
    }

    public static List<Message<Integer>> receive(Consumer<Integer> consumer, int count) throws Exception {
        List<Message<Integer>> received = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            received.add(consumer.receive(15, TimeUnit.SECONDS));
        }
        return received;
    }

    /** Receives {@code count} messages and acknowledges each in the transaction. */
    public static List<Message<Integer>> ack(Consumer<Integer> consumer, Transaction transaction, int count)
            throws Exception {
        List<Message<Integer>> messages = receive(consumer, count);
        ack(consumer, transaction, messages);
        return messages;
    }

    public static void ack(Consumer<Integer> consumer, Transaction transaction, List<Message<Integer>> messages)
            throws Exception {
        for (Message<Integer> message : messages) {
            consumer.acknowledgeAsync(message.getMessageId(), transaction).get(15, TimeUnit.SECONDS);
        }
    }

    /** Sends one more message, and returns what the topic's only consumer receives before it. */
    public List<Integer> deliveredBeforeNext(Consumer<Integer> consumer) throws PulsarClientException {
        produce(consumer.getTopic(), NEXT, 1);
        return deliveredBefore(consumer, NEXT);
    }

    /** Receives until this number arrives, and returns the others. */
    public List<Integer> deliveredBefore(Consumer<Integer> consumer, int end) throws PulsarClientException {
        List<Integer> delivered = new ArrayList<>();
        for (int value = receiveValue(consumer); value != end; value = receiveValue(consumer)) {
            delivered.add(value);
        }
        return delivered;
    }

    private static int receiveValue(Consumer<Integer> consumer) throws PulsarClientException {
        Message<Integer> next = consumer.receive((int) Pause.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        assertThat(next).as("message of %s", consumer.getTopic()).isNotNull();
        return next.getValue();
    }

    /** Waits for the first message, and receives more until none arrives for a second. */
    public static List<Integer> delivered(Consumer<Integer> consumer) throws PulsarClientException {
        return delivered(consumer, 1);
    }

    /** Waits for so many messages, and receives more until none arrives for a second. */
    public static List<Integer> delivered(Consumer<Integer> consumer, int awaited) throws PulsarClientException {
        List<Integer> delivered = new ArrayList<>();
        while (true) {
            int seconds = delivered.size() < awaited ? (int) Pause.TIMEOUT.toSeconds() : 1;
            Message<Integer> next = consumer.receive(seconds, TimeUnit.SECONDS);
            if (next == null) {
                return delivered;
            }
            delivered.add(next.getValue());
        }
    }

    /** Receives until no expected message is missing, or nothing has arrived for a minute, and then what is too much. */
    public static List<Message<Integer>> delivered(Consumer<Integer> consumer, Set<Integer> expected)
            throws PulsarClientException {
        Set<Integer> missing = new HashSet<>(expected);
        List<Message<Integer>> delivered = new ArrayList<>();
        while (true) {
            Message<Integer> next = consumer.receive(missing.isEmpty() ? 2 : 60, TimeUnit.SECONDS);
            if (next == null) {
                return delivered;
            }
            delivered.add(next);
            missing.remove(next.getValue());
        }
    }

    @Override
    public void close() throws PulsarClientException {
        try {
            client.shutdown();
        } finally {
            eventLoops
                    .shutdownGracefully(50, 2_000, TimeUnit.MILLISECONDS)
                    .awaitUninterruptibly(Pause.TIMEOUT.toMillis());
        }
    }
}
