package io.ackrecovery.store;

import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.PendingAckLogs;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Opens logs without their entries up to the one that the program has applied last. */
record LogsAfter(PendingAckLogs logs, LogPosition applied) implements PendingAckLogs {

    @Override
    public CompletionStage<PendingAckLog> open(String name, Set<Long> abandoned) {
        return logs.open(name, abandoned)
                .thenCompose(log -> mismatch(log, abandoned)
                        .map(failure -> log.close()
                                .handle((closed, notClosed) -> failure)
                                .thenCompose(CompletableFuture::<PendingAckLog>failedStage))
                        .orElseGet(() -> CompletableFuture.completedStage(new Rest(log))));
    }

    /** The replay keeps the bounds of its first open, which were checked. */
    @Override
    public CompletionStage<PendingAckLog> reopen(String name, Set<Long> abandoned, PendingAckLog.Scope earlier) {
        return logs.reopen(name, abandoned, earlier).thenApply(Rest::new);
    }

    private Optional<LogException> mismatch(PendingAckLog log, Set<Long> abandoned) {
        LogGap ledger = log.restOfLedger(new LogPosition(applied.ledgerId(), 0));
        if (ledger != null && ledger.entries() == LogGap.UNKNOWN) {
            String message = "log " + log.name() + ": ledger " + applied.ledgerId()
                    + " does not exist, and may have had entries after the position " + applied;
            return abandoned.contains(applied.ledgerId())
                    ? Optional.empty()
                    : Optional.of(new LedgerLost(
                            message, new LogGap(applied.next(), ledger.resumeAt(), LogGap.UNKNOWN), null));
        }
        boolean wasLost = abandoned.contains(applied.ledgerId())
                || log.missingLedgers().contains(applied.ledgerId())
                || log.approved().ledgers().contains(applied.ledgerId());
        // Entries that are appended up to that position would never be applied.
        return applied.isAfter(log.end()) && !log.end().equals(LogPosition.EARLIEST) && !wasLost
                ? Optional.of(new LogRefused(
                        "log " + log.name() + ": cannot start after " + applied + ": the log ends at " + log.end()
                                + "; check that the position is of this log, and that no ledger is left out",
                        null))
                : Optional.empty();
    }

    private record Bounds(LogPosition first, long size) {}

    private final class Rest extends ForwardingLog {

        Rest(PendingAckLog log) {
            super(log);
        }

        /** Not kept, because {@link #resume} can move the bounds of the whole log. */
        private Bounds bounds() {
            LogPosition first = log.first();
            long size = log.size();
            while (!first.isAfter(applied) && !first.isAfter(log.end())) {
                LogGap rest = log.restOfLedger(first);
                if (rest == null) {
                    return new Bounds(applied.next(), size);
                }
                long passed = applied.next().entryId() - first.entryId();
                if (first.ledgerId() == applied.ledgerId() && passed < rest.entries()) {
                    return new Bounds(applied.next(), size - passed);
                }
                size -= Math.max(0, rest.entries());
                first = rest.resumeAt();
            }
            return new Bounds(first, size);
        }

        @Override
        public LogPosition first() {
            return bounds().first();
        }

        @Override
        public long size() {
            return bounds().size();
        }

        @Override
        public List<LogGap> givenUp() {
            return log.givenUp().stream()
                    .filter(gap -> gap.resumeAt().isAfter(applied.next()))
                    .toList();
        }

        @Override
        public List<Long> missingLedgers() {
            return log.missingLedgers().stream()
                    .filter(ledger -> ledger >= applied.ledgerId())
                    .toList();
        }
    }
}
