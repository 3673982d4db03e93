package io.ackrecovery.lines.subscriptions;

import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.CursorLedgers;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SnapshotReaders;
import io.ackrecovery.it.support.TransactionClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.TopicName;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** What users see of the state that a replay leaves, with the line's defaults. {@code ParityIT} compares that state. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("version")
class ReplayEffectsIT {

    private static RunningBroker broker;
    private static SnapshotReaders snapshots;

    @BeforeAll
    static void start(BrokerCluster cluster) throws Exception {
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.useDefaults(conf);
            BrokerCluster.keepMessages(conf);
            BrokerCluster.serveApi(conf);
        });
        snapshots = new SnapshotReaders(broker.broker());
    }

    @AfterAll
    static void stop() throws Exception {
        broker.close();
    }

    @Test
    void aTopicThatWasTerminatedInAnEmptyLedgerIsReadable() throws Exception {
        String topic = committed("terminated-after-load", 3);
        broker.unload(topic);
        broker.broker().getAdminClient().topics().terminateTopic(topic);

        for (int load = 0; load < 2; load++) {
            broker.unload(topic);
            assertReceived(topic, 0, 1, 2);
        }
    }

    /** The seek comes before the replay, which acknowledges again what the log still has. */
    @Test
    void aLogThatASlowMessageHasKeptLongDoesNotUndoALaterSeek() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "slow-then-seek", 2_012, 1);
        orders.commit(orders.acknowledgeEach(1, 2_011));
        orders.reload();
        orders.commit(orders.acknowledgeEach(0, 1));
        CursorLedgers.awaitPersisted(orders.subscription().getCursor());
        orders.commit(orders.acknowledgeEach(2_011, 2_012));
        CursorLedgers.awaitPersisted(broker.cursorOfLog(orders.topic()));
        broker.unload(orders.topic());

        ManagedLedger stored = broker.broker()
                .getDefaultManagedLedgerFactory()
                .open(
                        TopicName.get(orders.topic()).getPersistenceNamingEncoding(),
                        broker.broker()
                                .getBrokerService()
                                .getManagedLedgerConfig(TopicName.get(orders.topic()))
                                .get());
        stored.openCursor(SUBSCRIPTION).resetCursor(orders.entry(0));
        stored.close();

        assertThat(orders.delivered()).hasSize(2_000);
    }

    /** A stock broker could not load the log again. */
    @Test
    void aReplayNeverTrimsTheLastEntry() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "mark-on-last-entry", 500, 1);
        orders.acknowledgeEach(0, 500);
        orders.subscription().getCursor().clearBacklog();

        orders.reload();

        assertThat(broker.cursorOfLog(orders.topic()).getNumberOfEntriesInBacklog(true))
                .isEqualTo(1);
    }

    @Test
    void theNextLoadDoesNotNeedTheLedgersThatAReplayHasRead() throws Exception {
        String topic = committed("replayed-once", 10);
        long old = broker.ledgersOf(topic).get(0);
        broker.unload(topic);
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            TransactionClient.receive(consumer, 10);
            broker.subscription(topic).getCursor().clearBacklog();
        }
        ((TopicTransactionBuffer) broker.loaded(topic).getTransactionBuffer()).run(null);
        // The topics of a namespace share the writer of their snapshots, which keeps the order.
        committed("after-the-snapshot", 1);
        broker.unload(topic);

        broker.tap().failReads(old, Integer.MAX_VALUE);
        broker.client().produce(topic, 10, 1);

        assertReceived(topic, 10);
    }

    @Test
    void closingATopicDuringItsSnapshotReadIsNoFailureOfTheOthers() throws Exception {
        List<String> topics = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            topics.add(committed("waits-for-snapshot-" + i, 1));
            broker.unload(topics.get(i));
        }
        try (LogLines lines = new LogLines()) {
            Queue<CompletableFuture<Void>> reads = new ConcurrentLinkedQueue<>();
            snapshots.gate(namespace -> {
                CompletableFuture<Void> read = new CompletableFuture<>();
                reads.add(read);
                return read;
            });
            for (String topic : topics) {
                broker.client().subscribe(topic).close();
            }
            CompletableFuture<Void> closed = broker.loaded(topics.get(0)).close();
            // One read per poll, so that the last topics still wait after the first has ended.
            Pause.until(() -> {
                Optional.ofNullable(reads.poll()).ifPresent(read -> read.complete(null));
                return closed.isDone()
                        && broker.loaded(topics.get(4))
                                .checkIfTransactionBufferRecoverCompletely()
                                .isDone();
            });

            assertThat(lines.at(Level.WARN)).noneMatch(line -> line.contains("waits-for-snapshot"));
            assertReceived(topics.get(4), 0);
        } finally {
            snapshots.gate(namespace -> CompletableFuture.completedFuture(null));
        }
    }

    @Test
    void topicsThatWaitBehindAFailedSnapshotReadHaveNotFailed() throws Exception {
        List<String> topics = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            topics.add(committed("behind-a-failure-" + i, 1));
            broker.unload(topics.get(i));
        }
        try (LogLines lines = new LogLines()) {
            CompletableFuture<Void> first = new CompletableFuture<>();
            CompletableFuture<Void> others = new CompletableFuture<>();
            snapshots.gate(namespace -> first);
            for (String topic : topics) {
                broker.client().subscribe(topic).close();
            }
            Pause.until(() -> first.getNumberOfDependents() > 0);
            snapshots.gate(namespace -> others);

            first.completeExceptionally(new TimeoutException("no answer"));
            for (String topic : topics.subList(2, topics.size())) {
                String log = TopicName.get(topic).getPersistenceNamingEncoding() + "__transaction_buffer";
                new RecoveryResource(broker, log).await("backing_off");
            }
            others.complete(null);

            for (String topic : topics) {
                assertReceived(topic, 0);
            }
            assertThat(lines.at(Level.WARN))
                    .noneMatch(line -> line.contains("Outage detected") || line.contains("before those of other"));
        } finally {
            snapshots.gate(namespace -> CompletableFuture.completedFuture(null));
        }
    }

    /** The first failure closes the topic at once, as in a stock broker. Later ones wait for the broker's timer. */
    @Test
    void aTopicWhoseBufferKeepsFailingIsReloadedAfterABackoff() throws Exception {
        String topic = committed("fenced-in-each-replay", 1);
        broker.unload(topic);
        List<String> closedBy = new ArrayList<>();
        for (int load = 0; load < 3; load++) {
            closedBy.add(fenceDuringLoad(topic));
        }

        assertThat(closedBy)
                .map(thread -> thread.matches("pulsar-[\\d-]+"))
                .as("%s", closedBy)
                .containsExactly(false, true, true);
        assertReceived(topic, 0);
    }

    /** Returns the name of the thread that has failed the buffer. */
    private static String fenceDuringLoad(String name) throws Exception {
        CompletableFuture<Void> fenced = new CompletableFuture<>();
        snapshots.gate(namespace -> fenced);
        broker.client().subscribe(name).close();
        PersistentTopic topic = broker.loaded(name);
        CompletableFuture<String> thread = topic.checkIfTransactionBufferRecoverCompletely()
                .handle((none, failure) -> Thread.currentThread().getName());
        ((ManagedLedgerImpl) topic.getManagedLedger()).setFenced();
        fenced.complete(null);
        Pause.until(
                () -> broker.broker().getBrokerService().getTopicReference(name).isEmpty());
        return thread.get();
    }

    private static String committed(String name, int messages) throws Exception {
        String topic = "persistent://public/default/" + name;
        broker.client().subscribe(topic).close();
        Transaction transaction = broker.client().begin();
        broker.client().produce(topic, transaction, 0, messages);
        TransactionClient.commit(transaction);
        return topic;
    }

    private static void assertReceived(String topic, Integer... values) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            for (Integer value : values) {
                assertThat(consumer.receive(15, TimeUnit.SECONDS))
                        .extracting(Message::getValue)
                        .isEqualTo(value);
            }
        }
    }
}
