package io.ackrecovery.it.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;

/**
 * A new topic with numbered messages, whose subscription gets its requests without a client or a coordinator. That is
 * fast, and allows the requests of any client. Blocking.
 */
public final class DirectSubscription {
    private final RunningBroker broker;
    private final String topic;
    private final int batchSize;
    private final List<Position> entries;
    private long transactions = 1_000_000;

    /** @param messages a multiple of the batch size */
    public DirectSubscription(RunningBroker broker, String name, int messages, int batchSize) throws Exception {
        this.broker = broker;
        this.topic = "persistent://public/default/" + name;
        this.batchSize = batchSize;
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produceBatches(topic, messages, batchSize);
            entries = TransactionClient.receive(consumer, messages).stream()
                    .map(SubscriptionRequests::position)
                    .distinct()
                    .toList();
        }
        assertThat(entries).hasSize(messages / batchSize);
    }

    public String topic() {
        return topic;
    }

    public Position entry(int message) {
        return entries.get(message / batchSize);
    }

    /** These messages of one batch, as a position with an ack set. */
    public Position part(int from, int to) {
        return SubscriptionRequests.part(entry(from), batchSize, from % batchSize, to - from);
    }

    public PersistentSubscription subscription() {
        return broker.subscription(topic);
    }

    public TxnID begin() {
        return new TxnID(0, transactions++);
    }

    /** A new transaction acknowledges each message with one request. */
    public TxnID acknowledgeEach(int from, int to) throws Exception {
        TxnID transaction = begin();
        await(CompletableFuture.allOf(IntStream.range(from, to)
                .mapToObj(message -> request(transaction, message, message + 1))
                .toArray(CompletableFuture<?>[]::new)));
        return transaction;
    }

    /** One request with a list of these messages. */
    public CompletableFuture<Void> request(TxnID transaction, int from, int to) {
        return subscription()
                .transactionIndividualAcknowledge(
                        transaction,
                        IntStream.range(from, to)
                                .mapToObj(message -> MutablePair.of(part(message, message + 1), batchSize))
                                .toList());
    }

    public CompletableFuture<Void> requestUpTo(TxnID transaction, int message) {
        return subscription().transactionCumulativeAcknowledge(transaction, List.of(entry(message)));
    }

    public void acknowledgeWithoutTransaction(int from, int to) throws Exception {
        subscription()
                .getCursor()
                .delete(IntStream.range(from, to)
                        .mapToObj(message -> part(message, message + 1))
                        .toList());
    }

    public void commit(TxnID transaction) throws Exception {
        await(SubscriptionRequests.end(subscription(), transaction, TxnAction.COMMIT));
    }

    public void abort(TxnID transaction) throws Exception {
        await(SubscriptionRequests.end(subscription(), transaction, TxnAction.ABORT));
    }

    /** Unloads the topic and waits for the replay. */
    public void reload() throws Exception {
        broker.unload(topic);
        broker.client().load(topic);
    }

    /** What a new consumer receives. Call this once. */
    public List<Integer> delivered() throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribeToBatches(topic)) {
            return broker.client().deliveredBeforeNext(consumer);
        }
    }

    public static void await(CompletableFuture<?> request) throws Exception {
        request.get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
