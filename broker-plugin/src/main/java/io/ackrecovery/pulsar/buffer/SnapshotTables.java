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

    /**
     * Call this when the processor has just found no snapshot for its topic. Returns the test for other topics, which
     * is false in case of doubt, and valid until the next read of the namespace.
     *
     * @param waiting how many topics could do without a read of their own
     */
    static CompletableFuture<Predicate<String>> findAbsent(
            PersistentTopic topic, AbortedTxnProcessor processor, int waiting) {
        if (!Compatibility.ofBroker().supports(Feature.SHARED_SNAPSHOT_READS)) {
            return unknown();
        }
        PulsarService broker = topic.getBrokerService().getPulsar();
        TransactionBufferSnapshotServiceFactory services = broker.getTransactionBufferSnapshotServiceFactory();
        if (StockInternals.hasOneSnapshotTable()) {
            Map<String, ?> snapshots = StockInternals.snapshots(services.getTxnBufferSnapshotService());
            Map<String, ?> indexes = StockInternals.snapshots(services.getTxnBufferSnapshotIndexService());
            return CompletableFuture.completedFuture(
                    other -> !snapshots.containsKey(other) && !indexes.containsKey(other));
        }
        // Only a second read proves that the table in hand is the one that has caught up. With segments, that read
        // could create the topic of the older format.
        return waiting > 1 && processor instanceof SingleSnapshotAbortedTxnProcessorImpl
                ? StockInternals.latestSnapshots(
                                broker, services.getTxnBufferSnapshotService(), TopicName.get(topic.getName()))
                        .thenApply(snapshots -> other -> !snapshots.containsKey(other))
                : unknown();
    }

    private static CompletableFuture<Predicate<String>> unknown() {
        return CompletableFuture.completedFuture(other -> false);
    }
}
