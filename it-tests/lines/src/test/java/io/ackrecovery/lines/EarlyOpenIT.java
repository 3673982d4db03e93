package io.ackrecovery.lines;

import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.ForeignOwner;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.PluginActors;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.it.support.ZooKeeperRequests;
import io.ackrecovery.lines.HeldLoad.Step;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.pulsar.broker.namespace.NamespaceService;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckOp;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.apache.pulsar.common.naming.NamespaceBundle;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.metadata.api.MetadataStoreException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A pending-ack log is opened while its topic loads. These tests hold it at each step, and let something else happen. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 90, unit = TimeUnit.SECONDS)
class EarlyOpenIT {

    private static final String NAMESPACE = "public/early";

    @AutoClose
    private static RunningBroker broker;

    @BeforeAll
    static void start(BrokerCluster cluster) throws Exception {
        broker = cluster.runOwnerOf(NAMESPACE, conf -> {
            // No test passes by this timeout.
            conf.getProperties().put("ackRecoveryStoreOpenTimeout", "10m");
            conf.setNumTransactionReplayThreadPoolSize(1);
        });
    }

    private static HeldLoad held(Step step) throws Exception {
        return HeldLoad.prepare(broker, NAMESPACE).begin(step);
    }

    /** With a busy executor, a handle is closed before it has asked for its log. */
    static Stream<Arguments> stepsAndBusyHandles() {
        return Stream.of(Step.values()).flatMap(step -> Stream.of(Arguments.of(step, false), Arguments.of(step, true)));
    }

    @ParameterizedTest
    @EnumSource
    void theSubscriptionTakesTheLogOver(Step step) throws Exception {
        try (HeldLoad load = held(step)) {
            load.finishTopic();
            load.releaseLog();

            load.assertServed();
            assertThat(load.opens()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @EnumSource(names = "OPEN", mode = EnumSource.Mode.EXCLUDE)
    void aFailedEarlyOpenIsRepeatedByTheLoad(Step step) throws Exception {
        try (HeldLoad load = held(step)) {
            load.finishTopic();
            load.failLog(new MetadataStoreException("connection lost"));

            load.assertServed();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aFailedLoadClosesTheLogAndItsRepetitionOpensNone(Step step) throws Exception {
        try (HeldLoad load = held(step)) {
            load.failTopic(new MetadataStoreException("connection lost"));
            load.releaseLog();
            load.awaitClosed();
            int opens = step.hasFenced() ? 1 : 0;
            assertThat(load.opens()).isEqualTo(opens);

            load.beginTopic().settle();
            assertThat(load.opens()).isEqualTo(opens);
            load.finishTopic();
            load.assertServed();

            broker.unload(load.topic());
            load.begin(Step.OPEN).finishTopic();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"RECOVERY", "OPENING"})
    void theLoadAfterAFailedOneTakesOverAnOpenInFlight(Step step) throws Exception {
        try (HeldLoad load = held(step)) {
            load.failTopic(new MetadataStoreException("connection lost"));
            load.beginTopic().finishTopic();
            load.settle();
            load.releaseLog();

            load.assertServed();
            assertThat(load.opens()).isEqualTo(1);
        }
    }

    @Test
    void aGivenUpOpenDoesNotCloseTheLogOfALaterAttempt(BrokerCluster cluster) throws Exception {
        String namespace = "public/early-attempts";
        try (RunningBroker hasty = cluster.runOwnerOf(
                        namespace, conf -> conf.getProperties().put("ackRecoveryStoreOpenTimeout", "4s"));
                HeldLoad load = HeldLoad.prepare(hasty, namespace).begin(Step.OPENING)) {
            load.failTopic(new MetadataStoreException("connection lost"));
            int listings = load.listings();
            load.beginTopic().finishTopic();
            Pause.until(() -> load.listings() > listings);
            load.settle().releaseLog();

            load.assertServed();
            assertThat(load.opens()).isEqualTo(1);
        }
    }

    @Test
    void aGivenUpOpenDoesNotCloseTheLogOfALoadAfterARestart() throws Exception {
        try (HeldLoad load = held(Step.OPENING);
                LogLines lines = new LogLines()) {
            PluginActors.of(broker).runOutOfMemory();
            Pause.until(() -> lines.all().stream().anyMatch(line -> line.contains("Ack Recovery is active")));
            load.finishTopic();
            load.settle().settle().releaseLog();

            load.assertServed();
            assertThat(load.opens()).isEqualTo(1);
        }
    }

    @Test
    void aLateEndLeavesTheNextOwnerAlone(BrokerCluster cluster) throws Exception {
        try (RunningBroker next = cluster.runOwnerOf("public/early-next", conf -> {})) {
            for (Step step : List.of(Step.OPENING, Step.RECOVERY)) {
                try (HeldLoad load = held(step)) {
                    load.failTopic(new MetadataStoreException("connection lost"));
                    move(load.topic(), broker, next);
                    try {
                        assertLeftAlone(load, step, next);
                    } finally {
                        move(load.topic(), next, broker);
                    }
                }
            }
        }
    }

    private static void assertLeftAlone(HeldLoad load, Step step, RunningBroker next) throws Exception {
        try (Consumer<Integer> consumer = next.client().subscribe(load.topic())) {
            List<Long> versions = load.versions(next);
            load.releaseLog();
            load.awaitClosed();

            assertThat(load.settle().versions(next)).as("after %s", step).isEqualTo(versions);
            assertThat(load.opens()).as("after %s", step).isEqualTo(step.hasFenced() ? 1 : 0);
            var transaction = next.client().begin();
            TransactionClient.ack(consumer, transaction, 1);
            TransactionClient.commit(transaction);
            TransactionClient.commit(load.transaction());
        }
        next.unload(load.topic());
        try (Consumer<Integer> consumer = next.client().subscribe(load.topic())) {
            assertThat(next.client().deliveredBeforeNext(consumer)).isEmpty();
        }
    }

    private static void move(String topic, RunningBroker from, RunningBroker to) throws Exception {
        NamespaceService namespaces = from.broker().getNamespaceService();
        NamespaceBundle bundle = namespaces.getBundle(TopicName.get(topic));
        namespaces.unloadNamespaceBundle(bundle).get();
        to.broker()
                .getNamespaceService()
                .getOwnershipCache()
                .tryAcquiringOwnership(bundle)
                .get();
    }

    @Test
    void anUnusedLogIsClosedWithoutAWriteAndLeavesNoOpenLedger() throws Exception {
        try (HeldLoad load = held(Step.OPEN)) {
            long created = broker.broker()
                    .getDefaultManagedLedgerFactory()
                    .getManagedLedgers()
                    .get(load.log())
                    .getLedgersInfo()
                    .lastKey();
            List<Long> versions = load.versions(broker);
            load.failTopic(new MetadataStoreException("connection lost"));
            load.awaitClosed();

            Pause.until(() -> broker.broker()
                    .getBookKeeperClient()
                    .getLedgerMetadata(created)
                    .join()
                    .isClosed());
            assertThat(load.settle().versions(broker)).isEqualTo(versions);
            load.assertServed();
        }
    }

    @Test
    void anOpenInFlightCreatesNoLedgerOnceItsBundleIsBeingUnloaded() throws Exception {
        try (HeldLoad load = held(Step.RECOVERY)) {
            broker.setBundleActive(load.topic(), false);
            try {
                load.releaseLog();
                assertThat(load.settle().opens()).isZero();
            } finally {
                broker.setBundleActive(load.topic(), true);
            }
            load.finishTopic();
            load.assertServed();
        }
    }

    @Test
    void theLogIsClosedIfItsSubscriptionDoesNotCome() throws Exception {
        try (HeldLoad load = HeldLoad.prepare(broker, NAMESPACE).beginBeforeCursors()) {
            broker.broker()
                    .getLocalMetadataStore()
                    .delete(load.cursorPath(), Optional.empty())
                    .get();
            load.settle();

            assertThat(load.finishTopic().getSubscriptions()).isEmpty();
            load.awaitClosed();
        }
    }

    @ParameterizedTest
    @MethodSource("stepsAndBusyHandles")
    void anUnloadClosesTheLog(Step step, boolean isBusy) throws Exception {
        try (HeldLoad load = held(step)) {
            load.closeDuringStep(isBusy, topic -> topic.close(false));

            load.awaitClosed();
            load.assertServed();
        }
    }

    @ParameterizedTest
    @MethodSource("stepsAndBusyHandles")
    void aDeletedSubscriptionLeavesNoLog(Step step, boolean isBusy) throws Exception {
        try (HeldLoad load = held(step)) {
            load.closeDuringStep(
                    isBusy, topic -> topic.getSubscription(SUBSCRIPTION).deleteForcefully());

            assertStartsAnew(load);
        }
    }

    @ParameterizedTest
    @MethodSource("stepsAndBusyHandles")
    void aDeletedTopicLeavesNoLog(Step step, boolean isBusy) throws Exception {
        try (HeldLoad load = held(step)) {
            load.closeDuringStep(isBusy, PersistentTopic::deleteForcefully);

            assertStartsAnew(load);
        }
    }

    private static void assertStartsAnew(HeldLoad load) throws Exception {
        load.awaitClosed();
        assertThat(load.isStored()).isFalse();
        try (Consumer<Integer> consumer = broker.client().subscribe(load.topic())) {
            broker.client().produce(load.topic(), 1);
            var transaction = broker.client().begin();
            TransactionClient.ack(consumer, transaction, 1);
            TransactionClient.commit(transaction);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"LOOKUP", "CHECK"})
    void aBrokerThatHasLostTheTopicFencesNoLog(Step step) throws Exception {
        try (HeldLoad load = held(step)) {
            broker.setBundleActive(load.topic(), false);
            try {
                load.releaseLog();
                load.settle();
                assertThat(load.opens()).isZero();
            } finally {
                broker.setBundleActive(load.topic(), true);
            }
            load.finishTopic();
            load.assertServed();
        }
    }

    @ParameterizedTest
    @EnumSource
    void whatAnotherOwnerWritesMeanwhileIsReplayed(Step step, BrokerCluster cluster) throws Exception {
        try (HeldLoad load = held(step);
                ForeignOwner other = ForeignOwner.of(cluster)) {
            TxnID open = load.transaction().getTxnID();
            ManagedLedger taken = other.takeLog(load.topic());
            taken.addEntry(new PendingAckMetadataEntry()
                    .setTxnidMostBits(open.getMostSigBits())
                    .setTxnidLeastBits(open.getLeastSigBits())
                    .setAckType(AckType.Individual)
                    .setPendingAckOp(PendingAckOp.ABORT)
                    .toByteArray());
            load.releaseLog();
            load.finishTopic();

            try (Consumer<Integer> consumer = broker.client().subscribe(load.topic())) {
                assertThat(broker.client().deliveredBeforeNext(consumer)).containsExactly(0, 1);
            }
        }
    }

    @Test
    void aLogThatAnotherOwnerDeletesIsNotCreatedAgain() throws Exception {
        try (HeldLoad load = HeldLoad.prepare(broker, NAMESPACE).beginBeforeFence()) {
            broker.broker()
                    .getLocalMetadataStore()
                    .deleteRecursive("/managed-ledgers/" + load.log())
                    .get();
            load.releaseLog();
            load.settle();

            assertThat(load.isStored()).isFalse();
            load.finishTopic();
        }
    }

    @Test
    void aMissingLastLedgerIsLeftToTheLoad() throws Exception {
        try (HeldLoad load = HeldLoad.prepare(broker, NAMESPACE)) {
            broker.broker().getBookKeeperClient().deleteLedger(load.lastLedger());
            load.beginTopic().settle();
            load.finishTopic();

            assertThat(broker.client().subscribeAsync(load.topic()))
                    .failsWithin(Pause.TIMEOUT)
                    .withThrowableThat()
                    .withMessageContaining("ledger " + load.lastLedger());
            assertThat(load.opens()).isZero();
        }
    }

    @Test
    void aLogWithANamesakeIsLeftToTheLoad() throws Exception {
        try (HeldLoad load = HeldLoad.prepare(broker, NAMESPACE)) {
            broker.client()
                    .subscribe(load.namesakeTopic(), load.namesakeSubscription())
                    .close();
            load.beginTopic().settle();
            assertThat(load.opens()).isZero();

            load.finishTopic();
            load.assertServed();
        }
    }

    @Test
    void anotherProviderOpensItsLogsItself() throws Exception {
        try (HeldLoad load = HeldLoad.prepare(broker, NAMESPACE)) {
            broker.withStockStores(() -> {
                load.beginTopic().settle();
                assertThat(load.opens()).isZero();
                load.finishTopic();
                load.assertServed();
                return null;
            });
        }
    }

    @Test
    void anEarlyOpenHasAPermitAndATimeout(BrokerCluster cluster) throws Exception {
        String namespace = "public/early-limits";
        try (RunningBroker limited = cluster.runOwnerOf(namespace, conf -> {
                    conf.getProperties().put("ackRecoverySupervisorMaxPermits", "1");
                    conf.getProperties().put("ackRecoveryStoreOpenTimeout", "10s");
                });
                HeldLoad hanging = HeldLoad.prepare(limited, namespace);
                HeldLoad second = HeldLoad.prepare(limited, namespace);
                HeldLoad waiting = HeldLoad.prepare(limited, namespace)) {
            waiting.begin(Step.OPEN);
            hanging.begin(Step.OPENING);
            second.beginTopic().settle();
            assertThat(second.opens()).isZero();
            second.finishTopic();
            second.assertServed();

            waiting.awaitClosed();
            waiting.finishTopic();
            waiting.assertServed();
            hanging.releaseLog();
            hanging.awaitClosed();
            hanging.finishTopic();
            hanging.assertServed();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOrdinaryTopicGetsNoFurtherRequest(boolean isNew, BrokerCluster cluster) throws Exception {
        List<String> ofStock = broker.withStockStores(() -> requestsOfLoad("stock" + isNew, isNew, cluster));

        assertThat(requestsOfLoad("ours" + isNew, isNew, cluster)).isNotEmpty().isEqualTo(ofStock);
    }

    private static List<String> requestsOfLoad(String name, boolean isNew, BrokerCluster cluster) throws Exception {
        String topic = "persistent://" + NAMESPACE + "/ordinary" + name;
        if (!isNew) {
            broker.client().subscribe(topic).close();
            broker.client().subscribe(topic, "second").close();
            broker.loaded(topic).getManagedLedger().openCursor(PersistentTopic.DEDUPLICATION_CURSOR_NAME);
            broker.unload(topic);
        }
        broker.clearMetadataCaches();
        Collection<String> paths =
                ZooKeeperRequests.paths(cluster.zooKeeper(), Pattern.compile("/ordinary" + name + "[-\\w./]*"));
        PersistentTopic loaded = (PersistentTopic)
                broker.broker().getBrokerService().getOrCreateTopic(topic).get();
        List<CompletableFuture<?>> handles = loaded.getSubscriptions().values().stream()
                .<CompletableFuture<?>>map(each -> each.getPendingAckHandle().pendingAckHandleFuture())
                .toList();
        handles.forEach(CompletableFuture::join);
        // Pulsar 5 deletes that cursor in the background.
        return paths.stream()
                .filter(path -> !path.endsWith("/" + PersistentTopic.DEDUPLICATION_CURSOR_NAME))
                .map(path -> path.replace(name, ""))
                .sorted()
                .toList();
    }
}
