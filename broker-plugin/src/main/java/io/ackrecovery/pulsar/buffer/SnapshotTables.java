package io.ackrecovery.pulsar.buffer;

import io.ackrecovery.pulsar.compat.Compatibility;
import io.ackrecovery.pulsar.compat.Feature;
import io.ackrecovery.pulsar.compat.StockInternals;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.TransactionBufferSnapshotServiceFactory;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.AbortedTxnProcessor;
import org.apache.pulsar.broker.transaction.buffer.impl.SingleSnapshotAbortedTxnProcessorImpl;
import org.apache.pulsar.common.naming.TopicName;

/** Looks into Pulsar's tables of the snapshots that it has read, to find the topics of a namespace that have none. */
final class SnapshotTables {

    private SnapshotTables() {}

    /** With segments, the second read of {@link #findAbsent} could create the topic of the older format. */
    static boolean canShare(AbortedTxnProcessor processor) {
        return Compatibility.ofBroker().supports(Feature.SHARED_SNAPSHOT_READS)
                && (StockInternals.hasOneSnapshotTable() || processor instanceof SingleSnapshotAbortedTxnProcessorImpl);
    }

    /**
     * Call this when a processor that {@link #canShare} has just found no snapshot for its topic. Returns the test for
     * other topics, which is false in case of doubt, and valid until the next read of the namespace.
     *
     * @param waiting how many topics could do without a read of their own
     */
    static CompletableFuture<Predicate<String>> findAbsent(PersistentTopic topic, int waiting) {
        PulsarService broker = topic.getBrokerService().getPulsar();
        TransactionBufferSnapshotServiceFactory services = broker.getTransactionBufferSnapshotServiceFactory();
        if (StockInternals.hasOneSnapshotTable()) {
            Map<String, ?> snapshots = StockInternals.snapshots(services.getTxnBufferSnapshotService());
            Map<String, ?> indexes = StockInternals.snapshots(services.getTxnBufferSnapshotIndexService());
            return CompletableFuture.completedFuture(
                    other -> !snapshots.containsKey(other) && !indexes.containsKey(other));
        }
        // Only a second read proves that the table in hand is the one that has caught up.
        return waiting > 1
                ? StockInternals.latestSnapshots(
                                broker, services.getTxnBufferSnapshotService(), TopicName.get(topic.getName()))
                        .thenApply(snapshots -> other -> !snapshots.containsKey(other))
                : CompletableFuture.completedFuture(other -> false);
    }
}
