package io.ackrecovery.cli.hanging;

import io.ackrecovery.cli.TransactionReplay;
import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StoredCursor;
import io.ackrecovery.operations.survey.ReadOnlyCluster;
import io.ackrecovery.operations.survey.StoredLogs;
import io.ackrecovery.store.CoordinatorTransactions;
import io.ackrecovery.store.CoordinatorTransactions.Unfinished;
import io.ackrecovery.store.LogRecovery;
import io.ackrecovery.store.TransactionRecovery;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import io.ackrecovery.store.record.CoordinatorRecordReader;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.TxnId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the unfinished transactions in the log of a coordinator. */
final class CoordinatorReading {

    private static final int AT_ONCE = 16;

    private final String log;
    private final CoordinatorTransactions transactions;
    private final Predicate<CoordinatedTransaction> wanted;
    private final CoordinatorRecordReader reader = new CoordinatorRecordReader();
    private final Map<TxnId, CoordinatedTransaction> found = new HashMap<>();

    CoordinatorReading(String log, StoredCursor cursor, Predicate<CoordinatedTransaction> wanted) {
        this.log = log;
        this.wanted = wanted;
        transactions = TransactionReplay.coordinatorTransactions(cursor);
    }

    LogRecovery recovery() {
        return new TransactionRecovery(log, transactions, ApprovedGaps.NONE);
    }

    /**
     * Call this after the replay. A cursor can forget which records of a batch were deleted, so a transaction that
     * begins in a batch may have its end in a deleted entry.
     */
    CompletionStage<List<CoordinatedTransaction>> result(ReadOnlyCluster cluster, List<Long> droppedLedgers) {
        droppedLedgers.forEach(transactions::onDropped);
        List<Unfinished> all = transactions.finish();
        return committedByOperator(cluster.storedLogs(), all).thenCompose(commits -> select(cluster, all, commits));
    }

    /** Takes one request unless some of the open transactions have a decision. */
    private static CompletionStage<Set<TxnId>> committedByOperator(StoredLogs stored, List<Unfinished> all) {
        List<TxnId> open = all.stream()
                .filter(each -> each.status() == Status.OPEN && !each.inDoubt())
                .map(each -> each.records().get(0).txnId())
                .toList();
        if (open.isEmpty()) {
            return CompletableFuture.completedFuture(Set.of());
        }
        return stored.paths(Decision.ROOT)
                .thenCompose(decided -> Stages.forEach(
                        open.stream()
                                .filter(id -> decided.contains(Decision.pathOf(id)))
                                .toList(),
                        AT_ONCE,
                        id -> stored.text(Decision.pathOf(id))
                                .thenApply(text -> text.filter(Decision.COMMIT.name()::equals)
                                        .map(commit -> id))))
                .thenApply(ids -> ids.stream().flatMap(Optional::stream).collect(Collectors.toSet()));
    }

    private CompletionStage<List<CoordinatedTransaction>> select(
            ReadOnlyCluster cluster, List<Unfinished> all, Set<TxnId> commits) {
        List<LogPosition> batches = new ArrayList<>();
        for (Unfinished unfinished : all) {
            CoordinatedTransaction transaction;
            try {
                transaction = CoordinatedTransaction.of(unfinished);
            } catch (MalformedRecord malformed) {
                return CompletableFuture.failedFuture(malformed);
            }
            if (commits.contains(transaction.id())) {
                transaction = transaction.overruled();
            }
            if (wanted.test(transaction)) {
                found.put(transaction.id(), transaction);
                if (unfinished.records().get(0).count() > 1) {
                    batches.add(transaction.first());
                }
            }
        }
        CompletionStage<Void> checked = batches.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : cluster.history(log, Collections.min(batches), this::removeEnded);
        return checked.thenApply(none -> List.copyOf(found.values()));
    }

    private boolean removeEnded(LogEntry entry) {
        try {
            reader.read(entry).stream()
                    .filter(record -> record.status() != null && record.status().isFinal())
                    .forEach(record -> found.remove(record.txnId()));
        } catch (MalformedRecord skipped) {
            // The replay has ended, so the entry is deleted or its skip is approved.
        }
        return !found.isEmpty();
    }
}
