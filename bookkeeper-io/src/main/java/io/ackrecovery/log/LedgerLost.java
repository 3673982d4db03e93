package io.ackrecovery.log;

/** A ledger after the mark-delete position is missing from the metadata, or from all bookies of one of its fragments. */
public sealed class LedgerLost extends LogLoss permits ObjectMissing {
    private static final long serialVersionUID = 1L;

    public LedgerLost(String message, LogGap gap, Throwable cause) {
        super(message, gap, cause);
    }
}
