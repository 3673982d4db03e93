package io.ackrecovery.cli;

import io.ackrecovery.log.DigestMismatch;
import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogClosed;
import io.ackrecovery.log.LogFenced;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.MalformedEntry;

/** Suggests what an operator can do about a failure. */
public final class Remedy {

    /** For a gap that was skipped. */
    public static final String OF_A_GAP = "expect redelivery of the messages that the gap acknowledged";

    private Remedy() {}

    /** Returns null for unknown failures. */
    public static String of(Throwable cause) {
        if (cause instanceof LedgerLost || cause instanceof EntryLost) {
            return "restore the ledger and retry, or skip the lost data on the dashboard or with pulsar-admin ack-recovery skip";
        }
        if (cause instanceof MalformedEntry) {
            return "inspect the bytes; upgrade if a newer broker wrote them, otherwise skip this entry";
        }
        if (cause instanceof DigestMismatch) {
            return "repair the bookies that store the entry, then retry";
        }
        if (cause instanceof LogFenced || cause instanceof LogClosed) {
            return "check that the new owner of the log serves the topic";
        }
        if (cause instanceof LogUnavailable) {
            return "restore access to the bookies and the metadata store, then retry";
        }
        if (cause instanceof LogRefused) {
            return "correct the password (managedLedgerPassword), digest type or path in the configuration";
        }
        return null;
    }
}
