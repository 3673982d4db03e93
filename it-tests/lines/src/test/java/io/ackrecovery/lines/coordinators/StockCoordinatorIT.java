package io.ackrecovery.lines.coordinators;

import static io.ackrecovery.it.support.DirectSubscription.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.Conflicts;
import io.ackrecovery.lines.fixtures.Release;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TransactionSubscription;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The coordinator is on a stock broker, as during an installation. A long transaction has a topic at our broker, and
 * one in a namespace that leaves the Pulsar cluster. Nothing that our broker asks may give that namespace an owner.
 */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("version")
class StockCoordinatorIT {

    private static final String OF_OURS = "persistent://public/default/";

    @AutoClose
    private static BrokerCluster cluster;

    private RunningBroker stock;
    private RunningBroker ours;
    private MovableNamespace namespace;

    @BeforeAll
    static void start() throws Exception {
        cluster = new BrokerCluster();
    }

    @BeforeEach
    void startStock() throws Exception {
        stock = cluster.run(BrokerCluster.STOCK);
        HangingCases.own(stock.broker(), "pulsar/system");
    }

    @AfterEach
    void stop() throws Exception {
        try {
            if (ours != null) {
                ours.close();
            }
        } finally {
            stock.close();
        }
    }

    @Test
    void thePeriodicCheckLeavesTheNamespaceAlone() throws Exception {
        ours = cluster.runOwnerOf("public/default", HangingResource::configure);
        Transaction older = begin();
        Transaction transaction = sendAndTakeOff("checked");
        TxnID forgotten = endWithLateMessage(older, "checked-late");
        HangingResource hanging = new HangingResource(ours);

        hanging.awaitHanging(forgotten);

        assertThat(hanging.report().get("transactions")).hasSize(1);
        assertCommits(transaction, "checked");
        assertThat(hanging.send(forgotten, "commit")).startsWith("200");
    }

    @Test
    void aConflictLeavesTheNamespaceAlone() throws Exception {
        ours = cluster.runOwnerOf("public/default", conf -> {
            withoutCheck(conf);
            conf.getProperties().setProperty("ackRecoveryBrokerConflictCheckInterval", "100ms");
        });
        Transaction ended = begin();
        TransactionClient.abort(ended);
        Transaction transaction = sendAndTakeOff("conflict");
        DirectSubscription held = new DirectSubscription(ours, "conflict-held", 2, 1);
        await(stock.broker()
                .getTransactionMetadataStoreService()
                .addAckedPartitionToTxn(
                        transaction.getTxnID(),
                        List.of(TransactionSubscription.builder()
                                .topic(held.topic())
                                .subscription(TransactionClient.SUBSCRIPTION)
                                .build())));
        await(held.requestUpTo(transaction.getTxnID(), 0));

        Conflicts.repeatUntilChecked(ours, "conflict", ended.getTxnID(), () -> Conflicts.acceptsSecond(held));

        assertCommits(transaction, "conflict");
        assertThat(held.delivered()).containsExactly(1);
    }

    /** An older transaction holds back the low-water mark, so only the coordinator's log shows which one has ended. */
    @Test
    void anOperatorsCommandsLeaveTheNamespaceAlone() throws Exception {
        ours = cluster.runOwnerOf("public/default", StockCoordinatorIT::withoutCheck);
        Transaction older = begin();
        Transaction transaction = sendAndTakeOff("asked");
        TxnID forgotten = endWithLateMessage(begin(), "asked-late");
        HangingResource hanging = new HangingResource(ours);

        List<String> found = hanging.look().get("transactions").findValuesAsText("transaction");
        String refusal = hanging.send(transaction.getTxnID(), "abort");

        assertThat(namespace.isAcquired(stock)).as("the namespace has an owner").isFalse();
        assertThat(found).containsExactly(forgotten.toString());
        assertThat(refusal).startsWith("409").contains("on another broker");
        assertThat(hanging.send(forgotten, "commit")).startsWith("200");
        assertThat(delivered("asked-late")).containsExactly(0, 1);
        assertCommits(transaction, "asked");
        TransactionClient.abort(older);
    }

    private static void withoutCheck(ServiceConfiguration conf) {
        BrokerCluster.serveApi(conf);
        conf.getProperties().setProperty("ackRecoveryHangingEnabled", "false");
    }

    private Transaction begin() throws Exception {
        return stock.client().begin(Duration.ofHours(1));
    }

    private Transaction sendAndTakeOff(String name) throws Exception {
        namespace = MovableNamespace.create(stock, name);
        HangingCases.own(stock.broker(), namespace.name());
        Transaction transaction = begin();
        stock.client().produce(namespace.topic(), transaction, 0, 1);
        namespace.takeOff(stock);
        stock.client().subscribe(OF_OURS + name).close();
        stock.client().produce(OF_OURS + name, transaction, 0, 1);
        return transaction;
    }

    /** Commits the message 0, and sends the message 1 afterwards. */
    private TxnID endWithLateMessage(Transaction transaction, String name) throws Exception {
        stock.client().subscribe(OF_OURS + name).close();
        stock.client().produce(OF_OURS + name, transaction, 0, 1);
        stock.client().end(transaction.getTxnID(), true);
        stock.client().produce(OF_OURS + name, transaction, 1, 1);
        return transaction.getTxnID();
    }

    private void assertCommits(Transaction transaction, String name) throws Exception {
        assertThat(namespace.isAcquired(stock)).as("the namespace has an owner").isFalse();
        if (Release.skipsOnlyDeletedTopics()) {
            // Pulsar itself would wait.
            namespace.place(stock, MovableNamespace.HERE);
        }
        TransactionClient.commit(transaction);
        assertThat(delivered(name)).containsExactly(0);
    }

    private List<Integer> delivered(String name) throws Exception {
        try (Consumer<Integer> consumer = stock.client().subscribe(OF_OURS + name)) {
            return stock.client().deliveredBeforeNext(consumer);
        }
    }
}
