package io.ackrecovery.lines.subscriptions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedBroker;
import io.ackrecovery.it.support.SharedBroker.Own;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SubscriptionRequests;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.Conflicts;
import io.ackrecovery.lines.fixtures.Release;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.AsyncCallbacks.MarkDeleteCallback;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.transaction.common.exception.TransactionConflictException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Commits cumulative acknowledgements that do not move the mark-delete position of the subscription. */
@ExtendWith({SharedBroker.class, SharedCluster.class})
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("version")
class CumulativeCommitIT {

    private static final String REFUSED = "already mark-deleted position";

    @Test
    void messagesThatAnOperatorHasSkipped(RunningBroker ours, @Own String topic) throws Exception {
        try (Consumer<Integer> consumer = ours.client().subscribe(topic, SubscriptionType.Failover)) {
            commitAfterSkip(ours, consumer);

            ours.client().produce(topic, 2);
            TransactionClient.commit(acknowledge(
                    ours, consumer, TransactionClient.receive(consumer, 2).get(0)));
            ours.unload(topic);
            assertThat(ours.client().deliveredBeforeNext(consumer)).containsExactly(1);
        }
    }

    @Test
    void aPartOfTheFirstBatchInANewLedger(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/first-batch";
        try (RunningBroker ours = cluster.run(BrokerCluster.OURS, BrokerCluster::keepMessages)) {
            TransactionClient.commit(acknowledgePartOfFirstBatch(ours, topic));

            ours.unload(topic);
            try (Consumer<Integer> consumer = ours.client().subscribeToBatches(topic, SubscriptionType.Failover)) {
                assertThat(ours.client().deliveredBeforeNext(consumer)).containsExactly(4, 5, 6, 7, 8, 9);
            }
        }
    }

    /** The coordinator repeats the commit after three seconds, but a slow bookie needs longer to store the mark-delete position. */
    @Test
    void aRepeatedCommitDoesNotEndTheNextTransaction(RunningBroker ours, @Own String topic) throws Exception {
        TxnID first = new TxnID(0, 1_000_000);
        TxnID next = new TxnID(0, 1_000_001);
        try (Consumer<Integer> consumer = ours.client().subscribe(topic, SubscriptionType.Failover)) {
            ours.client().produce(topic, 10);
            List<Message<Integer>> messages = TransactionClient.receive(consumer, 10);
            PersistentSubscription subscription = ours.subscription(topic);
            ManagedCursor cursor = subscription.getCursor();
            Queue<Runnable> stored = new ConcurrentLinkedQueue<>();
            Interception.wrapField(PersistentSubscription.class, "cursor", subscription, holdMarkDeletes(stored));

            SubscriptionRequests.acknowledge(subscription, first, messages.get(3))
                    .get(15, TimeUnit.SECONDS);
            CompletableFuture<Void> commit = SubscriptionRequests.end(subscription, first, TxnAction.COMMIT);
            Pause.until(() -> stored.size() == 1);
            CompletableFuture<Void> repeated = SubscriptionRequests.end(subscription, first, TxnAction.COMMIT);
            Pause.until(() -> repeated.isDone() || stored.size() == 2);
            CompletableFuture<Void> acknowledged =
                    SubscriptionRequests.acknowledge(subscription, next, messages.get(7));
            awaitIdleHandle(subscription);
            stored.remove().run();
            commit.get(15, TimeUnit.SECONDS);
            acknowledged.get(15, TimeUnit.SECONDS);
            stored.forEach(Runnable::run);
            Interception.setField(PersistentSubscription.class, "cursor", subscription, cursor);
            SubscriptionRequests.end(subscription, first, TxnAction.COMMIT).get(15, TimeUnit.SECONDS);
            SubscriptionRequests.end(subscription, next, TxnAction.COMMIT).get(15, TimeUnit.SECONDS);

            ours.unload(topic);
            assertThat(ours.client().deliveredBeforeNext(consumer)).containsExactly(8, 9);
        }
    }

    /** Waits until the handle has taken each request so far, and has got the answer to each write of its log. */
    private static void awaitIdleHandle(PersistentSubscription subscription) throws Exception {
        PendingAckHandleImpl handle = (PendingAckHandleImpl) subscription.getPendingAckHandle();
        CompletableFuture.runAsync(() -> {}, handle.getInternalPinnedExecutor()).get(15, TimeUnit.SECONDS);
        ManagedLedgerImpl log =
                (ManagedLedgerImpl) handle.getStoreManageLedger().get(15, TimeUnit.SECONDS);
        // The log starts a write and runs its callback on this thread.
        Pause.until(() -> CompletableFuture.supplyAsync(log::getPendingAddEntriesCount, log.getExecutor())
                        .get()
                == 0);
    }

    /** Adds the callbacks of all changes of the mark-delete position to a queue instead of running them. */
    private static Interception.Around holdMarkDeletes(Queue<Runnable> held) {
        return (cursor, method, arguments) -> {
            if (method.getName().equals("asyncMarkDelete")) {
                MarkDeleteCallback callback = (MarkDeleteCallback) arguments[arguments.length - 2];
                arguments[arguments.length - 2] = new MarkDeleteCallback() {
                    @Override
                    public void markDeleteComplete(Object context) {
                        held.add(() -> callback.markDeleteComplete(context));
                    }

                    @Override
                    public void markDeleteFailed(ManagedLedgerException failure, Object context) {
                        held.add(() -> callback.markDeleteFailed(failure, context));
                    }
                };
            }
            return Interception.proceed(cursor, method, arguments);
        };
    }

    /** The cursor has passed the accepted acknowledgement, but not the one that a stock broker has refused and logged. */
    @Test
    void aTransactionThatAcknowledgesLessAfterARefusal(BrokerCluster cluster) throws Exception {
        try (RunningBroker ours = cluster.run(BrokerCluster.OURS, BrokerCluster::keepMessages)) {
            DirectSubscription orders = ours.withStockStores(() -> {
                DirectSubscription stock = new DirectSubscription(ours, "less-after-refusal", 6, 1);
                TxnID holder = stock.begin();
                TxnID second = stock.begin();
                DirectSubscription.await(stock.requestUpTo(holder, 2));
                assertThatThrownBy(() -> DirectSubscription.await(stock.requestUpTo(second, 4)))
                        .hasCauseInstanceOf(TransactionConflictException.class);
                stock.abort(holder);
                DirectSubscription.await(stock.requestUpTo(second, 1));
                stock.commit(second);
                return stock;
            });

            orders.reload();

            assertThat(orders.delivered()).containsExactly(2, 3, 4, 5);
        }
    }

    /** A log of a stock broker can contain such an acknowledgement. */
    @Test
    void anAcknowledgementAfterTheEndOfItsTransaction(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/ended";
        try (RunningBroker ours = cluster.run(BrokerCluster.OURS, CumulativeCommitIT::checkConflictsOften);
                Consumer<Integer> consumer = ours.client().subscribe(topic, SubscriptionType.Failover)) {
            ours.client().produce(topic, 1);
            Message<Integer> message = consumer.receive(15, TimeUnit.SECONDS);
            Transaction older = ours.client().begin();
            Transaction ended = ours.client().begin();
            ended.abort().get(15, TimeUnit.SECONDS);
            PersistentSubscription subscription = ours.subscription(topic);
            SubscriptionRequests.acknowledge(subscription, ended.getTxnID(), message)
                    .get(15, TimeUnit.SECONDS);

            Pause.until(() -> acknowledgesInNewTransaction(ours, consumer, message));
            TransactionClient.abort(older);
        }
    }

    /** Also if one of its topics is not loaded. */
    @Test
    void anOpenTransactionKeepsItsAcknowledgement(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/open";
        String unloaded = "persistent://public/default/open-unloaded";
        try (RunningBroker ours = cluster.run(BrokerCluster.OURS, CumulativeCommitIT::checkConflictsOften);
                Consumer<Integer> consumer = ours.client().subscribe(topic, SubscriptionType.Failover)) {
            ours.client().produce(topic, 2);
            List<Message<Integer>> messages = TransactionClient.receive(consumer, 2);
            Transaction ended = ours.client().begin();
            TransactionClient.abort(ended);
            Transaction open = acknowledge(ours, consumer, messages.get(0));
            ours.client().produce(unloaded, open, 0, 1);
            ours.unload(unloaded);

            Conflicts.repeatUntilChecked(
                    ours,
                    "open",
                    ended.getTxnID(),
                    () -> acknowledgesInNewTransaction(ours, consumer, messages.get(1)));
            TransactionClient.commit(open);
            ours.unload(topic);
            assertThat(ours.client().deliveredBeforeNext(consumer)).containsExactly(1);
        }
    }

    private static void checkConflictsOften(ServiceConfiguration conf) {
        conf.getProperties().setProperty("ackRecoveryBrokerConflictCheckInterval", "100ms");
    }

    private static boolean acknowledgesInNewTransaction(
            RunningBroker broker, Consumer<Integer> consumer, Message<Integer> upTo) throws Exception {
        Transaction transaction = broker.client().begin();
        try {
            consumer.acknowledgeCumulativeAsync(upTo.getMessageId(), transaction)
                    .get(15, TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException refused) {
            transaction.abort().get(15, TimeUnit.SECONDS);
            return false;
        }
    }

    /** The control for the tests of passed positions. Has its own cluster, because a stock broker can hang at the logs of other tests. */
    @Test
    @Tag("control")
    void aStockBrokerRefusesBoth() throws Exception {
        assumeTrue(Release.failsACommitThatTheCursorRefuses());
        String skipped = "persistent://public/default/skipped-stock";
        String firstBatch = "persistent://public/default/first-batch-stock";
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker stock = cluster.run(BrokerCluster.STOCK, BrokerCluster::keepMessages);
                Consumer<Integer> consumer = stock.client().subscribe(skipped, SubscriptionType.Failover)) {
            assertThatThrownBy(() -> commitAfterSkip(stock, consumer)).hasMessageContaining(REFUSED);
            Transaction refused = acknowledgePartOfFirstBatch(stock, firstBatch);
            if (Release.marksAPartOfALedgersFirstBatch()) {
                TransactionClient.commit(refused);
            } else {
                assertThatThrownBy(() -> TransactionClient.commit(refused)).hasMessageContaining(REFUSED);
            }
        }
    }

    private static void commitAfterSkip(RunningBroker broker, Consumer<Integer> consumer) throws Exception {
        broker.client().produce(consumer.getTopic(), 10);
        Transaction transaction = acknowledge(
                broker, consumer, TransactionClient.receive(consumer, 10).get(3));
        broker.subscription(consumer.getTopic()).clearBacklog().get(15, TimeUnit.SECONDS);
        TransactionClient.commit(transaction);
    }

    /** The mark-delete position is before the first entry of the new ledger, and so after the last entry of the old one. */
    private static Transaction acknowledgePartOfFirstBatch(RunningBroker broker, String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic, SubscriptionType.Failover)) {
            broker.client().produce(topic, 1);
            // An unload can lose an acknowledgement outside a transaction.
            TransactionClient.commit(acknowledge(broker, consumer, consumer.receive(15, TimeUnit.SECONDS)));
        }
        broker.unload(topic);
        try (Consumer<Integer> consumer = broker.client().subscribeToBatches(topic, SubscriptionType.Failover)) {
            broker.client().produceBatches(topic, 10, 10);
            return acknowledge(
                    broker, consumer, TransactionClient.receive(consumer, 4).get(3));
        }
    }

    private static Transaction acknowledge(RunningBroker broker, Consumer<Integer> consumer, Message<Integer> upTo)
            throws Exception {
        Transaction transaction = broker.client().begin();
        consumer.acknowledgeCumulativeAsync(upTo.getMessageId(), transaction).get(15, TimeUnit.SECONDS);
        return transaction;
    }
}
