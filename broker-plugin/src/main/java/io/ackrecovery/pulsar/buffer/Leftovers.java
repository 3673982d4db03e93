package io.ackrecovery.pulsar.buffer;

import io.ackrecovery.pulsar.compat.InstalledServlet;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.transactions.LeftoverEnd;
import io.ackrecovery.pulsar.transactions.LowWaterMarks;
import io.ackrecovery.pulsar.transactions.OpenTransactions;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.internal.Leftover;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.impl.SupervisedTransactionBuffer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.util.FutureUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the transactions of a topic that a low-water mark has passed. Pulsar would abort each, although an operator may
 * have committed its other parts while this topic was not loaded, or its coordinator may have lost the commit.
 *
 * <p>Pulsar aborts the oldest one, and does nothing more until that abort is answered. It goes on only if the answer
 * comes from the callback of an abort marker. So this class ends all leftovers itself, and then answers. Thread-safe.
 */
final class Leftovers {

    private static final Logger LOG = LoggerFactory.getLogger(Leftovers.class);

    private final PersistentTopic topic;
    private final SupervisedTransactionBuffer buffer;

    /** The ends of kept transactions, for which a clean-up waits. */
    private final Map<TxnID, CompletableFuture<Void>> awaited = new ConcurrentHashMap<>();

    Leftovers(PersistentTopic topic, SupervisedTransactionBuffer buffer) {
        this.topic = topic;
        this.buffer = buffer;
    }

    /** Runs {@code abort} at once unless the transaction is a leftover. */
    CompletableFuture<Void> abort(TxnID transaction, long lowWaterMark, Supplier<CompletableFuture<Void>> abort) {
        if (lowWaterMark == LowWaterMarks.KEEP_OTHERS
                || transaction.getLeastSigBits() > lowWaterMark
                || !isOpen(transaction)) {
            return abort.get().thenRun(() -> onEnded(transaction));
        }
        CompletableFuture<Void> answer = new CompletableFuture<>();
        cleanUp(
                Stream.concat(Stream.of(transaction), oldest().stream())
                        .distinct()
                        .toList(),
                answer);
        return answer;
    }

    /** Call this after each commit. */
    void onEnded(TxnID transaction) {
        CompletableFuture<Void> end = awaited.remove(transaction);
        if (end != null) {
            end.complete(null);
        }
    }

    private void cleanUp(List<TxnID> leftovers, CompletableFuture<Void> answer) {
        // Not the metadata store's thread, because each step takes the lock of the buffer.
        Executor threads = topic.getBrokerService().getPulsar().getExecutor();
        Set<TxnID> inDoubt = buffer.inDoubt();
        List<TxnID> beforeDoubt = leftovers.stream()
                .takeWhile(each -> !Leftover.staysUnread(inDoubt.contains(each)))
                .toList();
        CompletableFuture<Void> ended = beforeDoubt.isEmpty()
                ? endOf(leftovers.get(0))
                : LeftoverEnd.await(topic, beforeDoubt).thenComposeAsync(this::end, threads);
        Future<?> unused = ended.thenRunAsync(() -> goOn(answer), threads).exceptionally(failure -> {
            answer.completeExceptionally(failure);
            return null;
        });
    }

    /** Writes all markers at once, so that none follows a read that has grown old. Stops at a kept transaction. */
    private CompletableFuture<Void> end(Map<TxnID, LeftoverEnd> stored) {
        List<CompletableFuture<Void>> ends = new ArrayList<>();
        for (Map.Entry<TxnID, LeftoverEnd> leftover : stored.entrySet()) {
            TxnID transaction = leftover.getKey();
            Optional<Decision> decision = leftover.getValue().ofMessages();
            if (!isOpen(transaction)) {
                // A command has ended it during the read. An abort would hide what that has committed.
                continue;
            }
            if (decision.isEmpty()) {
                return ends.isEmpty() ? keep(transaction) : FutureUtil.waitForAll(ends);
            }
            LeftoverEnd.log(transaction, decision.get(), topic.getName());
            ends.add(buffer.decide(transaction, decision.get() == Decision.COMMIT));
        }
        return FutureUtil.waitForAll(ends);
    }

    /** Under the lock, or an end could raise a low-water mark after the last look, and find the clean-up running. */
    private void goOn(CompletableFuture<Void> answer) {
        synchronized (buffer) {
            // A closed buffer ignores aborts.
            List<TxnID> rest = buffer.checkIfReady() ? oldest() : List.of();
            if (rest.isEmpty()) {
                answer.complete(null);
            } else {
                cleanUp(rest, answer);
            }
        }
    }

    private CompletableFuture<Void> keep(TxnID transaction) {
        LOG.warn(
                "Keeping a transaction open that may have been committed; run find-hanging: transaction={} log={}{}",
                transaction,
                topic.getName(),
                InstalledServlet.noteIfMissing(topic.getBrokerService().getPulsar()));
        return endOf(transaction);
    }

    private CompletableFuture<Void> endOf(TxnID transaction) {
        CompletableFuture<Void> end = awaited.computeIfAbsent(transaction, kept -> new CompletableFuture<>());
        if (!isOpen(transaction)) {
            onEnded(transaction);
        }
        return end;
    }

    private List<TxnID> oldest() {
        return OpenTransactions.leftovers(
                StockInternals.ongoingTransactions(buffer), buffer.getStats(true).lowWaterMarks);
    }

    private boolean isOpen(TxnID transaction) {
        return buffer.getTransactionInBufferStats(transaction).startPosition != null;
    }
}
