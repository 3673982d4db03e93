package io.ackrecovery.lines.subscriptions;

import static io.ackrecovery.it.support.DirectSubscription.await;
import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SharedCluster.ForStock;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.Namesake;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.apache.bookkeeper.mledger.ManagedLedgerException.MetaStoreException;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.bookkeeper.mledger.impl.MetaStore.MetaStoreCallback;
import org.apache.commons.lang3.function.Failable;
import org.apache.pulsar.broker.service.AbstractTopic;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.admin.PulsarAdminException;
import org.apache.pulsar.client.admin.Topics;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The metadata store fails while a subscription is being deleted. Pulsar has closed the subscription's handle by then. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class FailedDeletionIT {
    private static final String TOPICS = "persistent://public/default/failed-deletion-";

    /** The managed ledgers whose metadata cannot be read or removed, with the number of attempts. */
    private static final Map<Object, AtomicInteger> FAILING = new ConcurrentHashMap<>();

    /** The managed ledgers whose metadata or cursors are removed only when the future completes. */
    private static final Map<Object, CompletableFuture<Void>> HELD = new ConcurrentHashMap<>();

    /** By the name of the log. */
    private static final Map<Object, HeldOpen> HELD_OPENS = new ConcurrentHashMap<>();

    /** The managed ledgers whose metadata was to be removed, once for each request. */
    private static final Multiset<Object> REMOVALS = ConcurrentHashMultiset.create();

    private static RunningBroker broker;

    /** The request with which the next open of a log reads its metadata, or creates it. */
    private static final class HeldOpen {
        final CompletableFuture<Void> requested = new CompletableFuture<>();
        final CompletableFuture<Void> released = new CompletableFuture<>();
        final CompletableFuture<Void> answered = new CompletableFuture<>();

        void hold(Object store, Method method, Object[] arguments) {
            int last = arguments.length - 1;
            arguments[last] = Interception.wrap(MetaStoreCallback.class, arguments[last], (callback, call, answer) -> {
                answered.complete(null);
                return Interception.proceed(callback, call, answer);
            });
            Future<?> unused =
                    released.thenRun(() -> Failable.run(() -> Interception.proceed(store, method, arguments)));
            requested.complete(null);
        }
    }

    /** What the subscription's recovery does when the deletion begins. */
    enum Recovery {
        RETRIES_TO_OPEN,
        RETRIES_TO_READ
    }

    @BeforeAll
    static void start(@ForStock BrokerCluster cluster) throws Exception {
        broker = cluster.run(BrokerCluster.OURS);
        Interception.wrapField(
                ManagedLedgerFactoryImpl.class,
                "store",
                broker.broker().getDefaultManagedLedgerFactory(),
                (store, method, arguments) -> {
                    if (method.getName().equals("removeManagedLedger")) {
                        REMOVALS.add(arguments[0]);
                    }
                    boolean mayCreate = method.getName().equals("getManagedLedgerInfo") && arguments[1].equals(true);
                    HeldOpen open = mayCreate ? HELD_OPENS.remove(arguments[0]) : null;
                    if (open != null) {
                        open.hold(store, method, arguments);
                        return null;
                    }
                    if (method.getName().matches("removeManagedLedger|asyncRemoveCursor")
                            && HELD.containsKey(arguments[0])) {
                        HELD.get(arguments[0])
                                .thenRun(() -> Failable.run(() -> Interception.proceed(store, method, arguments)));
                        return null;
                    }
                    boolean canFail = method.getName().matches("getManagedLedgerInfo|asyncRemoveCursor");
                    AtomicInteger attempts = canFail ? FAILING.get(arguments[0]) : null;
                    if (attempts == null) {
                        return Interception.proceed(store, method, arguments);
                    }
                    attempts.incrementAndGet();
                    MetaStoreCallback<?> callback = (MetaStoreCallback<?>) arguments[arguments.length - 1];
                    CompletableFuture.runAsync(
                            () -> callback.operationFailed(new MetaStoreException("connection lost")));
                    return null;
                });
    }

    @AfterAll
    static void stop() throws Exception {
        broker.close();
    }

    @ParameterizedTest(name = "{0}, force: {1}")
    @CsvSource({"RETRIES_TO_OPEN, false", "RETRIES_TO_OPEN, true", "RETRIES_TO_READ, false", "RETRIES_TO_READ, true"})
    void theSubscriptionLoadsWithItsTransactions(Recovery recovery, boolean force) throws Exception {
        String topic = TOPICS + recovery + "-" + force;
        String log = SubscriptionLogs.name(topic);
        Transaction open = acknowledgeFirstOfTwo(topic);
        long ledger = broker.ledgersOfLog(topic).get(0);
        broker.unload(topic);
        if (recovery == Recovery.RETRIES_TO_OPEN) {
            loadUntilOpeningIsRetried(topic);
        } else {
            broker.tap().failReads(ledger, Integer.MAX_VALUE);
            Pause.until(load(topic)::checkIfPendingAckStoreInit);
            FAILING.put(log, new AtomicInteger());
        }
        PersistentTopic loaded = broker.loaded(topic);

        assertThatThrownBy(() -> topics().deleteSubscription(topic, SUBSCRIPTION, force))
                .isInstanceOf(PulsarAdminException.class);
        FAILING.remove(log);
        broker.tap().failReads(ledger, 0);

        try (Consumer<Integer> consumer = broker.client().subscribeAsync(topic).get(30, TimeUnit.SECONDS)) {
            assertThat(broker.client().deliveredBeforeNext(consumer)).containsExactly(1);
        }
        TransactionClient.commit(open);
        assertThat(broker.loaded(topic)).as("the topic's other clients stay").isSameAs(loaded);
    }

    @Test
    void aRepeatedDeletionRemovesTheSubscriptionAndItsLog() throws Exception {
        String topic = TOPICS + "repeated";
        String log = SubscriptionLogs.name(topic);
        acknowledgeFirstOfTwo(topic);
        broker.unload(topic);
        loadUntilOpeningIsRetried(topic);
        PersistentSubscription closed = broker.subscription(topic);
        assertThatThrownBy(() -> topics().deleteSubscription(topic, SUBSCRIPTION))
                .isInstanceOf(PulsarAdminException.class);
        FAILING.remove(log);
        Pause.until(() -> broker.subscription(topic) != closed);

        topics().deleteSubscription(topic, SUBSCRIPTION);

        assertThat(topics().getSubscriptions(topic)).isEmpty();
        assertThat(exists(log)).isFalse();
    }

    @ParameterizedTest(name = "before the cursor is deleted: {0}")
    @ValueSource(booleans = {false, true})
    void aLogThatTheReplacementCreatesAgainIsDeleted(boolean isBeforeCursor) throws Exception {
        String topic = TOPICS + "orphan-" + isBeforeCursor;
        String log = SubscriptionLogs.name(topic);
        HeldOpen open = new HeldOpen();
        CompletableFuture<Void> cursorDeletion = new CompletableFuture<>();
        CompletableFuture<Void> repeated = deleteLogWhileReplacementOpensIt(topic, open, cursorDeletion);
        PersistentSubscription replacement = broker.subscription(topic);

        if (isBeforeCursor) {
            open.released.complete(null);
            Pause.until(((PendingAckHandleImpl) replacement.getPendingAckHandle())::checkIfReady);
        }
        cursorDeletion.complete(null);
        await(repeated);
        Pause.until(((PendingAckHandleImpl) replacement.getPendingAckHandle())::checkIfClose);
        open.released.complete(null);
        await(open.answered);

        Pause.until(() -> !exists(log));
        assertThat(topics().getSubscriptions(topic)).isEmpty();
    }

    @ParameterizedTest(name = "of a namesake: {0}")
    @ValueSource(booleans = {false, true})
    void theLogOfANewSubscriptionStays(boolean isNamesake) throws Exception {
        String base = TOPICS + "recreated-" + isNamesake;
        Namesake deleted = Namesake.first(broker, base);
        Namesake created = isNamesake ? Namesake.second(broker, base) : deleted;
        HeldOpen open = new HeldOpen();
        CompletableFuture<Void> cursorDeletion = new CompletableFuture<>();
        CompletableFuture<Void> repeated = deleteLogWhileReplacementOpensIt(deleted.topic(), open, cursorDeletion);
        PersistentSubscription replacement = broker.subscription(deleted.topic());
        cursorDeletion.complete(null);
        await(repeated);
        Pause.until(((PendingAckHandleImpl) replacement.getPendingAckHandle())::checkIfClose);

        topics().createSubscription(created.topic(), created.name(), MessageId.latest);
        open.released.complete(null);
        created.acknowledge(broker.client().begin());

        assertThat(REMOVALS.count(SubscriptionLogs.name(deleted.topic()))).isOne();
        broker.unload(created.topic());
        assertThat(created.delivered()).isEmpty();
    }

    /** Pulsar removes such a subscription with its last consumer, and keeps its log. It never has a stored cursor. */
    @Test
    void theLogOfANonDurableSubscriptionStays() throws Exception {
        String topic = TOPICS + "non-durable";
        String log = SubscriptionLogs.name(topic);
        broker.client().subscribe(topic, "keeps-the-messages").close();
        broker.client().produce(topic, 2);
        long ledger;
        try (Consumer<Integer> consumer =
                broker.client().subscribeNonDurable(topic).get()) {
            TransactionClient.ack(consumer, broker.client().begin(), 1);
            ledger = broker.ledgersOfLog(topic).get(0);
        }
        Pause.until(() -> broker.subscription(topic) == null);
        broker.tap().failReads(ledger, Integer.MAX_VALUE);
        CompletableFuture<Consumer<Integer>> again = broker.client().subscribeNonDurable(topic);
        Pause.until(() -> broker.subscription(topic) != null
                && broker.subscription(topic).getPendingAckHandle().checkIfPendingAckStoreInit());

        CompletableFuture<Void> closed = broker.subscription(topic).close(true, Optional.empty());
        broker.loaded(topic).getSubscriptions().remove(SUBSCRIPTION);
        await(closed);
        broker.tap().failReads(ledger, 0);

        try (Consumer<Integer> consumer = again.get(30, TimeUnit.SECONDS)) {
            assertThat(REMOVALS.count(log)).isZero();
            assertThat(broker.client().deliveredBeforeNext(consumer)).containsExactly(1);
        }
    }

    /** Returns the repeated deletion, which then waits to delete the cursor. */
    private static CompletableFuture<Void> deleteLogWhileReplacementOpensIt(
            String topic, HeldOpen open, CompletableFuture<Void> cursorDeletion) throws Exception {
        String log = SubscriptionLogs.name(topic);
        acknowledgeFirstOfTwo(topic);
        broker.unload(topic);
        loadUntilOpeningIsRetried(topic);
        HELD_OPENS.put(log, open);
        HELD.put(log, open.requested);
        HELD.put(broker.loaded(topic).getManagedLedger().getName(), cursorDeletion);
        CompletableFuture<Void> repeated = deleteForcefullyTwice(topic);
        await(open.requested);
        Pause.until(() -> !exists(log));
        return repeated;
    }

    private static boolean exists(String log) throws Exception {
        return broker.broker()
                .getLocalMetadataStore()
                .get("/managed-ledgers/" + log)
                .get()
                .isPresent();
    }

    /** The replacements of several subscriptions take that lock at the same moment. */
    @ParameterizedTest(name = "force: {0}")
    @ValueSource(booleans = {false, true})
    void aConflictForTheLockOfTheTopicDisturbsNoOtherConsumer(boolean force) throws Exception {
        String topic = TOPICS + "conflict-" + force;
        acknowledgeFirstOfTwo(topic);
        broker.unload(topic);
        loadUntilOpeningIsRetried(topic);
        PersistentTopic loaded = broker.loaded(topic);
        AtomicInteger writers = new AtomicInteger();
        @SuppressWarnings("serial") // Never serialized.
        ReentrantReadWriteLock lock = new ReentrantReadWriteLock() {
            @Override
            public WriteLock writeLock() {
                writers.incrementAndGet();
                return super.writeLock();
            }
        };
        try (Consumer<Integer> other = broker.client().subscribe(topic, "other")) {
            Interception.setField(AbstractTopic.class, "lock", loaded, lock);
            lock.readLock().lock();
            try {
                assertThatThrownBy(() -> topics().deleteSubscription(topic, SUBSCRIPTION, force))
                        .isInstanceOf(PulsarAdminException.class);
                Pause.until(() -> writers.get() > 1);
            } finally {
                lock.readLock().unlock();
            }
            FAILING.remove(SubscriptionLogs.name(topic));

            try (Consumer<Integer> consumer =
                    broker.client().subscribeAsync(topic).get(30, TimeUnit.SECONDS)) {
                assertThat(broker.client().deliveredBeforeNext(consumer)).containsExactly(1);
            }
            assertThat(broker.loaded(topic)).isSameAs(loaded);
            assertThat(other.getLastDisconnectedTimestamp()).isZero();
        }
    }

    /** Pulsar sets no fence for a second forced deletion, so the subscription is replaced while that deletion runs. */
    @Test
    void aForcedDeletionThatIsRepeatedAtOnceClosesTheReplacement() throws Exception {
        String topic = TOPICS + "overlapping";
        acknowledgeFirstOfTwo(topic);
        broker.unload(topic);
        loadUntilOpeningIsRetried(topic);
        PersistentSubscription first = broker.subscription(topic);
        CompletableFuture<Void> release = new CompletableFuture<>();
        HELD.put(SubscriptionLogs.name(topic), release);

        CompletableFuture<Void> repeated = deleteForcefullyTwice(topic);
        Pause.until(() -> broker.subscription(topic) != first);
        try (Consumer<Integer> consumer = broker.client().subscribeAsync(topic).get(30, TimeUnit.SECONDS)) {
            PersistentSubscription replacement = broker.subscription(topic);
            release.complete(null);
            repeated.get(30, TimeUnit.SECONDS);

            // As after any forced deletion, the consumer reconnects and creates the subscription again.
            Pause.until(() -> replacement.getConsumers().isEmpty());
            Pause.until(() -> broker.subscription(topic) != null && consumer.isConnected());
            broker.client().deliveredBeforeNext(consumer);
            assertThat(broker.subscription(topic)).isNotSameAs(replacement);
        }
    }

    @Test
    void aRepeatedForcedDeletionThatWaitsForItsCursorKeepsTheTopicLoaded() throws Exception {
        String topic = TOPICS + "overlapping-cursor";
        acknowledgeFirstOfTwo(topic);
        broker.unload(topic);
        loadUntilOpeningIsRetried(topic);
        PersistentTopic loaded = broker.loaded(topic);
        CompletableFuture<Void> release = new CompletableFuture<>();
        HELD.put(loaded.getManagedLedger().getName(), release);

        CompletableFuture<Void> repeated = deleteForcefullyTwice(topic);
        // The plug-in would act after half a second.
        Pause.of(Duration.ofSeconds(2));
        release.complete(null);
        repeated.get(30, TimeUnit.SECONDS);

        assertThat(broker.loaded(topic)).isSameAs(loaded);
        assertThat(topics().getSubscriptions(topic)).isEmpty();
    }

    private static CompletableFuture<Void> deleteForcefullyTwice(String topic) {
        PersistentSubscription subscription = broker.subscription(topic);
        return subscription.deleteForcefully().exceptionallyCompose(failed -> {
            FAILING.remove(SubscriptionLogs.name(topic));
            return subscription.deleteForcefully();
        });
    }

    @Test
    void theSubscriptionDeliversAfterTheDeletionOfItsCursorHasFailed() throws Exception {
        String topic = TOPICS + "cursor";
        acknowledgeFirstOfTwo(topic);
        long ledger = broker.ledgersOfLog(topic).get(0);
        broker.unload(topic);
        broker.tap().failReads(ledger, Integer.MAX_VALUE);
        Pause.until(load(topic)::checkIfPendingAckStoreInit);
        String messages = broker.loaded(topic).getManagedLedger().getName();
        FAILING.put(messages, new AtomicInteger());

        assertThatThrownBy(() -> topics().deleteSubscription(topic, SUBSCRIPTION))
                .isInstanceOf(PulsarAdminException.class);
        assertThat(FAILING.remove(messages)).hasPositiveValue();
        broker.tap().failReads(ledger, 0);

        try (Consumer<Integer> consumer = broker.client().subscribeAsync(topic).get(30, TimeUnit.SECONDS)) {
            assertThat(broker.client().deliveredBeforeNext(consumer)).contains(1);
        }
    }

    private static Transaction acknowledgeFirstOfTwo(String topic) throws Exception {
        Transaction transaction = broker.client().begin();
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, 2);
            TransactionClient.ack(consumer, transaction, 1);
        }
        return transaction;
    }

    private static void loadUntilOpeningIsRetried(String topic) throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        FAILING.put(SubscriptionLogs.name(topic), attempts);
        load(topic);
        Pause.until(() -> attempts.get() > 1);
    }

    private static PersistentSubscription load(String topic) throws Exception {
        broker.broker().getBrokerService().getTopicIfExists(topic).get(15, TimeUnit.SECONDS);
        return broker.subscription(topic);
    }

    private static Topics topics() throws Exception {
        return broker.broker().getAdminClient().topics();
    }
}
