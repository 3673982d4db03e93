package io.ackrecovery.lines.contained;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.lines.fixtures.Release;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.api.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The locks of two logs are held from the middle of their replays on, while other logs are replayed. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("I17")
@Tag("version")
class HeldLocksIT {

    enum Locked {
        TOPIC,
        BUFFER,
        SUBSCRIPTION,
        HANDLE,
        CURSORS,
        MANAGED_LEDGERS,
        COORDINATOR_CURSOR,
        COORDINATOR_MANAGED_LEDGER;

        LogOwner.Kind owner() {
            return name().startsWith("COORDINATOR") ? LogOwner.Kind.COORDINATOR : LogOwner.Kind.TOPIC;
        }

        Stream<?> of(LogOwner owner) {
            return switch (this) {
                case TOPIC -> Stream.of(topicOf(owner));
                case BUFFER -> Stream.of(topicOf(owner).getTransactionBuffer());
                case SUBSCRIPTION -> topicOf(owner).getSubscriptions().values().stream();
                case HANDLE -> Stream.of(OwningTopic.handleOf(topicOf(owner)));
                case CURSORS, COORDINATOR_CURSOR ->
                    ledgersOf(owner)
                            .flatMap(
                                    log -> StreamSupport.stream(log.getCursors().spliterator(), false));
                case MANAGED_LEDGERS, COORDINATOR_MANAGED_LEDGER -> ledgersOf(owner);
            };
        }
    }

    @AutoClose
    private static BrokerCluster cluster;

    private static RunningBroker ours;

    @BeforeAll
    static void start() throws Exception {
        cluster = new BrokerCluster();
        ours = cluster.run(BrokerCluster.OURS, conf -> {
            LogOwner.configure(conf);
            conf.setNumTransactionReplayThreadPoolSize(8);
            conf.getProperties().setProperty("ackRecoveryStoreApplyTimeout", "20s");
            conf.getProperties().setProperty("ackRecoverySupervisorBackoffMax", "500ms");
            conf.getProperties().setProperty("ackRecoverySupervisorOutageProbeInterval", "100ms");
        });
    }

    @AfterAll
    static void stop() throws Exception {
        ours.close();
    }

    @ParameterizedTest
    @EnumSource
    void onlyLogsThatShareAnExecutorOfPulsarWait(Locked locked) throws Exception {
        List<LogOwner> stuck = List.of(replaying(locked.owner()), replaying(locked.owner()));
        List<LogOwner> others = List.of(
                replaying(LogOwner.Kind.TOPIC), replaying(LogOwner.Kind.TOPIC), replaying(LogOwner.Kind.COORDINATOR));
        List<LogOwner> all = Stream.concat(stuck.stream(), others.stream()).toList();
        Map<LogOwner, Predicate<String>> executors = new HashMap<>();
        for (LogOwner owner : all) {
            executors.put(owner, executorsOf(owner));
        }

        try (HeldLocks locks =
                new HeldLocks(stuck.stream().<Object>flatMap(locked::of).toList())) {
            stuck.forEach(owner -> failReads(owner, 0));
            Pause.until(() -> areReadyOrWaiting(stuck, executors, locks.waiting()));
            others.forEach(owner -> failReads(owner, 0));

            for (LogOwner other : others) {
                Awaitility.await().atMost(Pause.TIMEOUT).untilAsserted(() -> {
                    if (other.ready().isEmpty()) {
                        assertThat(locks.waiting())
                                .as("what %s waits for", other.logs())
                                .anyMatch(executors.get(other));
                    }
                });
            }
            for (LogOwner owner : stuck) {
                for (String log : owner.logs()) {
                    assertThat(new RecoveryResource(ours, log)
                                    .get()
                                    .path("phase")
                                    .asText())
                            .isNotEqualTo("stopped");
                }
            }
            System.out.println(locked + ": ready "
                    + others.stream().flatMap(other -> other.ready().stream()).count() + " of " + others.size()
                    + ", waiting " + locks.waiting());
            assertThat(locks.waiting()).noneMatch(PulsarTap::isOfActors);
        }

        for (LogOwner owner : all) {
            assertThat(owner.load()).as("has needed an operator").isFalse();
            owner.use();
            owner.useAgainAndRemove();
        }
    }

    @Test
    void aLockThatOutlastsTheApplyTimeoutNeedsNoOperator() throws Exception {
        LogOwner coordinator = LogOwner.Kind.COORDINATOR.write(ours);
        List<LogOwner> both = List.of(LogOwner.Kind.TOPIC.write(ours), coordinator);
        Object lock = new Object();
        Set<String> passed = new HashSet<>();

        try (PulsarTap tap = new PulsarTap();
                LogLines lines = new LogLines();
                HeldLocks locks = new HeldLocks(List.of(lock))) {
            tap.listen("", call -> {
                if (call.caller().matches(".*(DeferredAcks.isCovered|CoordinatorStore.isEntryDeleted)")) {
                    synchronized (lock) {
                        passed.add(call.caller());
                    }
                }
            });
            both.forEach(LogOwner::connect);
            Pause.until(() -> both.stream()
                    .allMatch(owner -> lines.all().stream()
                            .anyMatch(line ->
                                    line.contains("ReplayTargetFailed") && line.contains(String.valueOf(owner.id)))));
            new RecoveryResource(ours, coordinator.logs().get(0)).await("stopped");
            new RecoveryResource(ours, both.get(0).logs().get(1)).await("stopped");
            assertThat(locks.waiting()).noneMatch(PulsarTap::isOfActors);
        }

        for (LogOwner owner : both) {
            Pause.until(() -> owner.ready().isPresent());
            owner.use();
            owner.useAgainAndRemove();
        }
        synchronized (lock) {
            assertThat(passed).hasSize(2);
        }
    }

    @Test
    void aTopicStaysOpenWhileTheReplayOfOneSubscriptionIsStuck() throws Exception {
        OwningTopic owner = new OwningTopic(ours);
        long ofLog = owner.ledgers.get(1);
        ours.tap().failReads(ofLog, Integer.MAX_VALUE);
        RecoveryResource recovery = new RecoveryResource(ours, owner.logs().get(1));
        try (Consumer<Integer> other = ours.client().subscribe(owner.name, "other")) {
            PersistentTopic topic = topicOf(owner);
            ours.client().deliveredBefore(other, 7);
            recovery.await(status -> status.path("lastCause").asText().contains("LogUnavailable"));
            try (HeldLocks locks =
                    new HeldLocks(List.of(ours.subscription(owner.name).getCursor()))) {
                ours.tap().failReads(ofLog, 0);
                Pause.until(() -> topic.isClosingOrDeleting()
                        || recovery.get().path("phase").asText().equals("stopped"));
                recovery.retry();

                // Longer than the backoff of a reload.
                Awaitility.await()
                        .during(Duration.ofSeconds(2))
                        .atMost(Pause.TIMEOUT)
                        .failFast(topic::isClosingOrDeleting)
                        .untilAsserted(() -> {
                            other.redeliverUnacknowledgedMessages();
                            assertThat(ours.client().deliveredBefore(other, 7)).hasSize(7);
                        });
                assertThat(recovery.get().path("lastCause").asText()).contains("ReplayTargetFailed");
                assertThat(locks.waiting()).isNotEmpty().noneMatch(PulsarTap::isOfActors);
            }
            Pause.until(() -> owner.ready().isPresent());
            // A consumer that is closed while it reconnects closes the client's connection, which repeats the next
            // commit.
            Pause.until(() ->
                    !topicOf(owner).getSubscription("other").getConsumers().isEmpty() && other.isConnected());
        }
        owner.use();
        owner.useAgainAndRemove();
    }

    /** Owners that share an executor have only one waiting thread between them. */
    private static boolean areReadyOrWaiting(
            List<LogOwner> owners, Map<LogOwner, Predicate<String>> executors, List<String> waiting) {
        List<LogOwner> loading =
                owners.stream().filter(owner -> owner.ready().isEmpty()).toList();
        return waiting.size() >= loading.size()
                || loading.stream().allMatch(owner -> waiting.stream().anyMatch(executors.get(owner)));
    }

    /**
     * The threads that a stock broker needs for this load: that of the handle, and those of BookKeeper's client. Pulsar
     * 5 also ends the recovery of a buffer on the snapshot thread of its namespace, which all topics here share.
     */
    private static Predicate<String> executorsOf(LogOwner owner) throws Exception {
        Predicate<String> ofStorage =
                thread -> thread.startsWith("BookKeeperClientWorker") || thread.startsWith("bookkeeper-ml-scheduler");
        if (!(owner instanceof OwningTopic)) {
            return ofStorage;
        }
        String ofHandle = OwningTopic.handleOf(topicOf(owner))
                .getInternalPinnedExecutor()
                .submit(() -> Thread.currentThread().getName())
                .get();
        Predicate<String> ofNamespace = thread -> Release.finishesBuffersOnTheSnapshotThread()
                && thread.startsWith("pulsar-transaction-snapshot-recover");
        return ofStorage.or(ofHandle::equals).or(ofNamespace);
    }

    /** Returns an owner whose logs are open, and whose reads fail. */
    private static LogOwner replaying(LogOwner.Kind kind) throws Exception {
        LogOwner owner = kind.write(ours);
        failReads(owner, Integer.MAX_VALUE);
        owner.connect();
        for (String log : owner.logs()) {
            Awaitility.await()
                    .atMost(Pause.TIMEOUT)
                    .untilAsserted(() -> assertThat(new RecoveryResource(ours, log)
                                    .get()
                                    .path("lastCause")
                                    .asText())
                            .contains("LogUnavailable"));
        }
        return owner;
    }

    private static void failReads(LogOwner owner, int times) {
        owner.ledgers.forEach(ledger -> ours.tap().failReads(ledger, times));
    }

    private static PersistentTopic topicOf(LogOwner owner) {
        return ours.loaded(((OwningTopic) owner).name);
    }

    private static Stream<ManagedLedger> ledgersOf(LogOwner owner) {
        return ours.broker().getDefaultManagedLedgerFactory().getManagedLedgers().values().stream()
                .filter(log -> log.getName().contains(String.valueOf(owner.id)));
    }
}
