package io.ackrecovery.cli.audit;

import io.ackrecovery.operations.survey.LedgerFacts;
import io.ackrecovery.store.record.OpenTransaction;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Age of the oldest open transaction of a log. Records have no timestamp, so the creation and close times of the ledger with the first
 * record give the bounds.
 *
 * @param transaction transaction id
 * @param firstRecord log entry of its first record
 * @param atLeastSeconds 0 if the ledger is not closed
 * @param atMostSeconds null if the creation time of the ledger is unknown
 */
record TransactionAge(String transaction, String firstRecord, long atLeastSeconds, Long atMostSeconds) {

    /** Null if no transaction is open. */
    static TransactionAge oldest(List<OpenTransaction> open, List<LedgerFacts> ledgers, Instant now) {
        return open.stream()
                .min(Comparator.comparing(OpenTransaction::first))
                .map(oldest -> of(oldest, ledgers, now))
                .orElse(null);
    }

    private static TransactionAge of(OpenTransaction oldest, List<LedgerFacts> ledgers, Instant now) {
        Optional<LedgerFacts> ledger = ledgers.stream()
                .filter(one -> one.id() == oldest.first().ledgerId())
                .findFirst();
        long atLeast = ledger.flatMap(LedgerFacts::closed)
                .map(closed -> since(closed, now))
                .orElse(0L);
        Long atMost = ledger.flatMap(LedgerFacts::created)
                .map(created -> since(created, now))
                .orElse(null);
        return new TransactionAge(oldest.txnId().toString(), oldest.first().toString(), atLeast, atMost);
    }

    private static long since(Instant then, Instant now) {
        return Math.max(0, Duration.between(then, now).toSeconds());
    }
}
