package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogGap;

/**
 * Where a failure happened.
 *
 * @param what start of the message: the log, and the operation that failed
 * @param ledger gap to report if a ledger is lost; null if no ledger was read
 * @param entries gap to report if an entry is lost; null if no entry was read
 * @param offloaded whether the ledger is read from tiered storage
 */
public record FailureContext(String what, LogGap ledger, LogGap entries, boolean offloaded) {

    public FailureContext(String what, LogGap ledger, LogGap entries) {
        this(what, ledger, entries, false);
    }

    /** For operations that read no ledger of the log. */
    public static FailureContext of(String log, String operation) {
        return new FailureContext("log " + log + ": cannot " + operation, null, null);
    }

    public static FailureContext openingLedger(String log, LogGap ledger) {
        String operation = "open ledger " + ledger.first().ledgerId();
        return new FailureContext("log " + log + ": cannot " + operation, ledger, null);
    }

    public static FailureContext reading(String log, LogGap ledger, LogGap entries) {
        return new FailureContext("log " + log + ": cannot read " + entries, ledger, entries);
    }
}
