package io.ackrecovery.lines.coordinators;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** With batched writes of the coordinator, committed transactions stay committed when their broker ends. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Tag("weekly")
class CoordinatorRestartIT {

    private static final int TRANSACTIONS = 20;
    private static final String BEFORE_RESTART = "persistent://public/default/before-restart";
    private static final String BEFORE_KILL = "persistent://public/default/before-kill";

    @Test
    void committedMessagesAreDeliveredAfterARestartAndAKill(@TempDir Path folder) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster()) {
            List<TxnID> begun;
            try (RunningBroker first = cluster.run(BrokerCluster.OURS, CoordinatorRestartIT::batchWrites)) {
                begun = commitEverySecond(first.broker().getBrokerServiceUrl(), BEFORE_RESTART);
            }

            try (JavaProcess second =
                    JavaProcess.test(folder, List.of(), Broker.class.getName(), cluster.metadataUrl())) {
                second.awaitReady();
                String url = second.awaitOut(Pattern.compile("ready: url=(\\S+)"));
                assertStayCommitted(url, BEFORE_RESTART, begun);
                begun = commitEverySecond(url, BEFORE_KILL);
                second.signal("KILL");
                second.awaitExit();
                String id = second.awaitOut(Pattern.compile("ready: url=\\S+ id=(\\S+)"));
                cluster.sessionOfBroker(id).ifPresent(cluster::expire);
            }

            try (RunningBroker third = cluster.run(BrokerCluster.OURS, CoordinatorRestartIT::batchWrites)) {
                assertStayCommitted(third.broker().getBrokerServiceUrl(), BEFORE_KILL, begun);
            }
        }
    }

    private static void batchWrites(ServiceConfiguration conf) {
        conf.setTransactionLogBatchedWriteEnabled(true);
        conf.setTransactionLogBatchedWriteMaxDelayInMillis(20);
        conf.setManagedLedgerDefaultMarkDeleteRateLimit(0);
    }

    /** Begins the transactions at once. Each sends its index. */
    private static List<TxnID> commitEverySecond(String url, String topic) throws Exception {
        try (PulsarClient client = PulsarClient.builder()
                        .serviceUrl(url)
                        .enableTransaction(true)
                        .build();
                Producer<Integer> producer =
                        client.newProducer(Schema.INT32).topic(topic).create()) {
            client.newConsumer(Schema.INT32)
                    .topic(topic)
                    .subscriptionName(TransactionClient.SUBSCRIPTION)
                    .subscribe()
                    .close();
            List<CompletableFuture<Transaction>> begun = new ArrayList<>();
            for (int i = 0; i < TRANSACTIONS; i++) {
                begun.add(client.newTransaction()
                        .withTransactionTimeout(1, TimeUnit.HOURS)
                        .build());
            }
            List<Transaction> transactions =
                    begun.stream().map(CompletableFuture::join).toList();
            CompletableFuture.allOf(IntStream.range(0, TRANSACTIONS)
                            .mapToObj(i -> producer.newMessage(transactions.get(i))
                                    .value(i)
                                    .sendAsync())
                            .toArray(CompletableFuture<?>[]::new))
                    .get();
            for (int i = 1; i < TRANSACTIONS; i += 2) {
                TransactionClient.commit(transactions.get(i));
            }
            return transactions.stream().map(Transaction::getTxnID).toList();
        }
    }

    /** Aborts every transaction that the coordinator takes for open, as its timeout would. */
    private static void assertStayCommitted(String url, String topic, List<TxnID> begun) throws Exception {
        try (TransactionClient client = new TransactionClient(url, Pause.TIMEOUT)) {
            for (int i = 0; i < TRANSACTIONS; i += 2) {
                TxnID committed = begun.get(i + 1);
                assertThatThrownBy(() -> client.end(committed, false), "abort of %s", committed)
                        .hasMessageFindingMatch("NotFound|not found|InvalidTxnStatus");
                client.end(begun.get(i), false);
            }
            try (Consumer<Integer> consumer = client.subscribe(topic)) {
                assertThat(client.deliveredBeforeNext(consumer))
                        .containsExactlyInAnyOrderElementsOf(IntStream.range(0, TRANSACTIONS)
                                .filter(i -> i % 2 == 1)
                                .boxed()
                                .toList());
            }
        }
    }

    /** A broker that can be killed. Takes the URL of the metadata store, and ends with its standard input. */
    static final class Broker {
        private Broker() {}

        public static void main(String[] arguments) throws Exception {
            ServiceConfiguration conf = BrokerCluster.configuration(arguments[0], BrokerCluster.OURS);
            batchWrites(conf);
            PulsarService broker = new PulsarService(conf);
            broker.start();
            System.out.println(
                    "messaging service is ready: url=" + broker.getBrokerServiceUrl() + " id=" + broker.getBrokerId());
            System.in.readAllBytes();
            Runtime.getRuntime().halt(0);
        }
    }
}
