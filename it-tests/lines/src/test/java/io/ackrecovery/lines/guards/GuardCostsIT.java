package io.ackrecovery.lines.guards;

import static io.ackrecovery.it.support.DirectSubscription.await;
import static io.ackrecovery.it.support.SubscriptionRequests.end;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.HeldAppends;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionRequests;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.Release;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.broker.transaction.buffer.TransactionBuffer;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No guard multiplies work or delays an unrelated request. A coordinator repeats a refused end after a second. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("version")
class GuardCostsIT {

    private static final int OUTSTANDING = 500;
    private static final int LATE = 49;

    private static BrokerCluster cluster;
    private static RunningBroker broker;

    @BeforeAll
    static void start() throws Exception {
        cluster = new BrokerCluster();
        broker = cluster.run(BrokerCluster.OURS, BrokerCluster::keepMessages);
    }

    @AfterAll
    static void stop() throws Exception {
        try {
            broker.close();
        } finally {
            cluster.close();
        }
    }

    @Test
    void lateAcknowledgementsDoNotRewindAgain() throws Exception {
        assertThat(redeliveredToFailover("rewound-ours", 1)).isEqualTo(OUTSTANDING);
        assertThat(broker.withStockStores(() -> redeliveredToFailover("rewound-stock", 1)))
                .isEqualTo(OUTSTANDING);
    }

    @Test
    void lateAcknowledgementsRewindOnceIfTheAbortHasNot() throws Exception {
        assertThat(redeliveredToFailover("not-rewound", 0)).isEqualTo(OUTSTANDING);
    }

    /** @param early how many acknowledgements arrive before the abort */
    private static int redeliveredToFailover(String name, int early) throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, name, OUTSTANDING, 1);
        try (Consumer<Integer> consumer = broker.client().subscribe(orders.topic(), SubscriptionType.Failover)) {
            TransactionClient.receive(consumer, OUTSTANDING);
            TxnID aborted = orders.acknowledgeEach(0, early);
            orders.abort(aborted);
            if (early == 0) {
                await(orders.request(aborted, 0, 1));
            }
            int redelivered = TransactionClient.receive(consumer, OUTSTANDING).size();
            for (int message = 1; message <= LATE; message++) {
                await(orders.request(aborted, message, message + 1));
                awaitEarlierRequests(orders);
            }
            return redelivered + broker.client().deliveredBeforeNext(consumer).size();
        }
    }

    @Test
    void afterARewindTheNextTransactionNeedNotWaitForLateAcknowledgements() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "taken-over", 20, 10);
        try (Consumer<Integer> consumer =
                broker.client().subscribeToBatches(orders.topic(), SubscriptionType.Failover)) {
            TransactionClient.receive(consumer, 20);
            TxnID aborted = orders.acknowledgeEach(0, 1);
            orders.abort(aborted);

            orders.request(aborted, 1, 20);
            orders.commit(orders.acknowledgeEach(0, 18));
        }
        orders.reload();
        assertThat(orders.delivered()).containsExactly(18, 19);
    }

    @Test
    void latePartsOfABatchShareTheirRedeliveries() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "batch", OUTSTANDING, OUTSTANDING);
        try (Consumer<Integer> consumer = broker.client().subscribeToBatches(orders.topic())) {
            TransactionClient.receive(consumer, OUTSTANDING);
            TxnID aborted = orders.acknowledgeEach(0, 1);
            orders.abort(aborted);
            TransactionClient.receive(consumer, OUTSTANDING);
            AtomicInteger aborts = new AtomicInteger();
            SubscriptionRequests.interceptStore(orders.subscription(), (store, method, arguments) -> {
                if (method.getName().equals("appendAbortMark")) {
                    aborts.incrementAndGet();
                }
                return Interception.proceed(store, method, arguments);
            });

            for (int message = 1; message <= LATE; message++) {
                await(orders.request(aborted, message, message + 1));
                awaitEarlierRequests(orders);
            }
            Pause.until(() -> orders.subscription().getPositionInPendingAck(orders.entry(0)) == null);

            // Usually two. The pauses allow no more than eight within the timeout of this test.
            assertThat(aborts).hasValueBetween(1, 8);
            assertThat(broker.client().deliveredBeforeNext(consumer)).contains(1, LATE);
        }
    }

    @Test
    void refusedTransactionsAbortTogetherAndDoNotDelayTheHolder() throws Exception {
        assertThat(broker.withStockStores(() -> refusedEnds("rivals-stock"))).isZero();
        assertThat(refusedEnds("rivals-ours")).isZero();
    }

    private static long refusedEnds(String name) throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, name, 5, 1);
        TxnID holder = orders.begin();
        await(orders.requestUpTo(holder, 1));
        List<TxnID> rivals = Stream.generate(orders::begin).limit(100).toList();
        assertThat(failures(rivals.stream()
                        .map(rival -> orders.requestUpTo(rival, 3))
                        .toList()))
                .isEqualTo(rivals.size());

        HeldAppends held = new HeldAppends(broker, orders.topic());
        List<CompletableFuture<Void>> ends = new ArrayList<>();
        rivals.forEach(rival -> ends.add(end(orders.subscription(), rival, TxnAction.ABORT)));
        ends.add(end(orders.subscription(), holder, TxnAction.COMMIT));
        held.releaseAfterRequests();
        return failures(ends);
    }

    /** Before 5.0.2, a stock broker throws here, and the coordinator gives up. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAbortThatOutlastsTheHolderCanBeRepeated(boolean isOfTheHolder) throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "outlasted-" + isOfTheHolder, 5, 1);
        TxnID holder = orders.begin();
        TxnID rival = isOfTheHolder ? holder : orders.begin();
        await(orders.requestUpTo(holder, 1));

        HeldAppends held = new HeldAppends(broker, orders.topic());
        end(orders.subscription(), holder, TxnAction.ABORT);
        CompletableFuture<Void> abort = end(orders.subscription(), rival, TxnAction.ABORT);
        held.releaseAfterRequests();

        if (Release.endsTransactionsOnTheHandlesThread()) {
            await(abort);
        } else {
            assertThatThrownBy(() -> await(abort)).hasCauseInstanceOf(ServiceUnitNotReadyException.class);
        }
        orders.abort(rival);
    }

    @Test
    void theFirstSnapshotDelaysOnlyTheAbortsOfWaitingMessages() throws Exception {
        String topic = new DirectSubscription(broker, "first-snapshot", 1, 1).topic();
        TransactionBuffer buffer = broker.loaded(topic).getTransactionBuffer();
        CompletableFuture<Void> snapshot = new CompletableFuture<>();
        Interception.wrapField(
                TopicTransactionBuffer.class,
                "snapshotAbortedTxnProcessor",
                buffer,
                (real, method, arguments) -> method.getName().equals("takeAbortedTxnsSnapshot")
                        ? snapshot
                        : Interception.proceed(real, method, arguments));
        TxnID waiting = new TxnID(0, 1_000_000);
        CompletableFuture<?> stored = buffer.appendBufferToTxn(waiting, 0, Unpooled.wrappedBuffer(new byte[1]));

        assertThat(failures(List.of(buffer.abortTxn(new TxnID(0, 1_000_001), 0))))
                .isZero();
        assertThat(failures(List.of(buffer.abortTxn(waiting, 0)))).isOne();

        snapshot.complete(null);
        await(stored);
        await(buffer.abortTxn(waiting, 0));
        assertThat(buffer.getOngoingTxnCount()).isZero();
    }

    /** Takes the steps of a commit one by one, without the requests that the broker itself sends. */
    @Test
    void aMovingTopicAddsNoMarkersToTheOtherTopics() throws Exception {
        assumeFalse(Release.skipsOnlyDeletedTopics(), "the guard is off");
        String staying = "persistent://public/default/staying";
        String moving = "persistent://public/moving/orders";
        broker.broker().getAdminClient().namespaces().createNamespace("public/moving");
        Transaction transaction = broker.client().begin();
        TxnID id = transaction.getTxnID();
        broker.client().produce(staying, transaction, 0, 1);
        broker.client().produce(moving, transaction, 0, 1);
        Supplier<CompletableFuture<Void>> finish = () -> broker.broker()
                .getTransactionMetadataStoreService()
                .updateTxnStatus(id, TxnStatus.COMMITTED, TxnStatus.COMMITTING, false);

        Coordinators.of(broker.broker()).update(id, TxnStatus.OPEN, TxnStatus.COMMITTING);
        await(broker.loaded(staying).getTransactionBuffer().commitTxn(id, -1));
        broker.setBundleActive(moving, false);
        assertThat(failures(List.of(finish.get()))).isOne();
        broker.setBundleActive(moving, true);
        await(finish.get());

        assertThat(List.of(staying, moving))
                .extracting(topic -> broker.loaded(topic).getManagedLedger().getNumberOfEntries())
                .containsExactly(2L, 2L);
    }

    /** An empty commit passes the handle's thread and the log. */
    private static void awaitEarlierRequests(DirectSubscription orders) throws Exception {
        orders.commit(orders.begin());
    }

    private static long failures(List<CompletableFuture<Void>> requests) throws Exception {
        await(CompletableFuture.allOf(requests.toArray(CompletableFuture<?>[]::new))
                .exceptionally(counted -> null));
        return requests.stream()
                .filter(CompletableFuture::isCompletedExceptionally)
                .count();
    }
}
