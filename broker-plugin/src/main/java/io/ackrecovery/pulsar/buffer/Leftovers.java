package io.ackrecovery.pulsar.buffer;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.logs.OpenTransactions;
import io.ackrecovery.pulsar.logs.StoredDecisions;
import io.ackrecovery.store.hanging.Decision;
import io.ackrecovery.supervisor.policy.Backoff;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * Ends the transactions of a topic that a low-water mark has passed. Pulsar would abort each, although an operator may
 * have committed its other parts while this topic was not loaded.
 */
record Leftovers(PersistentTopic topic, TopicTransactionBuffer buffer) {

    private static final Backoff PAUSES = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(16));

    /** Runs {@code abort} at once unless the transaction is a leftover. */
    CompletableFuture<Void> abort(TxnID transaction, long lowWaterMark, Supplier<CompletableFuture<Void>> abort) {
        if (transaction.getLeastSigBits() > lowWaterMark || !isOpen(transaction)) {
            return abort.get();
        }
        CompletableFuture<Optional<Decision>> stored = new CompletableFuture<>();
        read(transaction, 1, stored);
        return stored.thenCompose(decision -> {
            if (!isOpen(transaction)) {
                // A command has ended it during the read. An abort would hide what that has committed.
                return endNext(transaction);
            }
            return decision.equals(Optional.of(Decision.COMMIT))
                    ? buffer.commitTxn(transaction, lowWaterMark).thenCompose(committed -> endNext(transaction))
                    : abort.get();
        });
    }

    /** Retries while the topic is open. A malformed decision counts as none. */
    private void read(TxnID transaction, int attempt, CompletableFuture<Optional<Decision>> stored) {
        PulsarService broker = topic.getBrokerService().getPulsar();
        Duration timeout = Duration.ofSeconds(broker.getConfiguration().getMetadataStoreOperationTimeoutSeconds());
        Stages.withTimeout(
                        timeout, Stages.call(() -> StoredDecisions.of(broker).get(transaction)), TimeoutException::new)
                .whenComplete((decision, failure) -> {
                    if (failure == null || failure instanceof IllegalArgumentException) {
                        stored.complete(failure == null ? decision : Optional.empty());
                    } else if (topic.isClosingOrDeleting()) {
                        stored.completeExceptionally(failure);
                    } else {
                        broker.getExecutor()
                                .schedule(
                                        () -> read(transaction, attempt + 1, stored),
                                        PAUSES.step(attempt).toMillis(),
                                        TimeUnit.MILLISECONDS);
                    }
                });
    }

    /** Pulsar continues with the next leftover only after an abort. */
    private CompletableFuture<Void> endNext(TxnID ended) {
        Map<Long, Long> marks = buffer.getStats(true).lowWaterMarks;
        Set<TxnID> open = OpenTransactions.all(StockInternals.ongoingTransactions(buffer), buffer)
                .keySet();
        return OpenTransactions.abortedAfter(ended, open, marks)
                .map(next -> buffer.abortTxn(next, Objects.requireNonNull(marks.get(next.getMostSigBits()))))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private boolean isOpen(TxnID transaction) {
        return buffer.getTransactionInBufferStats(transaction).startPosition != null;
    }
}
