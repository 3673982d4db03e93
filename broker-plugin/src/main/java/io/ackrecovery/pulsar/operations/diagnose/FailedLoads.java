package io.ackrecovery.pulsar.operations.diagnose;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.pulsar.operations.diagnose.LoadEvents.Checked;
import io.ackrecovery.pulsar.operations.diagnose.LoadEvents.Failed;
import io.ackrecovery.pulsar.operations.diagnose.StorageFacts.Symptom;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pulsar.common.naming.TopicName;

/** Finds out why the last load of a topic has failed, and whether it would fail again. Thread-safe. */
record FailedLoads(LoadEvents events) {
    private static final int MAX_CHECKED = 8;

    /** A client retries at least once a minute. */
    static final Duration RECENT = Duration.ofSeconds(70);

    boolean includes(String topic) {
        return events.find(topic) != null;
    }

    /** The failure of the topic's last load. Never fails. */
    CompletableFuture<List<TopicDamage>> last(
            String topic, LedgerChecks checks, boolean asksLedgers, Consumer<String> omitted) {
        Failed load = events.find(topic);
        if (load == null) {
            return completedFuture(List.of());
        }
        return (asksLedgers ? checks.obstacleToDeduplication(topic) : completedFuture(Optional.<CopyFacts>empty()))
                .exceptionally(unknown -> {
                    omitted.accept("the ledgers of deduplication, which could not be read");
                    return Optional.empty();
                })
                .thenApply(ledger -> List.of(new TopicDamage(
                        TopicDamage.Kind.LOAD, load.error(), ledger.orElse(null), events.timeOf(load))));
    }

    /**
     * The latest failures that would happen again. No client may have retried since a repair, so each is checked.
     *
     * @param omitted gets a clause for a check that has failed, and if there is no symptom, but the limit has left out failures
     */
    CompletableFuture<List<Symptom>> lasting(LedgerChecks checks, Consumer<String> omitted) {
        List<Failed> open = events.latest(Integer.MAX_VALUE);
        int unchecked = Math.max(0, open.size() - MAX_CHECKED);
        return Stages.forEach(open.subList(unchecked, open.size()), MAX_CHECKED, load -> check(load, checks, omitted))
                .thenApply(found -> {
                    List<Symptom> symptoms =
                            found.stream().flatMap(Optional::stream).toList();
                    if (symptoms.isEmpty() && unchecked > 0) {
                        omitted.accept(unchecked + " of " + open.size() + " failed loads on broker "
                                + checks.broker().getBrokerId() + ", such as that of "
                                + open.get(unchecked - 1).topic());
                    }
                    return symptoms;
                });
    }

    private CompletableFuture<Optional<Symptom>> check(Failed load, LedgerChecks checks, Consumer<String> omitted) {
        Consumer<Throwable> omit =
                failure -> omitted.accept("why the load of " + load.topic() + " has failed: " + Causes.text(failure));
        return symptom(
                        load,
                        obstacle(load.topic(), checks).exceptionallyCompose(failure -> {
                            omit.accept(failure);
                            return failedFuture(failure);
                        }),
                        () -> checks.broker()
                                .getBrokerService()
                                .isTopicNsOwnedByBrokerAsync(TopicName.get(load.topic())))
                .exceptionally(failure -> {
                    omit.accept(failure);
                    return Optional.empty();
                });
    }

    /** Fails with the search for an obstacle, unless the load keeps failing: that is a symptom without any cause. */
    CompletableFuture<Optional<Symptom>> symptom(
            Failed load,
            CompletableFuture<Optional<CopyFacts>> obstacle,
            Supplier<CompletableFuture<Boolean>> isOwned) {
        boolean isRecent = events.millisSince(load) <= RECENT.toMillis();
        return obstacle.thenApply(found -> {
                    boolean isOver = found.isEmpty() && (!isRecent || load.checked() == Checked.EXPLAINED);
                    if (found.isPresent() || isOver) {
                        events.set(load, isOver ? Checked.OVER : Checked.EXPLAINED);
                    }
                    return found.isPresent() || (!isOver && load.isRepeated())
                            ? Optional.of(new Symptom(load.topic(), load.error(), 1, found.orElse(null)))
                            : Optional.<Symptom>empty();
                })
                .exceptionallyCompose(unknown -> isRecent && load.isRepeated()
                        ? completedFuture(Optional.of(new Symptom(load.topic(), load.error(), 1, null)))
                        : failedFuture(unknown))
                .thenCompose(
                        found -> found.filter(each -> each.copies() == null).isEmpty()
                                ? completedFuture(found)
                                : isOwned.get().thenApply(isHere -> found.filter(any -> isHere)));
    }

    private static CompletableFuture<Optional<CopyFacts>> obstacle(String topic, LedgerChecks checks) {
        return checks.obstacleToLoad(topic)
                .thenCompose(
                        found -> found.isPresent() ? completedFuture(found) : checks.obstacleToDeduplication(topic));
    }
}
