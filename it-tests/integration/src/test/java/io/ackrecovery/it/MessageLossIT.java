package io.ackrecovery.it;

import static io.ackrecovery.it.support.SubscriptionRequests.acknowledge;
import static io.ackrecovery.it.support.SubscriptionRequests.end;
import static io.ackrecovery.it.support.SubscriptionRequests.position;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.ackrecovery.it.support.AbortLocks;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.HeldAppends;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.buffer.TransactionBuffer;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.common.util.FutureUtil;
import org.apache.pulsar.transaction.common.exception.TransactionConflictException;
import org.assertj.core.api.AutoCloseableSoftAssertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Cases in which a stock broker never delivers some messages after an unload. */
@Tag("long")
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class MessageLossIT {

    private static final int MESSAGES = 30;

    /** The coordinator tells topics again after one second. */
    private static final Executor AFTER_FIRST_ATTEMPT = CompletableFuture.delayedExecutor(1_500, TimeUnit.MILLISECONDS);

    @AutoClose
    private static BrokerCluster cluster;

    @BeforeAll
    static void startCluster() throws Exception {
        cluster = new BrokerCluster();
    }

    @Test
    void ours() throws Exception {
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS, BrokerCluster::keepMessages)) {
            assertThat(deliveredAfterRefusedAcknowledgement(broker, "refused-ours"))
                    .isEqualTo(numbers(10));
            assertThat(deliveredAfterSeek(broker, "sought-ours")).isEqualTo(numbers(0));
            assertThat(deliveredAfterPartsOfBatches(broker, "batches-ours")).isEqualTo(numbers(25));
            assertThat(deliveredAfterRepeatedCommit(broker, "repeated-ours", false))
                    .isEqualTo(numbers(10));
            assertThat(failureOfRepeatedAbort(broker, "aborted-ours", false))
                    .isInstanceOf(ServiceUnitNotReadyException.class);
            assertThat(AbortLocks.of(broker, "locked-ours", false)).containsExactly("PersistentSubscription");
            assertThat(deliveredAfterLateAcknowledgement(broker, "late-ours")).isEqualTo(numbers(0));
            assertThat(failureAfterLateCumulativeAcknowledgement(broker, "blocked-ours", false))
                    .isNull();
            assertThat(failureAfterLateCumulativeAcknowledgement(broker, "written-ours", true))
                    .isNull();
            assertThat(failureOfLateMessage(broker, "sent-ours")).isNull();
            assertThat(failureOfAbortDuringClose(broker, "closed-ours"))
                    .isInstanceOf(ServiceUnitNotReadyException.class);
            String moved = commitDuringUnload(broker, "moved-ours");
            assertThat(deliveredAfterUnload(broker, moved, SubscriptionType.Shared))
                    .isEqualTo(numbers(0));
        }
    }

    /** A busy machine can stop the handle's thread right before or after it calls the store, until BookKeeper has answered. */
    @Test
    void oursWithAHandleThatIsSlowerThanItsLog() throws Exception {
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS, BrokerCluster::keepMessages);
                AutoCloseableSoftAssertions softly = new AutoCloseableSoftAssertions()) {
            softly.assertThat(deliveredAfterRepeatedCommit(broker, "repeated-slow", true))
                    .isEqualTo(numbers(10));
            softly.assertThat(failureOfRepeatedAbort(broker, "aborted-slow", true))
                    .isInstanceOf(ServiceUnitNotReadyException.class);
            softly.assertThat(failureAfterSlowAbort(broker, "written-slow")).isNull();
            softly.assertThat(AbortLocks.of(broker, "locked-slow", true)).containsExactly("PersistentSubscription");
        }
    }

    /** The handle also keeps the parts of batches that were acknowledged without a transaction. */
    @Test
    void oursReleasesALateAcknowledgementAfterAPartOfABatch() throws Exception {
        String topic = "persistent://public/default/late-after-batch";
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS, BrokerCluster::keepMessages)) {
            try (Consumer<Integer> consumer = broker.client().subscribeToBatches(topic)) {
                broker.client().produceBatches(topic, 2, 2);
                broker.client().produce(topic, 2, 1);
                List<Message<Integer>> messages = TransactionClient.receive(consumer, 3);
                PersistentSubscription subscription = broker.subscription(topic);
                consumer.acknowledge(messages.get(0));
                Pause.until(() ->
                        subscription.getPendingAckHandle().getPositionInPendingAck(position(messages.get(0))) != null);
                TxnID aborted = new TxnID(0, 1_000_011);
                end(subscription, aborted, TxnAction.ABORT).get(15, TimeUnit.SECONDS);
                acknowledgeOne(subscription, aborted, messages.get(2)).get(15, TimeUnit.SECONDS);
            }
            assertThat(deliveredAfterUnload(broker, topic, SubscriptionType.Shared))
                    .contains(2);
        }
    }

    @Test
    void oursWarnsOnceOfMixedAcknowledgements() throws Exception {
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS, BrokerCluster::keepMessages);
                LogLines lines = new LogLines()) {
            deliveredAfterRefusedAcknowledgement(broker, "cumulative-only");
            assertThat(isAcknowledgedAfterMixing(broker, "mixed-ours")).isFalse();
            assertThat(lines.at(Level.WARN))
                    .filteredOn(line -> line.contains("both individually and cumulatively"))
                    .singleElement()
                    .asString()
                    .contains("mixed-ours");
        }
    }

    @Test
    void stock() throws Exception {
        try (RunningBroker broker = cluster.run(BrokerCluster.STOCK, BrokerCluster::keepMessages)) {
            assertThat(deliveredAfterRefusedAcknowledgement(broker, "refused-stock"))
                    .isEqualTo(numbers(20));
            assertThat(deliveredAfterSeek(broker, "sought-stock")).isEmpty();
            assertThat(deliveredAfterPartsOfBatches(broker, "batches-stock")).isEmpty();
            assertThat(deliveredAfterRepeatedCommit(broker, "repeated-stock", false))
                    .isEqualTo(numbers(20));
            assertThat(failureOfRepeatedAbort(broker, "aborted-stock", false)).isInstanceOf(NullPointerException.class);
            assertThat(AbortLocks.of(broker, "locked-stock", false)).containsExactly("PendingAckHandleImpl");
            assertThat(deliveredAfterLateAcknowledgement(broker, "late-stock")).isEqualTo(numbers(1));
            assertThat(failureAfterLateCumulativeAcknowledgement(broker, "blocked-stock", false))
                    .isInstanceOf(TransactionConflictException.class);
            assertThat(failureAfterLateCumulativeAcknowledgement(broker, "written-stock", true))
                    .isInstanceOf(TransactionConflictException.class);
            assertThat(failureOfLateMessage(broker, "sent-stock")).isNull();
            assertThat(failureOfAbortDuringClose(broker, "closed-stock")).isNull();
            assertThat(isAcknowledgedAfterMixing(broker, "mixed-stock")).isFalse();
            String moved = commitDuringUnload(broker, "moved-stock");
            broker.unload(moved);
            // The transaction stays open in the topic, and later messages wait for its end.
            try (Consumer<Integer> consumer = broker.client().subscribe(moved)) {
                assertThat(consumer.receive(5, TimeUnit.SECONDS)).isNull();
            }
        }
    }

    private static List<Integer> numbers(int first) {
        return IntStream.range(first, MESSAGES).boxed().toList();
    }

    /** One transaction acknowledges 10 messages and is committed. Another one tries to acknowledge 20, and is refused. */
    private static List<Integer> deliveredAfterRefusedAcknowledgement(RunningBroker broker, String name)
            throws Exception {
        String topic = "persistent://public/default/" + name;
        try (Consumer<Integer> consumer = broker.client().subscribe(topic, SubscriptionType.Failover)) {
            broker.client().produce(topic, MESSAGES);
            List<Message<Integer>> messages = TransactionClient.receive(consumer, MESSAGES);
            Transaction accepted = broker.client().begin();
            consumer.acknowledgeCumulativeAsync(messages.get(9).getMessageId(), accepted)
                    .get(15, TimeUnit.SECONDS);
            Transaction refused = broker.client().begin();
            assertThatThrownBy(() -> consumer.acknowledgeCumulativeAsync(
                                    messages.get(19).getMessageId(), refused)
                            .get(15, TimeUnit.SECONDS))
                    .hasMessageContaining("Transaction");
            TransactionClient.commit(accepted);
        }
        return deliveredAfterUnload(broker, topic, SubscriptionType.Failover);
    }

    /** A transaction acknowledges the last message, and is committed while another one has acknowledged the first cumulatively. */
    private static boolean isAcknowledgedAfterMixing(RunningBroker broker, String name) throws Exception {
        String topic = "persistent://public/default/" + name;
        try (Consumer<Integer> consumer = broker.client().subscribe(topic, SubscriptionType.Failover)) {
            broker.client().produce(topic, 3);
            List<Message<Integer>> messages = TransactionClient.receive(consumer, 3);
            PersistentSubscription subscription = broker.subscription(topic);
            Transaction individual = broker.client().begin();
            TransactionClient.ack(consumer, individual, List.of(messages.get(2)));
            TxnID first = new TxnID(0, 1_000_009);
            acknowledge(subscription, first, messages.get(0)).get(15, TimeUnit.SECONDS);
            TransactionClient.commit(individual);
            end(subscription, first, TxnAction.COMMIT).get(15, TimeUnit.SECONDS);
            TxnID second = new TxnID(0, 1_000_010);
            acknowledge(subscription, second, messages.get(1)).get(15, TimeUnit.SECONDS);
            end(subscription, second, TxnAction.COMMIT).get(15, TimeUnit.SECONDS);
            return subscription.getCursor().isMessageDeleted(position(messages.get(2)));
        }
    }

    /** All messages were acknowledged in a transaction before the subscription was moved to its start. */
    private static List<Integer> deliveredAfterSeek(RunningBroker broker, String name) throws Exception {
        String topic = "persistent://public/default/" + name;
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, MESSAGES);
            Transaction transaction = broker.client().begin();
            TransactionClient.ack(consumer, transaction, MESSAGES);
            TransactionClient.commit(transaction);
            consumer.seek(MessageId.earliest);
        }
        return deliveredAfterUnload(broker, topic, SubscriptionType.Shared);
    }

    /**
     * With batches of 10 messages, one transaction acknowledges all up to 14 and is committed before an unload. Another one acknowledges
     * those up to 24, and is committed after an unload.
     */
    private static List<Integer> deliveredAfterPartsOfBatches(RunningBroker broker, String name) throws Exception {
        String topic = "persistent://public/default/" + name;
        broker.client().produceBatches(topic, MESSAGES, 10);
        for (int last : new int[] {14, 24}) {
            Transaction transaction = broker.client().begin();
            try (Consumer<Integer> consumer = broker.client().subscribeToBatches(topic, SubscriptionType.Failover)) {
                Message<Integer> message = consumer.receive(15, TimeUnit.SECONDS);
                while (message.getValue() != last) {
                    message = consumer.receive(15, TimeUnit.SECONDS);
                }
                consumer.acknowledgeCumulativeAsync(message.getMessageId(), transaction)
                        .get(15, TimeUnit.SECONDS);
                if (last == 14) {
                    TransactionClient.commit(transaction);
                }
            }
            broker.unload(topic);
            if (last == 24) {
                TransactionClient.commit(transaction);
            }
        }
        return deliveredAfterUnload(broker, topic, SubscriptionType.Failover);
    }

    /**
     * The coordinator repeats the commit of a cumulative acknowledgement before it has the first answer. Meanwhile, another transaction acknowledges
     * 20 messages; it is aborted.
     */
    private static List<Integer> deliveredAfterRepeatedCommit(RunningBroker broker, String name, boolean isSlow)
            throws Exception {
        String topic = "persistent://public/default/" + name;
        try (Consumer<Integer> consumer = broker.client().subscribe(topic, SubscriptionType.Failover)) {
            broker.client().produce(topic, MESSAGES);
            List<Message<Integer>> messages = TransactionClient.receive(consumer, MESSAGES);
            PersistentSubscription subscription = broker.subscription(topic);
            TxnID committed = new TxnID(0, 1_000_000);
            TxnID aborted = new TxnID(0, 1_000_001);
            acknowledge(subscription, committed, messages.get(9)).get(15, TimeUnit.SECONDS);
            HeldAppends held = new HeldAppends(broker, topic);
            if (isSlow) {
                held.overtakeEnd(2, 2);
            }
            CompletableFuture<Void> first = end(subscription, committed, TxnAction.COMMIT);
            CompletableFuture<Void> next = acknowledge(subscription, aborted, messages.get(19));
            CompletableFuture<Void> second = end(subscription, committed, TxnAction.COMMIT);
            held.releaseAfterRequests();
            CompletableFuture.allOf(first, next).get(15, TimeUnit.SECONDS);
            if (failure(second) != null) {
                end(subscription, committed, TxnAction.COMMIT).get(15, TimeUnit.SECONDS);
            }
            end(subscription, aborted, TxnAction.ABORT).get(15, TimeUnit.SECONDS);
        }
        return deliveredAfterUnload(broker, topic, SubscriptionType.Failover);
    }

    /** The coordinator repeats a request only after some failures, and otherwise never ends the transaction. */
    private static Throwable failureOfRepeatedAbort(RunningBroker broker, String name, boolean isSlow)
            throws Exception {
        String topic = "persistent://public/default/" + name;
        try (Consumer<Integer> consumer = broker.client().subscribe(topic, SubscriptionType.Failover)) {
            broker.client().produce(topic, 1);
            PersistentSubscription subscription = broker.subscription(topic);
            TxnID aborted = new TxnID(0, 1_000_002);
            acknowledge(subscription, aborted, consumer.receive(15, TimeUnit.SECONDS))
                    .get(15, TimeUnit.SECONDS);
            HeldAppends held = new HeldAppends(broker, topic);
            if (isSlow) {
                held.overtakeEnd(2, 1);
            }
            CompletableFuture<Void> first = end(subscription, aborted, TxnAction.ABORT);
            CompletableFuture<Void> second = end(subscription, aborted, TxnAction.ABORT);
            held.releaseAfterRequests();
            first.get(15, TimeUnit.SECONDS);
            return failure(second);
        }
    }

    /** A transaction is aborted while its cumulative acknowledgement is being written. Then another one acknowledges cumulatively. */
    private static Throwable failureAfterSlowAbort(RunningBroker broker, String name) throws Exception {
        String topic = "persistent://public/default/" + name;
        try (Consumer<Integer> consumer = broker.client().subscribe(topic, SubscriptionType.Failover)) {
            broker.client().produce(topic, 1);
            Message<Integer> message = consumer.receive(15, TimeUnit.SECONDS);
            PersistentSubscription subscription = broker.subscription(topic);
            loadLog(subscription);
            TxnID aborted = new TxnID(0, 1_000_007);
            new HeldAppends(broker, topic).overtakeEnd(1, 1);
            acknowledge(subscription, aborted, message);
            Pause.until(() -> failure(end(subscription, aborted, TxnAction.ABORT)) == null);
            return failure(acknowledge(subscription, new TxnID(0, 1_000_008), message));
        }
    }

    private static void loadLog(PersistentSubscription subscription) throws Exception {
        end(subscription, new TxnID(0, 1_000_006), TxnAction.ABORT).get(15, TimeUnit.SECONDS);
    }

    /** The network delays an acknowledgement until its transaction was aborted. An older transaction is still open. */
    private static List<Integer> deliveredAfterLateAcknowledgement(RunningBroker broker, String name) throws Exception {
        String topic = "persistent://public/default/" + name;
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, MESSAGES);
            List<Message<Integer>> messages = TransactionClient.receive(consumer, MESSAGES);
            PersistentSubscription subscription = broker.subscription(topic);
            TxnID aborted = new TxnID(0, 1_000_003);
            acknowledgeOne(subscription, aborted, messages.get(1)).get(15, TimeUnit.SECONDS);
            end(subscription, aborted, TxnAction.ABORT).get(15, TimeUnit.SECONDS);
            acknowledgeOne(subscription, aborted, messages.get(0)).get(15, TimeUnit.SECONDS);
        }
        return deliveredAfterUnload(broker, topic, SubscriptionType.Shared);
    }

    /**
     * The same with a cumulative acknowledgement, or with one that is being written to the log during the abort.
     * Then, another transaction tries to acknowledge cumulatively for some seconds.
     */
    private static Throwable failureAfterLateCumulativeAcknowledgement(
            RunningBroker broker, String name, boolean isBeingWritten) throws Exception {
        String topic = "persistent://public/default/" + name;
        try (Consumer<Integer> consumer = broker.client().subscribe(topic, SubscriptionType.Failover)) {
            broker.client().produce(topic, 1);
            Message<Integer> message = consumer.receive(15, TimeUnit.SECONDS);
            PersistentSubscription subscription = broker.subscription(topic);
            TxnID aborted = new TxnID(0, 1_000_004);
            if (isBeingWritten) {
                loadLog(subscription);
                HeldAppends held = new HeldAppends(broker, topic);
                CompletableFuture<Void> acknowledged = acknowledge(subscription, aborted, message);
                CompletableFuture<Void> abort = end(subscription, aborted, TxnAction.ABORT);
                held.releaseAfterRequests();
                CompletableFuture.allOf(acknowledged, abort).get(15, TimeUnit.SECONDS);
            } else {
                end(subscription, aborted, TxnAction.ABORT).get(15, TimeUnit.SECONDS);
                acknowledge(subscription, aborted, message).get(15, TimeUnit.SECONDS);
            }
            Throwable refused = failure(acknowledge(subscription, new TxnID(0, 1_000_005), message));
            for (int i = 0; i < 10 && refused != null; i++) {
                Pause.of(Duration.ofMillis(300));
                refused = failure(acknowledge(subscription, new TxnID(0, 1_000_005), message));
            }
            return refused;
        }
    }

    private static CompletableFuture<Void> acknowledgeOne(
            PersistentSubscription subscription, TxnID transaction, Message<Integer> message) {
        return subscription.transactionIndividualAcknowledge(
                transaction, List.of(MutablePair.of(position(message), 0)));
    }

    /** The topic stores the message, and hides it like the others of the transaction. */
    private static Throwable failureOfLateMessage(RunningBroker broker, String name) throws Exception {
        Transaction transaction = broker.client().begin();
        TransactionBuffer buffer = bufferWith(broker, name, transaction);
        buffer.abortTxn(transaction.getTxnID(), 0).get(15, TimeUnit.SECONDS);
        return failure(buffer.appendBufferToTxn(transaction.getTxnID(), 1, Unpooled.wrappedBuffer(new byte[1])));
    }

    /** The coordinator repeats an abort that fails. If it succeeds without effect, the same happens as after a late message. */
    private static Throwable failureOfAbortDuringClose(RunningBroker broker, String name) throws Exception {
        Transaction transaction = broker.client().begin();
        TransactionBuffer buffer = bufferWith(broker, name, transaction);
        buffer.closeAsync().get(15, TimeUnit.SECONDS);
        return failure(buffer.abortTxn(transaction.getTxnID(), 0));
    }

    /** The transaction buffer of a new topic with a message of this transaction. */
    private static TransactionBuffer bufferWith(RunningBroker broker, String name, Transaction transaction)
            throws Exception {
        String topic = "persistent://public/default/" + name;
        broker.client().produce(topic, transaction, 0, 1);
        return broker.loaded(topic).getTransactionBuffer();
    }

    /** Null if there is none. */
    private static Throwable failure(CompletableFuture<?> request) throws Exception {
        return FutureUtil.unwrapCompletionException(
                request.handle((result, failure) -> failure).get(15, TimeUnit.SECONDS));
    }

    /** Commits a transaction with messages while the bundle of their topic is being unloaded. Returns the topic. */
    private static String commitDuringUnload(RunningBroker broker, String name) throws Exception {
        String topic = "persistent://public/default/" + name;
        broker.client().subscribe(topic).close();
        Transaction transaction = broker.client().begin();
        broker.client().produce(topic, transaction, 0, MESSAGES);
        broker.setBundleActive(topic, false);
        CompletableFuture<Void> commit = transaction.commit();
        CompletableFuture.anyOf(commit, CompletableFuture.runAsync(() -> {}, AFTER_FIRST_ATTEMPT))
                .get(15, TimeUnit.SECONDS);
        broker.setBundleActive(topic, true);
        commit.get(15, TimeUnit.SECONDS);
        return topic;
    }

    private static List<Integer> deliveredAfterUnload(RunningBroker broker, String topic, SubscriptionType type)
            throws Exception {
        broker.unload(topic);
        try (Consumer<Integer> consumer = broker.client().subscribe(topic, type)) {
            return broker.client().deliveredBeforeNext(consumer);
        }
    }
}
