package io.ackrecovery.log.internal.bookie;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.BKException;
import org.jspecify.annotations.Nullable;

/**
 * What the approval of a whole ledger passes over. Releases up to 1.1.0 stored one for any lost or unavailable part of a
 * ledger, and went on with the next ledger. Operators have since ended transactions without the records in between, so
 * those stay skipped even if they have a copy. A topic reads them: it has those ends among its own entries, and would
 * deliver aborted messages that it has neither read nor hidden.
 */
public final class LedgerSkip {

    private LedgerSkip() {}

    /**
     * Returns the rest of the ledger, if it is approved and a failed read has reached only a part of it.
     *
     * @param failed begins at the first entry of the read
     */
    public static Optional<LogGap> beyond(
            @Nullable LogGap failed, LogException failure, PendingAckLog log, ApprovedGaps approved) {
        return Optional.ofNullable(failed)
                .filter(gap -> !log.skipsOnlyUnreadable())
                .filter(gap -> approved.ledgers().contains(gap.first().ledgerId()) && concernsLedger(failure))
                .filter(gap -> gap.isWithinLedger() || failure instanceof EntryLost)
                .map(gap -> log.restOfLedger(gap.first()));
    }

    /** Every release skips an entry alone if all its bookies still have the ledger. */
    private static boolean concernsLedger(LogException failure) {
        return failure instanceof LedgerLost
                || failure instanceof LogUnavailable
                || (failure instanceof EntryLost
                        && failure.getCause() instanceof BKException denial
                        && Stream.concat(Stream.of(denial), Stream.of(denial.getSuppressed()))
                                .anyMatch(BKException.BKNoSuchLedgerExistsException.class::isInstance));
    }
}
