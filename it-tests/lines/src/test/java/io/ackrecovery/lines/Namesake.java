package io.ackrecovery.lines;

import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;

import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.util.List;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;

/**
 * One of two subscriptions whose logs have the same name: {@code sub} of a topic with the suffix {@code -eu}, and
 * {@code eu-sub} of that topic without it.
 */
record Namesake(RunningBroker broker, String topic, String name) {
    static Namesake first(RunningBroker broker, String topic) {
        return new Namesake(broker, topic + "-eu", SUBSCRIPTION);
    }

    static Namesake second(RunningBroker broker, String topic) {
        return new Namesake(broker, topic, "eu-" + SUBSCRIPTION);
    }

    Consumer<Integer> subscribe() throws Exception {
        return broker.client().subscribe(topic, name);
    }

    /** Sends a message and acknowledges it. */
    Transaction acknowledge(Transaction transaction) throws Exception {
        try (Consumer<Integer> consumer = subscribe()) {
            broker.client().produce(topic, 1);
            TransactionClient.ack(consumer, transaction, 1);
        }
        return transaction;
    }

    List<Integer> delivered() throws Exception {
        try (Consumer<Integer> consumer = subscribe()) {
            return broker.client().deliveredBeforeNext(consumer);
        }
    }

    @Override
    public String toString() {
        return "subscription " + name + " of topic " + topic;
    }
}
