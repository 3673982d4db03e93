package io.ackrecovery.faults;

import io.ackrecovery.it.support.JavaProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageListener;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.client.impl.MessageImpl;
import org.apache.pulsar.common.api.proto.MessageMetadata;

/** A running {@link RealApplication} with a producer for its input, and consumers that record both of its topics. */
final class Pipeline implements AutoCloseable {

    private static final int BATCH = 10;

    private final RealApplication application;
    private final Path folder;
    private final PulsarCluster cluster;
    private final Producer<String> producer;
    private final Set<MessageKey> inputs = ConcurrentHashMap.newKeySet();
    /** By position, because the recording consumers acknowledge nothing, and get all again after each fault. */
    private final Map<MessageKey, Result> results = new ConcurrentSkipListMap<>();

    private JavaProcess process;

    Pipeline(RealApplication application, Path folder, PulsarCluster cluster, PulsarClient client) throws IOException {
        this.application = application;
        this.folder = folder;
        this.cluster = cluster;
        client.newConsumer(Schema.STRING)
                .topic(application.input())
                .subscriptionName(RealApplication.SUBSCRIPTION)
                .subscribe()
                .close();
        listen(client, application.input(), (consumer, message) -> inputs.add(MessageKey.of(message.getMessageId())));
        listen(
                client,
                application.output(),
                (consumer, message) -> results.put(MessageKey.of(message.getMessageId()), result(message)));
        producer = client.newProducer(Schema.STRING)
                .topic(application.input())
                // After a restart, Flink's source skips the rest of a batch in which its checkpoint lies.
                .enableBatching(application != RealApplication.FLINK)
                .batchingMaxMessages(BATCH)
                .batchingMaxPublishDelay(5, TimeUnit.SECONDS)
                .sendTimeout(0, TimeUnit.SECONDS)
                .create();
        process = application.start(folder, cluster);
    }

    private static void listen(PulsarClient client, String topic, MessageListener<String> listener)
            throws PulsarClientException {
        client.newConsumer(Schema.STRING)
                .topic(topic)
                .subscriptionName("test")
                .subscriptionType(SubscriptionType.Failover)
                .messageListener(listener)
                .subscribe();
    }

    private static Result result(Message<String> message) {
        MessageMetadata metadata = ((MessageImpl<?>) message).getMessageBuilder();
        // Fails for a message outside a transaction.
        TxnID transaction = new TxnID(metadata.getTxnidMostBits(), metadata.getTxnidLeastBits());
        return Result.parse(message.getValue(), transaction.toString(), message.getPublishTime());
    }

    RealApplication application() {
        return application;
    }

    /** Does not wait. The producer repeats the message until it is stored, possibly twice. */
    void send() {
        producer.sendAsync("input").thenAccept(id -> inputs.add(MessageKey.of(id)));
    }

    void flush() throws Exception {
        producer.flushAsync().get(PulsarCluster.RECOVERY.toSeconds(), TimeUnit.SECONDS);
    }

    /** Kills the process, and starts it again. */
    void restart() throws IOException, InterruptedException {
        process.close();
        process.awaitExit();
        process = application.start(folder, cluster);
    }

    Set<MessageKey> inputs() {
        return Set.copyOf(inputs);
    }

    /** In the order of the output topic. */
    List<Result> results() {
        return List.copyOf(results.values());
    }

    Set<MessageKey> withoutResult() {
        Set<MessageKey> missing = new TreeSet<>(inputs);
        results.values().forEach(result -> missing.remove(result.input()));
        return missing;
    }

    boolean isDone() {
        return withoutResult().isEmpty();
    }

    /** How often the application has logged this text, in all its starts. */
    long logged(String text) throws IOException {
        try (Stream<String> lines = Files.lines(folder.resolve("out"), StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> line.contains(text)).count();
        }
    }

    @Override
    public void close() {
        process.close();
    }
}
