package io.ackrecovery.store.preview;

import io.ackrecovery.store.record.OpenTransaction;
import io.ackrecovery.store.record.TxnId;
import java.time.Duration;
import java.util.List;

/**
 * The transactions that a gap in a log can affect, as far as the rest of the log shows: transactions that began before the gap
 * and have no record after it, and transactions that end after it without a readable acknowledgement. The gap may affect only some
 * of them. Others may have lost acknowledgements without a trace in the rest of the log.
 *
 * @param mayStayPending transactions that began before the gap and have no further record after it, with the positions they hold
 * @param acknowledgementsLost transactions that ended after the gap and have no readable acknowledgement
 * @param entriesBefore number of entries read before the gap
 * @param entriesAfter number of entries read after the gap
 * @param isReadableAgain whether the lost data can be read again, so that a retry is enough; the survey then ends at the gap
 * @param endedBy why reading ended early, at a failed read or a limit, or why it has not begun; otherwise empty
 * @param isReading whether the log is still being read
 */
record GapSurvey(
        List<OpenTransaction> mayStayPending,
        List<TxnId> acknowledgementsLost,
        long entriesBefore,
        long entriesAfter,
        boolean isReadableAgain,
        String endedBy,
        boolean isReading) {

    GapSurvey {
        mayStayPending = List.copyOf(mayStayPending);
        acknowledgementsLost = List.copyOf(acknowledgementsLost);
    }

    GapSurvey endedEarly(String reason) {
        return new GapSurvey(
                mayStayPending, acknowledgementsLost, entriesBefore, entriesAfter, isReadableAgain, reason, false);
    }

    /**
     * Limits of a survey.
     *
     * @param maxEntries maximum number of entries to read, before and after the gap together
     * @param readTimeout for opening the log, and for each read
     */
    record Limits(long maxEntries, Duration readTimeout) {}
}
