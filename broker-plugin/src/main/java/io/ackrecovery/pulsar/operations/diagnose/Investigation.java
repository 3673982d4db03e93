package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.text.CheckResult;
import io.ackrecovery.pulsar.operations.diagnose.Observations.Transaction;
import io.ackrecovery.pulsar.operations.diagnose.TopicFacts.Hold;
import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionLookup.Known;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows the chain from a topic to its transactions, their coordinators and their other participants. Used once.
 *
 * <p>It looks at the topic before and after it asks the coordinators. A coordinator forgets a healthy transaction only
 * when the topic has ended it, so a transaction that is open both times is no healthy one that has just ended.
 */
final class Investigation {

    static final int MAX_PARTITIONS = 1024;
    static final int MAX_TRANSACTIONS = 10;
    static final int MAX_UNLOADED = 16;
    static final String COORDINATORS = "persistent://pulsar/system/transaction_coordinator_assign";

    private static final int MAX_PARTICIPANTS = 16;
    private static final int AT_ONCE = 32;

    private record Reply<T>(Owner owner, T facts) {}

    private final Sources sources;
    private final String topic;
    private final @Nullable String subscription;
    private final Set<String> omitted = ConcurrentHashMap.newKeySet();

    /** These brokers are not asked again, so that each costs one timeout. */
    private final Map<String, Owner> failed = new ConcurrentHashMap<>();

    private volatile CheckResult snapshotScan = CheckResult.clear();

    Investigation(Sources sources, String topic, @Nullable String subscription) {
        this.sources = sources;
        this.topic = topic;
        this.subscription = subscription;
    }

    /** Fails with a {@link Refusal} if no regular topic has the name. */
    CompletableFuture<Observations> run() {
        return sources.partitions(topic)
                .thenCombine(sources.hasScalableNamesake(topic), this::toExamine)
                .thenCompose(partitions ->
                        look(topic, partitions, subscription).thenCompose(first -> follow(partitions, first, true)));
    }

    private List<String> toExamine(List<String> partitions, boolean hasScalableNamesake) {
        String scalable = TopicNames.withoutPartition(topic).replaceFirst("persistent", "topic");
        if (partitions.isEmpty()) {
            throw hasScalableNamesake
                    ? refusalOfScalable(scalable)
                    : new Refusal(404, "topic " + topic + " does not exist");
        }
        if (hasScalableNamesake) {
            omitted.add("the scalable topic " + scalable + ", which has the messages since the migration");
        }
        return limit(partitions, MAX_PARTITIONS, "partitions");
    }

    static Refusal refusalOfScalable(String name) {
        return new Refusal(
                400,
                "scalable topics are not examined: " + name
                        + "; for the backlog of a migrated topic, use its persistent:// name");
    }

    /** @param mayRepeat whether to begin again with the second look, if the first has missed what a replay was loading */
    private CompletableFuture<Observations> follow(List<String> partitions, List<TopicFacts> first, boolean mayRepeat) {
        // A transaction in the topic holds back all subscriptions, and the oldest holds back most.
        List<TxnId> open = holds(first)
                .sorted(Comparator.comparing((Hold hold) -> hold.subscription() != null)
                        .thenComparingLong(hold -> hold.subscription() == null ? -hold.entries() : 0))
                .map(Hold::transaction)
                .distinct()
                .toList();
        List<TxnId> asked = open.stream().limit(MAX_TRANSACTIONS).toList();
        return askCoordinators(asked, lacksConsumers(first))
                .thenCompose(coordinators -> sources.pause()
                        .thenCompose(paused -> look(topic, partitions, subscription))
                        .thenCompose(
                                second -> mayRepeat && second.stream().anyMatch(each -> each.hasSettledSince(first))
                                        ? follow(partitions, second, false)
                                        : conclude(first, open, coordinators, second)));
    }

    private CompletableFuture<Observations> conclude(
            List<TopicFacts> first,
            List<TxnId> open,
            Map<String, Reply<CoordinatorFacts>> coordinators,
            List<TopicFacts> second) {
        Map<TxnId, List<Hold>> held = holds(second).collect(Collectors.groupingBy(Hold::transaction));
        if (open.stream().skip(MAX_TRANSACTIONS).anyMatch(held::containsKey)) {
            omitted.add("the open transactions after the first " + MAX_TRANSACTIONS);
        }
        coordinators.values().stream()
                .map(Reply::owner)
                .filter(Owner::hasFailed)
                .forEach(owner -> omitted.add("some transaction coordinators: " + owner.error()));
        List<RecoveryFacts> recoveries = coordinators.values().stream()
                .flatMap(reply -> reply.facts().recoveries().stream())
                .distinct()
                .toList();
        CompletableFuture<BookieFacts> bookies =
                orOmitted(sources.bookies(), BookieFacts.UNKNOWN, "the list of bookies");
        CompletableFuture<Optional<LedgerChecks.Snapshots>> snapshots = snapshotDamage(second);
        CompletableFuture<Map<String, CopyFacts>> obstacles = obstacles(second);
        return examine(open.stream()
                        .limit(MAX_TRANSACTIONS)
                        .filter(held::containsKey)
                        .map(id -> unexamined(id, coordinators.get(assignment(id)), held.getOrDefault(id, List.of())))
                        .toList())
                .thenCompose(transactions -> obstacles.thenCompose(blocked -> bookies.thenCombine(
                        snapshots,
                        (registered, damage) -> new Observations(
                                topic,
                                subscription,
                                first,
                                second,
                                transactions,
                                recoveries,
                                registered,
                                damage,
                                snapshotScan,
                                blocked,
                                omitted.stream().sorted().toList(),
                                sources.cleanUp(),
                                false))));
    }

    /** Idle partitions are normal, so their finding names the limit, and the diagnosis is complete. */
    private CompletableFuture<Map<String, CopyFacts>> obstacles(List<TopicFacts> look) {
        Map<String, CopyFacts> found = new ConcurrentHashMap<>();
        List<String> unloaded = look.stream()
                .filter(Investigation::needsLoad)
                .map(TopicFacts::topic)
                .limit(MAX_UNLOADED)
                .toList();
        return Stages.forEach(
                        unloaded,
                        AT_ONCE,
                        name -> orOmitted(
                                        sources.obstacleToLoad(name),
                                        Optional.empty(),
                                        "whether the topic can be loaded")
                                .thenAccept(obstacle -> obstacle.ifPresent(copies -> found.put(name, copies))))
                .thenApply(all -> found);
    }

    /** A topic that is loaded no longer waits for its snapshot, so its diagnosis is complete without the scan. */
    private CompletableFuture<Optional<LedgerChecks.Snapshots>> snapshotDamage(List<TopicFacts> look) {
        return look.stream()
                .filter(partition -> partition.state() != TopicFacts.State.LOADED)
                .findFirst()
                .map(waiting ->
                        orOmitted(sources.snapshotDamage(waiting.topic()), Optional.empty(), "the snapshot topic"))
                .orElseGet(() -> sources.snapshotDamage(look.get(0).topic()).exceptionally(failure -> {
                    snapshotScan = CheckResult.notExamined("the snapshots for its next load: " + reason(failure));
                    return Optional.empty();
                }));
    }

    static boolean needsLoad(TopicFacts partition) {
        return partition.state() == TopicFacts.State.NOT_LOADED || partition.state() == TopicFacts.State.LOADING;
    }

    private static Stream<Hold> holds(List<TopicFacts> look) {
        return look.stream().flatMap(partition -> partition.holds().stream());
    }

    private static boolean lacksConsumers(List<TopicFacts> look) {
        return look.stream()
                .anyMatch(partition -> partition.subscriptions().isEmpty()
                        || partition.subscriptions().stream()
                                .anyMatch(each -> each.consumers().connected() == 0));
    }

    private static String assignment(TxnId transaction) {
        return COORDINATORS + "-partition-" + transaction.mostBits();
    }

    private CompletableFuture<List<TopicFacts>> look(String name, List<String> partitions, @Nullable String only) {
        return askOwners(partitions, broker -> sources.topic(broker, name, only), List.<TopicFacts>of())
                .thenApply(replies -> replies.entrySet().stream()
                        .map(reply -> reply.getValue().facts().stream()
                                .filter(found -> found.topic().equals(reply.getKey()))
                                .findFirst()
                                .orElseGet(() -> TopicFacts.notLoaded(
                                        reply.getKey(), reply.getValue().owner())))
                        .toList());
    }

    /** A client with transactions starts only if all coordinators load, so a missing consumer concerns them all. */
    private CompletableFuture<Map<String, Reply<CoordinatorFacts>>> askCoordinators(List<TxnId> open, boolean askAll) {
        return sources.partitions(COORDINATORS).thenCompose(existing -> {
            List<TxnId> possible = open.stream()
                    .filter(id -> existing.contains(assignment(id)))
                    .toList();
            return askOwners(
                    askAll
                            ? existing
                            : possible.stream().map(Investigation::assignment).toList(),
                    broker -> sources.coordinators(broker, possible),
                    CoordinatorFacts.NONE);
        });
    }

    /** The reply is null if the coordinator does not exist. */
    private static Transaction unexamined(TxnId id, @Nullable Reply<CoordinatorFacts> reply, List<Hold> holds) {
        Owner coordinator = reply == null ? Owner.NONE : reply.owner();
        Known known = Stream.ofNullable(reply)
                .flatMap(found -> found.facts().transactions().stream())
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElseGet(() -> new Known(
                        id,
                        reply == null ? Set.of(Fact.NEVER_ASSIGNED, Fact.NO_COORDINATOR) : Set.of(),
                        null,
                        null,
                        List.of()));
        return new Transaction(known, coordinator, Set.of(), holds, List.of(), false);
    }

    /** Adds what the logs record, and what a coordinator waits for. */
    private CompletableFuture<List<Transaction>> examine(List<Transaction> transactions) {
        Map<TxnId, List<Participant>> logs = new LinkedHashMap<>();
        for (Transaction each : transactions) {
            if (!each.known().facts().isEmpty() && !each.known().facts().contains(Fact.RUNNING)) {
                logs.put(each.known().id(), logsOf(each));
            }
        }
        CompletableFuture<Map<TxnId, Set<Fact>>> recorded =
                logs.isEmpty() ? CompletableFuture.completedFuture(Map.of()) : sources.recorded(logs);
        return Stages.forEach(transactions, AT_ONCE, each -> {
            TxnId id = each.known().id();
            if (!logs.containsKey(id)) {
                return CompletableFuture.completedFuture(each);
            }
            return orOmitted(
                            recorded.thenApply(all -> Optional.ofNullable(all.get(id))
                                    .orElseThrow(
                                            () -> new Refusal(503, "the search has not reached its logs in time"))),
                            Set.<Fact>of(),
                            "the decision of transaction " + id)
                    .thenCombine(
                            awaited(each.known()),
                            (facts, awaited) -> new Transaction(
                                    each.known(), each.coordinator(), facts, each.holds(), awaited, false));
        });
    }

    private static List<Participant> logsOf(Transaction transaction) {
        List<Participant> holders = transaction.holds().stream()
                .map(hold -> new Participant(hold.topic(), hold.subscription(), "holds it", false, hold.terminated()))
                .toList();
        return Stream.concat(
                        holders.stream(),
                        transaction.known().participants().stream()
                                .filter(listed -> holders.stream().noneMatch(listed::hasNameOf)))
                .toList();
    }

    private CompletableFuture<List<TopicFacts>> awaited(Known transaction) {
        if (Collections.disjoint(transaction.facts(), Set.of(Fact.COMMITTING, Fact.ABORTING))) {
            return CompletableFuture.completedFuture(List.of());
        }
        List<Participant> existing = transaction.participants().stream()
                .filter(each -> !each.cannotEnd())
                .toList();
        // One topic after another, because the transactions are examined concurrently.
        return Stages.forEach(
                limit(existing, MAX_PARTICIPANTS, "participants of transaction " + transaction.id()),
                1,
                each -> look(each.topic(), List.of(each.topic()), each.subscription())
                        .thenApply(found -> found.get(0)));
    }

    /** Sends one request to each owner, and returns its reply for each of its topics. */
    private <T> CompletableFuture<Map<String, Reply<T>>> askOwners(
            List<String> topics, Function<String, CompletableFuture<T>> request, T nothing) {
        return Stages.forEach(topics, AT_ONCE, this::owner).thenCompose(owners -> {
            List<Owner> distinct = owners.stream().distinct().toList();
            return Stages.forEach(distinct, AT_ONCE, owner -> ask(owner, request, nothing))
                    .thenApply(replies -> {
                        Map<String, Reply<T>> byTopic = new LinkedHashMap<>();
                        for (int i = 0; i < topics.size(); i++) {
                            byTopic.put(topics.get(i), replies.get(distinct.indexOf(owners.get(i))));
                        }
                        return byTopic;
                    });
        });
    }

    /** A refusal concerns one owner. Any other failure is one of the metadata store, and ends the investigation. */
    private CompletableFuture<Owner> owner(String name) {
        return sources.owner(name)
                .thenApply(owner -> owner.map(Owner::answering).orElse(Owner.NONE))
                .exceptionallyCompose(failure -> Causes.unwrap(failure) instanceof Refusal
                        ? CompletableFuture.completedFuture(new Owner("", reason(failure)))
                        : CompletableFuture.failedFuture(failure));
    }

    private <T> CompletableFuture<Reply<T>> ask(
            Owner owner, Function<String, CompletableFuture<T>> request, T nothing) {
        String broker = owner.broker();
        if (broker.isEmpty() || failed.containsKey(broker)) {
            return CompletableFuture.completedFuture(new Reply<>(failed.getOrDefault(broker, owner), nothing));
        }
        return request.apply(broker)
                .thenApply(facts -> new Reply<>(owner, facts))
                .exceptionally(failure -> {
                    String reason = reason(failure);
                    Owner unexamined =
                            new Owner(broker, reason.contains(broker) ? reason : "broker " + broker + ": " + reason);
                    failed.put(broker, unexamined);
                    return new Reply<>(unexamined, nothing);
                });
    }

    private <T> CompletableFuture<T> orOmitted(CompletableFuture<T> facts, T nothing, String what) {
        return facts.exceptionally(failure -> {
            omitted.add(what + ": " + reason(failure));
            return nothing;
        });
    }

    private static String reason(Throwable failure) {
        return Causes.unwrap(failure) instanceof Refusal refusal
                ? refusal.answer().error().orElseThrow()
                : Causes.text(failure);
    }

    private <T> List<T> limit(List<T> all, int max, String what) {
        if (all.size() > max) {
            omitted.add("the " + what + " after the first " + max);
        }
        return all.stream().limit(max).toList();
    }
}
