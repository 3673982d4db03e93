package io.ackrecovery.pulsar.buffer;

import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.logs.LeftoverEnd;
import io.ackrecovery.pulsar.logs.OpenTransactions;
import io.ackrecovery.store.internal.Decision;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the transactions of a topic that a low-water mark has passed. Pulsar would abort each, although an operator may
 * have committed its other parts while this topic was not loaded, or its coordinator may have lost the commit.
 * Thread-safe.
 */
final class Leftovers {

    private static final Logger LOG = LoggerFactory.getLogger(Leftovers.class);

    /** Pulsar cleans up only the oldest transaction, and does nothing more until that abort is answered. */
    private record Withheld(TxnID transaction, CompletableFuture<Void> answer) {}

    private final PersistentTopic topic;
    private final TopicTransactionBuffer buffer;
    private volatile @Nullable Withheld withheld;

    Leftovers(PersistentTopic topic, TopicTransactionBuffer buffer) {
        this.topic = topic;
        this.buffer = buffer;
    }

    /** Runs {@code abort} at once unless the transaction is a leftover. */
    CompletableFuture<Void> abort(TxnID transaction, long lowWaterMark, Supplier<CompletableFuture<Void>> abort) {
        resumeIfEnded();
        if (transaction.getLeastSigBits() > lowWaterMark || !isOpen(transaction)) {
            return abort.get();
        }
        return LeftoverEnd.await(topic, transaction).thenCompose(stored -> {
            if (!isOpen(transaction)) {
                // A command has ended it during the read. An abort would hide what that has committed.
                return endNext(transaction);
            }
            return stored.ofMessages()
                    .map(decision -> decision == Decision.COMMIT
                            ? buffer.commitTxn(transaction, lowWaterMark).thenCompose(committed -> endNext(transaction))
                            : abort.get())
                    .orElseGet(() -> keep(transaction));
        });
    }

    private CompletableFuture<Void> keep(TxnID transaction) {
        LOG.warn(
                "Keeping a transaction open that may have been committed; run find-hanging: transaction={} log={}",
                transaction,
                topic.getName());
        Withheld abort = new Withheld(transaction, new CompletableFuture<>());
        withheld = abort;
        return abort.answer();
    }

    /** Call this before each end. Pulsar cleans up only after one. */
    void resumeIfEnded() {
        Withheld abort = withheld;
        if (abort != null && !abort.answer().isDone() && !isOpen(abort.transaction())) {
            abort.answer().complete(null);
        }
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
