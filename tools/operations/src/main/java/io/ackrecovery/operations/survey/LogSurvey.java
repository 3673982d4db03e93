package io.ackrecovery.operations.survey;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.StoredCursor;
import java.util.List;

/**
 * The metadata of one log, including the positions of its cursors. Not a consistent snapshot, because the parts are
 * read one by one.
 *
 * @param ledgers in log order
 * @param cursor of the log; {@link StoredCursor#NONE} if it does not exist, and for a topic
 * @param subscription mark-delete position of the subscription on its topic; {@link LogPosition#EARLIEST} if there is
 *     no subscription
 */
public record LogSurvey(List<LedgerFacts> ledgers, StoredCursor cursor, LogPosition subscription) {
    public LogSurvey {
        ledgers = List.copyOf(ledgers);
    }

    /** The total size of all ledgers with a known size. */
    public long bytes() {
        return ledgers.stream().mapToLong(ledger -> Math.max(0, ledger.bytes())).sum();
    }
}
