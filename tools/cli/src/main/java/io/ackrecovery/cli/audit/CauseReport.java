package io.ackrecovery.cli.audit;

import io.ackrecovery.log.DigestMismatch;
import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.MalformedEntry;
import io.ackrecovery.operations.advice.OfflineAdvice;
import io.ackrecovery.operations.advice.Problem;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.operations.survey.ClientLimits;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Why a log would not load.
 *
 * @param kind failure class, see {@code docs/failure-policy.md}
 * @param ledger null if the failure does not concern a specific ledger
 * @param entry entry in that ledger; null if the failure does not concern a specific entry
 * @param remedy null if no exception is known
 * @param bookies the bookies of that ledger, each with its answer
 * @param toRepair the bookies to name to a repair; empty unless lost disks can be the cause
 * @param steps the remedy, step by step
 */
record CauseReport(
        String kind,
        String message,
        Long ledger,
        Long entry,
        String remedy,
        List<String> bookies,
        List<String> toRepair,
        List<String> steps) {

    /** Documents of earlier versions have none of the lists. */
    CauseReport {
        bookies = bookies == null ? List.of() : List.copyOf(bookies);
        toRepair = toRepair == null ? List.of() : List.copyOf(toRepair);
        steps = steps == null ? Stream.ofNullable(remedy).toList() : List.copyOf(steps);
    }

    CauseReport(String kind, String message, Long ledger, Long entry, String remedy) {
        this(kind, message, ledger, entry, remedy, List.of(), List.of(), null);
    }

    /** @param failure null for none */
    static CauseReport of(Throwable failure, LogKind log) {
        if (failure == null) {
            return null;
        }
        LogPosition where = failure instanceof LogLoss loss ? loss.gap().first() : null;
        return new CauseReport(
                        Causes.nameOf(failure.getClass()),
                        OfflineAdvice.error(failure) + ClientLimits.hint(failure),
                        where == null ? null : (Long) where.ledgerId(),
                        where == null || failure instanceof LedgerLost ? null : (Long) where.entryId(),
                        null)
                .withSteps(OfflineAdvice.steps(failure, log));
    }

    CauseReport withSteps(List<String> other) {
        return new CauseReport(kind, message, ledger, entry, OfflineAdvice.text(other), bookies, toRepair, other);
    }

    CauseReport withCopies(CopyFacts copies, List<String> suspects) {
        return new CauseReport(kind, message, copies.ledger(), entry, remedy, copies.answers(), suspects, steps);
    }

    static CauseReport withoutKind(String message) {
        return new CauseReport("Unknown", message, null, null, null);
    }

    /**
     * Empty unless data is lost or damaged. Does not depend on the remedy, which an earlier version may have written.
     */
    Optional<Problem> loss() {
        if (is(LedgerLost.class) || is(EntryLost.class)) {
            return Optional.of(Problem.LOST);
        }
        if (is(MalformedEntry.class)) {
            return Optional.of(Problem.MALFORMED);
        }
        return is(DigestMismatch.class) ? Optional.of(Problem.DAMAGED) : Optional.empty();
    }

    /** Whether access was refused. In reports up to 3.0, the class of that failure also stands for unknown exceptions. */
    boolean isRefusal() {
        return is(LogRefused.class)
                && Stream.of(LogKind.values())
                        .map(log -> OfflineAdvice.of(LogRefused.unexpected(message, null), log))
                        .noneMatch(ofUnknown -> ofUnknown.equals(remedy));
    }

    boolean is(Class<? extends Throwable> type) {
        return Causes.nameOf(type).equals(kind);
    }
}
