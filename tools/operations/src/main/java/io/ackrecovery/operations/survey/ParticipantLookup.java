package io.ackrecovery.operations.survey;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogNaming;
import io.ackrecovery.log.LogNaming.Owner;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.bookkeeper.BufferSnapshots;
import io.ackrecovery.log.internal.StoredKeys;
import io.ackrecovery.operations.survey.FoundLog.Subscription;
import io.ackrecovery.operations.survey.ParticipantLog.Missing;
import io.ackrecovery.operations.survey.ParticipantLog.Present;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.metadata.api.MetadataStore;

/** Finds the log of a topic or subscription. Unlike {@link LogDirectory}, does not examine other logs. */
record ParticipantLookup(MetadataStore store, BufferSnapshots snapshots) {

    CompletableFuture<ParticipantLog> find(String topic, Optional<String> subscription) {
        String managedLedger = TopicNames.managedLedgerOf(topic);
        return exists(managedLedger).thenCompose(exists -> {
            if (!exists) {
                return withoutTopic(managedLedger.substring(0, managedLedger.lastIndexOf("/persistent/")));
            }
            return subscription.isPresent()
                    ? ofSubscription(new Owner(topic, subscription.get()), managedLedger)
                    : ofTopic(managedLedger);
        });
    }

    private CompletableFuture<Boolean> exists(String managedLedger) {
        return store.exists(LogDirectory.ROOT + "/" + managedLedger);
    }

    private CompletableFuture<ParticipantLog> withoutTopic(String namespace) {
        return LogDirectory.hasPolicies(store)
                .thenCombine(
                        store.exists(LogDirectory.POLICIES + "/" + namespace),
                        (hasNamespaces, exists) -> hasNamespaces && !exists ? Missing.NAMESPACE : Missing.TOPIC);
    }

    private CompletableFuture<ParticipantLog> ofTopic(String managedLedger) {
        FoundLog log = new FoundLog(LogKind.bufferOf(managedLedger), Optional.empty(), List.of());
        return snapshots.checkForTransactions(managedLedger).thenApply(used -> used ? new Present(log) : Missing.LOG);
    }

    private CompletableFuture<ParticipantLog> ofSubscription(Owner owner, String managedLedger) {
        Subscription subscription =
                new Subscription(owner.topic(), owner.subscription(), managedLedger, owner.cursor());
        return StoredKeys.exists(store, owner.cursorPath())
                .thenCompose(exists -> exists
                        ? firstOf(LogNaming.possibleLogs(owner.topic(), owner.subscription()), subscription)
                        : completedFuture(Missing.SUBSCRIPTION));
    }

    private CompletableFuture<ParticipantLog> firstOf(List<String> names, Subscription subscription) {
        if (names.isEmpty()) {
            return completedFuture(Missing.LOG);
        }
        String cursor = LogKind.PENDING_ACKS.cursor();
        return exists(names.get(0))
                .thenCompose(exists -> exists
                        ? completedFuture(
                                new Present(new FoundLog(names.get(0), Optional.of(subscription), List.of(cursor))))
                        : firstOf(names.subList(1, names.size()), subscription));
    }
}
