package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.BrokerHome;
import io.ackrecovery.it.support.ForeignOwner;
import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.policies.data.ManagedLedgerInternalStats.CursorStats;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A broker makes checkpoints and is killed, and so is the next one, after which a stock broker loads the result. It must deliver exactly the messages that no committed
 * transaction has acknowledged and no open one holds. One log is as if the broker had been killed after it wrote the checkpoint, before it deleted the old entries.
 */
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class CheckpointIT {

    private static final int MESSAGES = 400;
    private static final int OPEN = 20;
    private static final String PARTITIONED = "persistent://public/default/partitioned";
    private static final int PARTITIONS = 24;

    /** The cursors store far fewer acknowledgements than there are, as in a large subscription with the defaults. */
    private static final List<String> SMALL_CURSORS = List.of(
            "managedLedgerMaxUnackedRangesToPersist=50",
            "managedLedgerMaxBatchDeletedIndexToPersist=5",
            "managedLedgerCursorMaxEntriesPerLedger=100",
            "managedLedgerMaxEntriesPerLedger=150",
            "managedLedgerMinLedgerRolloverTimeMinutes=0");

    private final int port = FreePort.take();
    private final int webPort = FreePort.take();

    @TempDir
    private Path folder;

    /** A topic with one subscription, and what it must deliver. */
    private static final class Topic {
        private final String name;
        private final boolean batches;
        private final Set<Integer> deliverable = new TreeSet<>(List.of(0, 1));

        /** Acknowledged without a transaction: a crash can undo this. */
        private final Set<Integer> acknowledged = new TreeSet<>();

        private final Map<TxnID, Integer> held = new LinkedHashMap<>();

        Topic(String name) {
            this.name = "persistent://public/default/" + name;
            batches = name.contains("batches");
        }

        Consumer<Integer> subscribe(TransactionClient client) throws PulsarClientException {
            return client.subscribeToBatches(
                    name, name.endsWith("cumulative") ? SubscriptionType.Failover : SubscriptionType.Shared);
        }
    }

    private final Topic sought = new Topic("sought");
    private final Topic cumulative = new Topic("cumulative");
    private final Topic untrimmed = new Topic("untrimmed");
    private final List<Topic> unloaded = List.of(new Topic("unloaded"), new Topic("unloaded-batches"));
    private final List<Topic> topics = Stream.concat(
                    Stream.of(new Topic("mixed"), new Topic("batches"), sought, cumulative), unloaded.stream())
            .toList();

    @Test
    void aStockBrokerLoadsACheckpointAfterTwoCrashes() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster()) {
            cluster.run(BrokerCluster.OURS).close(); // Creates the namespaces.
            killAfter(cluster, "first", SMALL_CURSORS, this::makeCheckpoints);
            killAfter(cluster, "second", List.of(), (broker, client, admin) -> {
                acknowledgeOneMore(client, admin);
                fill(client, untrimmed);
                awaitCheckpoint(admin, untrimmed.name);
            });
            restoreTrimmed(cluster);
            try (RunningBroker stock = cluster.run(BrokerCluster.STOCK)) {
                check(stock);
            }
        }
    }

    private interface Step {
        void run(JavaProcess broker, TransactionClient client, PulsarAdmin admin) throws Exception;
    }

    private void killAfter(BrokerCluster cluster, String home, List<String> settings, Step step) throws Exception {
        List<String> all = new ArrayList<>(settings);
        all.addAll(List.of(
                "transactionPendingAckStoreProviderClassName=" + BrokerCluster.OURS,
                "ackRecoveryCheckpointForSize=true",
                "ackRecoveryCheckpointMinEntries=2000",
                "ackRecoveryCheckpointMaxHold=1s",
                "acknowledgmentAtBatchIndexLevelEnabled=true",
                "loadBalancerEnabled=false"));
        Path directory = Files.createDirectory(folder.resolve(home));
        BrokerHome.install(directory, cluster.metadataUrl(), port, webPort, all);
        try (JavaProcess broker = JavaProcess.broker(directory)) {
            broker.awaitReady();
            try (TransactionClient client =
                            new TransactionClient("pulsar://127.0.0.1:" + port, Duration.ofSeconds(30));
                    PulsarAdmin admin = PulsarAdmin.builder()
                            .serviceHttpUrl("http://127.0.0.1:" + webPort)
                            .build()) {
                step.run(broker, client, admin);
                broker.signal("KILL");
                broker.awaitExit();
                // The next broker has the same id, and fails if this session expires while it takes over the locks.
                cluster.expire(cluster.sessionOfBroker("127.0.0.1:" + webPort).orElseThrow());
            }
        }
    }

    private void makeCheckpoints(JavaProcess broker, TransactionClient client, PulsarAdmin admin) throws Exception {
        Map<Topic, Consumer<Integer>> consumers = new HashMap<>();
        for (Topic topic : topics) {
            consumers.put(topic, fill(client, topic));
        }
        for (Topic topic : topics) {
            awaitCheckpoint(admin, topic.name);
        }
        for (Topic topic : unloaded) {
            admin.topics().unload(topic.name);
        }
        seekPartitions(client, admin);
        consumers.get(sought).seek(MessageId.earliest);
        IntStream.range(0, MESSAGES).forEach(sought.deliverable::add);
        sought.deliverable.removeAll(sought.held.values());
        storeCursor(admin, consumers.get(sought));
        Awaitility.await()
                .atMost(Pause.TIMEOUT)
                .until(() -> broker.out().stream()
                                .filter(line -> line.contains("Deleted the acknowledgements from before a seek"))
                                .count()
                        >= PARTITIONS + 1);
    }

    /** A seek stores the cursor with the acknowledgements that it clears. A later one corrects that. */
    private void storeCursor(PulsarAdmin admin, Consumer<Integer> consumer) throws Exception {
        Callable<String> lastWrite = () -> {
            CursorStats cursor =
                    admin.topics().getInternalStats(sought.name).cursors.get(TransactionClient.SUBSCRIPTION);
            return cursor.cursorLedger + ":" + cursor.cursorLedgerLastEntry;
        };
        String afterSeek = lastWrite.call();
        // Writes are rate-limited.
        Awaitility.await().atMost(Pause.TIMEOUT).until(() -> {
            Message<Integer> next = consumer.receive(15, TimeUnit.SECONDS);
            consumer.acknowledge(next);
            sought.deliverable.remove(next.getValue());
            sought.acknowledged.add(next.getValue());
            return !lastWrite.call().equals(afterSeek);
        });
    }

    /** Also moves some subscriptions whose repair has to wait, because they have an open cumulative acknowledgement. */
    private static void seekPartitions(TransactionClient client, PulsarAdmin admin) throws Exception {
        for (int i = 0; i < 3; i++) {
            String topic = "persistent://public/default/waiting-" + i;
            try (Consumer<Integer> consumer = client.subscribe(topic, SubscriptionType.Failover)) {
                client.produce(topic, 4);
                List<Message<Integer>> messages = TransactionClient.receive(consumer, 4);
                Transaction committed = client.begin();
                consumer.acknowledgeCumulativeAsync(messages.get(2).getMessageId(), committed)
                        .get(15, TimeUnit.SECONDS);
                TransactionClient.commit(committed);
                consumer.acknowledgeCumulativeAsync(messages.get(3).getMessageId(), client.begin())
                        .get(15, TimeUnit.SECONDS);
                admin.topics()
                        .resetCursor(
                                topic,
                                TransactionClient.SUBSCRIPTION,
                                messages.get(1).getMessageId());
            }
        }
        admin.topics().createPartitionedTopic(PARTITIONED, PARTITIONS);
        try (Consumer<Integer> consumer = client.subscribe(PARTITIONED)) {
            client.produce(PARTITIONED, 10 * PARTITIONS);
            Transaction transaction = client.begin();
            TransactionClient.ack(consumer, transaction, 10 * PARTITIONS);
            TransactionClient.commit(transaction);
        }
        admin.topics().resetCursor(PARTITIONED, TransactionClient.SUBSCRIPTION, 0);
    }

    /** Sends messages and acknowledges them. */
    private Consumer<Integer> fill(TransactionClient client, Topic topic) throws Exception {
        Consumer<Integer> consumer = topic.subscribe(client);
        if (topic == cumulative) {
            client.produceBatches(topic.name, MESSAGES, MESSAGES / 2);
            acknowledgeCumulatively(client, TransactionClient.receive(consumer, MESSAGES), consumer);
            return consumer;
        }
        if (topic.batches) {
            client.produceBatches(topic.name, MESSAGES, 10);
        } else {
            client.produce(topic.name, MESSAGES);
        }
        acknowledge(client, TransactionClient.receive(consumer, MESSAGES), consumer, topic);
        return consumer;
    }

    /**
     * Message 0 stays unacknowledged. Message 1 is held by a transaction that aborts, as does a refused one. Of the others, most are committed, some aborted, some held by
     * open transactions, and some acknowledged without a transaction. Of the aborted ones, some are committed when they are delivered again.
     */
    private static void acknowledge(
            TransactionClient client, List<Message<Integer>> messages, Consumer<Integer> consumer, Topic topic)
            throws Exception {
        Transaction holder = client.begin();
        Transaction refused = client.begin();
        MessageId contested = messages.get(1).getMessageId();
        consumer.acknowledgeAsync(contested, holder).get(15, TimeUnit.SECONDS);
        // A conflict in a batch would prevent the checkpoint.
        if (!topic.batches) {
            assertThatThrownBy(
                            () -> consumer.acknowledgeAsync(contested, refused).get(15, TimeUnit.SECONDS))
                    .hasMessageContaining("pending ack");
        }
        List<CompletableFuture<?>> ending = new ArrayList<>();
        int aborted = 0;
        for (int i = 2; i < MESSAGES; i++) {
            if (i % 13 == 0 && !topic.batches) {
                consumer.acknowledge(messages.get(i));
                topic.acknowledged.add(i);
                continue;
            }
            Transaction transaction = client.begin();
            consumer.acknowledgeAsync(messages.get(i).getMessageId(), transaction)
                    .get(15, TimeUnit.SECONDS);
            if (i % (MESSAGES / OPEN) == 0) {
                topic.held.put(transaction.getTxnID(), i);
            } else if (i % 7 == 0) {
                ending.add(transaction.abort());
                topic.deliverable.add(i);
                aborted++;
            } else {
                ending.add(transaction.commit());
            }
        }
        CompletableFuture.allOf(ending.toArray(CompletableFuture[]::new)).get(30, TimeUnit.SECONDS);
        if (!topic.batches) {
            for (Message<Integer> again : TransactionClient.receive(consumer, aborted)) {
                if (again.getValue() % 2 == 0) {
                    commit(client, consumer, again, topic);
                }
            }
        }
        TransactionClient.abort(holder);
        client.end(refused.getTxnID(), false);
    }

    /** Message by message through the first batch, so that the mark-delete position advances only at its end. */
    private void acknowledgeCumulatively(
            TransactionClient client, List<Message<Integer>> messages, Consumer<Integer> consumer) throws Exception {
        int committed = MESSAGES / 2;
        for (int i = 0; i <= committed; i++) {
            Transaction transaction = client.begin();
            consumer.acknowledgeCumulativeAsync(messages.get(i).getMessageId(), transaction)
                    .get(15, TimeUnit.SECONDS);
            if (i < committed) {
                TransactionClient.commit(transaction);
            } else {
                TransactionClient.abort(transaction);
            }
        }
        cumulative.deliverable.clear();
        IntStream.range(committed, MESSAGES).forEach(cumulative.deliverable::add);
    }

    private static void commit(
            TransactionClient client, Consumer<Integer> consumer, Message<Integer> message, Topic topic)
            throws Exception {
        Transaction transaction = client.begin();
        TransactionClient.ack(consumer, transaction, List.of(message));
        TransactionClient.commit(transaction);
        topic.deliverable.remove(message.getValue());
    }

    /** An idle log gets a checkpoint when it has 100 new entries. */
    private static void awaitCheckpoint(PulsarAdmin admin, String topic) {
        Awaitility.await().atMost(Pause.TIMEOUT).until(() -> entries(admin, topic) <= 3);
    }

    private static long entries(PulsarAdmin admin, String topic) throws Exception {
        var log = admin.transactions()
                .getPendingAckInternalStats(topic, TransactionClient.SUBSCRIPTION, false)
                .pendingAckLogStats
                .managedLedgerInternalStats;
        CursorStats cursor = log.cursors.values().iterator().next();
        return log.entriesAddedCounter - cursor.messagesConsumedCounter;
    }

    /** The cursors are then stored with the default limits. */
    private void acknowledgeOneMore(TransactionClient client, PulsarAdmin admin) throws Exception {
        for (Topic topic : topics) {
            try (Consumer<Integer> consumer = topic.subscribe(client)) {
                Message<Integer> next = consumer.receive(15, TimeUnit.SECONDS);
                while (next.getValue() < 2 || topic.acknowledged.contains(next.getValue())) {
                    next = consumer.receive(15, TimeUnit.SECONDS);
                }
                commit(client, consumer, next, topic);
            }
            admin.topics().unload(topic.name);
        }
        try (Consumer<Integer> consumer = client.subscribe(PARTITIONED)) {
            Set<Integer> all = IntStream.range(0, 10 * PARTITIONS).boxed().collect(Collectors.toSet());
            assertThat(TransactionClient.delivered(consumer, all))
                    .extracting(Message::getValue)
                    .containsExactlyInAnyOrderElementsOf(all);
        }
    }

    private void restoreTrimmed(BrokerCluster cluster) throws Exception {
        try (ForeignOwner owner = ForeignOwner.of(cluster)) {
            ManagedLedger log = owner.takeLog(untrimmed.name);
            ManagedCursor cursor = log.getCursors().iterator().next();
            cursor.resetCursor(PositionFactory.EARLIEST);
            assertThat(cursor.getNumberOfEntriesInBacklog(false)).isGreaterThan(MESSAGES);
            log.close();
        }
    }

    private void check(RunningBroker stock) throws Exception {
        for (Topic topic : Stream.concat(topics.stream(), Stream.of(untrimmed)).toList()) {
            try (Consumer<Integer> consumer = topic.subscribe(stock.client())) {
                assertDelivered(topic.name, consumer, topic);
                boolean commit = true;
                for (Map.Entry<TxnID, Integer> held : topic.held.entrySet()) {
                    stock.client().end(held.getKey(), commit);
                    if (!commit) {
                        topic.deliverable.add(held.getValue());
                    }
                    commit = !commit;
                }
            }
            try (Consumer<Integer> consumer = topic.subscribe(stock.client())) {
                assertDelivered(topic.name + " after its open transactions have ended", consumer, topic);
            }
        }
    }

    private static void assertDelivered(String what, Consumer<Integer> consumer, Topic topic) throws Exception {
        Set<Integer> delivered = TransactionClient.delivered(consumer, topic.deliverable).stream()
                .map(Message::getValue)
                .collect(Collectors.toCollection(TreeSet::new));
        Set<Integer> lost = new TreeSet<>(topic.deliverable);
        lost.removeAll(delivered);
        delivered.removeAll(topic.deliverable);
        delivered.removeAll(topic.acknowledged);
        assertThat(lost).as("not delivered: " + what).isEmpty();
        assertThat(delivered).as("delivered again: " + what).isEmpty();
    }
}
