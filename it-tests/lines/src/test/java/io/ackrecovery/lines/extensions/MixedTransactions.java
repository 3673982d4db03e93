package io.ackrecovery.lines.extensions;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;

/** A topic in which a committed, an aborted and two open transactions have sent and acknowledged. Blocking. */
record MixedTransactions(String topic, TxnID toCommit, TxnID toAbort) {

    /** The filter drops 11 and 31, and 12 and 32 are delayed for an hour. */
    static final List<List<Integer>> EXPECTED = List.of(List.of(1, 4, 10), List.of(1, 3, 4, 10, 99, 30));

    private static final int BEFORE_OPEN = 99;

    static MixedTransactions write(TransactionClient client, String topic) throws Exception {
        List<Transaction> all = List.of(client.begin(), client.begin(), client.begin(), client.begin());
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            client.produce(topic, 5);
            for (Transaction each : all) {
                TransactionClient.ack(consumer, each, 1);
            }
        }
        // Without a consumer: a stock broker can deadlock if it aborts while it dispatches.
        try (Producer<Integer> producer = client.producer(topic)) {
            send(producer, all.get(0), 10);
            send(producer, all.get(1), 20);
            TransactionClient.commit(all.get(0));
            TransactionClient.abort(all.get(1));
            producer.send(BEFORE_OPEN);
            send(producer, all.get(2), 30);
            send(producer, all.get(3), 40);
            return new MixedTransactions(
                    topic, all.get(2).getTxnID(), all.get(3).getTxnID());
        }
    }

    private static void send(Producer<Integer> producer, Transaction transaction, int first) throws Exception {
        producer.newMessage(transaction).value(first).send();
        producer.newMessage(transaction).value(first + 1).key("spam").send();
        producer.newMessage(transaction)
                .value(first + 2)
                .deliverAfter(1, TimeUnit.HOURS)
                .send();
    }

    /** Returns what a consumer gets before the open transactions end, and what the next one gets afterwards. */
    List<List<Integer>> finish(RunningBroker broker) throws Exception {
        TransactionClient client = broker.client();
        List<Integer> whileOpen;
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            whileOpen = client.deliveredBefore(consumer, BEFORE_OPEN);
            assertThat(broker.loaded(topic).getTransactionBuffer().getOngoingTxnCount())
                    .isEqualTo(2);
        }
        client.end(toCommit, true);
        client.end(toAbort, false);
        broker.unload(topic);
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            return List.of(whileOpen, client.deliveredBeforeNext(consumer));
        }
    }
}
