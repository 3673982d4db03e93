package io.ackrecovery.lines.parity;

import static io.ackrecovery.it.support.DirectSubscription.await;

import ch.qos.logback.classic.Level;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionRequests;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.parity.ParityTopic.Step;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.transaction.buffer.AbortedTxnProcessor;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.TopicName;

/**
 * A topic that a stock broker writes once, and that each broker then loads.
 *
 * @param traffic follows the load
 * @param delivered the first messages that a consumer must get after that
 */
record TopicCase(String name, Step write, Step load, Step traffic, List<Integer> delivered) {

    /** Pulsar marks its trim index after 500, 1,000 and 2,000 records. */
    private static final int LONG = 2_100;

    private static final int MORE = 700;
    private static final Step NOTHING = topic -> {};

    /** A state of a topic that has had {@link #transactions}. */
    private record State(String name, Step enter, List<Integer> delivered) {}

    static List<TopicCase> all() {
        return Stream.of(logs(), buffers(), states().flatMap(TopicCase::beforeAndDuringLoad), takenBack())
                .flatMap(cases -> cases)
                .toList();
    }

    ParityTopic in(RunningBroker broker, long firstTransaction) {
        return new ParityTopic(broker, "persistent://public/default/" + name, firstTransaction);
    }

    private static TopicCase of(String name, Step write, Step traffic, Integer... delivered) {
        return new TopicCase(name, created(write), ParityTopic::open, traffic, List.of(delivered));
    }

    private static Step created(Step write) {
        return inOrder(ParityTopic::create, write);
    }

    private static Step inOrder(Step... steps) {
        return topic -> {
            for (Step step : steps) {
                step.run(topic);
            }
        };
    }

    private static Stream<TopicCase> logs() {
        Step slow = inOrder(topic -> topic.send(LONG + MORE + 1), commit(1, LONG));
        // Pulsar trims after it has answered an append, so only the second of these shows that it has.
        Step trim = inOrder(commit(0, 0), commit(0, 0));
        Step more = inOrder(commit(LONG, LONG + MORE), trim);
        Step rest = inOrder(commit(0, 1), trim, more);
        Step rewind = topic -> topic.subscription().getCursor().resetCursor(topic.entry(0));
        return Stream.of(
                of("slow-message", slow, rest, LONG + MORE),
                of("untrimmed-log", inOrder(slow, commit(0, 1)), more, LONG + MORE),
                of("cursor-behind-log", inOrder(slow, rewind), rest, LONG + MORE),
                of(
                        "batched-writes",
                        with(ServiceConfiguration::setTransactionPendingAckBatchedWriteEnabled, slow),
                        rest,
                        LONG + MORE),
                of("open-acks", TopicCase::openAcks, NOTHING, 0, 5, 6, 9),
                of("parts-of-batches", TopicCase::partsOfBatches, NOTHING, 0),
                of("cumulative-acks", TopicCase::cumulativeAcks, NOTHING));
    }

    private static Step commit(int from, int to) {
        return topic -> topic.commit(topic.acknowledge(from, to));
    }

    private static void openAcks(ParityTopic topic) throws Exception {
        topic.send(10);
        topic.acknowledge(7, 9);
        topic.commit(topic.acknowledge(1, 3));
        topic.abort(topic.acknowledge(5, 7));
        topic.acknowledge(3, 5);
    }

    private static void partsOfBatches(ParityTopic topic) throws Exception {
        topic.broker.client().produceBatches(topic.name, 20, 10);
        List<TxnID> transactions = List.of(topic.begin(), topic.begin(), topic.begin());
        for (int i = 0; i < transactions.size(); i++) {
            await(topic.acknowledge(transactions.get(i), SubscriptionRequests.part(topic.entry(1), 10, 3 * i, 3), 10));
        }
        topic.commit(transactions.get(0));
        topic.abort(transactions.get(1));
    }

    private static void cumulativeAcks(ParityTopic topic) throws Exception {
        topic.send(10);
        TxnID committed = topic.begin();
        await(topic.subscription().transactionCumulativeAcknowledge(committed, List.of(topic.entry(2))));
        topic.commit(committed);
        await(topic.subscription().transactionCumulativeAcknowledge(topic.begin(), List.of(topic.entry(5))));
    }

    private static Stream<TopicCase> buffers() {
        Step open = topic -> topic.sendInTransaction(4);
        Step commit = topic -> TransactionClient.commit(topic.sendInTransaction(5));
        BiConsumer<ServiceConfiguration, Boolean> segments =
                ServiceConfiguration::setTransactionBufferSegmentedSnapshotEnabled;
        // Pulsar does not replay such a topic, so it knows only the aborts of the snapshot.
        Step terminateEmpty = inOrder(ParityTopic::runSnapshotTimer, ParityTopic::reload, TopicCase::terminate);
        return Stream.of(
                of("no-transactions", topic -> topic.send(1), commit, 0, 5),
                of("old-snapshot", TopicCase::transactions, NOTHING, 2, 3),
                of(
                        "current-snapshot",
                        inOrder(TopicCase::transactions, ParityTopic::runSnapshotTimer),
                        commit,
                        2,
                        3,
                        5),
                of("open-transaction", inOrder(TopicCase::transactions, open, commit), commit, 2, 3),
                of("empty-last-ledger", inOrder(TopicCase::transactions, ParityTopic::reload), commit, 2, 3, 5),
                of("terminated-empty", inOrder(TopicCase::transactions, terminateEmpty), NOTHING, 2, 3),
                of(
                        "terminated-empty-open",
                        inOrder(TopicCase::transactions, open, commit, terminateEmpty),
                        NOTHING,
                        2,
                        3,
                        4,
                        5),
                new TopicCase(
                        "segments",
                        with(segments, created(TopicCase::transactions)),
                        with(segments, ParityTopic::open),
                        NOTHING,
                        List.of(2, 3)),
                new TopicCase("shadow", TopicCase::shadow, ParityTopic::open, NOTHING, List.of(0, 2, 3)));
    }

    /** Of the messages 0 to 3, the first is acknowledged and the second aborted. The snapshot is before all of them. */
    private static void transactions(ParityTopic topic) throws Exception {
        Transaction first = topic.sendInTransaction(0);
        Transaction second = topic.sendInTransaction(1);
        TransactionClient.commit(topic.sendInTransaction(2));
        TransactionClient.commit(first);
        TransactionClient.abort(second);
        topic.broker.client().produce(topic.name, 3, 1);
        topic.commit(topic.acknowledge(0, 1));
    }

    /** With the snapshot that the first replicated message of a transaction causes. */
    private static void shadow(ParityTopic shadow) throws Exception {
        ParityTopic source = new ParityTopic(
                shadow.broker, shadow.name + "-source", shadow.begin().getLeastSigBits());
        created(TopicCase::transactions).run(source);
        source.reload();
        shadow.admin().createShadowTopic(shadow.name, source.name);
        shadow.create();
        AbortedTxnProcessor snapshots =
                (AbortedTxnProcessor) Fields.get(shadow.buffer(), "snapshotAbortedTxnProcessor");
        await(snapshots.takeAbortedTxnsSnapshot(shadow.entry(-1)));
    }

    private static Stream<State> states() {
        return Stream.of(
                new State("terminated", TopicCase::terminate, List.of(2, 3)),
                new State("migrated", topic -> await(topic.ledger().asyncMigrate()), List.of(2, 3)),
                new State("compacted", topic -> topic.admin().triggerCompaction(topic.name), List.of(2, 3)),
                new State("truncated", topic -> topic.admin().truncate(topic.name), List.of()));
    }

    private static void terminate(ParityTopic topic) throws Exception {
        await(topic.admin().terminateTopicAsync(topic.name));
    }

    private static Stream<TopicCase> beforeAndDuringLoad(State state) {
        Step write = created(TopicCase::transactions);
        Step settle = topic -> await((CompletableFuture<?>) Fields.get(topic.topic(), "currentCompaction"));
        return Stream.of(
                new TopicCase(
                        state.name, inOrder(write, state.enter, settle), ParityTopic::open, NOTHING, state.delivered),
                new TopicCase(
                        state.name + "-during-replay",
                        write,
                        inOrder(duringReplay(state.enter), settle),
                        NOTHING,
                        state.delivered));
    }

    /** Takes the step while the transaction buffer waits for its first read. */
    private static Step duringReplay(Step step) {
        return topic -> {
            CompletableFuture<Void> reads = holdFirstLedger(topic);
            try {
                topic.open();
                Pause.until(() -> reads.getNumberOfDependents() > 0);
                step.run(topic);
            } finally {
                reads.complete(null);
            }
        };
    }

    private static CompletableFuture<Void> holdFirstLedger(ParityTopic topic) throws Exception {
        long first = topic.broker
                .broker()
                .getDefaultManagedLedgerFactory()
                .getManagedLedgerInfo(TopicName.get(topic.name).getPersistenceNamingEncoding())
                .ledgers
                .get(0)
                .ledgerId;
        CompletableFuture<Void> held = new CompletableFuture<>();
        CompletableFuture<Void> free = CompletableFuture.completedFuture(null);
        topic.broker.tap().gate(ledger -> ledger == first ? held : free, ledger -> free);
        return held;
    }

    /** States that Pulsar takes back, while the buffer starts its replay or the subscription opens its log. */
    private static Stream<TopicCase> takenBack() {
        Step twoMessages = created(topic -> topic.send(2));
        Step loaded = inOrder(ParityTopic::open, ParityTopic::awaitReplays);
        return Stream.of(
                new TopicCase(
                        "failed-deletion-buffer",
                        created(TopicCase::transactions),
                        TopicCase::replayDuringFailedDeletion,
                        NOTHING,
                        List.of(2, 3)),
                new TopicCase(
                        "failed-deletion-log",
                        twoMessages,
                        inOrder(loaded, topic -> topic.duringFailedDeletion(commit(0, 1))),
                        NOTHING,
                        List.of(1)),
                new TopicCase(
                        "inactive-bundle",
                        twoMessages,
                        inOrder(loaded, TopicCase::acknowledgeInInactiveBundle),
                        NOTHING,
                        List.of(1)));
    }

    /** Occupies the broker's only replay thread, so that neither replay starts before the deletion. */
    private static void replayDuringFailedDeletion(ParityTopic topic) throws Exception {
        CompletableFuture<Void> marked = new CompletableFuture<>();
        topic.broker.broker().getTransactionExecutorProvider().getExecutor().execute(marked::join);
        try {
            topic.open();
            topic.duringFailedDeletion(inOrder(same -> marked.complete(null), ParityTopic::awaitReplays));
        } finally {
            marked.complete(null);
        }
    }

    private static void acknowledgeInInactiveBundle(ParityTopic topic) throws Exception {
        topic.broker.setBundleActive(topic.name, false);
        CompletableFuture<Void> request;
        try (LogLines lines = new LogLines()) {
            request = topic.acknowledge(topic.begin(), topic.entry(0), 1);
            Pause.until(() -> request.isDone() || !lines.at(Level.WARN).isEmpty());
        } finally {
            topic.broker.setBundleActive(topic.name, true);
        }
        await(request);
    }

    /** For a switch that Pulsar reads when it creates a store or buffer. */
    private static Step with(BiConsumer<ServiceConfiguration, Boolean> setting, Step step) {
        return inOrder(topic -> setting.accept(topic.conf(), true), step, topic -> setting.accept(topic.conf(), false));
    }
}
