package io.ackrecovery.pulsar.transactions;

import static io.ackrecovery.log.bookkeeper.BufferSnapshots.HAD_TRANSACTIONS;

import io.ackrecovery.pulsar.store.BrokerSupervision;
import io.ackrecovery.pulsar.store.BrokerSupervisions;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.bookkeeper.mledger.AsyncCallbacks.UpdatePropertiesCallback;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.AbortedTxnProcessor;
import org.apache.pulsar.broker.transaction.buffer.impl.SupervisedTransactionBuffer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.policies.data.TransactionBufferStats;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers the transaction buffer of one topic. Pulsar's own processor reads and writes the snapshots. A topic without a snapshot never had
 * a transaction, and is ready at once; for others a {@link BufferLoadRequest} replays the messages since the snapshot under supervision.
 *
 * <p>Pulsar's buffer replays the messages after the position that {@link #recoverFromSnapshot} returns, in a loop that never ends if one of
 * them cannot be read. Since all of them are replayed already, it receives a position after all messages.
 */
final class BufferRecovery implements AbortedTxnProcessor {
    private static final Logger LOG = LoggerFactory.getLogger(BufferRecovery.class);

    private static final int SNAPSHOT_ATTEMPTS = 2;

    private final PersistentTopic topic;
    private final AbortedTxnProcessor snapshot;
    private final SnapshotReads snapshots;
    private final CompletableFuture<SupervisedTransactionBuffer> buffer = new CompletableFuture<>();
    private volatile CompletableFuture<Position> recovered = new CompletableFuture<>();
    private final AtomicBoolean marked = new AtomicBoolean();
    private volatile BufferLoadRequest load;

    /** @param snapshot Pulsar's own processor */
    BufferRecovery(PersistentTopic topic, AbortedTxnProcessor snapshot, SnapshotReads snapshots) {
        this.topic = topic;
        this.snapshot = snapshot;
        this.snapshots = snapshots;
    }

    /** The buffer begins its recovery before it is complete, so it is attached later. */
    void attach(SupervisedTransactionBuffer recovering) {
        buffer.complete(recovering);
    }

    @Override
    public CompletableFuture<Position> recoverFromSnapshot() {
        CompletableFuture<Position> answer = new CompletableFuture<>();
        recovered = answer;
        readSnapshot(1);
        return answer;
    }

    private void readSnapshot(int attempt) {
        readSnapshot().whenComplete((position, failure) -> {
            if (failure != null && attempt < SNAPSHOT_ATTEMPTS) {
                readSnapshot(attempt + 1);
            } else if (failure != null || position != null || hadTransactions()) {
                buffer.thenAccept(ready -> replay(position, failure)).exceptionally(thrown -> {
                    fail(thrown);
                    return null;
                });
            } else {
                completeWithoutTransactions();
            }
        });
    }

    /** The position up to which the snapshot covers the topic; null if there is no snapshot. */
    CompletableFuture<Position> readSnapshot() {
        return snapshots.read(TopicName.get(topic.getName()).getNamespace(), snapshot::recoverFromSnapshot);
    }

    boolean hadTransactions() {
        return topic.getManagedLedger().getProperties().containsKey(HAD_TRANSACTIONS);
    }

    /**
     * Starts the supervision if this is the broker's first recovery. That takes too long for the constructor of a topic. With an invalid
     * setting, Pulsar's buffer replays the messages itself.
     */
    private void replay(Position from, Throwable unreadable) {
        Optional<BrokerSupervision> supervision =
                BrokerSupervisions.active(topic.getBrokerService().getPulsar());
        if (supervision.isPresent()) {
            load(from, supervision.get());
        } else if (unreadable != null) {
            fail(unreadable);
        } else {
            recovered.complete(from);
        }
    }

    /** @param from the position of the snapshot; null if it cannot be read, or is missing although the topic had transactions */
    void load(Position from, BrokerSupervision supervision) {
        buffer.thenAccept(ready -> {
            if (!recovered.isDone()) {
                load = new BufferLoadRequest(topic, this, ready, supervision, from);
                load.start();
            }
        });
    }

    /** The buffer has its transactions, and becomes ready. */
    void complete() {
        recovered.complete(PositionFactory.LATEST);
        mark();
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

    /** The buffer fails, and its topic is closed. */
    void fail(Throwable failure) {
        recovered.completeExceptionally(failure);
    }

    /** Marks the topic as one that has transactions, unless that is done or under way. Never fails. */
    private CompletableFuture<Void> mark() {
        if (hadTransactions() || marked.getAndSet(true)) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> stored = new CompletableFuture<>();
        topic.getManagedLedger()
                .asyncSetProperty(
                        HAD_TRANSACTIONS,
                        "true",
                        new UpdatePropertiesCallback() {
                            @Override
                            public void updatePropertiesComplete(Map<String, String> properties, Object context) {
                                stored.complete(null);
                            }

                            @Override
                            public void updatePropertiesFailed(ManagedLedgerException failure, Object context) {
                                LOG.warn(
                                        "Cannot mark topic {} as one with transactions: if it loses its snapshot, that will not be noticed: {}",
                                        topic.getName(),
                                        Causes.text(failure));
                                marked.set(false);
                                stored.complete(null);
                            }
                        },
                        null);
        return stored;
    }

    @Override
    public CompletableFuture<Void> takeAbortedTxnsSnapshot(Position maxReadPosition) {
        return mark().thenCompose(none -> snapshot.takeAbortedTxnsSnapshot(maxReadPosition));
    }

    @Override
    public void putAbortedTxnAndPosition(TxnID transaction, Position marker) {
        snapshot.putAbortedTxnAndPosition(transaction, marker);
    }

    @Override
    public void trimExpiredAbortedTxns() {
        snapshot.trimExpiredAbortedTxns();
    }

    @Override
    public boolean checkAbortedTransaction(TxnID transaction) {
        return snapshot.checkAbortedTransaction(transaction);
    }

    @Override
    public CompletableFuture<Void> clearAbortedTxnSnapshot() {
        return snapshot.clearAbortedTxnSnapshot();
    }

    @Override
    public TransactionBufferStats generateSnapshotStats(boolean segmentStats) {
        return snapshot.generateSnapshotStats(segmentStats);
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        BufferLoadRequest last = load;
        if (last != null) {
            last.close();
        }
        return snapshot.closeAsync();
    }
}
