package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.SubscriptionNames.Name;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.operations.diagnose.TopicFacts.Hold;
import io.ackrecovery.pulsar.operations.diagnose.TopicFacts.State;
import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionLookup;
import io.ackrecovery.pulsar.topics.Topics;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.policy.Ticker;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.common.naming.TopicName;
import org.jspecify.annotations.Nullable;

/** Collects what this broker knows of its topics and coordinators. */
record LocalFacts(
        PulsarService broker,
        AdminContext node,
        UnfinishedRecoveries unfinished,
        TransactionLookup transactions,
        FailedLoads loads,
        Ticker ticker,
        Executor thread) {

    /** The limit of subscriptions in one answer, for all partitions together. */
    private static final int MAX_SUBSCRIPTIONS = Investigation.MAX_PARTITIONS;

    /** The partitions of one answer whose ledgers are checked for {@link TopicDamage} and for deletions. */
    static final int MAX_CHECKED = 16;

    private record Log(String id, Name name) {}

    LedgerChecks checks() {
        return new LedgerChecks(broker, transactions, unfinished);
    }

    /** Omits the partitions that this broker neither has nor recovers. */
    CompletableFuture<List<TopicFacts>> topic(String topic, List<String> partitions, @Nullable String subscription) {
        String namespace = TopicName.get(topic).getNamespace() + "/";
        Map<String, List<Log>> recovering = logs(id -> id.startsWith(namespace))
                .filter(log -> subscription == null
                        || log.name().subscription() == null
                        || log.name().subscription().equals(subscription))
                .collect(Collectors.groupingBy(log -> log.name().topic()));
        List<String> here = partitions.stream()
                .limit(Investigation.MAX_PARTITIONS)
                .filter(name -> recovering.containsKey(name)
                        || loads.includes(name)
                        || broker.getBrokerService().getTopics().containsKey(name))
                .toList();
        EntryReads reads = new EntryReads(checks(), ticker, thread);
        return all(here.stream()
                .map(name -> partition(
                        name,
                        subscription,
                        recovering.getOrDefault(name, List.of()),
                        MAX_SUBSCRIPTIONS / here.size(),
                        reads,
                        here.indexOf(name) < MAX_CHECKED))
                .toList());
    }

    private CompletableFuture<TopicFacts> partition(
            String name, @Nullable String only, List<Log> logs, int max, EntryReads reads, boolean isChecked) {
        Owner self = Owner.answering(broker.getBrokerId());
        // The limit of bookie checks, like that of subscriptions, applies to all partitions together.
        int maxChecks = Math.max(1, LedgerChecks.MAX_RECOVERIES * max / MAX_SUBSCRIPTIONS);
        List<Log> listed = logs.stream().limit(max + 1L).toList();
        CompletableFuture<?> load = broker.getBrokerService().getTopics().get(name);
        List<String> omitted = new CopyOnWriteArrayList<>();
        State unloaded = load == null || load.isDone() ? State.NOT_LOADED : State.LOADING;
        if (!(broker.getBrokerService().getTopicReference(name).orElse(null) instanceof PersistentTopic topic)) {
            return recoveries(listed, maxChecks, log -> Optional.empty())
                    .thenCombine(
                            loads.last(name, checks(), isChecked, omitted::add),
                            (found, failed) -> new TopicFacts(
                                    name, self, unloaded, found, List.of(), List.of(), omitted, List.of(), failed,
                                    false));
        }
        LoadedTopic loaded = new LoadedTopic(topic);
        State state = topic.isClosingOrDeleting() ? State.CLOSING : loaded.isRecovered() ? State.LOADED : State.LOADING;
        boolean isFenced = Topics.isFenced(topic);
        List<PersistentSubscription> all = loaded.subscriptions(only);
        List<PersistentSubscription> subscriptions = all.stream().limit(max).toList();
        if (all.size() > max) {
            omitted.add("the subscriptions after the first " + max + "; name one of them");
        }
        if (!StockInternals.showsOpenTransactions()) {
            omitted.add("open transactions, which this version of Pulsar does not show");
        }
        CompletableFuture<TopicGaps> gaps = gaps(loaded, state, isChecked, omitted);
        CompletableFuture<List<StorageFacts.StuckCursor>> replicators = only == null
                ? gaps.thenComposeAsync(known -> loaded.stuckReplicators(known, reads, omitted), thread)
                : CompletableFuture.completedFuture(List.of());
        CompletableFuture<List<TopicFacts.Subscription>> delivery = gaps.thenComposeAsync(
                known -> all(subscriptions.stream()
                        .map(each -> loaded.delivery(each, known, reads, omitted))
                        .toList()),
                thread);
        CompletableFuture<Optional<Position>> stopsNew =
                gaps.thenComposeAsync(known -> loaded.obstacleToNewSubscription(known, reads), thread);
        List<Hold> acknowledged = subscriptions.stream()
                .flatMap(each -> loaded.heldAcknowledgements(each).stream())
                .toList();
        CompletableFuture<List<Hold>> holds = all(loaded.heldMessages(reads))
                .thenApply(sent ->
                        Stream.concat(sent.stream(), acknowledged.stream()).toList());
        boolean canCheck = state == State.LOADED && !topic.isSystemTopic();
        boolean untriedCompacted = canCheck
                && !isChecked
                && new TopicChecks(checks(), topic).compactedLedger().isPresent();
        CompletableFuture<List<TopicDamage>> damage = isChecked && canCheck
                ? damage(new TopicChecks(checks(), topic), subscriptions, omitted)
                : CompletableFuture.completedFuture(List.of());
        CompletableFuture<List<RecoveryFacts>> recoveries = recoveries(
                listed,
                maxChecks,
                log -> Optional.of(loaded.backlog(log.subscription() == null ? only : log.subscription())));
        return CompletableFuture.allOf(recoveries, replicators, holds, delivery, damage, stopsNew)
                .thenApply(done -> new TopicFacts(
                        name,
                        self,
                        state,
                        recoveries.getNow(List.of()),
                        holds.getNow(List.of()),
                        delivery.getNow(List.of()),
                        omitted.stream().distinct().toList(),
                        replicators.getNow(List.of()),
                        damage.getNow(List.of()),
                        isFenced,
                        untriedCompacted,
                        stopsNew.getNow(Optional.empty())
                                .map(Position::toString)
                                .orElse(null),
                        MissingLedgerFindings.Missing.in(topic).orElse(null)));
    }

    /** Never fails. */
    private CompletableFuture<TopicGaps> gaps(
            LoadedTopic loaded, State state, boolean isChecked, List<String> omitted) {
        if (state != State.LOADED) {
            return CompletableFuture.completedFuture(TopicGaps.NONE);
        }
        ManagedLedger log = loaded.topic().getManagedLedger();
        return (isChecked
                        ? TopicGaps.search(checks(), log, loaded.firstNeededLedger())
                        : TopicGaps.stored(checks(), log))
                .exceptionally(failure -> {
                    omitted.add("the gaps of the topic, which the metadata store has not shown");
                    return TopicGaps.NONE;
                });
    }

    /** A schema is read only when a client connects, so it matters only if consumers are missing. */
    private static CompletableFuture<List<TopicDamage>> damage(
            TopicChecks checks, List<PersistentSubscription> subscriptions, List<String> omitted) {
        boolean lacksConsumers = subscriptions.isEmpty()
                || subscriptions.stream().anyMatch(each -> each.getConsumers().isEmpty());
        return (lacksConsumers ? checks.schema() : CompletableFuture.completedFuture(Optional.<TopicDamage>empty()))
                .exceptionally(failure -> {
                    omitted.add("the schema of the topic, which could not be read");
                    return Optional.empty();
                })
                .thenCombine(
                        checks.compacted(),
                        (schema, compacted) -> Stream.concat(schema.stream(), compacted.stream())
                                .toList());
    }

    CompletableFuture<CoordinatorFacts> coordinators(List<TxnId> asked, long now) {
        return recoveries(
                        logs(id -> LogKind.of(id) == LogKind.COORDINATOR).toList(),
                        LedgerChecks.MAX_RECOVERIES,
                        log -> Optional.empty())
                .thenCombine(transactions.inCoordinators(asked, now), CoordinatorFacts::new);
    }

    /** A topic's own log comes before those of its subscriptions. */
    private Stream<Log> logs(Predicate<String> isWanted) {
        return unfinished
                .logs()
                .filter(isWanted)
                .flatMap(id -> node.subscriptions().find(id).map(name -> new Log(id, name)).stream())
                .sorted(Comparator.comparing((Log log) -> log.name().subscription() != null)
                        .thenComparing(Log::id));
    }

    private CompletableFuture<List<RecoveryFacts>> recoveries(
            List<Log> logs, int maxChecks, Function<Name, Optional<Long>> backlog) {
        return all(logs.stream()
                        .map(log -> recovery(log, backlog.apply(log.name()).orElse(null)))
                        .toList())
                .thenCompose(found -> checks().withCopies(
                                found.stream().flatMap(Optional::stream).toList(), maxChecks));
    }

    private CompletableFuture<Optional<RecoveryFacts>> recovery(Log log, @Nullable Long backlog) {
        return node.recoveries()
                .find(log.id())
                .toCompletableFuture()
                .thenApply(found -> found.flatMap(status -> unfinished.describe(
                        status, log.name(), backlog, LoadedTopic.servesConsumers(broker, log.name()))));
    }

    private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> running) {
        return Stages.forEach(running, running.size(), each -> each);
    }
}
