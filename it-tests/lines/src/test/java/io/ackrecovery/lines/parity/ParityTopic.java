package io.ackrecovery.lines.parity;

import static io.ackrecovery.it.support.DirectSubscription.await;
import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;

import com.google.common.collect.Range;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionRequests;
import io.ackrecovery.it.support.TransactionClient;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.commons.lang3.reflect.MethodUtils;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.AbortedTxnProcessor;
import org.apache.pulsar.broker.transaction.buffer.impl.SingleSnapshotAbortedTxnProcessorImpl;
import org.apache.pulsar.broker.transaction.buffer.impl.SnapshotSegmentAbortedTxnProcessorImpl;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.admin.Topics;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;

/** A topic with one subscription, and the steps that a {@link TopicCase} takes on it. Blocking. */
final class ParityTopic {

    /** A step that may fail the test. */
    interface Step {
        void run(ParityTopic topic) throws Exception;
    }

    final RunningBroker broker;
    final String name;
    private long transactions;

    /** @param firstTransaction the number of the first transaction that acknowledges */
    ParityTopic(RunningBroker broker, String name, long firstTransaction) {
        this.broker = broker;
        this.name = name;
        transactions = firstTransaction;
    }

    Topics admin() throws Exception {
        return broker.broker().getAdminClient().topics();
    }

    ServiceConfiguration conf() {
        return broker.broker().getConfiguration();
    }

    PersistentTopic topic() {
        return broker.loaded(name);
    }

    ManagedLedger ledger() {
        return topic().getManagedLedger();
    }

    TopicTransactionBuffer buffer() {
        return (TopicTransactionBuffer) topic().getTransactionBuffer();
    }

    PersistentSubscription subscription() {
        return broker.subscription(name);
    }

    PendingAckHandleImpl handle() {
        return (PendingAckHandleImpl) subscription().getPendingAckHandle();
    }

    void create() throws Exception {
        admin().createSubscription(name, SUBSCRIPTION, MessageId.earliest);
    }

    /** Does not wait for the replays. */
    void open() throws Exception {
        await(broker.broker().getAdminClient().lookups().lookupTopicAsync(name));
        await(broker.broker().getBrokerService().getTopic(name, false));
    }

    /** Waits until both replays have ended, with or without success. */
    void awaitReplays() throws Exception {
        CompletableFuture<?> replays =
                CompletableFuture.allOf(buffer().getTransactionBufferFuture(), handle().pendingAckHandleFuture());
        Pause.until(() -> replays.isDone() && buffer().recoverTime.getRecoverEndTime() > 0);
        await(CompletableFuture.runAsync(() -> {}, handle().getInternalPinnedExecutor()));
    }

    /** Leaves an empty last ledger. */
    void reload() throws Exception {
        broker.unload(name);
        open();
        awaitReplays();
    }

    /** Sends the numbers from 0, one per entry. */
    void send(int count) throws Exception {
        broker.client().produceBatches(name, count, 1);
    }

    Transaction sendInTransaction(int value) throws Exception {
        Transaction transaction = broker.client().begin();
        broker.client().produce(name, transaction, value, 1);
        return transaction;
    }

    /** An entry of the first ledger. */
    Position entry(int number) {
        return PositionFactory.create(ledger().getLedgersInfo().firstKey(), number);
    }

    /** A transaction that no coordinator knows. */
    TxnID begin() {
        return new TxnID(0, transactions++);
    }

    /** Writes one record per entry, in a new transaction. */
    TxnID acknowledge(int from, int to) throws Exception {
        TxnID transaction = begin();
        await(CompletableFuture.allOf(IntStream.range(from, to)
                .mapToObj(number -> acknowledge(transaction, entry(number), 1))
                .toArray(CompletableFuture<?>[]::new)));
        return transaction;
    }

    CompletableFuture<Void> acknowledge(TxnID transaction, Position position, int batchSize) {
        return subscription()
                .transactionIndividualAcknowledge(transaction, List.of(MutablePair.of(position, batchSize)));
    }

    /**
     * Also waits for the cursor's write, on which the next trim depends, and for the write of a trim. An unload that
     * meets the latter fails on a stock broker.
     */
    void commit(TxnID transaction) throws Exception {
        await(SubscriptionRequests.end(subscription(), transaction, TxnAction.COMMIT));
        persist(subscription().getCursor());
        store().ifPresent(store -> persist(cursorOf(store)));
    }

    void abort(TxnID transaction) throws Exception {
        await(SubscriptionRequests.end(subscription(), transaction, TxnAction.ABORT));
    }

    /** Does what the broker's periodic flush does, until the cursor has nothing left to write. */
    static void persist(ManagedCursor cursor) {
        double rate = Fields.get(cursor, "markDeleteLimiter") == null ? 0 : cursor.getThrottleMarkDelete();
        cursor.setThrottleMarkDelete(0);
        Pause.until(() -> {
            MethodUtils.invokeMethod(cursor, true, "flush");
            return ((Collection<?>) Fields.get(cursor, "pendingMarkDeleteOps")).isEmpty()
                    && Fields.get(cursor, "pendingMarkDeletedSubmittedCount").equals(0);
        });
        cursor.setThrottleMarkDelete(rate);
    }

    /** Empty if the subscription has no log. */
    Optional<Object> store() {
        return Optional.ofNullable((CompletableFuture<?>) Fields.get(handle(), "pendingAckStoreFuture"))
                .map(CompletableFuture::join);
    }

    private static ManagedCursor cursorOf(Object store) {
        return (ManagedCursor) Fields.get(store, "cursor");
    }

    void readInto(Fields fields) {
        persist(subscription().getCursor());
        store().ifPresent(store -> {
            ManagedCursor log = cursorOf(store);
            persist(log);
            fields.add("store", store).add("logCursor", log);
        });
        Object processor = Fields.get(buffer(), "snapshotAbortedTxnProcessor");
        boolean isWrapped = processor.getClass().getName().startsWith("io.ackrecovery.");
        fields.add("topic", topic())
                .add("subscription", subscription())
                .add("cursor", subscription().getCursor())
                .add("handle", handle())
                .add("buffer", buffer())
                .add("processor", isWrapped ? Fields.get(Fields.get(processor, "snapshot"), "processor") : processor);
    }

    /** Does what the buffer's timer does, and waits for the snapshot if one is due. */
    void runSnapshotTimer() {
        boolean isDue = ((Number) Fields.get(buffer(), "changeMaxReadPositionCount")).longValue() > 0;
        long last = buffer().getStats(false).lastSnapshotTimestamps;
        buffer().run(null);
        Pause.until(() -> !isDue || buffer().getStats(false).lastSnapshotTimestamps > last);
    }

    /** How many entries the next load would replay, according to the stored snapshot. */
    long entriesAfterSnapshot() throws Exception {
        AbortedTxnProcessor reader = buffer().getSnapshotType() == AbortedTxnProcessor.SnapshotType.Segment
                ? new SnapshotSegmentAbortedTxnProcessorImpl(topic())
                : new SingleSnapshotAbortedTxnProcessorImpl(topic());
        Position snapshot = reader.recoverFromSnapshot().get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        await(reader.closeAsync());
        return snapshot == null ? 0 : entriesAfter(snapshot);
    }

    long entriesAfter(Position position) {
        Position last = ledger().getLastConfirmedEntry();
        return position.compareTo(last) >= 0 ? 0 : ledger().getNumberOfEntries(Range.openClosed(position, last));
    }

    List<Integer> receive(int count) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribeToBatches(name)) {
            return TransactionClient.receive(consumer, count).stream()
                    .filter(Objects::nonNull)
                    .map(Message::getValue)
                    .toList();
        }
    }

    /** Pulsar marks a topic before it deletes it, and resumes it if the metadata store then fails. */
    void duringFailedDeletion(Step step) throws Exception {
        PersistentTopic topic = topic();
        MethodUtils.invokeMethod(topic, true, "fenceTopicToCloseOrDelete");
        try {
            step.run(this);
        } finally {
            MethodUtils.invokeMethod(topic, true, "unfenceTopicToResume");
        }
    }
}
