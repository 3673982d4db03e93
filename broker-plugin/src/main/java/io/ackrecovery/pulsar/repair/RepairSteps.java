package io.ackrecovery.pulsar.repair;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.loss.SchemaLedgers;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.log.survey.FoundLog;
import io.ackrecovery.log.survey.LogFilter;
import io.ackrecovery.pulsar.repair.Damage.Kind;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.apache.pulsar.broker.namespace.NamespaceService;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.admin.PulsarAdminException;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.naming.TopicName;

/**
 * Carries out a {@link Plan}. Each step examines its log again, and can be repeated. The order matters:
 *
 * <ol>
 *   <li>Ledgers come before any request to Pulsar's admin API. Such a request loads topics, and BookKeeper would then
 *       believe an empty bookie that a ledger has no entries.
 *   <li>Topics learn that their snapshots are discarded before that happens.
 *   <li>Coordinators come last, so that a loaded one can still finish the commits that have waited for a topic.
 * </ol>
 */
record RepairSteps(
        Survey survey,
        AllBrokers brokers,
        PulsarAdmin admin,
        LongFunction<CompletionStage<Void>> coordinatorLoader,
        Work work) {

    /** How many pauses a wait may last while nothing changes. */
    private static final int PATIENCE = 60;

    /** Returns what has not loaded, as sentences. */
    List<String> run(Plan plan, List<FoundLog> scope) {
        Map<String, List<Damage>> topics = plan.topics();
        work.forEach(
                "Giving up lost entries",
                topics.keySet(),
                topic -> giveUp(topic, topics.getOrDefault(topic, List.of())));
        // An unload may have closed an idle ledger, and a cursor that opens again shows its compacted ledger.
        Plan rest = new Plan(survey.of(plan.damaged().stream().map(Damage::log).toList()));
        requireClientsStopped(rest);
        work.forEach(
                "Deleting lost schemas", rest.schemas(), each -> work.withRetries(() -> deleteLostSchema(each.log())));

        Set<String> blocked = rest.blocked();
        Set<String> reloads = new TreeSet<>(plan.reloads());
        for (String namespace : rest.snapshots()) {
            if (!blocked.contains(namespace)) {
                requireClientsStopped(rest);
                reloads.addAll(replaceSnapshots(namespace));
            }
        }
        reloads.removeIf(topic -> blocked.contains(TopicName.get(topic).getNamespace())
                || NamespaceService.isHeartbeatNamespace(TopicName.get(topic)));
        List<String> problems = new ArrayList<>(load("Loading topics", reloads, this::reload));
        Set<String> waiting = unfinished(scope.stream().map(FoundLog::name).collect(Collectors.toSet()))
                .keySet();
        // An earlier repair may have been interrupted after it had replaced the snapshots.
        problems.addAll(awaitRecoveries(scope.stream()
                .filter(log -> log.topic().filter(reloads::contains).isPresent()
                        || (waiting.contains(log.name()) && isSnapshotDiscarded(log.name())))
                .toList()));
        try {
            problems.addAll(repairCoordinators(new Plan(rest.coordinators())));
        } catch (RepairStopped stopped) {
            problems.add(stopped.getMessage());
        }
        return problems;
    }

    private void requireClientsStopped(Plan plan) {
        List<String> obstacles = plan.obstacles(brokers.facts().values());
        if (!obstacles.isEmpty()) {
            throw new RepairStopped(String.join(" ", obstacles));
        }
    }

    private LedgerRepair ledgers() {
        return new LedgerRepair(survey, brokers.operator());
    }

    /** The unload stores the cursors, and the end of each open ledger, which only the broker's memory may still have. */
    private void giveUp(String topic, List<Damage> logs) {
        survey.named().requireNoneReturned();
        work.withRetries(() -> brokers.unload(topic));
        logs.stream()

                // A topic that opens again opens the logs of its subscriptions.
                .sorted(Comparator.comparing(each -> each.kind() == Kind.TOPIC))
                .forEach(each -> work.withRetries(() -> ledgers().giveUp(each.log())));
    }

    private void deleteLostSchema(FoundLog log) {
        Damage damage = survey.of(log);
        if (damage.hasLostWholeSchema()) {
            survey.named().requireNoneReturned();
            damage.schemas().forEach(version -> ledgers().save(version.ledger()));
            Work.await(admin.schemas().deleteSchemaAsync(TopicNames.withoutPartition(damage.topic()), true));
            brokers.operator().did(damage, "deleted the lost schema");
        }
    }

    /** Returns the topics that have lost their snapshots. */
    private List<String> replaceSnapshots(String namespace) {
        List<FoundLog> logs = Work.await(survey.logs().inUse(LogFilter.parse("*", namespace, "*")));
        // In the order of their names, so that no index outlasts its segments.
        List<FoundLog> snapshots = logs.stream()
                .filter(log -> Kind.of(log) == Kind.SNAPSHOTS)
                .sorted(Comparator.comparing(FoundLog::asTopic))
                .toList();
        if (survey.of(snapshots).stream().noneMatch(Damage::breaksSnapshots)) {
            return List.of();
        }
        List<String> topics = logs.stream()
                .filter(log -> Kind.of(log) == Kind.TOPIC)
                .map(FoundLog::asTopic)
                .filter(topic -> !SystemTopicNames.isTransactionInternalName(TopicName.get(topic)))
                .toList();
        work.forEach(
                "Marking the topics of " + namespace,
                topics,
                topic -> work.withRetries(() -> {
                    Work.await(new StoredLosses(survey.store())
                            .update(TopicNames.managedLedgerOf(topic), Losses::withSnapshotDiscarded));
                    brokers.unload(topic);
                }));
        for (FoundLog systemTopic : snapshots) {
            work.forEach(
                    "Deleting " + systemTopic.asTopic(),
                    List.of(systemTopic.asTopic()),
                    topic -> work.withRetries(() -> deleteSnapshots(topic)));
        }
        return topics;
    }

    private void deleteSnapshots(String topic) {
        survey.named().requireNoneReturned();
        String name = TopicNames.managedLedgerOf(topic);
        survey.ledgers(name).forEach(ledger -> ledgers().save(ledger.id()));
        survey.cursors(name)
                .forEach(cursor ->
                        Work.await(survey.stored().cursorLedger(name, cursor)).ifPresent(ledgers()::save));
        Work.await(survey.stored().compactedLedger(name).exceptionally(lostCursor -> Optional.empty()))
                .ifPresent(ledgers()::save);
        Work.await(SchemaLedgers.of(survey.store(), name)).forEach(ledgers()::save);
        Work.await(unlessDeleted(admin.topics().deleteAsync(topic, true)));
        brokers.operator().did(topic, "deleted the snapshot topic");
    }

    private static CompletableFuture<Void> unlessDeleted(CompletableFuture<?> request) {
        return request.thenRun(() -> {})
                .exceptionallyCompose(
                        failure -> Causes.unwrap(failure) instanceof PulsarAdminException.NotFoundException
                                ? completedFuture(null)
                                : failedFuture(failure));
    }

    /** Pulsar's unload also waits for a load that has begun before the repair. */
    private void reload(String topic) {
        Work.await(unlessDeleted(admin.topics().unloadAsync(topic)));
        Work.await(unlessDeleted(admin.topics().getSubscriptionsAsync(topic)));
    }

    /** One that does not load must not keep the others from their repair. */
    private <T> List<String> load(String what, Collection<T> items, Consumer<T> load) {
        return work
                .map(what, items, item -> {
                    try {
                        work.withRetries(() -> load.accept(item));
                        return "";
                    } catch (CompletionException failed) {
                        return item + " does not load: " + Work.reason(failed);
                    }
                })
                .stream()
                .filter(problem -> !problem.isEmpty())
                .toList();
    }

    private List<String> repairCoordinators(Plan plan) {
        Set<Long> damaged = plan.damagedCoordinators();
        work.report("Waiting for transactions that are ending");
        for (int pauses = 0; isAnyEnding(damaged); pauses++) {
            if (pauses == PATIENCE) {
                throw new RepairStopped(
                        "A damaged coordinator is still ending a transaction, and an unload could lose that decision."
                                + " Let its topics load, or end it as find-hanging prints.");
            }
            work.pause();
        }
        requireClientsStopped(plan);
        work.forEach(
                "Giving up lost records",
                plan.coordinators().stream().filter(Damage::isAny).toList(),
                each -> giveUp(each.topic(), List.of(each)));
        List<String> problems =
                awaitRecoveries(plan.coordinators().stream().map(Damage::log).toList());
        return problems.isEmpty()
                ? load(
                        "Loading coordinators",
                        plan.coordinators(),
                        each -> Work.await(coordinatorLoader.apply(Plan.idOf(each))))
                : problems;
    }

    private boolean isAnyEnding(Set<Long> coordinators) {
        return brokers.facts().values().stream()
                .anyMatch(broker -> !Collections.disjoint(broker.ending(), coordinators));
    }

    /** Cuts the backoffs short, and retries what has stopped before the repair. Returns what remains, as sentences. */
    private List<String> awaitRecoveries(List<FoundLog> logs) {
        Set<String> names = logs.stream().map(FoundLog::name).collect(Collectors.toSet());
        Map<String, String> owners = unfinished(names);
        int fewest = owners.size();
        for (int pauses = 0; pauses < PATIENCE && !owners.isEmpty(); pauses++) {
            work.report("Waiting for recoveries: " + owners.size() + " left");
            // At growing intervals, because a retry reloads the topic of a recovery that stops again.
            if (Integer.bitCount(pauses) == 1) {
                owners.forEach((log, broker) -> brokers.resume(broker, log, isSnapshotDiscarded(log)));
            }
            work.pause();
            owners = unfinished(names);
            if (owners.size() < fewest) {
                fewest = owners.size();
                pauses = 0;
            }
        }
        return owners.keySet().stream()
                .map(log -> "The recovery of " + log + " has not ended yet.")
                .toList();
    }

    /** A broker remembers the indexes that it has read, and would look for their deleted segments for ever. */
    private boolean isSnapshotDiscarded(String log) {
        return Work.await(new StoredLosses(survey.store()).of(LogKind.managedLedgerOf(log)))
                .snapshotDiscarded();
    }

    /** The broker of each of these logs that is being recovered, or has stopped. */
    private Map<String, String> unfinished(Set<String> logs) {
        Map<String, String> owners = new TreeMap<>();
        brokers.facts()
                .forEach((broker, facts) ->
                        facts.unfinished().stream().filter(logs::contains).forEach(log -> owners.put(log, broker)));
        return owners;
    }
}
