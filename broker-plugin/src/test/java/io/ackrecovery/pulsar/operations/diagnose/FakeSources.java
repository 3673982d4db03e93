package io.ackrecovery.pulsar.operations.diagnose;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.admin.diagnose.Diagnosis;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionLookup;
import io.ackrecovery.store.internal.CleanUp;
import io.ackrecovery.store.record.TxnId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** A Pulsar cluster with two coordinators, whose facts a test sets. Answers at once. */
final class FakeSources implements Sources {

    static final String TOPIC = "persistent://t/n/orders";
    static final Duration HELD_BACK_AFTER = Duration.ofMinutes(2);
    static final long NOW = Instant.parse("2026-01-01T12:00:00Z").toEpochMilli();
    static final String COORDINATOR = Investigation.COORDINATORS + "-partition-0";

    final Map<String, TopicFacts> topics = new LinkedHashMap<>();
    final Map<String, CompletableFuture<Optional<String>>> owners =
            new HashMap<>(Map.of(COORDINATOR, completedFuture(Optional.of("tc:1"))));
    final List<TransactionLookup.Known> known = new ArrayList<>();
    final List<RecoveryFacts> coordinators = new ArrayList<>();
    final Set<String> silent = new HashSet<>();
    final List<String> requests = new ArrayList<>();
    final Set<TxnId> notReached = new HashSet<>();
    CompletableFuture<Set<Fact>> recorded = completedFuture(Set.of());
    CompletableFuture<Optional<LedgerChecks.Snapshots>> snapshots = completedFuture(Optional.empty());
    CompletableFuture<Optional<CopyFacts>> obstacle = completedFuture(Optional.empty());
    BookieFacts bookies = new BookieFacts(2, List.of(), List.of("bk2:3181"), 2);
    Runnable betweenLooks = () -> {};
    ClusterFacts around = new ClusterFacts(
            List.of(), new TreeMap<>(), Optional.of(new BookieFacts(2, List.of(), List.of(), 2)), Optional.of(2));

    void put(TopicFacts facts) {
        topics.put(facts.topic(), facts);
        owners.put(
                facts.topic(),
                completedFuture(Optional.of(facts.owner().broker()).filter(id -> !id.isEmpty())));
    }

    Diagnosis diagnose() {
        return new Explainer(new Investigation(this, TOPIC, null).run().join(), NOW, HELD_BACK_AFTER).explain(around);
    }

    /** For a role of the tenant of {@link #TOPIC}. */
    Diagnosis diagnoseAsTenant() {
        Observations seen = TenantView.of(
                        new Investigation(this, TOPIC, null).run().join(),
                        topic -> completedFuture(topic.startsWith("persistent://t/")))
                .join();
        return new Explainer(seen, NOW, HELD_BACK_AFTER).explain(around);
    }

    @Override
    public CleanUp cleanUp() {
        return around.cleanUp();
    }

    @Override
    public CompletableFuture<List<String>> partitions(String topic) {
        return completedFuture(
                topic.equals(Investigation.COORDINATORS)
                        ? List.of(COORDINATOR, topic + "-partition-1")
                        : topics.keySet().stream()
                                .filter(name -> name.startsWith(topic))
                                .toList());
    }

    @Override
    public CompletableFuture<Boolean> hasScalableNamesake(String topic) {
        return completedFuture(false);
    }

    @Override
    public CompletableFuture<Optional<String>> owner(String topic) {
        return owners.getOrDefault(topic, completedFuture(Optional.empty()));
    }

    @Override
    public CompletableFuture<List<TopicFacts>> topic(String broker, String topic, String subscription) {
        return answer(
                        broker,
                        new BrokerSources.Partitions(topics.values().stream()
                                .filter(each -> each.topic().startsWith(topic)
                                        && each.owner().broker().equals(broker))
                                .toList()),
                        BrokerSources.Partitions.class)
                .thenApply(BrokerSources.Partitions::partitions);
    }

    @Override
    public CompletableFuture<CoordinatorFacts> coordinators(String broker, List<TxnId> transactions) {
        return answer(broker, new CoordinatorFacts(coordinators, known), CoordinatorFacts.class);
    }

    /** Through JSON, as between brokers. */
    private <T> CompletableFuture<T> answer(String broker, T facts, Class<T> type) {
        requests.add(broker);
        return silent.contains(broker)
                ? CompletableFuture.failedFuture(new Refusal(504, "broker " + broker + " did not answer"))
                : completedFuture(Json.read(Json.tree(facts).toString(), type).orElseThrow());
    }

    @Override
    public CompletableFuture<Map<TxnId, Set<Fact>>> recorded(Map<TxnId, List<Participant>> logs) {
        requests.add("logs");
        return recorded.thenApply(facts -> logs.keySet().stream()
                .filter(id -> !notReached.contains(id))
                .collect(Collectors.toMap(id -> id, id -> facts)));
    }

    @Override
    public CompletableFuture<BookieFacts> bookies() {
        return completedFuture(bookies);
    }

    @Override
    public CompletableFuture<Optional<LedgerChecks.Snapshots>> snapshotDamage(String topic) {
        return snapshots;
    }

    @Override
    public CompletableFuture<Void> pause() {
        betweenLooks.run();
        return completedFuture(null);
    }

    @Override
    public CompletableFuture<Optional<CopyFacts>> obstacleToLoad(String topic) {
        return obstacle;
    }
}
