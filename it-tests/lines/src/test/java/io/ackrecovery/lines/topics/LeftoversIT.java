package io.ackrecovery.lines.topics;

import static io.ackrecovery.it.support.DirectSubscription.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TopicWriter;
import io.ackrecovery.it.support.ZooKeeperRequests;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One commit has a low-water mark that passes all other open transactions of a topic or subscription. */
@Tag("on-4.0")
class LeftoversIT {
    private static final int MANY = 600;

    private static BrokerCluster cluster;
    private static RunningBroker broker;
    private static ZooKeeperRequests zooKeeper;
    private static long coordinators = 100;

    @AutoClose
    private final LogLines lines = new LogLines();

    enum Holder {
        TOPIC,
        SUBSCRIPTION
    }

    @BeforeAll
    static void start() throws Exception {
        cluster = new BrokerCluster();
        broker = cluster.run(BrokerCluster.OURS, BrokerCluster::useDefaults);
        zooKeeper = ZooKeeperRequests.watch(cluster.zooKeeper());
    }

    @AfterAll
    static void stop() throws Exception {
        broker.close();
        cluster.close();
    }

    @Test
    void aMarkerThatIsStoredBeforeItsRequestReturnsDoesNotEndTheCleanUp() throws Exception {
        Open open = new Open(Holder.TOPIC, 5);
        open.letMarkersOvertake();

        open.commitLast();

        open.awaitLeft(0);
    }

    @ParameterizedTest
    @EnumSource
    void manyLeftoversShareTheirReads(Holder holder) throws Exception {
        Open open = new Open(holder, MANY);
        long before = zooKeeper.operations();

        open.commitLast();

        open.awaitLeft(0);
        assertThat(zooKeeper.operations() - before)
                .as("nine for the leftovers, and the broker's own")
                .isLessThan(MANY / 10);
        assertThat(open.committed()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void theCleanUpWaitsAtAKeptIdAndThenReadsAgain(Holder holder) throws Exception {
        Open open = new Open(holder, 6);
        open.storeKeptIds("1 1:0 2-2");
        open.commitLast();
        awaitKept(open.id(2));
        open.awaitLeft(4);

        open.storeKeptIds("1 1:0 2-2 4-4");
        open.commit(2);
        open.awaitLeft(2);
        open.commit(4);

        open.awaitLeft(0);
        assertThat(open.committed()).containsExactly(2, 4);
    }

    @Test
    void eachLeftoverOfATopicFollowsItsLatestDecision() throws Exception {
        Open open = new Open(Holder.TOPIC, 6);
        open.storeKeptIds("1 1:0 3-3");
        open.storeDecision(1, "COMMIT");
        open.commitLast();
        awaitKept(open.id(3));
        open.awaitLeft(3);

        open.storeDecision(4, "COMMIT");
        open.commit(3);

        open.awaitLeft(0);
        assertThat(open.committed()).containsExactly(1, 3, 4);
    }

    @ParameterizedTest
    @EnumSource
    void aLeftoverThatEndsDuringItsReadDoesNotEndTheCleanUp(Holder holder) throws Exception {
        Open open = new Open(holder, 3);
        open.storeKeptIds("malformed, so that the read waits");
        open.commitLast();
        open.awaitLeft(3);

        open.commit(0);
        open.storeKeptIds("1 1:0");

        open.awaitLeft(0);
        assertThat(open.committed()).containsExactly(0);
    }

    /** Until then, a read of the clean-up can be under way, which would miss what the test stores next. */
    private void awaitKept(TxnID transaction) {
        Pause.until(() -> lines.all().stream()
                .anyMatch(line -> line.startsWith("Keeping a transaction open") && line.contains("=" + transaction)));
    }

    /** The leftovers of a new coordinator, numbered from 0, and a last transaction. Each has one message. */
    private static final class Open {
        private final long coordinator = coordinators++;
        private final Holder holder;
        private final int leftovers;
        private final DirectSubscription subscription;
        private final PersistentTopic topic;
        private final TopicTransactionBuffer buffer;

        Open(Holder holder, int leftovers) throws Exception {
            this.holder = holder;
            this.leftovers = leftovers;
            subscription = new DirectSubscription(broker, "leftovers-" + coordinator, leftovers + 1, 1);
            topic = broker.loaded(subscription.topic());
            buffer = (TopicTransactionBuffer) topic.getTransactionBuffer();
            for (int number = 0; number <= leftovers; number++) {
                await(
                        holder == Holder.TOPIC
                                ? new TopicWriter(topic).send(id(number))
                                : subscription.request(id(number), number, number + 1));
            }
        }

        private TxnID id(int number) {
            return new TxnID(coordinator, number);
        }

        void commitLast() throws Exception {
            commit(leftovers, leftovers - 1);
        }

        /** As an operator's command does. */
        void commit(int number) throws Exception {
            commit(number, Long.MIN_VALUE);
        }

        private void commit(int number, long lowWaterMark) throws Exception {
            await(
                    holder == Holder.TOPIC
                            ? topic.endTxn(id(number), TxnAction.COMMIT_VALUE, lowWaterMark)
                            : subscription
                                    .subscription()
                                    .endTxn(coordinator, number, TxnAction.COMMIT_VALUE, lowWaterMark));
        }

        void awaitLeft(long count) {
            Awaitility.await().atMost(Pause.TIMEOUT).until(this::left, left -> left == count);
        }

        private long left() {
            return holder == Holder.TOPIC
                    ? buffer.getOngoingTxnCount()
                    : subscription.subscription().getTransactionPendingAckStats(false).ongoingTxnSize;
        }

        /** Call this once, after all have ended. */
        List<Integer> committed() throws Exception {
            List<Integer> released = holder == Holder.TOPIC ? List.of() : subscription.delivered();
            return IntStream.range(0, leftovers)
                    .filter(number -> holder == Holder.TOPIC
                            ? !buffer.isTxnAborted(id(number), null)
                            : !released.contains(number))
                    .boxed()
                    .toList();
        }

        void storeKeptIds(String text) throws Exception {
            store("/ack-recovery/kept-open/" + coordinator, text);
        }

        void storeDecision(int number, String text) throws Exception {
            store("/ack-recovery/decisions/" + coordinator + "-" + number, text);
        }

        private static void store(String path, String text) throws Exception {
            await(broker.broker().getLocalMetadataStore().put(path, text.getBytes(UTF_8), Optional.empty()));
        }

        /** A thread that writes an end marker goes on only after the marker's callback, unless it keeps that waiting. */
        void letMarkersOvertake() throws ReflectiveOperationException {
            // Each Pulsar line has another return type.
            Executor callbacks =
                    (Executor) ManagedLedgerImpl.class.getMethod("getExecutor").invoke(topic.getManagedLedger());
            CompletableFuture<Void> recovered = new CompletableFuture<>() {
                @Override
                public CompletableFuture<Void> thenRun(Runnable writeMarker) {
                    long before = buffer.getOngoingTxnCount();
                    CompletableFuture<Void> requested = super.thenRun(writeMarker);
                    if (!Thread.holdsLock(buffer)) {
                        Pause.until(() -> buffer.getOngoingTxnCount() < before);
                        CompletableFuture.runAsync(() -> {}, callbacks).join();
                    }
                    return requested;
                }
            };
            recovered.complete(null);
            Interception.setField(TopicTransactionBuffer.class, "transactionBufferFuture", buffer, recovered);
        }
    }
}
