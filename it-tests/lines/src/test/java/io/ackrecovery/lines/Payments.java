package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.TransactionClient;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.transaction.Transaction;

/** An application that pays numbered orders. One transaction sends a payment and acknowledges its order. Blocking. */
final class Payments implements AutoCloseable {

    static final String ORDERS = TwoBrokers.FAR + "orders";
    static final String RESULTS = TwoBrokers.NEAR + "payments";

    private static final String TRANSACTION = "transaction";
    private static final int END = -1;

    enum Commit {
        NOT_CALLED,
        UNANSWERED,
        CONFIRMED
    }

    record Attempt(int order, Instant sent, Commit commit) {}

    /** What the application has logged, which outlasts its crashes. */
    static final class Log {
        final Map<String, Attempt> byTransaction = new HashMap<>();
        int orders;

        Attempt of(Message<Integer> result) {
            return byTransaction.get(result.getProperty(TRANSACTION));
        }

        private void note(Transaction transaction, Commit commit) {
            byTransaction.computeIfPresent(
                    transaction.getTxnID().toString(), (id, old) -> new Attempt(old.order(), old.sent(), commit));
        }
    }

    private final TransactionClient client;
    private final Log log;
    private final Consumer<Integer> orders;
    private final Producer<Integer> results;

    Payments(TransactionClient client, String subscription, Log log) throws PulsarClientException {
        this.client = client;
        this.log = log;
        orders = client.subscribe(ORDERS, subscription);
        results = client.producer(RESULTS);
    }

    /** Sends the next order, and returns its number. */
    int order() throws PulsarClientException {
        client.produce(ORDERS, log.orders, 1);
        return log.orders++;
    }

    Message<Integer> receive() throws PulsarClientException {
        return receive(orders);
    }

    private static Message<Integer> receive(Consumer<Integer> consumer) throws PulsarClientException {
        Message<Integer> next = consumer.receive((int) Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(next).as("the next message of %s", consumer.getTopic()).isNotNull();
        return next;
    }

    void pay(Message<Integer> order) throws Exception {
        commit(prepare(order));
    }

    /** Acknowledges the order without a payment. */
    void drop(Message<Integer> order) throws Exception {
        Transaction transaction = client.begin();
        TransactionClient.ack(orders, transaction, List.of(order));
        TransactionClient.commit(transaction);
    }

    /** Does all but the commit. */
    Transaction prepare(Message<Integer> order) throws Exception {
        Transaction transaction = sendResult(order);
        TransactionClient.ack(orders, transaction, List.of(order));
        return transaction;
    }

    Transaction sendResult(Message<Integer> order) throws Exception {
        Transaction transaction = client.begin();
        String id = transaction.getTxnID().toString();
        log.byTransaction.put(id, new Attempt(order.getValue(), Instant.now(), Commit.NOT_CALLED));
        results.newMessage(transaction)
                .key("order-" + order.getValue())
                .property(TRANSACTION, id)
                .value(order.getValue())
                .send();
        return transaction;
    }

    void commit(Transaction transaction) throws Exception {
        TransactionClient.commit(transaction);
        log.note(transaction, Commit.CONFIRMED);
    }

    void commitWithoutAnswer(Transaction transaction) {
        log.note(transaction, Commit.UNANSWERED);
        var unused = transaction.commit();
    }

    /** All results that a subscription delivers, which stay unacknowledged. Fails unless it reaches the end. */
    List<Message<Integer>> results(String subscription) throws PulsarClientException {
        try (Consumer<Integer> consumer = client.subscribe(RESULTS, subscription)) {
            var end = results.send(END);
            List<Message<Integer>> all = new ArrayList<>();
            for (var next = receive(consumer); !next.getMessageId().equals(end); next = receive(consumer)) {
                if (next.getValue() != END) {
                    all.add(next);
                }
            }
            return all;
        }
    }

    @Override
    public void close() throws PulsarClientException {
        orders.close();
        results.close();
    }
}
