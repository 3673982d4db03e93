package io.ackrecovery.cli.audit;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.operations.survey.LedgerFacts;
import io.ackrecovery.operations.survey.LogSurvey;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The ledgers that a log lists, but that exist neither on bookies nor in tiered storage. */
record GoneLedgers(LogKind kind, LogSurvey survey) {

    List<Long> ids() {
        return ledgers().map(LedgerFacts::id).toList();
    }

    /** Explains why a log loads without its missing ledgers. Null if no ledger is gone. */
    @Nullable
    String whyItLoads() {
        String reasons = ledgers().map(this::whyItLoads).distinct().collect(Collectors.joining("; "));
        return reasons.isEmpty() ? null : reasons;
    }

    private String whyItLoads(LedgerFacts ledger) {
        if (kind == LogKind.TRANSACTION_BUFFER) {
            return "the topic does not load if deduplication needs the missing messages, which is not examined."
                    + " Consumers that have not read them need them too; the replay of transactions does not";
        }
        if (ledger.entries() <= 0) {
            return "no entry of the missing ledger is known to the log or a bookie, so a broker loads without it."
                    + " It was never used, or its records are lost: docs/operations.md#a-last-ledger-is-missing";
        }
        LogPosition last = new LogPosition(ledger.id(), ledger.entries() - 1);
        if (kind == LogKind.COORDINATOR && last.isAfter(survey.cursor().markDelete())) {
            return "the coordinator had deleted the missing records, because their transactions have ended"
                    + " (with batched writes, these can open again)";
        }
        return "the log's cursor has passed the missing entries, so a broker does not read them";
    }

    private Stream<LedgerFacts> ledgers() {
        return survey.ledgers().stream()
                .filter(ledger -> ledger.state() == LedgerFacts.State.GONE && !ledger.offloaded());
    }
}
