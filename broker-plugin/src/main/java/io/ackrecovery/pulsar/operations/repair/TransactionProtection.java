package io.ackrecovery.pulsar.operations.repair;

import com.google.common.collect.Sets;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.bookkeeper.StoredCursor;
import io.ackrecovery.operations.survey.FoundLog;
import io.ackrecovery.operations.survey.StoredLogs;
import io.ackrecovery.pulsar.transactions.ForgottenTransactions;
import io.ackrecovery.store.BufferTransactions;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TxnId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Keeps Pulsar's clean-up from aborting the transactions whose records a coordinator has lost. It reads all topics and
 * subscriptions of the Pulsar cluster without loading them, and stores the open ones as {@link ForgottenTransactions}.
 */
final class TransactionProtection {

    private final Survey survey;
    private final RepairJournal journal;
    private final Map<FoundLog, Set<TxnId>> open = new ConcurrentHashMap<>();
    private Set<Long> coordinators = Set.of();

    TransactionProtection(Survey survey, RepairJournal journal) {
        this.survey = survey;
        this.journal = journal;
    }

    /**
     * Returns the logs with such a transaction. Stops the repair if a log is unavailable, because it may have one.
     */
    Set<FoundLog> begin(Plan.Step step) {
        coordinators = step.logs().stream().map(Damage::coordinator).collect(Collectors.toSet());
        Set<TxnId> found = search(Work.await(survey.logs().participants()));
        coordinators.forEach(id -> Work.await(new ForgottenTransactions(survey.store(), id).add(found)));
        found.forEach(transaction -> journal.did(transaction, "protected the open transaction"));
        return Set.copyOf(open.keySet());
    }

    /** Releases the transactions that a loaded coordinator has ended since this or an interrupted repair stored them. */
    void releaseEnded() {
        Set<TxnId> still = search(List.copyOf(open.keySet()));
        for (long id : coordinators) {
            ForgottenTransactions stored = new ForgottenTransactions(survey.store(), id);
            Work.await(stored.remove(Sets.difference(Work.await(stored.read()), still)));
        }
    }

    private Set<TxnId> search(List<FoundLog> participants) {
        open.clear();
        StoredLogs logs = survey.logs();
        survey.work()
                .forEach(
                        "Looking for open transactions",
                        participants,
                        log -> survey.work().withRetries(() -> {
                            Set<TxnId> found =
                                    log.subscription().isPresent() ? inSubscription(logs, log) : inTopic(logs, log);
                            found.removeIf(transaction -> !coordinators.contains(transaction.mostBits()));
                            if (!found.isEmpty()) {
                                open.put(log, found);
                            }
                        }));

        return open.values().stream().flatMap(Set::stream).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Omits the transactions that are in doubt in the topic, because its buffer already keeps them open. */
    private Set<TxnId> inTopic(StoredLogs logs, FoundLog log) {
        BufferTransactions transactions = new BufferTransactions(aborted -> false);
        if (survey.isReplayed(logs, log)) {
            PendingAckLog opened = Work.await(logs.open(log.name(), Set.of()));
            opened.givenUp().forEach(transactions::onSkipped);
            RestartCheck.read(
                    survey.work(), logs, opened, transactions.decoder(), record -> transactions.apply(List.of(record)));
        }
        Set<TxnId> found = new HashSet<>(transactions.open().keySet());
        found.removeAll(transactions.inDoubt());
        return found;
    }

    /** Omits the transactions whose messages the cursor has acknowledged, because their end changes nothing. */
    private Set<TxnId> inSubscription(StoredLogs logs, FoundLog log) {
        FoundLog.Subscription subscription = log.subscription().orElseThrow();
        StoredCursor cursor = Work.await(survey.stored().cursor(subscription.topicLog(), subscription.cursor()));
        Set<TxnId> found = new HashSet<>();
        RestartCheck.read(
                survey.work(),
                logs,
                Work.await(logs.open(log.name(), Set.of())),
                entry -> PendingAckRecordFormat.decode(entry.payload()),
                records -> records.forEach(record -> {
                    if (record instanceof PendingAckRecord.Commit || record instanceof PendingAckRecord.Abort) {
                        found.remove(record.txnId());
                    } else if (!positionsOf(record).stream()
                            .allMatch(acked -> cursor.isDeleted(new LogPosition(acked.ledgerId(), acked.entryId())))) {
                        found.add(record.txnId());
                    }
                }));
        return found;
    }

    private static List<AckedPosition> positionsOf(PendingAckRecord ack) {
        return ack instanceof PendingAckRecord.IndividualAck individual
                ? individual.positions()
                : List.of(((PendingAckRecord.CumulativeAck) ack).position());
    }
}
