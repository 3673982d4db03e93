package io.ackrecovery.log;

/**
 * A range of a log that cannot be read: from {@code first}, inclusive, to {@code resumeAt}, exclusive, where reading
 * can resume. {@code resumeAt} is after the end of the log if nothing follows.
 *
 * @param entries number of lost entries; {@link #UNKNOWN} if it was not recorded, as for a ledger that was never closed
 */
public record LogGap(LogPosition first, LogPosition resumeAt, long entries) {

    public static final long UNKNOWN = -1;

    /** False for a range in which the bad entry has not been found yet. */
    public boolean isSingleEntry() {
        return entries == 1;
    }

    /** Whether reading resumes in the same ledger. */
    public boolean isWithinLedger() {
        return resumeAt.ledgerId() == first.ledgerId();
    }

    @Override
    public String toString() {
        if (isSingleEntry()) {
            return "entry " + first;
        }
        String size = entries == UNKNOWN ? "unknown number of entries" : entries + " entries";
        return "ledger " + first.ledgerId() + " from entry " + first.entryId() + ", " + size;
    }
}
