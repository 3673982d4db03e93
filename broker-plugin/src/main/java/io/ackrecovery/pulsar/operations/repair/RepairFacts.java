package io.ackrecovery.pulsar.operations.repair;

import io.ackrecovery.log.bookkeeper.BufferSnapshots;
import io.ackrecovery.pulsar.compat.Provider;
import io.ackrecovery.pulsar.operations.diagnose.UnfinishedRecoveries;
import io.ackrecovery.pulsar.operations.hanging.access.Coordinators;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.compaction.Compactor;
import org.jspecify.annotations.Nullable;

/**
 * What a repair must know of one broker. Brokers exchange this as JSON.
 *
 * @param inactive the settings whose provider is not the plug-in's, or has no effect
 * @param inUse by namespace, a topic with producers or consumers
 * @param transactional such a topic that has had transactions; empty if there is none
 * @param running the coordinators with a transaction that its client can still commit
 * @param ending the coordinators that are committing or aborting a transaction
 * @param unfinished the first logs whose recovery has not succeeded
 * @param functions the namespace of the functions worker in this broker; empty without one, and null from version 1.2
 */
record RepairFacts(
        List<String> inactive,
        boolean isRepairing,
        Map<String, String> inUse,
        String transactional,
        Set<Long> running,
        Set<Long> ending,
        List<String> unfinished,
        @Nullable String functions) {

    /** Pulsar's default. The worker's own settings are in a library that the plug-in does not link to. */
    private static final String FUNCTIONS = "public/functions";

    private static final int MAX_UNFINISHED = 1_000;

    static RepairFacts of(PulsarService broker, UnfinishedRecoveries recoveries, boolean isRepairing, long now) {
        List<PersistentTopic> used = new ArrayList<>();
        broker.getBrokerService().forEachTopic(loaded -> {
            if (loaded instanceof PersistentTopic topic && !topic.isSystemTopic() && hasClients(topic)) {
                used.add(topic);
            }
        });
        Set<Long> running = new HashSet<>();
        Set<Long> ending = new HashSet<>();
        Coordinators.local(broker)
                .forEach((id, coordinator) -> coordinator.all().forEach(here -> {
                    if (here.status() != Status.OPEN) {
                        ending.add(id);
                    } else if (here.isRunning(now)) {
                        running.add(id);
                    }
                }));
        return new RepairFacts(
                Stream.of(Provider.values())
                        .filter(provider -> !provider.isActive(broker.getConfiguration()))
                        .map(provider -> provider.key()
                                + provider.obstacle(broker.getConfiguration())
                                        .map(setting -> " (because of " + setting + ")")
                                        .orElse(""))
                        .toList(),
                isRepairing,
                used.stream()
                        .map(PersistentTopic::getName)
                        .collect(Collectors.toMap(
                                topic -> TopicName.get(topic).getNamespace(), topic -> topic, (one, other) -> one)),
                used.stream()
                        .filter(RepairFacts::hasTransactions)
                        .map(PersistentTopic::getName)
                        .findFirst()
                        .orElse(""),
                running,
                ending,
                recoveries.logs().limit(MAX_UNFINISHED).toList(),
                broker.getConfiguration().isFunctionsWorkerEnabled() ? FUNCTIONS : "");
    }

    private static boolean hasClients(PersistentTopic topic) {
        return topic.getProducers().values().stream().anyMatch(producer -> !producer.isRemote())
                || topic.getSubscriptions().values().stream()
                        .anyMatch(subscription -> !subscription.getName().equals(Compactor.COMPACTION_SUBSCRIPTION)
                                && !subscription.getConsumers().isEmpty());
    }

    private static boolean hasTransactions(PersistentTopic topic) {
        return topic.getManagedLedger().getProperties().containsKey(BufferSnapshots.HAD_TRANSACTIONS)
                || topic.getSubscriptions().values().stream()
                        .anyMatch(PersistentSubscription::checkIfPendingAckStoreInit);
    }
}
