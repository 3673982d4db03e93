package io.ackrecovery.pulsar.operations.diagnose;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.internal.loss.CopyFacts;
import io.ackrecovery.pulsar.operations.diagnose.StorageFacts.Symptom;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.ManagedLedgerException.ManagedLedgerNotFoundException;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.BrokerServiceException.PersistenceException;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.broker.service.BrokerServiceException.TopicMigratedException;
import org.apache.pulsar.broker.service.TopicEventsListener;
import org.apache.pulsar.common.naming.TopicName;
import org.jspecify.annotations.Nullable;

/** Remembers the topics whose last load has failed, because Pulsar keeps no trace of them. Thread-safe. */
final class FailedLoads implements TopicEventsListener {
    private static final int MAX_TOPICS = 1_000;
    private static final int MAX_CHECKED = 8;
    private static final int REPEATED = 3;

    /** A client retries at least once a minute. */
    static final Duration RECENT = Duration.ofSeconds(70);

    private static final Duration KEPT = Duration.ofHours(1);

    /** @param isOver whether a check has found no reason why it would happen again */
    private record Failed(String topic, String error, boolean inStorage, int times, long at, boolean isOver) {}

    private final InstantSource clock;

    /** The latest failure last. Guarded by this object. */
    private final Map<String, Failed> failed = new LinkedHashMap<>();

    FailedLoads(InstantSource clock) {
        this.clock = clock;
    }

    @Override
    public synchronized void handleEvent(
            String topic, TopicEvent event, EventStage stage, @Nullable Throwable failure) {
        if (stage == EventStage.SUCCESS && (event == TopicEvent.LOAD || event == TopicEvent.DELETE)) {
            failed.remove(topic);
        } else if (event == TopicEvent.LOAD && failure != null && topic.startsWith("persistent://")) {
            onFailed(topic, Causes.unwrap(failure));
        }
    }

    private void onFailed(String topic, Throwable cause) {
        Failed earlier = failed.remove(topic);
        if (cause instanceof ManagedLedgerNotFoundException
                || cause instanceof ServiceUnitNotReadyException
                || cause instanceof TopicMigratedException) {
            return;
        }
        failed.put(
                topic,
                new Failed(
                        topic,
                        Causes.text(cause),
                        cause instanceof PersistenceException,
                        earlier == null ? 1 : earlier.times() + 1,
                        clock.millis(),
                        false));
        if (failed.size() > MAX_TOPICS) {
            failed.remove(failed.keySet().iterator().next());
        }
    }

    private synchronized List<Failed> latest() {
        long now = clock.millis();
        failed.values().removeIf(each -> now - each.at() > KEPT.toMillis());
        List<Failed> open =
                failed.values().stream().filter(each -> !each.isOver()).toList();
        return open.subList(Math.max(0, open.size() - MAX_CHECKED), open.size());
    }

    synchronized boolean includes(String topic) {
        return failed.containsKey(topic);
    }

    /** The failure of the topic's last load. Never fails. */
    CompletableFuture<List<TopicDamage>> last(String topic, LedgerChecks checks, boolean asksLedgers) {
        Failed load;
        synchronized (this) {
            load = failed.get(topic);
        }
        if (load == null) {
            return completedFuture(List.of());
        }
        return (asksLedgers ? checks.obstacleToDeduplication(topic) : completedFuture(Optional.<CopyFacts>empty()))
                .exceptionally(unknown -> Optional.empty())
                .thenApply(ledger ->
                        List.of(new TopicDamage(TopicDamage.Kind.LOAD, load.error(), ledger.orElse(null), load.at())));
    }

    private synchronized void setOver(Failed load) {
        failed.replace(
                load.topic(), load, new Failed(load.topic(), load.error(), load.inStorage(), 0, load.at(), true));
    }

    /** The latest failures that would happen again. No client may have retried since a repair, so each is checked. */
    CompletableFuture<List<Symptom>> lasting(LedgerChecks checks) {
        return Stages.forEach(
                        latest(),
                        MAX_CHECKED,
                        load -> obstacle(load.topic(), checks)
                                .thenCompose(obstacle -> (obstacle.isPresent()
                                                ? completedFuture(true)
                                                : keepsFailing(load, checks.broker()))
                                        .thenApply(lasts -> Optional.of(new Symptom(
                                                        load.topic(), load.error(), 1, obstacle.orElse(null)))
                                                .filter(any -> lasts))))
                .thenApply(found -> found.stream().flatMap(Optional::stream).toList());
    }

    private static CompletableFuture<Optional<CopyFacts>> obstacle(String topic, LedgerChecks checks) {
        return checks.obstacleToLoad(topic)
                .thenCompose(found -> found.isPresent()
                        ? completedFuture(found)
                        : checks.obstacleToDeduplication(topic).exceptionally(unknown -> Optional.empty()));
    }

    /** For a failure that no ledger explains now. */
    private CompletableFuture<Boolean> keepsFailing(Failed load, PulsarService broker) {
        if (load.inStorage() || clock.millis() - load.at() > RECENT.toMillis()) {
            setOver(load);
            return completedFuture(false);
        }
        return load.times() < REPEATED
                ? completedFuture(false)
                : broker.getBrokerService().isTopicNsOwnedByBrokerAsync(TopicName.get(load.topic()));
    }
}
