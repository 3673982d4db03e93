package io.ackrecovery.pulsar.buffer;

import com.google.common.base.Ticker;
import com.google.common.cache.CacheBuilder;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.TopicApprovals;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.pulsar.compat.Provider;
import io.ackrecovery.pulsar.metadata.OwnNodes;
import io.ackrecovery.pulsar.runtime.BrokerSupervisions;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.ManagedLedgerFactory;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.Topic;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.AbortedTxnProcessor;
import org.apache.pulsar.broker.transaction.buffer.AbortedTxnProcessor.SnapshotType;
import org.apache.pulsar.broker.transaction.buffer.TransactionBuffer;
import org.apache.pulsar.broker.transaction.buffer.TransactionBufferProvider;
import org.apache.pulsar.broker.transaction.buffer.impl.SingleSnapshotAbortedTxnProcessorImpl;
import org.apache.pulsar.broker.transaction.buffer.impl.SnapshotSegmentAbortedTxnProcessorImpl;
import org.apache.pulsar.broker.transaction.buffer.impl.SupervisedTransactionBuffer;
import org.apache.pulsar.common.naming.TopicDomain;
import org.apache.pulsar.common.naming.TopicName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the transaction buffers of a broker's topics. */
public final class BufferProvider implements TransactionBufferProvider {

    private static final Logger LOG = LoggerFactory.getLogger(BufferProvider.class);

    private static final int MAX_RECENT_LOSSES = 100;

    private final TransactionBufferProvider stock;
    private final SnapshotReads snapshots = new SnapshotReads();
    private final SnapshotLosses losses = new SnapshotLosses();
    private final TopicReloads reloads = new TopicReloads(Ticker.systemTicker(), new SplittableRandom()::nextDouble);
    private final Map<String, Losses> recentLosses = CacheBuilder.newBuilder()
            .maximumSize(MAX_RECENT_LOSSES)
            .softValues()
            .<String, Losses>build()
            .asMap();
    private final AtomicBoolean reported = new AtomicBoolean();
    private final AtomicBoolean reportedKafka = new AtomicBoolean();
    private final AtomicBoolean requiresApprovals = new AtomicBoolean();

    /** @param stock Pulsar's default provider, used for topics whose messages we cannot read */
    public BufferProvider(TransactionBufferProvider stock) {
        this.stock = stock;
    }

    /** Called by the constructor of the topic. */
    @Override
    public TransactionBuffer newTransactionBuffer(Topic topic) {
        if (!(topic instanceof PersistentTopic persistent)
                || TopicName.get(topic.getName()).getDomain() != TopicDomain.persistent
                || !canRecover(persistent)) {
            return stock.newTransactionBuffer(topic);
        }
        requireApprovals(persistent);
        PulsarService broker = persistent.getBrokerService().getPulsar();
        boolean segments = broker.getConfiguration().isTransactionBufferSegmentedSnapshotEnabled();
        Supplier<AbortedTxnProcessor> processors = () -> segments
                ? new SnapshotSegmentAbortedTxnProcessorImpl(persistent)
                : new SingleSnapshotAbortedTxnProcessorImpl(persistent);
        BufferSnapshot snapshot = new BufferSnapshot(persistent, processors, snapshots, losses);
        BufferRecovery recovery =
                new BufferRecovery(persistent, snapshot, new TopicLosses(persistent, recentLosses), reloads);
        boolean hasKafka = Provider.hasKafka(broker.getConfiguration());
        if (hasKafka && !reportedKafka.getAndSet(true)) {
            LOG.warn(
                    "The recovery of transaction buffers is not supervised: with {}, Pulsar recovers the topics that have no mark, stored skips or losses",
                    Provider.KAFKA);
        }
        SupervisedTransactionBuffer buffer = new GuardedBuffer(
                persistent,
                recovery,
                hasKafka ? new RecoveryChoice(persistent, recovery, snapshot.processor()) : recovery,
                segments ? SnapshotType.Segment : SnapshotType.Single,
                // The guards take an id for one transaction.
                hasKafka ? Set.of() : BrokerSupervisions.guards(broker));
        recovery.attach(buffer);
        return buffer;
    }

    /** Nothing waits for this. After a failure, the next topic repeats it. */
    private void requireApprovals(PersistentTopic topic) {
        if (!requiresApprovals.getAndSet(true)) {
            Stages.call(() -> approvals(topic)
                            .requireFrom(topic.getManagedLedger()
                                    .getConfig()
                                    .getClock()
                                    .millis()))
                    .whenComplete((none, failure) -> requiresApprovals.set(failure == null));
        }
    }

    static TopicApprovals approvals(PersistentTopic topic) {
        return new TopicApprovals(OwnNodes.of(topic.getBrokerService().getPulsar()));
    }

    /** Empty if the topic is not stored in BookKeeper. */
    static Optional<ManagedLedgerFactoryImpl> storage(PersistentTopic topic) {
        ManagedLedgerFactory storage = topic.getBrokerService()
                .getManagedLedgerFactoryForTopic(
                        TopicName.get(topic.getName()),
                        topic.getManagedLedger().getConfig().getStorageClassName());
        return storage instanceof ManagedLedgerFactoryImpl factory ? Optional.of(factory) : Optional.empty();
    }

    private boolean canRecover(PersistentTopic topic) {
        ServiceConfiguration conf = topic.getBrokerService().getPulsar().getConfiguration();
        String obstacle = null;
        if (!conf.getBrokerEntryPayloadProcessors().isEmpty()) {
            obstacle = "brokerEntryPayloadProcessors changes how messages are stored";
        } else if (storage(topic).isEmpty()) {
            obstacle = "topics such as " + topic.getName() + " are not stored in BookKeeper";
        }
        if (obstacle != null && !reported.getAndSet(true)) {
            LOG.warn("The recovery of transaction buffers is not supervised: {}", obstacle);
        }
        return obstacle == null;
    }
}
