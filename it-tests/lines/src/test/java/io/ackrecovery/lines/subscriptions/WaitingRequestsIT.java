package io.ackrecovery.lines.subscriptions;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedBroker;
import io.ackrecovery.it.support.SharedBroker.Own;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** A commit or abort waits in a subscription that loads its log, and the load fails. The request must not be reported as done. */
@ExtendWith(SharedBroker.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class WaitingRequestsIT {

    private static final int ALWAYS = Integer.MAX_VALUE;

    @Test
    void anAbortSurvivesAnUnloadWhileTheLogCannotBeOpened(RunningBroker broker, @Own String topic) throws Exception {
        Transaction transaction = acknowledgeFirstOfTwo(broker, topic);
        broker.unload(topic);
        broker.tap().failCreations(SubscriptionLogs.name(topic), ALWAYS);

        CompletableFuture<Void> abort = transaction.abort();
        awaitWaitingRequest(broker, topic);
        broker.unload(topic);
        broker.tap().failCreations(SubscriptionLogs.name(topic), 0);

        assertThat(abort).succeedsWithin(Pause.TIMEOUT);
        assertDelivered(broker, topic, 0, 1);
    }

    @Test
    void anAbortSurvivesAnUnloadWhileTheLogCannotBeRead(RunningBroker broker, @Own String topic) throws Exception {
        Transaction transaction = acknowledgeFirstOfTwo(broker, topic);
        long ledger = unloadAndFailReads(broker, topic);

        CompletableFuture<Void> abort = transaction.abort();
        unloadDuringReplay(broker, topic, ledger);

        assertThat(abort).succeedsWithin(Pause.TIMEOUT);
        assertDelivered(broker, topic, 0, 1);
    }

    /** Before the replay, the subscription would write the commit as one of individual acknowledgements. */
    @Test
    void aCumulativeCommitSurvivesAnUnloadWhileTheLogCannotBeRead(RunningBroker broker, @Own String topic)
            throws Exception {
        Transaction transaction = broker.client().begin();
        try (Consumer<Integer> consumer = broker.client().subscribe(topic, SubscriptionType.Failover)) {
            broker.client().produce(topic, 2);
            consumer.acknowledgeCumulativeAsync(
                            TransactionClient.receive(consumer, 1).get(0).getMessageId(), transaction)
                    .get(15, TimeUnit.SECONDS);
        }
        long ledger = unloadAndFailReads(broker, topic);
        CompletableFuture<Void> answered = new CompletableFuture<>();
        keepLogOpenUntil(answered, broker, topic);

        end(broker, topic, transaction, TxnAction.COMMIT).whenComplete((none, failure) -> answered.complete(null));
        unloadDuringReplay(broker, topic, ledger);

        TransactionClient.commit(transaction);
        assertDelivered(broker, topic, 1);
    }

    /** Coordinators repeat a request that fails in this way, so the transaction ends once an operator has accepted the loss. */
    @Test
    void anAbortIsRefusedIfTheRecoveryStops(RunningBroker broker, @Own String topic) throws Exception {
        Transaction transaction = acknowledgeFirstOfTwo(broker, topic);
        long ledger = broker.ledgersOfLog(topic).get(0);
        broker.unload(topic);
        broker.tap().failCreations(SubscriptionLogs.name(topic), ALWAYS);

        CompletableFuture<Void> abort = end(broker, topic, transaction, TxnAction.ABORT);
        awaitWaitingRequest(broker, topic);
        broker.broker().getBookKeeperClient().deleteLedger(ledger);

        assertThat(abort)
                .failsWithin(Pause.TIMEOUT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(ServiceUnitNotReadyException.class)
                .withMessageContaining("ledger " + ledger);
    }

    private static Transaction acknowledgeFirstOfTwo(RunningBroker broker, String topic) throws Exception {
        Transaction transaction = broker.client().begin();
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, 2);
            TransactionClient.ack(consumer, transaction, 1);
        }
        return transaction;
    }

    /** Returns the only ledger of the log. */
    private static long unloadAndFailReads(RunningBroker broker, String topic) throws Exception {
        long ledger = broker.ledgersOfLog(topic).get(0);
        broker.unload(topic);
        broker.tap().failReads(ledger, ALWAYS);
        return ledger;
    }

    /** Delays the close of the log's cursor, which precedes that of the log. */
    private static void keepLogOpenUntil(CompletableFuture<Void> released, RunningBroker broker, String topic)
            throws ReflectiveOperationException {
        Interception.wrapField(
                ManagedLedgerFactoryImpl.class,
                "store",
                broker.broker().getDefaultManagedLedgerFactory(),
                (store, method, arguments) -> {
                    if (method.getName().equals("asyncUpdateCursorInfo")
                            && arguments[0].equals(SubscriptionLogs.name(topic))) {
                        released.get(15, TimeUnit.SECONDS);
                    }
                    return Interception.proceed(store, method, arguments);
                });
    }

    /** Makes the request of a coordinator, once. */
    private static CompletableFuture<Void> end(
            RunningBroker broker, String topic, Transaction transaction, TxnAction action) throws Exception {
        load(broker, topic);
        TxnID id = transaction.getTxnID();
        return broker.subscription(topic).endTxn(id.getMostSigBits(), id.getLeastSigBits(), action.getValue(), -1);
    }

    private static void unloadDuringReplay(RunningBroker broker, String topic, long ledger) throws Exception {
        awaitWaitingRequest(broker, topic);
        Pause.until(broker.subscription(topic)::checkIfPendingAckStoreInit);
        broker.unload(topic);
        broker.tap().failReads(ledger, 0);
    }

    private static void awaitWaitingRequest(RunningBroker broker, String topic) throws Exception {
        load(broker, topic);
        Queue<?> waiting = (Queue<?>) Interception.field(
                PendingAckHandleImpl.class,
                "acceptQueue",
                broker.subscription(topic).getPendingAckHandle());
        Pause.until(() -> !waiting.isEmpty());
    }

    private static void load(RunningBroker broker, String topic) throws Exception {
        broker.broker().getBrokerService().getTopicIfExists(topic).get(15, TimeUnit.SECONDS);
    }

    private static void assertDelivered(RunningBroker broker, String topic, Integer... expected) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            assertThat(broker.client().deliveredBeforeNext(consumer)).containsExactlyInAnyOrder(expected);
        }
    }
}
