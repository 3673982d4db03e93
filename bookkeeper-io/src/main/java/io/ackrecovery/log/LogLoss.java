package io.ackrecovery.log;

/** Part of the log is permanently lost; see {@link #gap()}. */
public abstract sealed class LogLoss extends LogException permits LedgerLost, EntryLost, LogCorrupted {
    private static final long serialVersionUID = 1L;

    LogLoss(String message, LogGap gap, Throwable cause) {
        super(message, gap, cause);
    }

    LogLoss(String message, EntrySet scattered, Throwable cause) {
        super(message, scattered.span(), scattered, cause);
    }
}
