package io.ackrecovery.pulsar.buffer;

import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.bookkeeper.BufferSnapshots;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedgerException.NonRecoverableLedgerException;
import org.apache.bookkeeper.mledger.ManagedLedgerFactory;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.BrokerService;
import org.apache.pulsar.common.naming.NamespaceName;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.naming.TopicName;

/**
 * Looks for evidence that the snapshots of a namespace are lost. Pulsar's reader only times out, whether they are lost
 * or unavailable. Read-only and thread-safe.
 */
final class SnapshotLosses {

    private static final int MAX_CAUSES = 20;

    private final LossSearches searches = new LossSearches();

    /** Pulsar reads the segments of a snapshot without that reader, and reports their loss. */
    static boolean isEvidence(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(cause -> cause instanceof LogLoss || cause instanceof NonRecoverableLedgerException);
    }

    /** Empty in case of doubt; never fails. Topics that ask at the same time share one search. */
    CompletableFuture<Optional<LogLoss>> find(BrokerService broker, NamespaceName namespace) {
        ServiceConfiguration conf = broker.getPulsar().getConfiguration();
        // Without an index, Pulsar looks for a snapshot in the older format.
        List<String> topics = conf.isTransactionBufferSegmentedSnapshotEnabled()
                ? List.of(
                        SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT_INDEXES,
                        SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT)
                : List.of(SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT);
        return searches.find(
                namespace.toString(),
                Duration.ofSeconds(conf.getMetadataStoreOperationTimeoutSeconds()),
                onEntry -> Stages.forEach(
                        topics,
                        1,
                        name -> readPartitions(broker, TopicName.get("persistent", namespace, name), onEntry)));
    }

    private static CompletableFuture<List<Void>> readPartitions(
            BrokerService broker, TopicName topic, Runnable onEntry) {
        return broker.fetchPartitionedTopicMetadataAsync(topic)
                .thenApply(metadata -> metadata.partitions == 0
                        ? List.of(topic)
                        : IntStream.range(0, metadata.partitions)
                                .mapToObj(topic::getPartition)
                                .toList())
                .thenCompose(
                        partitions -> Stages.forEach(partitions, 1, partition -> read(broker, partition, onEntry)));
    }

    private static CompletableFuture<Void> read(BrokerService broker, TopicName topic, Runnable onEntry) {
        return broker.getManagedLedgerConfig(topic).thenCompose(config -> {
            ManagedLedgerFactory storage = broker.getManagedLedgerFactoryForTopic(topic, config.getStorageClassName());
            if (!(storage instanceof ManagedLedgerFactoryImpl factory)) {
                return CompletableFuture.completedFuture(null);
            }
            return factory.getBookKeeper()
                    .thenApply(
                            client -> new BufferSnapshots(new StoredMetadata(factory.getMetaStore(), client, config)))
                    .thenCompose(snapshots -> snapshots.checkReadable(
                            topic.getPersistenceNamingEncoding(),
                            broker.getPulsar().getBookKeeperClient(),
                            onEntry));
        });
    }
}
