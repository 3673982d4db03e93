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
import io.ackrecovery.it.support.SubscriptionRequests;
import io.ackrecovery.it.support.TransactionClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.TransactionMetadataStoreService;
import org.apache.pulsar.broker.transaction.buffer.TransactionBuffer;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.common.util.FutureUtil;
import org.apache.pulsar.transaction.common.exception.TransactionConflictException;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** One scenario for each guard, in which the messages of a consumer show whether a broker has the defect. Blocking. */
record LiveDefects(RunningBroker broker, String prefix) {

    /** The interval of the two guards that act later. */
    private static final Duration INTERVAL = Duration.ofMillis(100);

    static void configure(ServiceConfiguration conf) {
        conf.getProperties().setProperty("ackRecoveryBrokerConflictCheckInterval", INTERVAL.toMillis() + "ms");
        conf.getProperties().setProperty("ackRecoverySupervisorHousekeepingInterval", INTERVAL.toMillis() + "ms");
    }

    /** Waits for a correction only as long as makes sense for what the caller expects. */
    boolean has(String guard, boolean expected) throws Exception {
        if (guard.equals("abort-deadlock")) {
            return canDeadlock();
        }
        DirectSubscription orders = new DirectSubscription(broker, prefix + guard, 5, 1);
        Duration patience = expected ? INTERVAL.multipliedBy(10) : Pause.TIMEOUT;
        List<Integer> right = switch (guard) {
            case "repeated-end" -> repeatACommit(orders);
            case "late-ack" -> acknowledgeLate(orders, expected);
            case "ended-holder" -> followAnEndedHolder(orders, patience);
            case "logged-refusal" -> replayARefusal(orders);
            case "commit-behind-cursor" -> commitBehindTheCursor(orders);
            case "ignored-abort" -> abortWhileClosed(orders);
            case "late-message" -> sendLate(orders.topic());
            case "skipped-topic" -> commitDuringAnUnload(orders.topic());
            case "given-up-end" -> failACommitOnce(orders.topic());
            default -> throw new AssertionError("no scenario shows the defect " + guard);
        };
        return !delivers(orders.topic(), right, patience);
    }

    /** A real deadlock would outlast the broker, so this looks at the order of the locks. */
    private boolean canDeadlock() throws Exception {
        String name = prefix + "locks";
        List<String> locked = AbortLocks.of(broker, name, false);
        try (Consumer<Integer> consumer = broker.client().subscribe("persistent://public/default/" + name)) {
            assertThat(TransactionClient.receive(consumer, 1))
                    .map(Message::getValue)
                    .containsExactly(0);
        }
        return locked.contains("PendingAckHandleImpl");
    }

    // Each scenario starts with the messages 0 to 4, and returns those that the next consumer must get.

    /** Each write is so slow that the handle has finished the request before it. */
    private List<Integer> repeatACommit(DirectSubscription orders) throws Exception {
        TxnID first = orders.begin();
        TxnID next = orders.begin();
        await(orders.requestUpTo(first, 1));
        CompletableFuture<Void> committed = new CompletableFuture<>();
        CompletableFuture<Void> acknowledged = new CompletableFuture<>();
        HeldAppends held = new HeldAppends(broker, orders.topic());
        AtomicInteger appends = new AtomicInteger();
        SubscriptionRequests.interceptStore(orders.subscription(), (store, method, arguments) -> {
            Object answer = Interception.proceed(store, method, arguments);
            return switch (method.getName().startsWith("append") ? appends.incrementAndGet() : 0) {
                case 2 -> ((CompletableFuture<?>) answer).thenCompose(written -> committed);
                case 3 -> ((CompletableFuture<?>) answer).thenCompose(written -> acknowledged);
                default -> answer;
            };
        });

        CompletableFuture<Void> commit = end(orders.subscription(), first, TxnAction.COMMIT);
        CompletableFuture<Void> ack = orders.requestUpTo(next, 3);
        CompletableFuture<Void> repeated = end(orders.subscription(), first, TxnAction.COMMIT);
        held.releaseAfterRequests();
        await(commit);
        committed.complete(null);
        await(ack);
        acknowledged.complete(null);
        failure(repeated);
        Pause.until(() -> failure(end(orders.subscription(), next, TxnAction.ABORT)) == null);
        return List.of(2, 3, 4);
    }

    /** Checks the successor of a failover consumer itself, before the log is replayed. */
    private List<Integer> acknowledgeLate(DirectSubscription orders, boolean isHeld) throws Exception {
        List<Integer> all = List.of(0, 1, 2, 3, 4);
        try (Consumer<Integer> consumer = broker.client().subscribe(orders.topic(), SubscriptionType.Failover)) {
            TransactionClient.receive(consumer, all.size());
            TxnID transaction = orders.acknowledgeEach(1, 2);
            orders.abort(transaction);
            await(orders.request(transaction, 0, 1));
        }
        Pause.until(() -> isHeld || orders.subscription().getPositionInPendingAck(orders.entry(0)) == null);
        try (Consumer<Integer> successor = broker.client().subscribe(orders.topic(), SubscriptionType.Failover)) {
            List<Integer> free = isHeld ? all.subList(1, all.size()) : all;
            assertThat(TransactionClient.receive(successor, free.size()))
                    .map(Message::getValue)
                    .isEqualTo(free);
        }
        orders.reload();
        return all;
    }

    private List<Integer> followAnEndedHolder(DirectSubscription orders, Duration patience) throws Exception {
        Transaction ended = broker.client().begin();
        TransactionClient.abort(ended);
        await(orders.requestUpTo(ended.getTxnID(), 1));
        happens(patience, () -> commitsUpTo(orders, 2));
        return List.of(3, 4);
    }

    private static List<Integer> replayARefusal(DirectSubscription orders) throws Exception {
        // Loads the log before the cursor moves, so that no checkpoint repairs the seek.
        orders.commit(orders.begin());
        orders.acknowledgeWithoutTransaction(0, 2);
        assertThat(failure(orders.requestUpTo(orders.begin(), 1))).isInstanceOf(TransactionConflictException.class);
        TxnID holder = orders.begin();
        await(orders.requestUpTo(holder, 3));
        Pause.until(() -> failure(orders.subscription().resetCursor(orders.entry(0))) == null);
        orders.reload();
        orders.commit(holder);
        return List.of(4);
    }

    private static List<Integer> commitBehindTheCursor(DirectSubscription orders) throws Exception {
        TxnID transaction = orders.begin();
        await(orders.requestUpTo(transaction, 1));
        orders.acknowledgeWithoutTransaction(0, 3);
        failure(end(orders.subscription(), transaction, TxnAction.COMMIT));
        commitsUpTo(orders, 3);
        return List.of(4);
    }

    private static boolean commitsUpTo(DirectSubscription orders, int message) throws Exception {
        TxnID transaction = orders.begin();
        boolean isAccepted = failure(orders.requestUpTo(transaction, message)) == null;
        if (isAccepted) {
            orders.commit(transaction);
        }
        return isAccepted;
    }

    /** Like a coordinator, this repeats only an abort that has failed. */
    private List<Integer> abortWhileClosed(DirectSubscription orders) throws Exception {
        Transaction transaction = broker.client().begin();
        broker.client().produce(orders.topic(), transaction, 5, 1);
        broker.client().produce(orders.topic(), 6, 1);
        TransactionBuffer buffer = broker.loaded(orders.topic()).getTransactionBuffer();
        await(buffer.closeAsync());
        boolean hasFailed = failure(buffer.abortTxn(transaction.getTxnID(), 0)) != null;
        orders.reload();
        if (hasFailed) {
            TransactionClient.abort(transaction);
        }
        return List.of(0, 1, 2, 3, 4, 6);
    }

    private List<Integer> sendLate(String topic) throws Exception {
        Transaction transaction = broker.client().begin();
        await(broker.loaded(topic).getTransactionBuffer().abortTxn(transaction.getTxnID(), 0));
        broker.client().produce(topic, transaction, 5, 1);
        broker.client().produce(topic, 6, 1);
        return List.of(0, 1, 2, 3, 4, 6);
    }

    /** Takes the steps of a commit one by one, and like the broker repeats the commit after a failed step. */
    private List<Integer> commitDuringAnUnload(String topic) throws Exception {
        Transaction transaction = broker.client().begin();
        TxnID id = transaction.getTxnID();
        TransactionMetadataStoreService coordinators = broker.broker().getTransactionMetadataStoreService();
        broker.client().produce(topic, transaction, 5, 1);
        broker.setBundleActive(topic, false);
        try {
            Coordinators.of(broker.broker()).update(id, TxnStatus.OPEN, TxnStatus.COMMITTING);
            failure(broker.broker()
                    .getTransactionBufferClient()
                    .commitTxnOnTopic(topic, id.getMostSigBits(), id.getLeastSigBits(), 0)
                    .thenCompose(sent ->
                            coordinators.updateTxnStatus(id, TxnStatus.COMMITTED, TxnStatus.COMMITTING, false)));
        } finally {
            broker.setBundleActive(topic, true);
        }
        if (!hasEnded(id)) {
            failure(coordinators.endTransaction(id, TxnAction.COMMIT_VALUE, false));
        }
        return List.of(0, 1, 2, 3, 4, 5);
    }

    /** The topic fails once, as if it had needed too long to load. */
    private List<Integer> failACommitOnce(String topic) throws Exception {
        Transaction transaction = broker.client().begin();
        broker.client().produce(topic, transaction, 5, 1);
        TransactionMetadataStoreService coordinators = broker.broker().getTransactionMetadataStoreService();
        Coordinators.of(broker.broker())
                .shortenPatience(transaction.getTxnID().getMostSigBits(), INTERVAL.multipliedBy(4));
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
        return List.of(0, 1, 2, 3, 4, 5);
    }

    private boolean delivers(String topic, List<Integer> exactly, Duration patience) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            for (int value : exactly) {
                Message<Integer> next = consumer.receive((int) patience.toMillis(), TimeUnit.MILLISECONDS);
                if (next == null || next.getValue() != value) {
                    return false;
                }
            }
            return broker.client().deliveredBeforeNext(consumer).isEmpty();
        }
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
