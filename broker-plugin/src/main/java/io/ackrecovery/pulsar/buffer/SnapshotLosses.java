package io.ackrecovery.pulsar.buffer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.bookkeeper.SnapshotDamage;
import io.ackrecovery.log.bookkeeper.SnapshotFormat;
import io.ackrecovery.log.bookkeeper.SnapshotTopics;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.pulsar.topics.BrokerPartitioning;
import io.ackrecovery.pulsar.topics.SnapshotScans;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedgerException.NonRecoverableLedgerException;
import org.apache.bookkeeper.mledger.ManagedLedgerFactory;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.broker.service.BrokerService;
import org.apache.pulsar.common.naming.NamespaceName;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.naming.TopicName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for evidence that the snapshots of a namespace are lost. Pulsar's reader only times out, whether they are lost
 * or unavailable. Read-only and thread-safe.
 */
final class SnapshotLosses {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotLosses.class);

    /** After this time, a load asks Pulsar's reader although it has failed before. */
    private static final long RECHECK_SECONDS = 5;

    private static final int MAX_CAUSES = 20;

    private final SnapshotScans scans = new SnapshotScans();

    /**
     * The damage at which Pulsar's reader has failed. Damage alone is no reason to bypass the reader: it may have passed
     * the ledger before the loss, or skip it.
     */
    private final Map<NamespaceName, KnownDamage> known = new ConcurrentHashMap<>();

    /** Pulsar reads the segments of a snapshot without that reader, and reports their loss. */
    static boolean isEvidence(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(cause -> cause instanceof LogLoss || cause instanceof NonRecoverableLedgerException);
    }

    /**
     * To be called after Pulsar's reader has failed. Empty in case of doubt; never fails. Topics that ask at the same
     * time share one search.
     */
    CompletableFuture<Optional<SnapshotDamage>> find(BrokerService broker, TopicName topic) {
        Duration timeout =
                Duration.ofSeconds(broker.getPulsar().getConfiguration().getMetadataStoreOperationTimeoutSeconds());
        return scans.findEventually(
                        topic.getNamespace(),
                        timeout,
                        onEntry -> open(broker, topic)
                                .thenCompose(snapshots ->
                                        snapshots.findDamage(topic.getPersistenceNamingEncoding(), onEntry)))
                .thenApply(found -> {
                    found.ifPresent(damage -> remember(broker, topic, damage));
                    return found;
                });
    }

    private void remember(BrokerService broker, TopicName topic, SnapshotDamage damage) {
        KnownDamage fresh = new KnownDamage(damage, new CompletableFuture<>());
        if (known.merge(topic.getNamespaceObject(), fresh, KnownDamage::updatedBy)
                .equals(fresh)) {
            Stages.forward(spared(broker, topic, damage), fresh.spared());
            LOG.warn(
                    "Snapshot topic is damaged, so topics are read whole at each load: topic={} ledger={}",
                    damage.topic(),
                    damage.ledger());
        }
    }

    /**
     * The damage at which Pulsar's reader would fail again for this topic. Empty in case of doubt, and at once in a
     * healthy namespace. Never fails.
     */
    CompletableFuture<Optional<SnapshotDamage>> recheck(BrokerService broker, TopicName topic) {
        KnownDamage found = known.get(topic.getNamespaceObject());
        if (found == null
                || !found.stopsReader(
                        topic.getPersistenceNamingEncoding(),
                        broker.getPulsar().getConfiguration().isAutoSkipNonRecoverableData())) {
            return completedFuture(Optional.empty());
        }
        return open(broker, topic)
                .thenCompose(snapshots -> snapshots.persists(found.damage()))
                .thenApply(persists -> {
                    if (persists) {
                        return Optional.of(found.damage());
                    }
                    known.remove(topic.getNamespaceObject(), found);
                    return Optional.<SnapshotDamage>empty();
                })
                .orTimeout(RECHECK_SECONDS, TimeUnit.SECONDS)
                .exceptionally(unavailable -> Optional.empty());
    }

    static SnapshotFormat format(BrokerService broker) {
        return SnapshotFormat.of(broker.getPulsar().getConfiguration().isTransactionBufferSegmentedSnapshotEnabled());
    }

    private static CompletableFuture<Set<String>> spared(BrokerService broker, TopicName topic, SnapshotDamage damage) {
        return damage.sparesIndexed(format(broker))
                ? open(broker, topic).thenCompose(snapshots -> snapshots.indexed(topic.getPersistenceNamingEncoding()))
                : completedFuture(Set.of());
    }

    /** Takes the storage of one snapshot topic for all, since it comes from the policies of their namespace. */
    private static CompletableFuture<SnapshotTopics> open(BrokerService broker, TopicName topic) {
        TopicName system =
                TopicName.get("persistent", topic.getNamespaceObject(), SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT);
        return Stages.call(() -> broker.getManagedLedgerConfig(system)).thenCompose(config -> {
            ManagedLedgerFactory storage = broker.getManagedLedgerFactoryForTopic(system, config.getStorageClassName());
            if (!(storage instanceof ManagedLedgerFactoryImpl factory)) {
                return CompletableFuture.failedFuture(
                        new IllegalStateException("the snapshots are not stored in BookKeeper"));
            }
            return factory.getBookKeeper()
                    .thenApply(client -> new SnapshotTopics(
                            new StoredMetadata(factory.getMetaStore(), client, config),
                            broker.getPulsar().getBookKeeperClient(),
                            format(broker),
                            new BrokerPartitioning(broker)));
        });
    }
}
