package io.ackrecovery.pulsar.operations.hanging.evidence;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedParticipant;
import io.ackrecovery.pulsar.operations.hanging.access.Participants;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.topics.Namespaces;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.Topic;
import org.apache.pulsar.common.naming.TopicName;

/**
 * The topics that a command names, after this broker has loaded those that it owns.
 *
 * @param examined the topics that this broker owns
 * @param missing the topics that do not exist
 * @param ready the examined topics and their subscriptions, if they have an open log
 */
public record NamedTopics(
        List<String> examined, List<String> missing, List<LoadedParticipant> ready, List<Participant> notRecovered) {

    static final NamedTopics NONE = new NamedTopics(List.of(), List.of(), List.of(), List.of());

    /** Creates no topic. Returns a function from some of the names to their topics, which throws if one has not loaded. */
    static CompletableFuture<Function<List<String>, NamedTopics>> loadEach(
            Participants participants, List<String> names) {
        Map<String, CompletableFuture<NamedTopics>> loads = new ConcurrentHashMap<>();
        return Stages.forEach(names, PulsarCalls.AT_ONCE, name -> {
                    CompletableFuture<NamedTopics> load = load(participants, name);
                    loads.put(name, load);
                    return load.handle((loaded, failure) -> name);
                })
                .thenApply(all -> some -> {
                    NamedTopics sum = empty();
                    some.forEach(name ->
                            sum.add(Objects.requireNonNull(loads.get(name)).getNow(NONE)));
                    return sum;
                });
    }

    private static NamedTopics empty() {
        return new NamedTopics(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }

    private void add(NamedTopics more) {
        examined.addAll(more.examined);
        missing.addAll(more.missing);
        ready.addAll(more.ready);
        notRecovered.addAll(more.notRecovered);
    }

    private static CompletableFuture<NamedTopics> load(Participants participants, String name) {
        NamedTopics topic = empty();
        return participants
                .exists(name)
                .thenCompose(exists -> {
                    if (exists) {
                        return participants
                                .requireServed(name)
                                .thenCompose(
                                        served -> topic.loadIfOwned(participants.broker(), participants.calls(), name));
                    }
                    topic.missing.add(name);
                    return CompletableFuture.completedFuture(null);
                })
                .thenApply(loaded -> topic);
    }

    private static CompletableFuture<?> requireOwner(PulsarService broker, PulsarCalls calls, String name) {
        // The lookup gives the topic an owner.
        return calls.make(() -> Namespaces.ownerOf(broker, TopicName.get(name)))
                .thenCompose(owner -> owner.isPresent()
                        ? CompletableFuture.completedFuture(name)
                        : calls.make(() -> broker.getAdminClient().lookups().lookupTopicAsync(name)));
    }

    private CompletableFuture<Void> loadIfOwned(PulsarService broker, PulsarCalls calls, String name) {
        return calls.make(() -> requireOwner(broker, calls, name)
                        .thenCompose(owner -> broker.getNamespaceService().isServiceUnitOwnedAsync(TopicName.get(name)))
                        .thenCompose(isOwned -> isOwned
                                ? broker.getBrokerService().getTopicIfExists(name)
                                : CompletableFuture.completedFuture(Optional.<Topic>empty())))
                .thenCompose(topic -> {
                    topic.ifPresent(loaded -> examined.add(name));
                    return CompletableFuture.allOf(topic.map(LoadedParticipant::of).orElse(List.of()).stream()
                            .map(holder -> awaitRecovery(calls, holder))
                            .toArray(CompletableFuture<?>[]::new));
                });
    }

    private CompletableFuture<Void> awaitRecovery(PulsarCalls calls, LoadedParticipant holder) {
        return calls.make(() -> holder.recovered().thenApply(recovered -> holder.isReady()))
                .handle((isReady, failure) -> {
                    if (failure != null) {
                        notRecovered.add(holder.describe("is not recovered: " + Causes.text(failure)));
                    } else if (isReady) {
                        ready.add(holder);
                    }
                    return null;
                });
    }
}
