package io.ackrecovery.cli.audit;

import io.ackrecovery.cli.Remedy;
import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.MalformedEntry;
import io.ackrecovery.supervisor.policy.Causes;

/**
 * Why a log would not load.
 *
 * @param kind failure class, see {@code docs/failure-policy.md}
 * @param ledger null if the failure does not concern a specific ledger
 * @param entry entry in that ledger; null if the failure does not concern a specific entry
 * @param remedy null for unknown failures
 */
record CauseReport(String kind, String message, Long ledger, Long entry, String remedy) {

    /** @param failure null for none */
    static CauseReport of(Throwable failure) {
        if (failure == null) {
            return null;
        }
        LogPosition where = failure instanceof LogLoss loss ? loss.gap().first() : null;
        return new CauseReport(
                Causes.nameOf(failure.getClass()),
                Causes.text(failure),
                where == null ? null : (Long) where.ledgerId(),
                where == null || failure instanceof LedgerLost ? null : (Long) where.entryId(),
                Remedy.of(failure));
    }

    static CauseReport withoutKind(String message) {
        return new CauseReport("Unknown", message, null, null, null);
    }

    boolean suggestsSkip() {
        return is(LedgerLost.class) || is(EntryLost.class) || is(MalformedEntry.class);
    }

    boolean is(Class<? extends Throwable> type) {
        return Causes.nameOf(type).equals(kind);
    }
}
