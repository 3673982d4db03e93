package io.ackrecovery.pulsar.operations.diagnose;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.pulsar.operations.diagnose.LoadEvents.Failed;
import io.ackrecovery.pulsar.operations.diagnose.StorageFacts.Symptom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.common.naming.TopicName;

/** Finds out why the last load of a topic has failed, and whether it would fail again. Thread-safe. */
record FailedLoads(LoadEvents events) {
    private static final int MAX_CHECKED = 8;
    private static final int REPEATED = 3;

    /** A client retries at least once a minute. */
    static final Duration RECENT = Duration.ofSeconds(70);

    boolean includes(String topic) {
        return events.find(topic) != null;
    }

    /** The failure of the topic's last load. Never fails. */
    CompletableFuture<List<TopicDamage>> last(String topic, LedgerChecks checks, boolean asksLedgers) {
        Failed load = events.find(topic);
        if (load == null) {
            return completedFuture(List.of());
        }
        return (asksLedgers ? checks.obstacleToDeduplication(topic) : completedFuture(Optional.<CopyFacts>empty()))
                .exceptionally(unknown -> Optional.empty())
                .thenApply(ledger -> List.of(new TopicDamage(
                        TopicDamage.Kind.LOAD, load.error(), ledger.orElse(null), events.timeOf(load))));
    }

    /** The latest failures that would happen again. No client may have retried since a repair, so each is checked. */
    CompletableFuture<List<Symptom>> lasting(LedgerChecks checks) {
        return Stages.forEach(
                        events.latest(MAX_CHECKED),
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
        if (load.inStorage() || events.millisSince(load) > RECENT.toMillis()) {
            events.setOver(load);
            return completedFuture(false);
        }
        return load.times() < REPEATED && !LoadEvents.isRefusal(load.error())
                ? completedFuture(false)
                : broker.getBrokerService().isTopicNsOwnedByBrokerAsync(TopicName.get(load.topic()));
    }
}
