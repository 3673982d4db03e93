package io.ackrecovery.lines.subscriptions;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.api.v5.Message;
import org.apache.pulsar.client.api.v5.Producer;
import org.apache.pulsar.client.api.v5.PulsarClient;
import org.apache.pulsar.client.api.v5.QueueConsumer;
import org.apache.pulsar.client.api.v5.Transaction;
import org.apache.pulsar.client.api.v5.config.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.v5.config.TransactionPolicy;
import org.apache.pulsar.client.api.v5.schema.Schema;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The segments of a scalable topic have no pending-ack log: the plug-in leaves them to the broker. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class ScalableTopicIT {

    private static final String TOPIC = "topic://public/default/scalable";
    private static final int MESSAGES = 30;

    @ParameterizedTest(name = "plug-in {0}")
    @ValueSource(booleans = {false, true})
    void onlyMessagesOfCommittedTransactionsAreAcknowledged(boolean plugin) throws Exception {
        String provider = plugin ? BrokerCluster.OURS : BrokerCluster.STOCK;
        try (BrokerCluster cluster = new BrokerCluster()) {
            Set<Integer> left = IntStream.range(0, MESSAGES).boxed().collect(Collectors.toCollection(TreeSet::new));
            try (PulsarService broker = cluster.start(provider, conf -> {});
                    PulsarClient client = client(broker)) {
                broker.getAdminClient().scalableTopics().createScalableTopic(TOPIC, 2);
                try (QueueConsumer<Integer> consumer = subscribe(client);
                        Producer<Integer> producer =
                                client.newProducer(Schema.int32()).topic(TOPIC).create()) {
                    for (int message : left) {
                        producer.newMessage().value(message).send();
                    }
                    Transaction committed = client.newTransaction();
                    left.removeAll(acknowledge(consumer, committed));
                    committed.commit();
                    Transaction aborted = client.newTransaction();
                    acknowledge(consumer, aborted);
                    aborted.abort();
                    assertThat(delivered(consumer, left.size())).isEqualTo(left);
                }
            }
            try (PulsarService restarted = cluster.start(provider, conf -> {});
                    PulsarClient client = client(restarted);
                    QueueConsumer<Integer> consumer = subscribe(client)) {
                assertThat(delivered(consumer, left.size()))
                        .as("after a restart")
                        .isEqualTo(left);
            }
        }
    }

    private static PulsarClient client(PulsarService broker) throws Exception {
        return PulsarClient.builder()
                .serviceUrl(broker.getBrokerServiceUrl())
                .transactionPolicy(TransactionPolicy.builder()
                        .timeout(Duration.ofMinutes(10))
                        .build())
                .build();
    }

    private static QueueConsumer<Integer> subscribe(PulsarClient client) throws Exception {
        return client.newQueueConsumer(Schema.int32())
                .topic(TOPIC)
                .subscriptionName("sub")
                .subscriptionInitialPosition(SubscriptionInitialPosition.EARLIEST)
                .subscribe();
    }

    /** Acknowledges a third of the messages and returns them. */
    private static Set<Integer> acknowledge(QueueConsumer<Integer> consumer, Transaction transaction) throws Exception {
        Set<Integer> acknowledged = new TreeSet<>();
        for (int i = 0; i < MESSAGES / 3; i++) {
            Message<Integer> message = consumer.receive(Duration.ofSeconds(15));
            consumer.acknowledge(message.id(), transaction);
            acknowledged.add(message.value());
        }
        return acknowledged;
    }

    /** Receives at least so many different messages, and then until none arrives for a second. The broker returns aborted ones late. */
    private static Set<Integer> delivered(QueueConsumer<Integer> consumer, int expected) throws Exception {
        Set<Integer> delivered = new TreeSet<>();
        while (true) {
            Message<Integer> next = consumer.receive(Duration.ofSeconds(delivered.size() < expected ? 15 : 1));
            if (next == null) {
                return delivered;
            }
            delivered.add(next.value());
        }
    }
}
