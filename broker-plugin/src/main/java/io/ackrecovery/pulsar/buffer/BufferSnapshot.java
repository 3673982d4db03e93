package io.ackrecovery.pulsar.buffer;

import io.ackrecovery.log.bookkeeper.BufferSnapshots;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.buffer.BufferStart.Source;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.AbortedTxnProcessor;
import org.apache.pulsar.common.naming.NamespaceName;
import org.apache.pulsar.common.naming.TopicName;

/**
 * Loads the snapshot of one topic into Pulsar's processor. A read changes the processor and cannot be cancelled, so it
 * is never abandoned: a caller that has timed out gets the same read again. Pulsar bounds each of its waits.
 * Thread-safe.
 */
final class BufferSnapshot {

    private final PersistentTopic topic;
    private final Supplier<AbortedTxnProcessor> processors;
    private final SnapshotReads reads;
    private final SnapshotLosses losses;
    private volatile AbortedTxnProcessor processor;
    private volatile boolean closed;
    private CompletableFuture<BufferStart> last = CompletableFuture.completedFuture(null);

    BufferSnapshot(
            PersistentTopic topic,
            Supplier<AbortedTxnProcessor> processors,
            SnapshotReads reads,
            SnapshotLosses losses) {
        this.topic = topic;
        this.processors = processors;
        this.reads = reads;
        this.losses = losses;
        processor = processors.get();
    }

    AbortedTxnProcessor processor() {
        return processor;
    }

    boolean hadTransactions() {
        return topic.getManagedLedger().getProperties().containsKey(BufferSnapshots.HAD_TRANSACTIONS);
    }

    /** Fails if the snapshot cannot be read, and there is no evidence that it is lost. */
    CompletableFuture<BufferStart> read() {
        CompletableFuture<BufferStart> start = new CompletableFuture<>();
        synchronized (this) {
            if (!last.isDone()) {
                return last;
            }
            last = start;
        }
        Stages.forward(
                reads.read(namespace().toString(), this::load)
                        .thenApply(Optional::ofNullable)
                        .thenApply(this::startAt)
                        .exceptionallyCompose(this::onUnreadable),
                start);
        return start;
    }

    private NamespaceName namespace() {
        return TopicName.get(topic.getName()).getNamespaceObject();
    }

    private CompletableFuture<Position> load() {
        return closed
                ? CompletableFuture.failedFuture(
                        new ServiceUnitNotReadyException("Topic " + topic.getName() + " is closed"))
                : processor.recoverFromSnapshot();
    }

    private BufferStart startAt(Optional<Position> snapshot) {
        if (snapshot.isPresent()) {
            return new BufferStart(Source.SNAPSHOT, snapshot.get());
        }
        return hadTransactions()
                ? new BufferStart(Source.MISSING_SNAPSHOT, PositionFactory.EARLIEST)
                : new BufferStart(
                        Source.NO_TRANSACTIONS, topic.getManagedLedger().getLastConfirmedEntry());
    }

    private CompletableFuture<BufferStart> onUnreadable(Throwable failure) {
        if (closed) {
            return CompletableFuture.failedFuture(failure);
        }
        replaceProcessor();
        CompletableFuture<BufferStart> lost =
                CompletableFuture.completedFuture(new BufferStart(Source.LOST_SNAPSHOT, PositionFactory.EARLIEST));
        if (SnapshotLosses.isEvidence(failure)) {
            return lost;
        }
        return losses.find(topic.getBrokerService(), namespace()).thenCompose(loss -> {
            loss.ifPresent(evidence -> reads.failWaiting(namespace().toString(), evidence));
            return loss.isPresent() ? lost : CompletableFuture.failedFuture(failure);
        });
    }

    /** A failed read may have loaded some of the segments. */
    private void replaceProcessor() {
        AbortedTxnProcessor used = processor;
        processor = processors.get();
        used.closeAsync();
        if (closed) {
            processor.closeAsync();
        }
    }

    CompletableFuture<Void> close() {
        closed = true;
        return processor.closeAsync();
    }
}
