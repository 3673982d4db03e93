package io.ackrecovery.pulsar.operations.hanging.evidence;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedParticipant;
import io.ackrecovery.pulsar.operations.hanging.access.Participants;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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

    /** Creates no topic. */
    static CompletableFuture<NamedTopics> load(Participants participants, List<String> names) {
        NamedTopics topics =
                new NamedTopics(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        return Stages.forEach(
                        names,
                        PulsarCalls.AT_ONCE,
                        name -> participants.exists(name).thenCompose(exists -> {
                            if (exists) {
                                return topics.loadIfOwned(participants.broker(), participants.calls(), name);
                            }
                            topics.missing.add(name);
                            return CompletableFuture.completedFuture(null);
                        }))
                .thenApply(loaded -> topics);
    }

    /** The lookup gives the topic an owner if it has none. */
    private CompletableFuture<Void> loadIfOwned(PulsarService broker, PulsarCalls calls, String name) {
        return calls.make(() -> broker.getAdminClient()
                        .lookups()
                        .lookupTopicAsync(name)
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
