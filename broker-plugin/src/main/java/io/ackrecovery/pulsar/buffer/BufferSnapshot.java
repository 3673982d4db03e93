package io.ackrecovery.pulsar.buffer;

import io.ackrecovery.log.bookkeeper.BufferSnapshots;
import io.ackrecovery.log.bookkeeper.SnapshotDamage;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.buffer.BufferStart.Source;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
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

    private static final BufferStart SKIPPED = new BufferStart(Source.SKIPPED_SNAPSHOT, PositionFactory.EARLIEST);

    /** How long the next read waits for the search after a failed one. At a loss, it would block for 30 seconds. */
    private static final long SEARCH_HEAD_START_SECONDS = 2;

    private final PersistentTopic topic;
    private final Supplier<AbortedTxnProcessor> processors;
    private final SnapshotReads reads;
    private final SnapshotLosses losses;
    private final CompletableFuture<Void> delayed = new CompletableFuture<>();
    private volatile AbortedTxnProcessor processor;
    private volatile boolean closed;
    private volatile Read last = new Read(CompletableFuture.completedFuture(SKIPPED));

    /**
     * @param claimed by the first of {@link #load}, {@link #skip} and a shared read
     * @param unused completes when it is certain that this read leaves nothing in the processor
     * @param lost whether the search after a failure of Pulsar's reader has found a loss
     */
    private record Read(
            CompletableFuture<BufferStart> start,
            AtomicBoolean claimed,
            CompletableFuture<Void> unused,
            CompletableFuture<Boolean> lost) {
        Read(CompletableFuture<BufferStart> start) {
            this(start, new AtomicBoolean(), new CompletableFuture<>(), new CompletableFuture<>());
        }
    }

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
        Read read = new Read(new CompletableFuture<>());
        synchronized (this) {
            if (!last.start().isDone()) {
                return last.start();
            }
            last = read;
        }
        SnapshotReads.Sharing sharing = new SnapshotReads.Sharing(
                topic.getName(),
                processor.getClass(),
                mayHaveHadTransactions() || !SnapshotTables.canShare(processor),
                waiting -> SnapshotTables.findAbsent(topic, waiting),
                () -> !closed && !mayHaveHadTransactions() && !read.claimed().getAndSet(true));
        Stages.forward(
                reads.read(namespace().toString(), () -> load(read), sharing, () -> delayed.complete(null))
                        .thenApply(Optional::ofNullable)
                        .thenApply(this::startAt)
                        .exceptionallyCompose(
                                failure -> read.start().isDone() ? read.start() : onUnreadable(read, failure)),
                read.start());
        return read.start();
    }

    /** Completes when a read waits behind a failed read. In an outage, each failing read takes 30 seconds. */
    CompletableFuture<Void> whenDelayed() {
        return delayed;
    }

    /** Whether a read waits for that of another topic. */
    boolean isQueued() {
        Read read = last;
        return !read.start().isDone() && !read.claimed().get();
    }

    /** Does without the snapshot. Waits only for a read that Pulsar has begun, and uses it if it succeeds. */
    CompletableFuture<BufferStart> skip() {
        Read read = last;
        if (!read.claimed().getAndSet(true)) {
            read.unused().complete(null);
        }
        read.unused().thenRun(() -> read.start().complete(SKIPPED));
        return read.start().exceptionally(unavailable -> SKIPPED);
    }

    private NamespaceName namespace() {
        return TopicName.get(topic.getName()).getNamespaceObject();
    }

    /** Never throws, because that would leave this read, or those that share one, without an answer. */
    private boolean mayHaveHadTransactions() {
        try {
            return hadTransactions();
        } catch (RuntimeException unknown) {
            return true;
        }
    }

    private CompletableFuture<Position> load(Read read) {
        if (closed || read.claimed().getAndSet(true)) {
            read.lost().complete(false);
            return CompletableFuture.failedFuture(
                    new ServiceUnitNotReadyException("Topic " + topic.getName() + " no longer needs its snapshot"));
        }
        return losses.recheck(topic.getBrokerService(), TopicName.get(topic.getName()))
                .thenCompose(damage -> {
                    damage.ifPresent(this::failWaiting);
                    return damage.isPresent()
                            ? CompletableFuture.failedFuture(damage.get().loss())
                            : Stages.call(processor::recoverFromSnapshot)
                                    .exceptionallyCompose(failure -> onReaderFailed(read, failure));
                });
    }

    /** Searches even if this topic was closed meanwhile, so that its next load does not wait for the reader again. */
    private CompletableFuture<Position> onReaderFailed(Read read, Throwable failure) {
        boolean needsSearch = !SnapshotLosses.isEvidence(failure) && (!closed || SnapshotReads.isOutage(failure));
        CompletableFuture<Optional<SnapshotDamage>> search = needsSearch
                ? losses.find(topic.getBrokerService(), TopicName.get(topic.getName()))
                : CompletableFuture.completedFuture(Optional.empty());
        Stages.forward(
                search.thenApply(damage -> {
                    damage.ifPresent(this::failWaiting);
                    return damage.isPresent();
                }),
                read.lost());
        if (!closed) {
            replaceProcessor();
            read.unused().complete(null);
        }
        return SnapshotReads.isOutage(failure)
                ? read.lost()
                        .copy()
                        .completeOnTimeout(false, SEARCH_HEAD_START_SECONDS, TimeUnit.SECONDS)
                        .thenCompose(lost -> CompletableFuture.failedFuture(failure))
                : CompletableFuture.failedFuture(failure);
    }

    private void failWaiting(SnapshotDamage damage) {
        if (!damage.sparesIndexed(SnapshotLosses.format(topic.getBrokerService()))) {
            reads.failWaiting(namespace().toString(), damage.loss());
        }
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

    private CompletableFuture<BufferStart> onUnreadable(Read read, Throwable failure) {
        if (closed) {
            return CompletableFuture.failedFuture(failure);
        }
        CompletableFuture<BufferStart> lost =
                CompletableFuture.completedFuture(new BufferStart(Source.LOST_SNAPSHOT, PositionFactory.EARLIEST));
        if (SnapshotLosses.isEvidence(failure)) {
            return lost;
        }
        return read.lost().thenCompose(isLost -> isLost ? lost : CompletableFuture.failedFuture(failure));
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
