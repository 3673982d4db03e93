package io.ackrecovery.pulsar.buffer;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.guard.Guard;
import io.ackrecovery.pulsar.guard.IgnoredAbort;
import io.ackrecovery.pulsar.guard.LateMessage;
import io.ackrecovery.pulsar.hanging.StoredDecisions;
import io.ackrecovery.store.hanging.Decision;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.AbortedTxnProcessor;
import org.apache.pulsar.broker.transaction.buffer.AbortedTxnProcessor.SnapshotType;
import org.apache.pulsar.broker.transaction.buffer.impl.RecentAborts;
import org.apache.pulsar.broker.transaction.buffer.impl.SupervisedTransactionBuffer;
import org.apache.pulsar.client.api.transaction.TxnID;

/** A supervised transaction buffer with its active guards. */
final class GuardedBuffer extends SupervisedTransactionBuffer {

    private final Optional<IgnoredAbort> ignoredAbort;
    private final Optional<LateMessage> lateMessage;
    private final PulsarService broker;

    GuardedBuffer(PersistentTopic topic, AbortedTxnProcessor processor, SnapshotType type, Set<Guard> guards) {
        super(topic, processor, type);
        broker = topic.getBrokerService().getPulsar();
        ignoredAbort = guards.contains(Guard.IGNORED_ABORT)
                ? Optional.of(new IgnoredAbort(this, topic.getName()))
                : Optional.empty();
        lateMessage = guards.contains(Guard.LATE_MESSAGE)
                ? Optional.of(new LateMessage(
                        this, RecentAborts.of(topic.getBrokerService().getPulsar())))
                : Optional.empty();
    }

    @Override
    public CompletableFuture<Position> appendBufferToTxn(TxnID txn, long sequenceId, ByteBuf message) {
        CompletableFuture<Position> stored = super.appendBufferToTxn(txn, sequenceId, message);
        lateMessage.ifPresent(guard -> stored.thenRun(() -> guard.onStored(txn)));
        return stored;
    }

    /**
     * A low-water mark passes only leftovers, of which an operator may have committed other parts. After a failure,
     * Pulsar repeats the call at the next end of a transaction.
     */
    @Override
    protected CompletableFuture<Void> abort(TxnID txn, long lowWaterMark) {
        if (txn.getLeastSigBits() > lowWaterMark || !isOpen(txn)) {
            return guardedAbort(txn, lowWaterMark);
        }
        Duration timeout = Duration.ofSeconds(broker.getConfiguration().getMetadataStoreOperationTimeoutSeconds());
        return Stages.withTimeout(
                        timeout, Stages.call(() -> StoredDecisions.of(broker).get(txn)), TimeoutException::new)
                .thenCompose(stored -> {
                    if (!isOpen(txn)) {
                        // A command has ended it during the read. An abort would hide what that has committed.
                        return CompletableFuture.completedFuture(null);
                    }
                    return stored.equals(Optional.of(Decision.COMMIT))
                            ? commitTxn(txn, lowWaterMark)
                            : guardedAbort(txn, lowWaterMark);
                });
    }

    private boolean isOpen(TxnID txn) {
        return getTransactionInBufferStats(txn).startPosition != null;
    }

    private CompletableFuture<Void> guardedAbort(TxnID txn, long lowWaterMark) {
        Supplier<CompletableFuture<Void>> stock = () -> super.abort(txn, lowWaterMark);
        Supplier<CompletableFuture<Void>> remembered =
                () -> lateMessage.map(guard -> guard.abort(txn, stock)).orElseGet(stock);
        return ignoredAbort.map(guard -> guard.abort(remembered)).orElseGet(remembered);
    }
}
