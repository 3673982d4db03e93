package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.brokers.Gathered;
import io.ackrecovery.admin.diagnose.DiagnosisRequests;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.admin.recoveries.Request;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.pulsar.topics.SnapshotScans;
import io.ackrecovery.pulsar.transactions.CleanUps;
import io.ackrecovery.store.internal.CleanUp;
import io.ackrecovery.store.record.TxnId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.common.naming.TopicName;
import org.jspecify.annotations.Nullable;

/** The sources of one diagnosis in a broker. Its stages complete on the given thread, never on one of Pulsar. */
record BrokerSources(
        PulsarService broker,
        LedgerChecks checks,
        SnapshotScans scans,
        Brokers brokers,
        Caller caller,
        Executor thread,
        Duration timeout)
        implements Sources {

    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** The body of an answer about a topic. */
    record Partitions(List<TopicFacts> partitions) {}

    /** Reads only the metadata store. */
    static CompletableFuture<List<String>> partitions(PulsarService broker, String topic) {
        TopicName name = TopicName.get(topic);
        return broker.getBrokerService()
                .fetchPartitionedTopicMetadataAsync(TopicName.get(name.getPartitionedTopicName()))
                .thenCompose(metadata -> {
                    if (name.getPartitionIndex() < metadata.partitions && metadata.partitions > 0) {
                        // One partition more than is examined shows that partitions are left out.
                        return CompletableFuture.completedFuture(
                                name.isPartitioned()
                                        ? List.of(topic)
                                        : IntStream.range(
                                                        0,
                                                        Math.min(metadata.partitions, Investigation.MAX_PARTITIONS + 1))
                                                .mapToObj(index ->
                                                        name.getPartition(index).toString())
                                                .toList());
                    }
                    return broker.getPulsarResources()
                            .getTopicResources()
                            .persistentTopicExists(name)
                            .thenApply(exists -> exists ? List.of(topic) : List.<String>of());
                });
    }

    @Override
    public CompletableFuture<List<String>> partitions(String topic) {
        return fromMetadata(() -> partitions(broker, topic));
    }

    @Override
    public CompletableFuture<Boolean> hasScalableNamesake(String topic) {
        TopicName name = TopicName.get(TopicNames.withoutPartition(topic));
        String path = "/topics/" + name.getNamespace() + "/" + name.getEncodedLocalName();
        // An empty node is only the parent of what a deleted topic has left.
        return fromMetadata(() -> broker.getLocalMetadataStore().get(path))
                .thenApply(found -> found.isPresent() && found.get().getValue().length > 0);
    }

    @Override
    public CompletableFuture<Optional<String>> owner(String topic) {
        return fromMetadata(() -> brokers.owner(topic));
    }

    @Override
    public CompletableFuture<List<TopicFacts>> topic(String owner, String topic, @Nullable String subscription) {
        return ask(owner, DiagnosisRequests.aboutTopic(topic, subscription, caller), Partitions.class)
                .thenApply(Partitions::partitions);
    }

    @Override
    public CompletableFuture<CoordinatorFacts> coordinators(String owner, List<TxnId> open) {
        return ask(
                owner,
                DiagnosisRequests.aboutCoordinators(
                        open.stream().map(TxnId::toString).toList(), caller),
                CoordinatorFacts.class);
    }

    private <T> CompletableFuture<T> ask(String owner, Request request, Class<T> type) {
        return brokers.ask(owner, request, Duration.ZERO)
                .toCompletableFuture()
                .thenApplyAsync(
                        answer -> {
                            if (answer.error().isPresent()) {
                                throw new Refusal(answer);
                            }
                            return Json.read(answer.body().toString(), type)
                                    .orElseThrow(() -> new Refusal(
                                            502, "broker " + owner + " answers in another format; finish the upgrade"));
                        },
                        thread);
    }

    @Override
    public CompletableFuture<Map<TxnId, Set<Fact>>> recorded(Map<TxnId, List<Participant>> logs) {
        return checks.transactions().recorded(logs);
    }

    @Override
    public CompletableFuture<BookieFacts> bookies() {
        return fromMetadata(() -> BookieFacts.withRacks(broker));
    }

    /** Asks all brokers and the metadata store at the same time. Never fails. */
    CompletableFuture<ClusterFacts> cluster(boolean onlyCoordinators) {
        CompletionStage<Gathered> answers =
                brokers.askAll(count -> DiagnosisRequests.aboutBroker(onlyCoordinators, caller));
        CompletableFuture<Optional<BookieFacts>> bookies = orEmpty(fromMetadata(() -> BookieFacts.withRacks(broker)));
        return orEmpty(partitions(Investigation.COORDINATORS).thenApply(List::size))
                .thenCompose(coordinators -> bookies.thenCombineAsync(
                        answers, (listed, gathered) -> ClusterFacts.of(gathered, listed, coordinators), thread))
                .thenApply(facts -> facts.with(cleanUp()));
    }

    @Override
    public CleanUp cleanUp() {
        return CleanUps.of(broker);
    }

    private static <T> CompletableFuture<Optional<T>> orEmpty(CompletableFuture<T> facts) {
        return facts.thenApply(Optional::of).exceptionally(failure -> Optional.empty());
    }

    @Override
    public CompletableFuture<Optional<LedgerChecks.Snapshots>> snapshotDamage(String topic) {
        return checks.snapshots(topic, scans, timeout.dividedBy(2)).whenCompleteAsync((damage, failure) -> {}, thread);
    }

    @Override
    public CompletableFuture<Optional<CopyFacts>> obstacleToLoad(String topic) {
        return checks.obstacleToLoad(topic).whenCompleteAsync((obstacle, failure) -> {}, thread);
    }

    @Override
    public CompletableFuture<Void> pause() {
        return CompletableFuture.runAsync(
                () -> {}, CompletableFuture.delayedExecutor(PAUSE.toMillis(), TimeUnit.MILLISECONDS, thread));
    }

    private <T> CompletableFuture<T> fromMetadata(Supplier<CompletionStage<T>> call) {
        return Stages.withTimeout(
                        timeout, Stages.call(call), () -> new TimeoutException("the metadata store does not answer"))
                .whenCompleteAsync((result, failure) -> {}, thread);
    }
}
