package io.ackrecovery.lines.subscriptions;

import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SharedCluster.ForStock;
import io.ackrecovery.it.support.TransactionClient;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** The broker replaces a subscription while its topic stays loaded. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class ReplacedSubscriptionIT {
    private static final String TOPICS = "persistent://public/default/replaced-";

    private static RunningBroker broker;

    @BeforeAll
    static void start(@ForStock BrokerCluster cluster) throws Exception {
        broker = cluster.run(BrokerCluster.OURS);
    }

    @AfterAll
    static void stop() throws Exception {
        broker.close();
    }

    @Test
    void anUnloadedSubscriptionKeepsItsTransactionsAsInAStockBroker() throws Exception {
        List<Integer> expected = broker.withStockStores(() -> deliveredAfterUnload(TOPICS + "stock"));

        assertThat(deliveredAfterUnload(TOPICS + "ours")).containsExactly(1).isEqualTo(expected);
    }

    private static List<Integer> deliveredAfterUnload(String topic) throws Exception {
        Transaction open = acknowledgeFirstOfTwo(topic);
        unloadSubscription(topic);
        List<Integer> delivered = delivered(topic);
        TransactionClient.commit(open);
        return delivered;
    }

    @Test
    void aSubscriptionWithoutALogCanBeUnloaded() throws Exception {
        String topic = TOPICS + "without-log";
        broker.client().subscribe(topic).close();

        unloadSubscription(topic);

        TransactionClient.commit(acknowledgeFirstOfTwo(topic));
        assertThat(delivered(topic)).containsExactly(1);
    }

    @Test
    void aSubscriptionCanBeUnloadedWhileItsLogIsLoaded() throws Exception {
        String topic = TOPICS + "loading";
        Transaction open = acknowledgeFirstOfTwo(topic);
        long ledger = broker.ledgersOfLog(topic).get(0);
        broker.tap().failReads(ledger, Integer.MAX_VALUE);
        unloadSubscription(topic);
        Pause.until(broker.subscription(topic)::checkIfPendingAckStoreInit);

        for (int i = 0; i < 10; i++) {
            unloadSubscription(topic);
        }
        broker.tap().failReads(ledger, 0);

        assertThat(delivered(topic)).containsExactly(1);
        TransactionClient.commit(open);
    }

    @Test
    void aDeletedSubscriptionCanBeCreatedAgain() throws Exception {
        String topic = TOPICS + "deleted";
        Transaction open = acknowledgeFirstOfTwo(topic);

        broker.broker().getAdminClient().topics().deleteSubscription(topic, SUBSCRIPTION, true);

        TransactionClient.commit(acknowledgeFirstOfTwo(topic));
        TransactionClient.abort(open);
    }

    private static Transaction acknowledgeFirstOfTwo(String topic) throws Exception {
        Transaction transaction = broker.client().begin();
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, 2);
            TransactionClient.ack(consumer, transaction, 1);
        }
        return transaction;
    }

    private static void unloadSubscription(String topic) throws Exception {
        broker.loaded(topic).unloadSubscription(SUBSCRIPTION).get(15, TimeUnit.SECONDS);
    }

    private static List<Integer> delivered(String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            return broker.client().deliveredBeforeNext(consumer);
        }
    }
}
