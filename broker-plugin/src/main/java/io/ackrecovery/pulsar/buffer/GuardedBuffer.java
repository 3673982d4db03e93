package io.ackrecovery.pulsar.buffer;

import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.guard.Guard;
import io.ackrecovery.pulsar.guard.IgnoredAbort;
import io.ackrecovery.pulsar.guard.LateMessage;
import io.ackrecovery.pulsar.topics.GivenUpEntries;
import io.ackrecovery.pulsar.topics.LostEntries;
import io.ackrecovery.pulsar.topics.SkippedSnapshots;
import io.ackrecovery.supervisor.status.GapTimes;
import io.netty.buffer.ByteBuf;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.AbortedTxnProcessor;
import org.apache.pulsar.broker.transaction.buffer.AbortedTxnProcessor.SnapshotType;
import org.apache.pulsar.broker.transaction.buffer.impl.RecentAborts;
import org.apache.pulsar.broker.transaction.buffer.impl.SupervisedTransactionBuffer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.jspecify.annotations.Nullable;

/** A supervised transaction buffer with its active guards. */
final class GuardedBuffer extends SupervisedTransactionBuffer implements SkippedSnapshots.Buffer, GivenUpEntries {

    private final AtomicBoolean snapshotSkipped;
    private final Optional<IgnoredAbort> ignoredAbort;
    private final Optional<LateMessage> lateMessage;
    private final Leftovers leftovers;
    private final TopicLosses losses;
    private final AbortedTxnProcessor processor;
    private final SnapshotType type;

    /** @param processor {@code recovery}, or a {@link RecoveryChoice} */
    GuardedBuffer(
            PersistentTopic topic,
            BufferRecovery recovery,
            AbortedTxnProcessor processor,
            SnapshotType type,
            Set<Guard> guards) {
        super(topic, processor, type);
        this.processor = processor;
        this.type = type;
        losses = recovery.losses();
        snapshotSkipped = recovery.snapshotSkipped;
        leftovers = new Leftovers(topic, this);
        ignoredAbort = guards.contains(Guard.IGNORED_ABORT)
                ? Optional.of(new IgnoredAbort(this, topic.getName()))
                : Optional.empty();
        lateMessage = guards.contains(Guard.LATE_MESSAGE)
                ? Optional.of(new LateMessage(
                        this, RecentAborts.of(topic.getBrokerService().getPulsar())))
                : Optional.empty();
    }

    /** Dispatchers ask this before each read. */
    @Override
    public Position getMaxReadPosition() {
        Position max = super.getMaxReadPosition();
        TopicReaders readers = losses.readers();
        return readers.canMeetLoss() ? readers.prepareRead(max) : max;
    }

    @Override
    public boolean passes(ManagedCursor cursor, Position entry) {
        return losses.readers().passes(cursor, entry);
    }

    @Override
    public boolean canMeetLoss() {
        return losses.readers().canMeetLoss();
    }

    @Override
    public List<Long> missingLedgers() {
        return losses.missing();
    }

    @Override
    public Map<Long, GapTimes> missingTimes() {
        return losses.missingTimes();
    }

    @Override
    public CompletableFuture<Optional<LostEntries>> lostAt(LogPosition entry) {
        return losses.search().at(entry);
    }

    @Override
    public CompletableFuture<BitSet> lostBefore(LogException failure) {
        return losses.search().before(failure);
    }

    @Override
    public CompletableFuture<Void> giveUp(LostEntries lost) {
        return passWithSnapshot(lost.failure().gap().first().ledgerId()).thenCompose(passed -> losses.giveUp(lost));
    }

    /** A topic without a snapshot is not replayed. */
    private CompletableFuture<Void> passWithSnapshot(long ledger) {
        if (checkIfNoSnapshot() || (checkIfReady() && losses.isBeforeSnapshot(ledger))) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> first = snapshotOn(Stages.BLOCKING);
        return type == SnapshotType.Single ? first.thenCompose(written -> proveSnapshot()) : first;
    }

    /**
     * The single format only logs a failed write, and notes the millisecond of each other one. The first write has ended
     * all that were older, so a new time belongs to a snapshot that is recent enough.
     */
    private CompletableFuture<Void> proveSnapshot() {
        long earlier = processor.generateSnapshotStats(false).lastSnapshotTimestamps;
        return snapshotOn(CompletableFuture.delayedExecutor(2, TimeUnit.MILLISECONDS, Stages.BLOCKING))
                .thenRun(() -> {
                    if (processor.generateSnapshotStats(false).lastSnapshotTimestamps == earlier) {
                        throw new IllegalStateException("the topic's snapshot could not be stored");
                    }
                });
    }

    private CompletableFuture<Void> snapshotOn(Executor thread) {
        return CompletableFuture.supplyAsync(this::takeSnapshot, thread).thenCompose(write -> write);
    }

    /** Under the lock with which Pulsar orders its own snapshots. */
    private synchronized CompletableFuture<Void> takeSnapshot() {
        return checkIfReady()
                ? processor.takeAbortedTxnsSnapshot(super.getMaxReadPosition())
                : CompletableFuture.failedFuture(new IllegalStateException("the topic is being loaded or closed"));
    }

    /** The broker asks this before it looks for the topic's last message. */
    @Override
    public CompletableFuture<Void> checkIfTBRecoverCompletely() {
        return super.checkIfTBRecoverCompletely().thenCompose(recovered -> losses.findLastMessage());
    }

    /** Dispatchers and replicators ask this for each message of a transaction. */
    @Override
    public synchronized boolean isTxnAborted(TxnID txn, @Nullable Position message) {
        return (message != null && losses.readers().hides(message)) || super.isTxnAborted(txn, message);
    }

    @Override
    public CompletableFuture<Position> appendBufferToTxn(TxnID txn, long sequenceId, ByteBuf message) {
        CompletableFuture<Position> stored = super.appendBufferToTxn(txn, sequenceId, message);
        ignoredAbort.ifPresent(guard -> guard.onAppend(txn, stored));
        lateMessage.ifPresent(guard -> stored.thenRun(() -> guard.onStored(txn)));
        return stored;
    }

    @Override
    public CompletableFuture<Void> commitTxn(TxnID txn, long lowWaterMark) {
        return super.commitTxn(txn, lowWaterMark).thenRun(() -> leftovers.onEnded(txn));
    }

    @Override
    protected CompletableFuture<Void> abort(TxnID txn, long lowWaterMark) {
        Supplier<CompletableFuture<Void>> stock = () -> super.abort(txn, lowWaterMark);
        Supplier<CompletableFuture<Void>> remembered =
                () -> lateMessage.map(guard -> guard.abort(txn, stock)).orElseGet(stock);
        return leftovers.abort(
                txn,
                lowWaterMark,
                () -> ignoredAbort.map(guard -> guard.abort(txn, remembered)).orElseGet(remembered));
    }

    @Override
    public AtomicBoolean snapshotSkipped() {
        return snapshotSkipped;
    }
}
