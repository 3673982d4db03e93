package io.ackrecovery.pulsar.buffer;

import io.ackrecovery.log.bookkeeper.TopicApprovals;
import io.ackrecovery.pulsar.buffer.BufferStart.Source;
import io.ackrecovery.pulsar.runtime.BrokerSupervision;
import io.ackrecovery.pulsar.runtime.BrokerSupervisions;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.AbortedTxnProcessor;
import org.apache.pulsar.broker.transaction.buffer.impl.SupervisedTransactionBuffer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.policies.data.TransactionBufferStats;

/**
 * Recovers the transaction buffer of one topic. Pulsar's own processor reads and writes the snapshots. A topic without a snapshot never had
 * a transaction, and is ready at once; for others a {@link BufferLoadRequest} replays the messages since the snapshot under supervision.
 *
 * <p>Pulsar's buffer replays the messages after the position that {@link #recoverFromSnapshot} returns, in a loop that never ends if one of
 * them cannot be read. Since all of them are replayed already, it receives a position after all messages.
 */
final class BufferRecovery implements AbortedTxnProcessor {
    /** See {@link io.ackrecovery.pulsar.topics.SkippedSnapshots}. */
    final AtomicBoolean snapshotSkipped = new AtomicBoolean();

    private final PersistentTopic topic;
    private final BufferSnapshot snapshot;
    private final TopicReloads reloads;
    private final TopicLosses losses;
    private final CompletableFuture<SupervisedTransactionBuffer> buffer = new CompletableFuture<>();
    private volatile CompletableFuture<Position> recovered = new CompletableFuture<>();
    private final AtomicBoolean marked = new AtomicBoolean();
    private final AtomicBoolean failed = new AtomicBoolean();
    private volatile BufferLoadRequest load;

    BufferRecovery(PersistentTopic topic, BufferSnapshot snapshot, TopicLosses losses, TopicReloads reloads) {
        this.topic = topic;
        this.snapshot = snapshot;
        this.reloads = reloads;
        this.losses = losses;
    }

    TopicLosses losses() {
        return losses;
    }

    /** The buffer begins its recovery before it is complete, so it is attached later. */
    void attach(SupervisedTransactionBuffer recovering) {
        buffer.complete(recovering);
    }

    @Override
    public CompletableFuture<Position> recoverFromSnapshot() {
        CompletableFuture<Position> answer = new CompletableFuture<>();
        recovered = answer;
        failed.set(false);
        answer.thenRun(() -> reloads.onRecovered(topic.getName()));
        CompletableFuture<BufferStart> start = withLosses(snapshot::read);
        // A delayed read continues under supervision, where an operator can see and skip it.
        CompletableFuture.anyOf(start, snapshot.whenDelayed()).whenComplete((first, failure) -> {
            if (first instanceof BufferStart found && found.source() == Source.NO_TRANSACTIONS) {
                completeWithoutTransactions();
            } else {
                buffer.thenAccept(ready -> replay(start)).exceptionally(thrown -> {
                    fail(thrown);
                    return null;
                });
            }
        });
        return answer;
    }

    /** See {@link BufferSnapshot#read}. Never touches the processor of a buffer that is in use. */
    CompletableFuture<BufferStart> readSnapshot() {
        return hasEnded()
                ? CompletableFuture.completedFuture(new BufferStart(
                        Source.SNAPSHOT, topic.getManagedLedger().getLastConfirmedEntry()))
                : withLosses(snapshot::read);
    }

    /** See {@link BufferSnapshot#skip}. */
    CompletableFuture<BufferStart> skipSnapshot() {
        return withLosses(snapshot::skip);
    }

    private CompletableFuture<BufferStart> withLosses(Supplier<CompletableFuture<BufferStart>> read) {
        return losses.load().thenCompose(loaded -> read.get()).thenApply(start -> {
            if (start.source() == Source.SNAPSHOT) {
                losses.onSnapshotRead(start.after(), snapshot.processor());
            }
            return start.source() == Source.NO_TRANSACTIONS && losses.isSnapshotDiscarded()
                    ? new BufferStart(Source.MISSING_SNAPSHOT, PositionFactory.EARLIEST)
                    : start;
        });
    }

    boolean isSnapshotQueued() {
        return snapshot.isQueued();
    }

    boolean hasEnded() {
        return recovered.isDone() || failed.get();
    }

    boolean hadTransactions() {
        return snapshot.hadTransactions() || losses.isSnapshotDiscarded();
    }

    /** Starts the supervision if this is the broker's first recovery. That takes too long for the constructor of a topic. */
    private void replay(CompletableFuture<BufferStart> start) {
        load(Optional.of(start), BrokerSupervisions.of(topic.getBrokerService().getPulsar()));
    }

    /** @param from empty if the snapshot has to be read again */
    void load(Optional<CompletableFuture<BufferStart>> from, BrokerSupervision supervision) {
        buffer.thenAccept(ready -> {
                    if (!hasEnded()) {
                        load = new BufferLoadRequest(topic, this, ready, supervision, from);
                        load.start();
                    }
                })
                .exceptionally(thrown -> {
                    fail(Causes.unwrap(thrown));
                    return null;
                });
    }

    /** The buffer has its transactions, and becomes ready. */
    void complete() {
        // First, because an exception must not fail the load of a buffer that is in use.
        mark();
        recovered.complete(PositionFactory.LATEST);
    }

    /** Like {@link #complete}, and writes a snapshot. Pulsar would wait for the next message, and until then each load would read the whole topic. */
    void completeWithNewSnapshot() {
        buffer.thenAccept(ready ->
                ready.getTransactionBufferFuture().thenRun(() -> takeAbortedTxnsSnapshot(ready.getMaxReadPosition())));
        complete();
    }

    /** The topic never had a transaction. The buffer writes a snapshot before it accepts the first. */
    void completeWithoutTransactions() {
        recovered.complete(null);
    }

    /** The buffer fails, and its topic is closed: after a backoff, if the previous load has failed too. */
    void fail(Throwable failure) {
        CompletableFuture<Position> answer = recovered;
        if (answer.isDone() || failed.getAndSet(true)) {
            return;
        }
        // The answer to a skip's write may be lost.
        new StoppedReplication(topic).resumeIfFenced();
        Duration delay = topic.isClosingOrDeleting() ? Duration.ZERO : reloads.onFailed(topic.getName());
        if (delay.isZero()) {
            answer.completeExceptionally(failure);
        } else {
            topic.getBrokerService()
                    .getPulsar()
                    .getExecutor()
                    .schedule(() -> answer.completeExceptionally(failure), delay.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private boolean isClosed() {
        return buffer.isDone() && buffer.getNow(null).checkIfClosed();
    }

    /** Marks the topic as one that has transactions. Nothing waits for it: a send must not need the metadata store. */
    private void mark() {
        // A terminated topic would store its ledgers without the empty last one, which its next load needs.
        if (snapshot.hadTransactions()
                || topic.getManagedLedger().isTerminated()
                || isClosed()
                || marked.getAndSet(true)) {
            return;
        }
        new TransactionsMark(topic).store();
    }

    @Override
    public CompletableFuture<Void> takeAbortedTxnsSnapshot(Position maxReadPosition) {
        mark();
        return snapshot.processor().takeAbortedTxnsSnapshot(maxReadPosition);
    }

    @Override
    public void putAbortedTxnAndPosition(TxnID transaction, Position marker) {
        snapshot.processor().putAbortedTxnAndPosition(transaction, marker);
    }

    @Override
    public void trimExpiredAbortedTxns() {
        if (!losses.hasDroppedMarkers()) {
            snapshot.processor().trimExpiredAbortedTxns();
        }
    }

    @Override
    public boolean checkAbortedTransaction(TxnID transaction) {
        return snapshot.processor().checkAbortedTransaction(transaction);
    }

    @Override
    public CompletableFuture<Void> clearAbortedTxnSnapshot() {
        if (TopicApprovals.hasAny(topic.getManagedLedger().getProperties())) {
            // The topic is being deleted. A record that stays behind is harmless: ledger ids are not used again.
            BufferProvider.approvals(topic).delete(topic.getManagedLedger().getName());
        }
        losses.onTopicDeleted();
        return snapshot.processor().clearAbortedTxnSnapshot();
    }

    @Override
    public TransactionBufferStats generateSnapshotStats(boolean segmentStats) {
        return snapshot.processor().generateSnapshotStats(segmentStats);
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        BufferLoadRequest last = load;
        if (last != null) {
            last.close();
        }
        return snapshot.close();
    }
}
