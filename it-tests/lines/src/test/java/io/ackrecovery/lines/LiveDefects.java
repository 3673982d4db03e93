package io.ackrecovery.lines;

import static io.ackrecovery.it.support.DirectSubscription.await;
import static io.ackrecovery.it.support.SubscriptionRequests.end;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.AbortLocks;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.HeldAppends;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.TransactionMetadataStoreService;
import org.apache.pulsar.broker.transaction.buffer.TransactionBuffer;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.common.util.FutureUtil;
import org.apache.pulsar.transaction.common.exception.TransactionConflictException;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** One scenario for each guard, which says whether a broker has the defect. Blocking. */
record LiveDefects(RunningBroker broker, String prefix) {

    /** The interval of the two guards that act later. */
    private static final Duration INTERVAL = Duration.ofMillis(100);

    static void configure(ServiceConfiguration conf) {
        conf.getProperties().setProperty("ackRecoveryBrokerConflictCheckInterval", INTERVAL.toMillis() + "ms");
        conf.getProperties().setProperty("ackRecoverySupervisorHousekeepingInterval", INTERVAL.toMillis() + "ms");
    }

    /** Waits for a correction only as long as makes sense for what the caller expects. */
    boolean has(String guard, boolean expected) throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, prefix + guard, 5, 1);
        Duration patience = expected ? INTERVAL.multipliedBy(10) : Pause.TIMEOUT;
        return switch (guard) {
            case "abort-deadlock" ->
                AbortLocks.of(broker, prefix + "locks", false).contains("PendingAckHandleImpl");
            case "repeated-end" -> repeatedAbortThrows(orders);
            case "late-ack" -> holdsALateAck(orders);
            case "ended-holder" -> keepsAnEndedHolder(orders, patience);
            case "logged-refusal" -> logsARefusal(orders);
            case "commit-behind-cursor" -> failsACommitBehindTheCursor(orders);
            case "ignored-abort" -> confirmsAnAbortWhileClosed(orders.topic());
            case "late-message" -> reopensForALateMessage(orders.topic(), patience);
            case "skipped-topic" -> confirmsASkippedCommit(orders.topic());
            case "given-up-end" -> leavesACommitUnfinished(patience);
            default -> throw new AssertionError("no scenario shows the defect " + guard);
        };
    }

    private boolean repeatedAbortThrows(DirectSubscription orders) throws Exception {
        TxnID transaction = orders.begin();
        await(orders.requestUpTo(transaction, 1));
        HeldAppends held = new HeldAppends(broker, orders.topic());
        end(orders.subscription(), transaction, TxnAction.ABORT);
        CompletableFuture<Void> repeated = end(orders.subscription(), transaction, TxnAction.ABORT);
        held.releaseAfterRequests();
        return failure(repeated) instanceof NullPointerException;
    }

    private static boolean holdsALateAck(DirectSubscription orders) throws Exception {
        TxnID transaction = orders.acknowledgeEach(1, 2);
        orders.abort(transaction);
        await(orders.request(transaction, 0, 1));
        orders.reload();
        return !orders.delivered().contains(0);
    }

    private boolean keepsAnEndedHolder(DirectSubscription orders, Duration patience) throws Exception {
        Transaction ended = broker.client().begin();
        TransactionClient.abort(ended);
        await(orders.requestUpTo(ended.getTxnID(), 1));
        return !happens(patience, () -> failure(orders.requestUpTo(orders.begin(), 2)) == null);
    }

    private boolean logsARefusal(DirectSubscription orders) throws Exception {
        await(orders.requestUpTo(orders.begin(), 1));
        assertThat(failure(orders.requestUpTo(orders.begin(), 2))).isInstanceOf(TransactionConflictException.class);
        return broker.cursorOfLog(orders.topic()).getManagedLedger().getNumberOfEntries() == 2;
    }

    private static boolean failsACommitBehindTheCursor(DirectSubscription orders) throws Exception {
        TxnID transaction = orders.begin();
        await(orders.requestUpTo(transaction, 1));
        await(orders.subscription().clearBacklog());
        return failure(end(orders.subscription(), transaction, TxnAction.COMMIT)) != null;
    }

    private boolean confirmsAnAbortWhileClosed(String topic) throws Exception {
        Transaction transaction = broker.client().begin();
        broker.client().produce(topic, transaction, 0, 1);
        TransactionBuffer buffer = broker.loaded(topic).getTransactionBuffer();
        await(buffer.closeAsync());
        return failure(buffer.abortTxn(transaction.getTxnID(), 0)) == null;
    }

    private boolean reopensForALateMessage(String topic, Duration patience) throws Exception {
        Transaction transaction = broker.client().begin();
        TransactionBuffer buffer = broker.loaded(topic).getTransactionBuffer();
        await(buffer.abortTxn(transaction.getTxnID(), 0));
        broker.client().produce(topic, transaction, 0, 1);
        return !happens(patience, () -> buffer.getOngoingTxnCount() == 0);
    }

    /** Takes the steps of a commit one by one: the broker itself would retry the last. */
    private boolean confirmsASkippedCommit(String topic) throws Exception {
        Transaction transaction = broker.client().begin();
        TxnID id = transaction.getTxnID();
        broker.client().produce(topic, transaction, 0, 1);
        broker.setBundleActive(topic, false);
        try {
            Coordinators.of(broker.broker()).update(id, TxnStatus.OPEN, TxnStatus.COMMITTING);
            await(broker.broker()
                    .getTransactionBufferClient()
                    .commitTxnOnTopic(topic, id.getMostSigBits(), id.getLeastSigBits(), 0));
            failure(broker.broker()
                    .getTransactionMetadataStoreService()
                    .updateTxnStatus(id, TxnStatus.COMMITTED, TxnStatus.COMMITTING, false));
            return hasEnded(id) && broker.loaded(topic).getTransactionBuffer().getOngoingTxnCount() == 1;
        } finally {
            broker.setBundleActive(topic, true);
        }
    }

    /** The topic fails once, as if it had needed too long to load. */
    private boolean leavesACommitUnfinished(Duration patience) throws Exception {
        Transaction transaction = broker.client().begin();
        broker.client().produce("persistent://public/default/" + prefix + "slow", transaction, 0, 1);
        TransactionMetadataStoreService coordinators = broker.broker().getTransactionMetadataStoreService();
        AtomicBoolean hasFailed = new AtomicBoolean();
        Interception.wrapField(
                TransactionMetadataStoreService.class,
                "tbClient",
                coordinators,
                (real, method, arguments) -> method.getName().equals("commitTxnOnTopic")
                                && arguments[2].equals(transaction.getTxnID().getLeastSigBits())
                                && !hasFailed.getAndSet(true)
                        ? CompletableFuture.failedFuture(
                                new PulsarClientException("Failed to load topic within timeout"))
                        : Interception.proceed(real, method, arguments));
        failure(coordinators.endTransaction(transaction.getTxnID(), TxnAction.COMMIT_VALUE, false));
        return !happens(patience, () -> hasEnded(transaction.getTxnID()));
    }

    private boolean hasEnded(TxnID transaction) {
        return !Coordinators.of(broker.broker())
                .unfinished(transaction.getMostSigBits())
                .contains(transaction.getLeastSigBits());
    }

    private static boolean happens(Duration patience, Callable<Boolean> condition) {
        try {
            Awaitility.await().pollInSameThread().atMost(patience).until(condition);
            return true;
        } catch (ConditionTimeoutException never) {
            return false;
        }
    }

    /** Null if there is none. */
    private static Throwable failure(CompletableFuture<?> request) throws Exception {
        return FutureUtil.unwrapCompletionException(
                request.handle((result, failure) -> failure).get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    }
}
