package org.apache.pulsar.broker.transaction.buffer.impl;

import static io.ackrecovery.pulsar.transactions.LowWaterMarks.KEEP_OTHERS;

import io.ackrecovery.pulsar.compat.Compatibility;
import io.ackrecovery.pulsar.compat.Feature;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.netty.buffer.ByteBuf;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.AbortedTxnProcessor;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * Pulsar's own transaction buffer, except that it receives the result of a supervised recovery, which can stop and continue. In Pulsar's
 * package, because the constructor for another {@link AbortedTxnProcessor} is not public.
 *
 * <p>It refuses no message. A refusal overtakes the receipts of earlier messages, so that the producer sends them
 * again, and deduplication then confirms the refused one without storing it.
 */
public class SupervisedTransactionBuffer extends TopicTransactionBuffer {

    /**
     * Takes a waiting message out of Pulsar's queue. Never reaches a producer. A stack trace would keep the plug-in's
     * classes loaded.
     */
    @SuppressWarnings("serial") // Never serialized.
    private static final Exception DEQUEUED = new Exception("dequeued", null, false, false) {};

    private static final boolean CAN_STORE_WHILE_STOPPED =
            Compatibility.ofBroker().supports(Feature.STORING_WHILE_STOPPED);

    private final PersistentTopic topic;
    private final Set<TxnID> inDoubt = ConcurrentHashMap.newKeySet();
    private volatile String stopped;
    private volatile boolean storesWhileStopped;

    public SupervisedTransactionBuffer(
            PersistentTopic topic, AbortedTxnProcessor processor, AbortedTxnProcessor.SnapshotType type) {
        super(topic, processor, type);
        this.topic = topic;
    }

    /**
     * Sets the transactions that have not ended, before the buffer becomes ready.
     *
     * @param open the first message of each transaction, in the order of the topic
     * @param doubtful those that may have ended in a lost part of the topic; only {@link #decide} and the coordinator end them
     */
    public synchronized void recovered(Map<TxnID, Position> open, Set<TxnID> doubtful) {
        resume();
        inDoubt.addAll(doubtful);
        Map<TxnID, Position> ongoing = StockInternals.ongoingTransactions(this);
        // Messages that were stored during a stop may lie after the end of the replay.
        Map<TxnID, Position> all = new HashMap<>(ongoing);
        all.keySet().removeIf(transaction -> isTxnAborted(transaction, null));
        all.putAll(open);
        ongoing.clear();
        all.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .forEach(first -> ongoing.put(first.getKey(), first.getValue()));
        if (!ongoing.isEmpty()) {
            updateMaxReadPosition(topic.getManagedLedger().getPreviousPosition(Collections.min(all.values())), false);
        }
    }

    /**
     * Has the effects of Pulsar's replay on snapshots, replicated subscriptions and the topic's last message. Takes the
     * lock of the topic, so the caller must not hold that of the buffer.
     *
     * @param advances how often the replayed markers have moved the maximum read position forward
     */
    public void replayed(long advances) {
        if (advances > 0) {
            if (Compatibility.ofBroker().supports(Feature.SNAPSHOT_AFTER_REPLAY)) {
                StockInternals.changesSinceSnapshot(this).addAndGet(advances);
            }
            topic.getMaxReadPositionCallBack()
                    .maxReadPositionMovedForward(getMaxReadPosition(), topic.getLastPosition());
        }
        topic.updateLastDispatchablePosition(null);
    }

    /** The recovery has stopped. No transaction can end, and consumers wait, until {@link #resume}. */
    public void stop(String reason) {
        stopped = reason;
    }

    /**
     * Stores transactional messages, also those that wait, until {@link #resume}. Otherwise later messages outside
     * transactions overtake them or wait behind them, and an unload drops them. Call this only if every later load will
     * replay the topic.
     */
    public void storeWhileStopped() {
        if (!CAN_STORE_WHILE_STOPPED) {
            return;
        }
        Queue<?> pending = StockInternals.waitingMessages(this);
        synchronized (pending) {
            storesWhileStopped = StockInternals.drain(pending, DEQUEUED);
        }
    }

    /** The recovery continues: transactional messages wait for its end. */
    public void resume() {
        stopped = null;
        storesWhileStopped = false;
    }

    @Override
    public CompletableFuture<Position> appendBufferToTxn(TxnID transaction, long sequenceId, ByteBuf message) {
        return CAN_STORE_WHILE_STOPPED && checkIfInitializing()
                ? appendDuringRecovery(transaction, sequenceId, message)
                : super.appendBufferToTxn(transaction, sequenceId, message);
    }

    private CompletableFuture<Position> appendDuringRecovery(TxnID transaction, long sequenceId, ByteBuf message) {
        synchronized (StockInternals.waitingMessages(this)) {
            if (storesWhileStopped) {
                return StockInternals.append(this, transaction, message, sequenceId);
            }
            CompletableFuture<Position> queued = super.appendBufferToTxn(transaction, sequenceId, message);
            message.retain();
            return queued.exceptionallyCompose(failure -> failure == DEQUEUED
                            ? StockInternals.append(this, transaction, message, sequenceId)
                            : queued)
                    .whenComplete((position, failure) -> message.release());
        }
    }

    /** Clients ask this before they ask for the last message, and would get no answer. */
    @Override
    public CompletableFuture<Void> checkIfTBRecoverCompletely() {
        return whenRecovered();
    }

    /** Completes when the buffer is recovered, and fails while the recovery has stopped. Reads nothing. */
    public final CompletableFuture<Void> whenRecovered() {
        return stopped == null ? super.checkIfTBRecoverCompletely() : notReady();
    }

    private <T> CompletableFuture<T> notReady() {
        String reason = stopped == null ? "Topic " + topic.getName() + " is being opened or closed" : stopped;
        return CompletableFuture.failedFuture(new ServiceUnitNotReadyException(reason));
    }

    @Override
    public CompletableFuture<Void> commitTxn(TxnID transaction, long lowWaterMark) {
        if (stopped != null) {
            return notReady();
        }
        return super.commitTxn(transaction, lowWaterMark).thenRun(() -> inDoubt.remove(transaction));
    }

    /** Also called by the buffer itself, for transactions that their coordinator no longer has. */
    @Override
    public CompletableFuture<Void> abortTxn(TxnID transaction, long lowWaterMark) {
        if (stopped != null) {
            return notReady();
        }
        return abort(transaction, lowWaterMark).thenRun(() -> inDoubt.remove(transaction));
    }

    /** Pulsar's own abort. A subclass surrounds it with guards, and keeps a low-water mark from ending one in doubt. */
    protected CompletableFuture<Void> abort(TxnID transaction, long lowWaterMark) {
        return super.abortTxn(transaction, lowWaterMark);
    }

    /** Whether the next read of this cursor leaves out this entry, because a repair has given it up. */
    public boolean passes(ManagedCursor cursor, Position entry) {
        return false;
    }

    /** Whether the topic lists entries that a repair has given up. */
    public boolean canMeetLoss() {
        return false;
    }

    /** The transactions in doubt, for an operator's decision. */
    public Set<TxnID> inDoubt() {
        return Set.copyOf(inDoubt);
    }

    public boolean isInDoubt(TxnID transaction) {
        return inDoubt.contains(transaction);
    }

    /** Ends a transaction on this topic, whether or not it is in doubt or a low-water mark has passed it. */
    public CompletableFuture<Void> decide(TxnID transaction, boolean commit) {
        return commit ? commitTxn(transaction, KEEP_OTHERS) : abortTxn(transaction, KEEP_OTHERS);
    }
}
