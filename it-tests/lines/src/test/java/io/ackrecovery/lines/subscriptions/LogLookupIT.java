package io.ackrecovery.lines.subscriptions;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.MetadataReads;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedBroker;
import io.ackrecovery.it.support.SharedBroker.Own;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.metadata.api.MetadataStoreException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Before a subscription loads its log, it looks up whether there is one, and whether it is idle. These tests delay that and let it fail. */
@ExtendWith({SharedBroker.class, SharedCluster.class})
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class LogLookupIT {

    private static final Exception OUTAGE = new MetadataStoreException("connection lost");

    private final CompletableFuture<Boolean> firstAnswer = new CompletableFuture<>();

    @Test
    void aFailedLookupIsRepeated(RunningBroker broker, @Own String topic) throws Exception {
        Transaction open = acknowledgeAndUnload(broker, topic);
        AtomicInteger lookups = holdFirst(broker, topic, "asyncExists");
        load(broker, topic);
        Pause.until(() -> lookups.get() == 1);
        firstAnswer.completeExceptionally(OUTAGE);

        assertLoaded(broker, topic);
        TransactionClient.commit(open);
    }

    @Test
    void aLateFailureDoesNotResetALoadThatACommitHasStarted(RunningBroker broker, @Own String topic) throws Exception {
        Transaction open = acknowledgeAndUnload(broker, topic);
        AtomicInteger lookups = holdFirst(broker, topic, "asyncExists");
        PendingAckHandleImpl handle = load(broker, topic);
        Pause.until(() -> lookups.get() == 1);
        TransactionClient.commit(open);
        firstAnswer.completeExceptionally(OUTAGE);

        for (int i = 0; i < 3; i++) {
            // The failure reaches the handle in up to three tasks.
            assertThat(handle.getInternalPinnedExecutor()
                            .submit(handle::checkIfReady)
                            .get())
                    .isTrue();
        }
        assertLoaded(broker, topic);
    }

    @Test
    void aLogIsLoadedIfItTakesTooLongToSeeWhetherItIsIdle(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/lookup-slow";
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.keepIdleLogsClosed(conf);
            conf.getProperties().setProperty("ackRecoveryStoreOpenTimeout", "5s");
            conf.getProperties().setProperty("ackRecoveryStoreReadTimeout", "5s");
            conf.getProperties().setProperty("ackRecoveryLogBatchTimeout", "2s");
        })) {
            Transaction open = acknowledgeAndUnload(broker, topic);
            holdFirst(broker, topic, "getManagedLedgerInfo");
            AtomicInteger lookups = holdFirst(broker, topic, "asyncExists");
            firstAnswer.complete(true);

            assertLoaded(broker, topic);
            assertThat(lookups).hasValue(1);
            TransactionClient.commit(open);
        }
    }

    @Test
    void theChecksBeforeAnOpenRunTogether(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/lookup-together";
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS)) {
            Transaction open = acknowledgeAndUnload(broker, topic);
            assertLoaded(broker, topic);
            List<Long> ledgers = broker.ledgersOfLog(topic);
            long last = ledgers.get(ledgers.size() - 1);
            String log = SubscriptionLogs.name(topic);
            long opens = broker.tap().createdForEntries(log);
            int lookups = broker.tap().lookups(last);
            CompletableFuture<Void> namesakes = new CompletableFuture<>();
            CompletableFuture<Void> secondList = new CompletableFuture<>();
            AtomicInteger lists = new AtomicInteger();
            MetadataReads reads = MetadataReads.of(broker.broker());
            reads.gate(path -> path.endsWith("/lookup/together-sub")
                    ? namesakes
                    : path.endsWith(log) && lists.incrementAndGet() == 2 ? secondList : null);

            broker.loaded(topic)
                    .unloadSubscription(TransactionClient.SUBSCRIPTION)
                    .get();
            Pause.until(() -> lists.get() == 1);
            // The answers come in order.
            broker.broker()
                    .getDefaultManagedLedgerFactory()
                    .getManagedLedgerPropertiesAsync("none")
                    .get();
            namesakes.complete(null);
            Pause.until(() -> lists.get() == 2 && broker.tap().lookups(last) > lookups);
            assertThat(broker.tap().createdForEntries(log)).isEqualTo(opens);
            secondList.complete(null);

            try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
                assertThat(broker.client().deliveredBeforeNext(consumer))
                        .contains(1)
                        .doesNotContain(0);
            }
            TransactionClient.commit(open);
        }
    }

    private static Transaction acknowledgeAndUnload(RunningBroker broker, String topic) throws Exception {
        Transaction open = broker.client().begin();
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, 2);
            TransactionClient.ack(consumer, open, 1);
        }
        broker.unload(topic);
        return open;
    }

    /** Counts the calls of a method of the metadata store for the topic's log. The first gets {@link #firstAnswer}, or no callback. */
    private AtomicInteger holdFirst(RunningBroker broker, String topic, String name) throws Exception {
        AtomicInteger calls = new AtomicInteger();
        Interception.wrapField(
                ManagedLedgerFactoryImpl.class,
                "store",
                broker.broker().getDefaultManagedLedgerFactory(),
                (store, method, arguments) -> method.getName().equals(name)
                                && arguments[0].equals(SubscriptionLogs.name(topic))
                                && calls.incrementAndGet() == 1
                        ? firstAnswer
                        : Interception.proceed(store, method, arguments));
        return calls;
    }

    private static PendingAckHandleImpl load(RunningBroker broker, String topic) throws Exception {
        broker.broker().getBrokerService().getTopicIfExists(topic).get(15, TimeUnit.SECONDS);
        return (PendingAckHandleImpl) broker.subscription(topic).getPendingAckHandle();
    }

    private static void assertLoaded(RunningBroker broker, String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            assertThat(broker.client().deliveredBeforeNext(consumer)).containsExactly(1);
        }
    }
}
