package io.ackrecovery.lines.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code audit --for-stock} fails until its remedies are followed. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class RemovalIT {

    private static final String ORDERS = "persistent://public/default/orders";
    private static final long COORDINATOR = 7;
    private static final int HOUR_MILLIS = (int) Duration.ofHours(1).toMillis();
    private static final int UNHEALTHY = 2;
    private static final int WORSE_ON_STOCK = 4;

    @TempDir
    Path folder;

    private BrokerCluster cluster;
    private RunningBroker broker;

    @BeforeEach
    void start() throws Exception {
        cluster = new BrokerCluster();
        broker = cluster.run(BrokerCluster.OURS, RemovalIT::configure);
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
        cluster.close();
    }

    @Test
    void namesALogThatTwoSubscriptionsWouldOpen() throws Exception {
        TransactionClient client = broker.client();
        try (Consumer<Integer> consumer = client.subscribe(ORDERS, "eu-billing")) {
            client.produce(ORDERS, 1);
            Transaction transaction = client.begin();
            TransactionClient.ack(consumer, transaction, 1);
            TransactionClient.commit(transaction);
        }
        audit("--for-stock", 0);

        client.subscribe(ORDERS + "-eu", "billing").close();

        assertThat(audit("--fail-on-hanging", UNHEALTHY))
                .contains("subscription eu-billing of " + ORDERS, "subscription billing of " + ORDERS + "-eu");

        broker.broker().getAdminClient().topics().deleteSubscription(ORDERS + "-eu", "billing");
        broker.unload(ORDERS);
        audit("--for-stock", 0);
    }

    @Test
    void namesACumulativeAcknowledgementThatAStockBrokerWidens() throws Exception {
        String widened = ORDERS + "-widened";
        commitHalf(ORDERS, true);
        assertThat(audit("--for-stock", WORSE_ON_STOCK)).contains("widens a cumulative acknowledgement");

        commitHalf(ORDERS, false);
        audit("--for-stock", 0);

        commitHalf(widened, true);
        assertThat(broker.withStockStores(() -> {
                    try (Consumer<Integer> consumer =
                            broker.client().subscribeToBatches(widened, SubscriptionType.Exclusive)) {
                        return broker.client().deliveredBeforeNext(consumer);
                    }
                }))
                .as("a stock replay loses the messages 2 and 3")
                .isEmpty();
    }

    /** Only a stock store, or one without the guard {@code logged-refusal}, writes the refused acknowledgement. */
    @Test
    void namesARefusedAcknowledgementThatAStockBrokerCommits() throws Exception {
        broker.withStockStores(() -> {
            TransactionClient client = broker.client();
            try (Consumer<Integer> consumer = client.subscribe(ORDERS, SubscriptionType.Exclusive)) {
                client.produce(ORDERS, 4);
                List<Message<Integer>> messages = TransactionClient.receive(consumer, 4);
                Transaction accepted = client.begin();
                consumer.acknowledgeCumulativeAsync(messages.get(0).getMessageId(), accepted)
                        .get(15, TimeUnit.SECONDS);
                assertThat(consumer.acknowledgeCumulativeAsync(messages.get(2).getMessageId(), client.begin()))
                        .failsWithin(Pause.TIMEOUT);
                TransactionClient.commit(accepted);
            }
            return null;
        });
        broker.unload(ORDERS);

        assertThat(audit("--for-stock", WORSE_ON_STOCK)).contains("acknowledgement that was refused");

        assertThat(delivered(ORDERS)).containsExactly(1, 2, 3);
        broker.unload(ORDERS);
        assertThat(broker.withStockStores(() -> delivered(ORDERS))).containsExactly(3);
    }

    @Test
    void namesATopicWithoutASnapshot() throws Exception {
        abortOneAndLoseSnapshot(ORDERS);
        assertThat(audit("--for-stock", WORSE_ON_STOCK)).contains("finds no snapshot");

        assertThat(deliveredToAnother(ORDERS)).containsExactly(1);
        Pause.until(() -> broker.loaded(ORDERS).getTransactionBufferStats(false).lastSnapshotTimestamps > 0);
        audit("--for-stock", 0);

        abortOneAndLoseSnapshot(ORDERS + "-ignored");
        restartAsStock();
        assertThat(delivered(ORDERS)).containsExactly(1);
        assertThat(delivered(ORDERS + "-ignored")).containsExactly(0, 1);
    }

    @Test
    void namesATopicThatWasTerminatedInAnEmptyLedgerAfterAnAbort() throws Exception {
        String committed = ORDERS + "-committed";
        String inUsedLedger = ORDERS + "-in-used-ledger";
        TransactionClient.commit(sendOneOfTwoInTransaction(committed));
        broker.unload(committed);
        terminate(committed);
        TransactionClient.abort(sendOneOfTwoInTransaction(inUsedLedger));
        terminate(inUsedLedger);
        audit("--for-stock", 0);

        TransactionClient.abort(sendOneOfTwoInTransaction(ORDERS));
        broker.unload(ORDERS);
        terminate(ORDERS);
        assertThat(audit("--for-stock", WORSE_ON_STOCK)).containsOnlyOnce("skips the replay of this terminated topic");

        assertThat(deliveredToAnother(ORDERS)).containsExactly(1);
        restartAsStock();
        assertThat(delivered(ORDERS)).containsExactly(0, 1);
        assertThat(delivered(committed)).containsExactly(0, 1);
        assertThat(delivered(inUsedLedger)).containsExactly(1);
    }

    /** Pulsar removes a lost last ledger from the log, so no gap shows that the commit is lost. */
    @Test
    void namesATransactionInDoubt() throws Exception {
        Coordinators ours = Coordinators.of(broker.broker());
        ours.load(COORDINATOR);
        TxnID committed = ours.begin(COORDINATOR);
        ours.unload(COORDINATOR);
        ours.load(COORDINATOR);
        SnapshotNamespace.stopGarbageCollection(cluster);
        ours.update(committed, TxnStatus.OPEN, TxnStatus.COMMITTING);
        loseSecondLedger(ours);
        assertThatThrownBy(() -> ours.load(COORDINATOR)).hasMessageContaining("LedgerLost");
        RecoveryResource recovery = new RecoveryResource(broker, Coordinators.log(COORDINATOR));
        recovery.skip();
        recovery.awaitRecovered();
        ours.loadEventually(COORDINATOR);

        assertThat(audit("--for-stock", UNHEALTHY))
                .contains("aborts the transactions in doubt", "1 transaction is hanging");

        recovery.end(committed.toString(), "commit");
        Pause.until(() -> ours.unfinished(COORDINATOR).isEmpty());
        ours.unload(COORDINATOR);
        audit("--for-stock", 0);
        assertThat(unfinishedOnStock()).isEmpty();
    }

    @Test
    void namesACommittedTransactionThatBeganInABatchedWrite() throws Exception {
        ServiceConfiguration conf = broker.broker().getConfiguration();
        conf.setTransactionLogBatchedWriteEnabled(true);
        conf.setTransactionLogBatchedWriteMaxDelayInMillis(500);
        Coordinators ours = Coordinators.of(broker.broker());
        ours.load(COORDINATOR);
        // A cursor stores the deleted records of only this many batches.
        ManagedLedgerConfig log = ours.managedLedger(COORDINATOR).getConfig();
        Interception.setField(ManagedLedgerConfig.class, "maxBatchDeletedIndexToPersist", log, 0);
        CompletableFuture<TxnID> first = broker.broker()
                .getTransactionMetadataStoreService()
                .newTransaction(TransactionCoordinatorID.get(COORDINATOR), HOUR_MILLIS, null);
        TxnID committed = ours.begin(COORDINATOR);
        ours.commit(committed);
        ours.unload(COORDINATOR);

        assertThat(audit("--for-stock", WORSE_ON_STOCK)).contains("can open a committed transaction again");
        assertThat(unfinishedOnStock()).contains(committed.getLeastSigBits());

        ours.load(COORDINATOR);
        ours.commit(first.get());
        ours.unload(COORDINATOR);
        audit("--for-stock", 0);
        assertThat(unfinishedOnStock()).isEmpty();
    }

    @Test
    void aLostLedgerOfEndedTransactionsIsNoRisk() throws Exception {
        Coordinators ours = Coordinators.of(broker.broker());
        ours.load(COORDINATOR);
        TxnID open = ours.begin(COORDINATOR);
        for (int i = 0; i < BrokerCluster.ENTRIES_PER_LEDGER; i++) {
            ours.commit(ours.begin(COORDINATOR));
        }
        loseSecondLedger(ours);

        assertThat(audit("--for-stock", 0)).contains("missing:");
        assertThat(unfinishedOnStock()).containsExactly(open.getLeastSigBits());
    }

    private static void configure(ServiceConfiguration conf) {
        BrokerCluster.keepMessages(conf);
        BrokerCluster.serveApi(conf);
        conf.setTransactionBufferSnapshotMinTimeInMillis(HOUR_MILLIS);
    }

    private void restartAsStock() throws Exception {
        broker.close();
        broker = cluster.run(BrokerCluster.STOCK, BrokerCluster::keepMessages);
    }

    /** Leaves the coordinator unloaded. */
    private void loseSecondLedger(Coordinators coordinators) throws Exception {
        long lost = coordinators.ledgers(COORDINATOR).get(1);
        coordinators.unload(COORDINATOR);
        broker.broker().getBookKeeperClient().deleteLedger(lost);
    }

    private List<Long> unfinishedOnStock() throws Exception {
        Coordinators stock = Coordinators.stock(broker.broker());
        stock.load(COORDINATOR);
        List<Long> unfinished = stock.unfinished(COORDINATOR);
        stock.unload(COORDINATOR);
        return unfinished;
    }

    /** Sends the message 0 in the returned transaction, and the message 1 outside it. */
    private Transaction sendOneOfTwoInTransaction(String topic) throws Exception {
        broker.client().subscribe(topic).close();
        Transaction transaction = broker.client().begin();
        broker.client().produce(topic, transaction, 0, 1);
        broker.client().produce(topic, 1, 1);
        return transaction;
    }

    private void abortOneAndLoseSnapshot(String topic) throws Exception {
        TransactionClient.abort(sendOneOfTwoInTransaction(topic));
        broker.loaded(topic).getTransactionBuffer().clearSnapshot().get(15, TimeUnit.SECONDS);
        broker.unload(topic);
    }

    private void terminate(String topic) throws Exception {
        broker.broker().getAdminClient().topics().terminateTopic(topic);
        broker.unload(topic);
    }

    private List<Integer> delivered(String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic, SubscriptionType.Exclusive)) {
            return TransactionClient.delivered(consumer);
        }
    }

    /** A subscription acknowledges the aborted messages that it skips, so a stock broker could not deliver them. */
    private List<Integer> deliveredToAnother(String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic, "another")) {
            return TransactionClient.delivered(consumer);
        }
    }

    /** Acknowledges the next two messages of a batch of four, and unloads the topic. */
    private void commitHalf(String topic, boolean isFirst) throws Exception {
        TransactionClient client = broker.client();
        try (Consumer<Integer> consumer = client.subscribeToBatches(topic, SubscriptionType.Exclusive)) {
            if (isFirst) {
                client.produceBatches(topic, 4, 4);
            }
            Message<Integer> last;
            do {
                last = TransactionClient.receive(consumer, 1).get(0);
            } while (last.getValue() < (isFirst ? 1 : 3));
            Transaction transaction = client.begin();
            consumer.acknowledgeCumulativeAsync(last.getMessageId(), transaction)
                    .get(15, TimeUnit.SECONDS);
            TransactionClient.commit(transaction);
        }
        broker.unload(topic);
    }

    private String audit(String option, int exitCode) throws Exception {
        try (JavaProcess process = JavaProcess.ackRecovery(
                Files.createTempDirectory(folder, "run"),
                "audit",
                option,
                "--metadata-url=" + cluster.metadataUrl(),
                "--connect-timeout=1m")) {
            assertThat(process.awaitExit())
                    .as("%s%s", process.out(), process.err())
                    .isEqualTo(exitCode);
            return String.join("\n", process.out());
        }
    }
}
