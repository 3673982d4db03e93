package io.ackrecovery.lines.subscriptions;

import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedBroker;
import io.ackrecovery.it.support.SharedBroker.Own;
import io.ackrecovery.it.support.TransactionClient;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** The broker replaces a subscription while its topic stays loaded. */
@ExtendWith(SharedBroker.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class ReplacedSubscriptionIT {
    private final RunningBroker broker;
    private final String topic;

    ReplacedSubscriptionIT(RunningBroker broker, @Own String topic) {
        this.broker = broker;
        this.topic = topic;
    }

    @Test
    void anUnloadedSubscriptionKeepsItsTransactionsAsInAStockBroker() throws Exception {
        List<Integer> expected = broker.withStockStores(() -> deliveredAfterUnload(topic + "-stock"));

        assertThat(deliveredAfterUnload(topic + "-ours")).containsExactly(1).isEqualTo(expected);
    }

    private List<Integer> deliveredAfterUnload(String topic) throws Exception {
        Transaction open = acknowledgeFirstOfTwo(topic);
        unloadSubscription(topic);
        List<Integer> delivered = delivered(topic);
        TransactionClient.commit(open);
        return delivered;
    }

    @Test
    void aSubscriptionWithoutALogCanBeUnloaded() throws Exception {
        broker.client().subscribe(topic).close();

        unloadSubscription(topic);

        TransactionClient.commit(acknowledgeFirstOfTwo(topic));
        assertThat(delivered(topic)).containsExactly(1);
    }

    @Test
    void aSubscriptionCanBeUnloadedWhileItsLogIsLoaded() throws Exception {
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
        Transaction open = acknowledgeFirstOfTwo(topic);

        broker.broker().getAdminClient().topics().deleteSubscription(topic, SUBSCRIPTION, true);

        TransactionClient.commit(acknowledgeFirstOfTwo(topic));
        TransactionClient.abort(open);
    }

    private Transaction acknowledgeFirstOfTwo(String topic) throws Exception {
        Transaction transaction = broker.client().begin();
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, 2);
            TransactionClient.ack(consumer, transaction, 1);
        }
        return transaction;
    }

    private void unloadSubscription(String topic) throws Exception {
        broker.loaded(topic).unloadSubscription(SUBSCRIPTION).get(15, TimeUnit.SECONDS);
    }

    private List<Integer> delivered(String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            return broker.client().deliveredBeforeNext(consumer);
        }
    }
}
