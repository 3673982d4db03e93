package io.ackrecovery.lines.subscriptions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SharedCluster.ForStock;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.DiagnosisResource;
import io.ackrecovery.lines.fixtures.Namesake;
import io.ackrecovery.lines.fixtures.OffloadedTopics;
import io.ackrecovery.log.bookkeeper.MemoryOffloader;
import java.io.FileNotFoundException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.LedgerOffloader;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.function.Failable;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two subscriptions have shared a log on a stock broker, and each has a transaction in it. With the plug-in, the first
 * that loads gets the log, and the other is refused.
 */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class RefusedSubscriptionIT {
    private static RunningBroker broker;
    private static TransactionClient client;
    private static int topics;

    private Namesake owner;
    private Namesake refused;
    private int sentinel = 100;

    @BeforeAll
    static void start(@ForStock BrokerCluster cluster) throws Exception {
        broker = cluster.runOwnerOf("public/refused", conf -> {
            BrokerCluster.serveApi(conf);
            BrokerCluster.keepMessages(conf);
            conf.setTransactionPendingAckLogIndexMinLag(5);
        });
        client = broker.client();
    }

    @AfterAll
    static void stop() throws Exception {
        broker.close();
    }

    @BeforeEach
    void name() {
        String topic = "persistent://public/refused/orders" + topics++;
        owner = Namesake.first(broker, topic);
        refused = Namesake.second(broker, topic);
    }

    @ParameterizedTest(name = "commits: {0}, reloads before the end: {1}")
    @CsvSource({"true,false", "true,true", "false,false", "false,true"})
    void bothEndTheirTransactions(boolean commits, boolean reloadsFirst) throws Exception {
        Transaction ofOwner = onStock(owner, false);
        Transaction ofRefused = onStock(refused, false);
        loadBoth();
        if (reloadsFirst) {
            broker.unload(refused.topic());
        }
        assertThat(delivered(refused)).containsExactly(0, 2);

        client.end(ofRefused.getTxnID(), commits);
        TransactionClient.commit(ofOwner);

        List<Integer> left = commits ? List.of(0, 2) : List.of(0, 1, 2);
        assertThat(delivered(refused)).containsExactlyInAnyOrderElementsOf(left);
        broker.unload(refused.topic());
        assertThat(delivered(refused)).isEqualTo(left);
        assertThat(delivered(owner)).containsExactly(0, 2);
    }

    @ParameterizedTest(name = "commits: {0}")
    @ValueSource(booleans = {false, true})
    void aTransactionWithAPartOfABatchEnds(boolean commits) throws Exception {
        // Here the subscription with the usual name loads second.
        String topic = owner.topic();
        TransactionClient.abort(onStock(refused, false));
        broker.unload(refused.topic());
        TxnID held = partOnStock(topic);
        refused.subscribe().close();
        assertThat(isHeld(refused, held)).isTrue();

        client.end(held, commits);

        // The log's owner has replayed that acknowledgement too, and releases it with an abort in the log.
        Pause.until(() -> !isHeld(refused, held));
        for (int reload = 0; reload < 2; reload++) {
            broker.unload(topic);
            assertThat(delivered(owner)).isEqualTo(commits ? List.of(0, 2) : List.of(0, 1, 2));
        }
        broker.broker().getAdminClient().topics().resetCursor(topic, owner.name(), MessageId.earliest);
        broker.unload(topic);
        assertThat(delivered(owner)).containsExactly(0, 1, 2);
    }

    @Test
    void oneTransactionEndsInBoth() throws Exception {
        Transaction both = client.begin();
        // In the other order, Pulsar's store fails the owner's commit at a position beyond the end of its topic.
        onStock(refused, both, false);
        onStock(owner, both, false);
        loadBoth();

        TransactionClient.commit(both);

        broker.unload(refused.topic());
        assertThat(delivered(refused)).containsExactly(0, 2);
        assertThat(delivered(owner)).containsExactly(0, 2);
    }

    @Test
    void aNewAcknowledgementIsRefusedAndReleasesNothing() throws Exception {
        onStock(owner, false);
        Transaction held = onStock(refused, false);
        loadBoth();
        Transaction next = client.begin();

        try (Consumer<Integer> consumer = exclusive(refused)) {
            MessageId first = TransactionClient.receive(consumer, 1).get(0).getMessageId();
            assertThatThrownBy(() ->
                            consumer.acknowledgeAsync(idOf(refused, 2), next).get())
                    .hasMessageContainingAll(refused.toString(), owner.toString());
            TransactionClient.abort(next);
            Transaction cumulative = client.begin();
            assertThatThrownBy(() -> consumer.acknowledgeCumulativeAsync(first, cumulative)
                            .get())
                    .hasMessageContainingAll(refused.toString(), owner.toString());
        }

        assertThat(delivered(refused)).containsExactly(0, 2);
        new DiagnosisResource(broker).ofTopic(refused.topic(), "shared_log", owner.toString(), "new name");
        TransactionClient.commit(held);
        broker.unload(refused.topic());
        assertThat(delivered(refused)).containsExactly(0, 2);
    }

    /** The owner's messages are in a later ledger, so its position is beyond all messages of the other topic. */
    @ParameterizedTest(name = "commits: {0}")
    @ValueSource(booleans = {false, true})
    void aCumulativeAcknowledgementCountsOnlyInItsOwnSubscription(boolean commits) throws Exception {
        Transaction ofRefused = onStock(refused, true);
        Transaction ofOwner = onStock(owner, true);
        loadBoth();
        TransactionClient.commit(ofOwner);
        broker.unload(refused.topic());
        assertThat(delivered(refused)).containsExactly(0, 1, 2);

        client.end(ofRefused.getTxnID(), commits);

        broker.unload(refused.topic());
        assertThat(delivered(refused)).isEqualTo(commits ? List.of(2) : List.of(0, 1, 2));
        assertThat(isHeld(refused, ofRefused.getTxnID())).isFalse();
        assertThat(delivered(owner)).containsExactly(2);
    }

    /** The owner replays the other's acknowledgement, and a cumulative one keeps out all transactions. */
    @ParameterizedTest(name = "cumulative: {0}, the owner has claimed the log: {1}")
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void theOwnerReleasesWhatItHasReplayedOfTheOther(boolean isCumulative, boolean isClaimed) throws Exception {
        if (!isClaimed) {
            refused.subscribe().close();
            broker.unload(refused.topic());
        }
        TransactionClient.commit(onStock(owner, false));
        broker.unload(owner.topic());
        TxnID foreign = onStock(refused, isCumulative).getTxnID();
        loadBoth();
        assertThat(isHeld(owner, foreign)).isTrue();

        client.end(foreign, true);

        Pause.until(() -> !isHeld(owner, foreign));
        broker.unload(owner.topic());
        assertThat(delivered(owner)).containsExactly(0, 2);
        assertThat(isHeld(owner, foreign)).isFalse();
        broker.unload(refused.topic());
        assertThat(delivered(refused)).isEqualTo(isCumulative ? List.of(2) : List.of(0, 2));
    }

    /** Pulsar would record that abort as one of the cumulative acknowledgement, and its replay would drop that. */
    @Test
    void theOwnerKeepsItsCumulativeAcknowledgementWhenItReleasesAnother() throws Exception {
        Transaction ofOwner = onStock(owner, true);
        Transaction foreign = onStock(refused, false);
        loadBoth();
        assertThat(isHeld(owner, foreign.getTxnID())).isTrue();

        TransactionClient.commit(foreign);

        Pause.until(() -> !isHeld(owner, foreign.getTxnID()));
        broker.unload(owner.topic());
        TransactionClient.commit(ofOwner);
        assertThat(delivered(owner)).containsExactly(2);
    }

    /** The other's cursor is beyond the acknowledged position, so it writes no abort either. */
    @ParameterizedTest(name = "cumulative: {0}")
    @ValueSource(booleans = {false, true})
    void anAbortStaysDoneWhenTheRefusedSubscriptionLoadsFirstNextTime(boolean isCumulative) throws Exception {
        Transaction aborted = onStock(refused, isCumulative);
        onStock(owner, false);
        loadBoth();
        TransactionClient.abort(aborted);
        broker.unload(owner.topic());
        broker.unload(refused.topic());

        refused.subscribe().close();

        Pause.until(() -> !isHeld(refused, aborted.getTxnID()));
        assertThat(delivered(refused)).containsExactlyInAnyOrder(0, 1, 2);
    }

    @Test
    void aCommittedPartStaysDoneWhenTheRefusedSubscriptionLoadsFirstNextTime() throws Exception {
        TxnID committed = partOnStock(owner.topic());
        onStock(refused, false);
        refused.subscribe().close();
        client.end(committed, true);
        broker.unload(refused.topic());
        broker.unload(owner.topic());

        owner.subscribe().close();

        Pause.until(() -> !isHeld(owner, committed));
        assertThat(delivered(owner)).containsExactly(0, 2);
    }

    /** The statistics only count individual acknowledgements, and include the open transactions of the namesake. */
    private static boolean isHeld(Namesake namesake, TxnID transaction) throws Exception {
        PersistentSubscription subscription = broker.loaded(namesake.topic()).getSubscription(namesake.name());
        PendingAckHandleImpl handle = (PendingAckHandleImpl) subscription.getPendingAckHandle();
        synchronized (handle) {
            Map<?, ?> individual =
                    (Map<?, ?>) Interception.field(PendingAckHandleImpl.class, "individualAckOfTransaction", handle);
            return (individual != null && individual.containsKey(transaction))
                    || handle.getTransactionInPendingAckStats(transaction).cumulativeAckPosition != null;
        }
    }

    /** No record in the log would restore the commit after a crash. */
    @ParameterizedTest(name = "cumulative: {0}")
    @ValueSource(booleans = {false, true})
    void theCursorIsPersistedBeforeTheCommitIsConfirmed(boolean isCumulative) throws Exception {
        Transaction held = onStock(refused, isCumulative);
        onStock(owner, false);
        loadBoth();
        ManagedCursor cursor = subscription().getCursor();
        Position first = cursor.getManagedLedger().getNextValidPosition(cursor.getMarkDeletedPosition());
        // Uses up the rate limit.
        limitWrites(cursor, 0.001);
        cursor.delete(first);

        TransactionClient.commit(held);

        assertThat(cursor.getPersistentMarkDeletedPosition()).isEqualTo(first.getNext());
        assertThat(cursor.getThrottleMarkDelete()).isEqualTo(0.001);
    }

    /** On Pulsar 4.0, a persistence policy that names no such rate turns the limit off. */
    @Test
    void aCommitEndsWithoutALimitOnTheCursorsWrites() throws Exception {
        onStock(owner, false);
        TxnID held = onStock(refused, false).getTxnID();
        loadBoth();
        limitWrites(subscription().getCursor(), 0);

        subscription()
                .endTxn(held.getMostSigBits(), held.getLeastSigBits(), TxnAction.COMMIT_VALUE, -1)
                .get();

        broker.unload(refused.topic());
        assertThat(delivered(refused)).containsExactly(0, 2);
    }

    /** As an update of the topic's policies does. */
    private static void limitWrites(ManagedCursor cursor, double perSecond) {
        ManagedLedger topic = cursor.getManagedLedger();
        topic.setConfig(topic.getConfig().setThrottleMarkDelete(perSecond));
    }

    @Test
    void aReloadDoesNotRepeatACommitThatASeekHasUndone() throws Exception {
        onStock(owner, false);
        Transaction held = onStock(refused, false);
        loadBoth();
        TransactionClient.commit(held);

        broker.broker().getAdminClient().topics().resetCursor(refused.topic(), refused.name(), MessageId.earliest);
        broker.unload(refused.topic());

        assertThat(delivered(refused)).containsExactly(0, 1, 2);
    }

    @Test
    void anAbortThatOnlyThePreviousLoadHasAnsweredReleasesTheMessage() throws Exception {
        onStock(owner, false);
        TxnID held = onStock(refused, false).getTxnID();
        loadBoth();
        Coordinators coordinators = Coordinators.of(broker.broker());
        coordinators.update(held, TxnStatus.OPEN, TxnStatus.ABORTING);
        subscription()
                .endTxn(held.getMostSigBits(), held.getLeastSigBits(), TxnAction.ABORT_VALUE, -1)
                .get();
        broker.unload(refused.topic());
        assertThat(delivered(refused)).containsExactly(0, 2);

        coordinators.update(held, TxnStatus.ABORTING, TxnStatus.ABORTED);

        Pause.until(() -> subscription().getTransactionPendingAckStats(false).ongoingTxnSize == 0);
        assertThat(delivered(refused)).containsExactlyInAnyOrder(0, 1, 2);
    }

    @Test
    void aCommitFollowsTheOwnersTrimOfItsRecords() throws Exception {
        Transaction held = onStock(refused, false);
        Transaction ofOwner = onStock(owner, false);
        loadBoth();
        ManagedCursor log = broker.cursorOfLog(owner.topic());
        Position lastOfStock = log.getManagedLedger().getLastConfirmedEntry();
        TransactionClient.commit(ofOwner);
        broker.subscription(owner.topic()).getCursor().setThrottleMarkDelete(0);
        broker.broker().getAdminClient().topics().skipAllMessages(owner.topic(), owner.name());
        Pause.until(() -> {
            TransactionClient.commit(owner.acknowledge(client.begin()));
            return log.getMarkDeletedPosition().compareTo(lastOfStock) >= 0;
        });

        assertThat(delivered(refused)).containsExactly(0, 2);
        TransactionClient.commit(held);

        broker.unload(refused.topic());
        assertThat(delivered(refused)).containsExactly(0, 2);
    }

    @Test
    void aDamagedLogConfirmsNoCommitAndBlocksNoConsumer() throws Exception {
        Transaction held = onStock(refused, false);
        onStock(owner, false);
        owner.subscribe().close();
        broker.broker()
                .getBookKeeperClient()
                .deleteLedger(broker.ledgersOfLog(owner.topic()).get(0));

        assertThat(delivered(refused)).contains(0, 2);

        assertThatThrownBy(() -> commitInRefused(held)).hasMessageContaining("not read to its end");
        TransactionClient.abort(held);
    }

    @Test
    void aBrokerThatSkipsLostDataConfirmsACommitAfterTheGap() throws Exception {
        TransactionClient.abort(onStock(owner, false));
        Transaction held = onStock(refused, false);
        owner.subscribe().close();
        broker.broker()
                .getBookKeeperClient()
                .deleteLedger(broker.ledgersOfLog(owner.topic()).get(0));

        broker.broker().getConfiguration().setAutoSkipNonRecoverableData(true);
        try {
            assertThat(delivered(refused)).containsExactly(0, 2);
        } finally {
            broker.broker().getConfiguration().setAutoSkipNonRecoverableData(false);
        }

        commitInRefused(held);

        // Pulsar's store has closed the owner's log, so the plug-in would reload this topic during a later test.
        // If that has swapped in Pulsar's store, it spins at the lost ledger.
        broker.unload(owner.topic());
    }

    @Test
    void anObjectThatTieredStorageDeniesForAWhileIsReadLater() throws Exception {
        MemoryOffloader storage =
                new MemoryOffloader().with(settings -> settings.setManagedLedgerOffloadDeletionLagInMillis(0L));
        LedgerOffloader before = broker.broker().getDefaultOffloader();
        Interception.setField(PulsarService.class, "defaultOffloader", broker.broker(), storage);
        try {
            Transaction held = onStock(refused, false);
            onStock(owner, false);
            owner.subscribe().close();
            ManagedLedger log = broker.cursorOfLog(owner.topic()).getManagedLedger();
            log.getConfig().setLedgerOffloader(storage);
            new OffloadedTopics(broker).offload(log);
            storage.failToOpen(new FileNotFoundException("404 from a gateway"));

            CompletableFuture<?> loaded = CompletableFuture.runAsync(
                    () -> Failable.run(() -> refused.subscribe().close()));
            Pause.until(() -> storage.opens() > 3 || loaded.isDone());
            storage.failToOpen(null);
            loaded.get();

            commitInRefused(held);
            broker.unload(refused.topic());
            assertThat(delivered(refused)).containsExactly(0, 2);
        } finally {
            Interception.setField(PulsarService.class, "defaultOffloader", broker.broker(), before);
        }
    }

    /** Fails where a coordinator would repeat its request. */
    private void commitInRefused(Transaction transaction) throws Exception {
        TxnID id = transaction.getTxnID();
        subscription()
                .endTxn(id.getMostSigBits(), id.getLeastSigBits(), TxnAction.COMMIT_VALUE, -1)
                .get();
    }

    private static Transaction onStock(Namesake subscription, boolean isCumulative) throws Exception {
        return onStock(subscription, client.begin(), isCumulative);
    }

    /** Sends 0, 1 and 2, acknowledges 1, and unloads the topic. */
    private static Transaction onStock(Namesake subscription, Transaction transaction, boolean isCumulative)
            throws Exception {
        return broker.withStockStores(() -> {
            try (Consumer<Integer> consumer = exclusive(subscription)) {
                client.produce(subscription.topic(), 3);
                Message<Integer> second = TransactionClient.receive(consumer, 3).get(1);
                (isCumulative
                                ? consumer.acknowledgeCumulativeAsync(second.getMessageId(), transaction)
                                : consumer.acknowledgeAsync(second.getMessageId(), transaction))
                        .get();
            }
            broker.unload(subscription.topic());
            return transaction;
        });
    }

    /** Like {@link #onStock}, with the three messages in one batch. */
    private static TxnID partOnStock(String topic) throws Exception {
        Transaction transaction = client.begin();
        return broker.withStockStores(() -> {
            try (Consumer<Integer> consumer = client.subscribeToBatches(topic)) {
                client.produceBatches(topic, 3, 3);
                TransactionClient.ack(
                        consumer,
                        transaction,
                        TransactionClient.receive(consumer, 3).subList(1, 2));
            }
            broker.unload(topic);
            return transaction.getTxnID();
        });
    }

    private static Consumer<Integer> exclusive(Namesake subscription) throws Exception {
        return client.subscribe(subscription.topic(), subscription.name(), SubscriptionType.Exclusive);
    }

    private static MessageId idOf(Namesake subscription, int number) throws Exception {
        return broker.broker()
                .getAdminClient()
                .topics()
                .examineMessage(subscription.topic(), "earliest", number)
                .getMessageId();
    }

    private void loadBoth() throws Exception {
        owner.subscribe().close();
        refused.subscribe().close();
    }

    private PersistentSubscription subscription() {
        return broker.loaded(refused.topic()).getSubscription(refused.name());
    }

    /** Which of 0, 1 and 2 a new consumer receives. */
    private List<Integer> delivered(Namesake subscription) throws Exception {
        try (Consumer<Integer> consumer = exclusive(subscription)) {
            client.produce(subscription.topic(), ++sentinel, 1);
            return client.deliveredBefore(consumer, sentinel).stream()
                    .filter(value -> value < 3)
                    .toList();
        }
    }
}
