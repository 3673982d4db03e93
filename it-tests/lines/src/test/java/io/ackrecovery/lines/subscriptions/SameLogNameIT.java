package io.ackrecovery.lines.subscriptions;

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
import io.ackrecovery.lines.fixtures.Namesake;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two subscriptions whose logs have the same name. Needs its own namespace, because it leaves
 * logs that Pulsar's own store replays.
 */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class SameLogNameIT {
    private static final String TOPICS = "persistent://public/namesakes/";

    private static RunningBroker broker;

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
        Namesake first = Namesake.first(broker, TOPICS + "running-" + existsBefore);
        Namesake second = Namesake.second(broker, TOPICS + "running-" + existsBefore);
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
        Namesake first = Namesake.first(broker, TOPICS + "unloaded-" + byStock);
        Namesake second = Namesake.second(broker, TOPICS + "unloaded-" + byStock);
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
        Namesake first = Namesake.first(broker, TOPICS + "shared");
        Namesake second = Namesake.second(broker, TOPICS + "shared");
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
        Namesake user = Namesake.first(broker, TOPICS + "unclaimed-" + isOpen);
        Namesake namesake = Namesake.second(broker, TOPICS + "unclaimed-" + isOpen);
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
        Namesake first = Namesake.first(broker, TOPICS + "deleted");
        Namesake second = Namesake.second(broker, TOPICS + "deleted");
        TransactionClient.commit(first.acknowledge(broker.client().begin()));
        assertRefused(second, first);

        broker.broker().getAdminClient().topics().deleteSubscription(first.topic(), first.name());
        broker.unload(second.topic());

        TransactionClient.commit(second.acknowledge(broker.client().begin()));
    }

    /** Only the acknowledgement fails: the abort succeeds, and the message is delivered again. */
    private static void assertRefused(Namesake refused, Namesake owner) throws Exception {
        Transaction transaction = broker.client().begin();
        assertThatThrownBy(() -> refused.acknowledge(transaction))
                .hasMessageContainingAll(refused.toString(), owner.toString());
        TransactionClient.abort(transaction);
        assertThat(refused.delivered()).containsExactly(0);
    }
}
