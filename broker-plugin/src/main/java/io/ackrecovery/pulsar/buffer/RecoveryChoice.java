package io.ackrecovery.pulsar.buffer;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.TopicApprovals;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.supervisor.policy.Backoff;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.AbortedTxnProcessor;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.policies.data.TransactionBufferStats;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leaves a topic to Pulsar's own replay and snapshots, on a broker with a Kafka protocol handler. A Kafka producer has
 * one transaction id for all its transactions. If we read a topic whole for lack of a snapshot, one abort would hide all
 * that the producer has committed, unless we recognize the entries of its handler.
 *
 * <p>A topic with our mark, stored skips, losses or a discarded snapshot keeps our recovery, because Pulsar's can deliver
 * its aborted messages. The constructor of a topic cannot wait for that metadata, so the recovery begins with the choice.
 */
final class RecoveryChoice implements AbortedTxnProcessor {

    private static final Logger LOG = LoggerFactory.getLogger(RecoveryChoice.class);
    private static final Backoff PAUSES = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(30));

    private final PersistentTopic topic;
    private final PulsarService broker;
    private final BufferRecovery ours;
    private final AbortedTxnProcessor pulsars;
    private volatile AbortedTxnProcessor chosen;
    private volatile boolean closed;

    /** @param pulsars the processor with which {@code ours} begins, and which it closes */
    RecoveryChoice(PersistentTopic topic, BufferRecovery ours, AbortedTxnProcessor pulsars) {
        this.topic = topic;
        this.ours = ours;
        this.pulsars = pulsars;
        broker = topic.getBrokerService().getPulsar();
        chosen = pulsars;
    }

    @Override
    public CompletableFuture<Position> recoverFromSnapshot() {
        // Pulsar 4.0.8 and 4.2.4 replay on the thread that completes the result. That must not be a metadata thread.
        Executor executor = broker.getTransactionExecutorProvider().getExecutor(this);
        return readLosses(1)
                .thenComposeAsync(
                        read -> {
                            chosen = needsOurs() ? ours : pulsars;
                            return closed ? failAsClosed() : chosen.recoverFromSnapshot();
                        },
                        executor);
    }

    /** Retries while the topic is open, because either guess can deliver the wrong messages. */
    private CompletableFuture<Void> readLosses(int attempt) {
        if (closed) {
            return failAsClosed();
        }
        Duration timeout = Duration.ofSeconds(broker.getConfiguration().getMetadataStoreOperationTimeoutSeconds());
        return Stages.withTimeout(timeout, Stages.call(ours.losses()::load), TimeoutException::new)
                .exceptionallyCompose(failure -> {
                    LOG.warn(
                            "Cannot read the stored losses of a topic, which waits; retrying: topic={}: {}",
                            topic.getName(),
                            Causes.text(failure));
                    CompletableFuture<Void> read = new CompletableFuture<>();
                    broker.getExecutor()
                            .schedule(
                                    () -> Stages.forward(readLosses(attempt + 1), read),
                                    PAUSES.step(attempt).toMillis(),
                                    TimeUnit.MILLISECONDS);
                    return read;
                });
    }

    /** What concerns only trimmed ledgers no longer counts. */
    private boolean needsOurs() {
        ManagedLedger ledgers = topic.getManagedLedger();
        long first = ledgers.getLedgersInfo().keySet().stream().findFirst().orElse(Long.MIN_VALUE);
        return ours.hadTransactions()
                || !ours.losses().current().from(first).equals(Losses.NONE)
                || TopicApprovals.hasAnyFrom(ledgers, first);
    }

    private <T> CompletableFuture<T> failAsClosed() {
        return CompletableFuture.failedFuture(
                new ServiceUnitNotReadyException("Topic " + topic.getName() + " is closed"));
    }

    @Override
    public CompletableFuture<Void> takeAbortedTxnsSnapshot(Position maxReadPosition) {
        return chosen.takeAbortedTxnsSnapshot(maxReadPosition);
    }

    @Override
    public void putAbortedTxnAndPosition(TxnID transaction, Position marker) {
        chosen.putAbortedTxnAndPosition(transaction, marker);
    }

    @Override
    public void trimExpiredAbortedTxns() {
        chosen.trimExpiredAbortedTxns();
    }

    @Override
    public boolean checkAbortedTransaction(TxnID transaction) {
        return chosen.checkAbortedTransaction(transaction);
    }

    @Override
    public TransactionBufferStats generateSnapshotStats(boolean segmentStats) {
        return chosen.generateSnapshotStats(segmentStats);
    }

    /** Also deletes what is left of skips and losses. */
    @Override
    public CompletableFuture<Void> clearAbortedTxnSnapshot() {
        return ours.clearAbortedTxnSnapshot();
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        closed = true;
        return ours.closeAsync();
    }
}
