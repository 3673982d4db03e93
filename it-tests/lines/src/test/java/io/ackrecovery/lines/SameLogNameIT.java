package io.ackrecovery.lines;

import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SharedCluster.ForStock;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two subscriptions whose logs have the same name: {@code eu-sub} of a topic, and {@code sub} of that topic with the
 * suffix {@code -eu}. Needs its own namespace, because it leaves logs that Pulsar's own store replays.
 */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class SameLogNameIT {
    private static RunningBroker broker;

    private record Subscription(String topic, String name) {
        static Subscription first(String topic) {
            return new Subscription("persistent://public/namesakes/" + topic + "-eu", SUBSCRIPTION);
        }

        static Subscription second(String topic) {
            return new Subscription("persistent://public/namesakes/" + topic, "eu-" + SUBSCRIPTION);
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

    @BeforeAll
    static void start(@ForStock BrokerCluster cluster) throws Exception {
        broker = cluster.runOwnerOf("public/namesakes", BrokerCluster::serveApi);
    }

    @AfterAll
    static void stop() throws Exception {
        broker.close();
    }

    @ParameterizedTest(name = "second exists before the log: {0}")
    @ValueSource(booleans = {false, true})
    void theRunningSubscriptionKeepsTheLog(boolean existsBefore) throws Exception {
        Subscription first = Subscription.first("running-" + existsBefore);
        Subscription second = Subscription.second("running-" + existsBefore);
        if (existsBefore) {
            second.subscribe().close();
        }
        Transaction open = first.acknowledge(broker.client().begin());
        ManagedCursor log = broker.cursorOfLog(first.topic());

        try (LogLines lines = new LogLines()) {
            assertRefused(second, first);
            assertThat(lines.at(Level.ERROR)).singleElement().asString().contains(first.toString(), second.toString());
        }
        RecoveryResource recovery = new RecoveryResource(broker, SubscriptionLogs.name(first.topic()));
        assertThat(recovery.get().get("topic").asText()).isEqualTo(first.topic());
        broker.unload(second.topic());

        assertThat(log.isClosed()).isFalse();
        TransactionClient.commit(first.acknowledge(open));
        assertThat(first.delivered()).isEmpty();
    }

    /** The second subscription sees only the metadata store, as on another broker. */
    @ParameterizedTest(name = "log created by a stock broker: {0}")
    @ValueSource(booleans = {false, true})
    void aSubscriptionKeepsTheLogWhileItIsNotLoaded(boolean byStock) throws Exception {
        Subscription first = Subscription.first("unloaded-" + byStock);
        Subscription second = Subscription.second("unloaded-" + byStock);
        Transaction open = broker.client().begin();
        if (byStock) {
            broker.withStockStores(() -> first.acknowledge(open));
            broker.unload(first.topic());
        }
        first.acknowledge(open);
        broker.unload(first.topic());

        assertRefused(second, first);

        assertThat(first.delivered()).isEmpty();
        TransactionClient.commit(open);
    }

    /** The first has acknowledged all its messages, so the plug-in's store would trim the whole log. */
    @Test
    void aLogThatStockBrokersHaveSharedIsLeftToPulsarsStore() throws Exception {
        Subscription first = Subscription.first("shared");
        Subscription second = Subscription.second("shared");
        Transaction open = broker.withStockStores(() -> {
            Transaction held = second.acknowledge(broker.client().begin());
            broker.unload(second.topic());
            TransactionClient.commit(first.acknowledge(broker.client().begin()));
            broker.unload(first.topic());
            return held;
        });

        first.subscribe().close();
        broker.unload(first.topic());

        assertThat(second.delivered()).isEmpty();
        // A second replay through the same cursor would never end.
        assertRefused(first, second);
        TransactionClient.commit(open);
    }

    @ParameterizedTest(name = "transaction is open: {0}")
    @ValueSource(booleans = {false, true})
    void aNamesakeWithoutTransactionsDoesNotTakeAnUnclaimedLog(boolean isOpen) throws Exception {
        Subscription user = Subscription.first("unclaimed-" + isOpen);
        Subscription namesake = Subscription.second("unclaimed-" + isOpen);
        namesake.subscribe().close();
        Transaction earlier =
                broker.withStockStores(() -> user.acknowledge(broker.client().begin()));
        if (!isOpen) {
            TransactionClient.commit(earlier);
        }
        broker.unload(user.topic());
        broker.unload(namesake.topic());

        assertThat(namesake.delivered()).isEmpty();

        TransactionClient.commit(user.acknowledge(broker.client().begin()));
        assertThat(user.delivered()).isEmpty();
    }

    @Test
    void theLogIsFreeOnceItsSubscriptionIsDeleted() throws Exception {
        Subscription first = Subscription.first("deleted");
        Subscription second = Subscription.second("deleted");
        TransactionClient.commit(first.acknowledge(broker.client().begin()));
        assertRefused(second, first);

        broker.broker().getAdminClient().topics().deleteSubscription(first.topic(), first.name());
        broker.unload(second.topic());

        TransactionClient.commit(second.acknowledge(broker.client().begin()));
    }

    /** Only the acknowledgement fails: the abort succeeds, and the message is delivered again. */
    private static void assertRefused(Subscription refused, Subscription owner) throws Exception {
        Transaction transaction = broker.client().begin();
        assertThatThrownBy(() -> refused.acknowledge(transaction))
                .hasMessageContainingAll(refused.toString(), owner.toString());
        TransactionClient.abort(transaction);
        assertThat(refused.delivered()).containsExactly(0);
    }
}
