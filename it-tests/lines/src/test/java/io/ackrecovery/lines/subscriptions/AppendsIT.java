package io.ackrecovery.lines.subscriptions;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerAnswers;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Metrics;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SharedCluster.ForStock;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Appends after a replay, stats and metrics are the same with the plug-in as in a stock broker. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class AppendsIT {

    /** The answers of one broker to the same requests. */
    private record Answers(List<String> acks, String stats, String internalStats, Map<String, Double> metrics) {}

    private static BrokerCluster cluster;

    @BeforeAll
    static void use(@ForStock BrokerCluster shared) {
        cluster = shared;
    }

    @ParameterizedTest(name = "batched writes {0}")
    @ValueSource(booleans = {false, true})
    void appendsStatsAndMetricsMatchAStockBroker(boolean batched) throws Exception {
        Answers stock = answers(BrokerCluster.STOCK, batched, "appends-stock-" + batched);
        Answers ours = answers(BrokerCluster.OURS, batched, "appends-ours-" + batched);

        assertThat(ours.acks()).isEqualTo(stock.acks()).endsWith("accepted", "accepted");
        assertThat(ours.acks().get(0)).contains("PersistenceException");
        assertThat(ours.stats()).isEqualTo(stock.stats()).contains("\"state\":\"Ready\"");
        // Nothing is cached for our cursor, so it does not count as active.
        assertThat(ours.internalStats())
                .isEqualTo(stock.internalStats().replace("\"active\":true", "\"active\":false"))
                .contains("\"entriesAddedCounter\":20");
        assertThat(ours.metrics()).containsExactlyEntriesOf(stock.metrics());
    }

    private static Answers answers(String provider, boolean batched, String name) throws Exception {
        String topic = "persistent://public/default/" + name;
        try (RunningBroker broker = cluster.run(provider, conf -> {
                    conf.setTransactionPendingAckBatchedWriteEnabled(batched);
                    conf.setTransactionPendingAckBatchedWriteMaxDelayInMillis(20);
                });
                Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, 50);
            Transaction open = broker.client().begin();
            TransactionClient.ack(consumer, open, 5);
            Map<String, Double> before = Metrics.scrape(broker.broker(), topic);
            endTwoTransactions(broker.client(), consumer);
            List<String> acks = acksAroundAFailedAdd(broker, topic, consumer, open);
            Answers answers = new Answers(
                    acks,
                    BrokerAnswers.stats(broker.broker(), topic),
                    withoutClaim(BrokerAnswers.internalStats(broker.broker(), topic)),
                    Metrics.since(before, Metrics.scrape(broker.broker(), topic)));
            ackConcurrently(consumer, open);
            return answers;
        }
    }

    /** The plug-in stores in a property which subscription uses the log. */
    private static String withoutClaim(String stats) {
        return stats.replaceFirst("\"ackRecoveryTopic\":\"[^\"]*\"", "");
    }

    private static void endTwoTransactions(TransactionClient client, Consumer<Integer> consumer) throws Exception {
        Transaction committed = client.begin();
        TransactionClient.ack(consumer, committed, 5);
        committed.commit().get(15, TimeUnit.SECONDS);
        Transaction aborted = client.begin();
        TransactionClient.ack(consumer, aborted, 5);
        aborted.abort().get(15, TimeUnit.SECONDS);
    }

    private static List<String> acksAroundAFailedAdd(
            RunningBroker broker, String topic, Consumer<Integer> consumer, Transaction transaction) throws Exception {
        List<Long> ledgers = broker.ledgersOfLog(topic);
        broker.tap().failAddAndCreation(SubscriptionLogs.name(topic), ledgers.get(ledgers.size() - 1));
        List<String> answers = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            answers.add(consumer.acknowledgeAsync(
                            TransactionClient.receive(consumer, 1).get(0).getMessageId(), transaction)
                    .handle((none, failure) ->
                            failure == null ? "accepted" : BrokerAnswers.withoutIds(failure.toString()))
                    .get(15, TimeUnit.SECONDS));
        }
        return answers;
    }

    private static void ackConcurrently(Consumer<Integer> consumer, Transaction transaction) throws Exception {
        List<CompletableFuture<Void>> acks = TransactionClient.receive(consumer, 20).stream()
                .map(message -> consumer.acknowledgeAsync(message.getMessageId(), transaction))
                .toList();
        CompletableFuture.allOf(acks.toArray(CompletableFuture[]::new)).get(15, TimeUnit.SECONDS);
    }
}
