package io.ackrecovery.lines.outages;

import static io.ackrecovery.lines.fixtures.LogRequests.OPEN;
import static io.ackrecovery.lines.fixtures.LogRequests.POLICIES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.lines.fixtures.FaultScene;
import io.ackrecovery.lines.fixtures.LogRequests;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.mledger.Entry;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerFactoryConfig;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.BrokerService;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.storage.BookkeeperManagedLedgerStorageClass;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.policies.data.PersistencePolicies;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriter;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each attempt to open a log looks up its settings again. These tests check what it finds, and what that costs. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class RetrySettingsIT {

    /** With the default backoff of at most a minute, of which half is random. */
    private static final int ATTEMPTS_PER_DAY = 24 * 60 * 4 / 3;

    @AutoClose
    private static FaultScene scene;

    private static PulsarService broker;
    private static LogRequests requests;

    @BeforeAll
    static void start() throws Exception {
        scene = new FaultScene(BrokerCluster.OURS, conf -> {
            conf.setAcknowledgmentAtBatchIndexLevelEnabled(false);
            conf.getProperties().put("ackRecoverySupervisorBackoffMin", "1ms");
            conf.getProperties().put("ackRecoverySupervisorBackoffMax", "1ms");
            conf.getProperties().put("ackRecoverySupervisorOutageMinRecoveries", "100");
        });
        broker = scene.broker().broker();
        requests = scene.requests();
    }

    @AfterEach
    void reset() throws Exception {
        scene.reset();
    }

    @Test
    void aLogThatOpensAtLastHasTheLatestQuorumsAndBatching() throws Exception {
        List<WaitingLog> logs = failOpens(WrittenLog.ofSubscription(scene));

        scene.setPersistence(new PersistencePolicies(2, 2, 1, 1));
        scene.turnOn("transactionLogBatchedWriteEnabled", ServiceConfiguration::isTransactionLogBatchedWriteEnabled);
        heal(logs);

        ManagedLedger coordinator = Coordinators.of(broker).managedLedger(0);
        assertThat(coordinator.getConfig().isDeletionAtBatchIndexLevelEnabled()).isTrue();
        assertThat(firstBytesOfNextRecord(coordinator))
                .isEqualTo(TxnLogBufferedWriter.BATCHED_ENTRY_DATA_PREFIX_MAGIC_NUMBER);
        for (WaitingLog log : logs) {
            assertThat(lastLedger(log).getWriteQuorumSize()).as(log.name()).isEqualTo(2);
            log.verify().run();
        }
    }

    @Test
    void aLogThatOpensAtLastHasTheLatestStorageClass() throws Exception {
        ManagedLedgerFactoryImpl other = addStorageClass("other");
        List<WaitingLog> logs = failOpens(WrittenLog.ofSubscription(scene));

        // The opens of the default class keep failing.
        scene.setPersistence(new PersistencePolicies(1, 1, 1, 1, "other"));

        for (WaitingLog log : logs) {
            // Without a client.
            Pause.until(() -> other.getManagedLedgers().containsKey(log.name()));
            Pause.until(log.isServed());
        }
        for (WaitingLog log : logs) {
            log.verify().run();
        }
    }

    @Test
    void aNewLogHasTheLatestPolicyOfItsTopic() throws Exception {
        WrittenLog written = WrittenLog.ofFirstAcknowledgement(scene);
        requests.fail(written.name(), OPEN);
        WaitingLog log = written.ask();
        awaitAttempts(log, 2);

        scene.setCopies(written.topic(), 2);
        heal(List.of(log));

        assertThat(lastLedger(log).getWriteQuorumSize()).isEqualTo(2);
        log.verify().run();
    }

    /** Unlike a policy, a dynamic setting gives the topic no new configuration. */
    @Test
    void aNewLogHasTheLatestDynamicSettings() throws Exception {
        WrittenLog written = WrittenLog.ofFirstAcknowledgement(scene);
        requests.fail(written.name(), OPEN);
        WaitingLog log = written.ask();
        awaitAttempts(log, 2);

        scene.turnOn("managedLedgerForceRecovery", ServiceConfiguration::isManagedLedgerForceRecovery);
        heal(List.of(log));

        assertThat(managedLedger(log).getConfig().isLedgerForceRecovery()).isTrue();
        log.verify().run();
    }

    @Test
    void aFailedLookupIsAFailedAttempt() throws Exception {
        List<WaitingLog> logs = failOpens(WrittenLog.ofSubscription(scene));

        for (WaitingLog log : logs) {
            requests.fail(log.name(), POLICIES);
            awaitFailedLookup(log);
            requests.heal(log.name(), POLICIES);
        }
        heal(logs);

        for (WaitingLog log : logs) {
            log.verify().run();
        }
    }

    /** A stock broker fails the subscription until its topic is unloaded. */
    @Test
    void theFirstLookupOfANewLogIsRepeated() throws Exception {
        WrittenLog written = WrittenLog.ofFirstAcknowledgement(scene);
        requests.fail(written.name(), POLICIES);
        WaitingLog log = written.ask();
        awaitFailedLookup(log);

        requests.heal(log.name(), POLICIES);

        Pause.until(log.isServed());
        log.verify().run();
    }

    @Test
    void aTopicUnloadsWhileTheLookupsOfItsNewLogFail() throws Exception {
        WrittenLog written = WrittenLog.ofFirstAcknowledgement(scene);
        requests.fail(written.name(), POLICIES);
        scene.afterwards(() -> requests.heal(written.name(), POLICIES));
        awaitFailedLookup(written.ask());
        PersistentTopic before = scene.broker().loaded(written.topic());

        scene.admin().topics().unloadAsync(written.topic()).get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);

        assertThat(broker.getBrokerService().getTopicReference(written.topic()).orElse(null))
                .isNotSameAs(before);
    }

    /** A stock broker fails the subscription until its topic is unloaded. */
    @Test
    void theFirstLookupOfAnExistingLogIsRepeated() throws Exception {
        WrittenLog written = WrittenLog.ofSubscription(scene);
        scene.broker().unload(written.topic());
        requests.take(written.name());
        requests.fail(written.name(), POLICIES);
        WaitingLog log = written.ask();
        Pause.until(() -> requests.count(log.name(), POLICIES) > 1);

        requests.heal(log.name(), POLICIES);

        Pause.until(log.isServed());
        log.verify().run();
    }

    @Test
    void aHealthyLoadLooksUpItsSettingsOnce() throws Exception {
        WrittenLog subscription = WrittenLog.ofSubscription(scene);
        WrittenLog first = WrittenLog.ofFirstAcknowledgement(scene);
        WrittenLog coordinator = WrittenLog.ofCoordinator(scene);
        String topicOfFirst = TopicName.get(first.topic()).getPersistenceNamingEncoding();
        scene.broker().unload(subscription.topic());
        requests.take(topicOfFirst);

        assertThat(requestsOfLoad(first))
                .containsOnlyOnce(POLICIES, "asyncExists", OPEN)
                .hasSizeLessThanOrEqualTo(8);
        assertThat(requests.take(topicOfFirst)).containsOnlyOnce(POLICIES);
        // One request for a log that exists reads its cursor's position, where the early reads begin.
        assertThat(requestsOfLoad(subscription))
                .containsOnlyOnce(POLICIES, "asyncExists", OPEN)
                .hasSizeLessThanOrEqualTo(9);
        scene.unloadCoordinator();
        // A coordinator also lists its ledgers while it reads which one it has used.
        assertThat(requestsOfLoad(coordinator)).containsOnlyOnce(POLICIES, OPEN).hasSizeLessThanOrEqualTo(9);
    }

    @Test
    void aDayOfRetriesLeaksNoThreadOrClient() throws Exception {
        WrittenLog first = WrittenLog.ofFirstAcknowledgement(scene);
        WrittenLog subscription = WrittenLog.ofSubscription(scene);
        requests.fail(first.name(), OPEN);
        WaitingLog toCreate = first.ask();
        List<WaitingLog> existing = failOpens(subscription);
        List<WaitingLog> logs = List.of(toCreate, existing.get(0), existing.get(1));
        logs.forEach(log -> awaitAttempts(log, 100));
        String topic = TopicName.get(first.topic()).getPersistenceNamingEncoding();
        requests.take(topic);
        int threads = ManagementFactory.getThreadMXBean().getThreadCount();
        int connections = scene.metadataConnections();

        logs.forEach(log -> awaitAttempts(log, ATTEMPTS_PER_DAY));

        // Pools of the broker still grow to their limits, and a lookup runs on threads that end with it.
        assertThat(ManagementFactory.getThreadMXBean().getThreadCount()).isLessThan(threads + 40);
        assertThat(scene.metadataConnections()).isEqualTo(connections);
        assertThat(requests.count(topic, POLICIES))
                .as("lookups for the topic, each of which can create an offloader")
                .isZero();
        // The acknowledgement may have timed out meanwhile.
        requests.heal(toCreate.name(), OPEN);
        heal(existing);
        new RecoveryResource(scene.broker(), toCreate.name()).awaitRecovered();
    }

    /** Lets the opens of this log and of the coordinator fail. */
    private static List<WaitingLog> failOpens(WrittenLog subscription) throws Exception {
        WrittenLog coordinator = WrittenLog.ofCoordinator(scene);
        scene.broker().unload(subscription.topic());
        scene.unloadCoordinator();
        for (WrittenLog log : List.of(coordinator, subscription)) {
            requests.fail(log.name(), OPEN);
            scene.afterwards(() -> requests.heal(log.name(), OPEN));
        }
        List<WaitingLog> logs = List.of(coordinator.ask(), subscription.ask());
        logs.forEach(log -> awaitAttempts(log, 2));
        return logs;
    }

    /** Not before the attempts have ended that began with earlier settings. */
    private static void heal(List<WaitingLog> logs) {
        for (WaitingLog log : logs) {
            awaitAttempts(log, log.attempts().getAsInt() + 2);
            requests.heal(log.name(), OPEN);
            Pause.until(log.isServed());
        }
    }

    private static void awaitAttempts(WaitingLog log, int count) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(4))
                .until(() -> log.attempts().getAsInt() >= count);
    }

    private static void awaitFailedLookup(WaitingLog log) {
        RecoveryResource recovery = new RecoveryResource(scene.broker(), log.name());
        Awaitility.await()
                .atMost(Pause.TIMEOUT)
                .untilAsserted(() -> assertThat(recovery.get().path("lastCause").asText())
                        .contains("the lookup of its policies has failed"));
    }

    private static List<String> requestsOfLoad(WrittenLog log) throws Exception {
        requests.take(log.name());
        Pause.until(log.ask().isServed());
        return requests.take(log.name());
    }

    private static ManagedLedger managedLedger(WaitingLog log) {
        ManagedLedgerFactoryImpl factory = (ManagedLedgerFactoryImpl) broker.getDefaultManagedLedgerFactory();
        return factory.getManagedLedgers().get(log.name());
    }

    private static LedgerMetadata lastLedger(WaitingLog log) throws Exception {
        long ledger = managedLedger(log).getLedgersInfo().lastKey();
        return broker.getBookKeeperClient().getLedgerMetadata(ledger).get();
    }

    private static short firstBytesOfNextRecord(ManagedLedger coordinator) throws Exception {
        ManagedCursor reader = coordinator.newNonDurableCursor(coordinator.getLastConfirmedEntry());
        Coordinators.of(broker).begin(0);
        Entry entry = reader.readEntries(1).get(0);
        try {
            return entry.getDataBuffer().readShort();
        } finally {
            entry.release();
            coordinator.deleteCursor(reader.getName());
        }
    }

    /** A second factory for the same bookies and metadata. */
    private static ManagedLedgerFactoryImpl addStorageClass(String name) throws Exception {
        ManagedLedgerFactoryConfig config = new ManagedLedgerFactoryConfig();
        config.setMaxCacheSize(1 << 20);
        ManagedLedgerFactoryImpl factory =
                new ManagedLedgerFactoryImpl(broker.getLocalMetadataStore(), broker.getBookKeeperClient(), config);
        Object added = Interception.wrap(
                BookkeeperManagedLedgerStorageClass.class,
                broker.getManagedLedgerStorage().getDefaultStorageClass(),
                (usual, method, arguments) -> method.getName().equals("getManagedLedgerFactory")
                        ? factory
                        : Interception.proceed(usual, method, arguments));
        Interception.Around withAdded = (storage, method, arguments) ->
                method.getName().equals("getManagedLedgerStorageClass") && name.equals(arguments[0])
                        ? Optional.of(added)
                        : Interception.proceed(storage, method, arguments);
        Interception.wrapField(PulsarService.class, "managedLedgerStorage", broker, withAdded);
        Interception.wrapField(BrokerService.class, "managedLedgerStorage", broker.getBrokerService(), withAdded);
        scene.afterwards(() -> {
            scene.unloadBundles();
            factory.shutdown();
        });
        return factory;
    }
}
