package io.ackrecovery.log;

import java.util.Set;

/**
 * Why a log could not be opened, read, trimmed or closed. There is one subclass for each way to handle the failure. The
 * message names the log, ledger or entry; the cause is the library's exception, if any. Has no stack trace: outages
 * create many of these exceptions, and a stack trace would not help.
 */
public abstract sealed class LogException extends Exception
        permits LogUnavailable, LogLoss, LogFenced, LogClosed, LogRefused {
    private static final long serialVersionUID = 1L;

    private final transient LogGap gap;
    private final transient Set<LogPosition> scattered;
    private boolean isCausedByProgram;

    LogException(String message, Throwable cause) {
        this(message, null, cause);
    }

    LogException(String message, LogGap gap, Throwable cause) {
        this(message, gap, Set.of(), cause);
    }

    LogException(String message, LogGap gap, Set<LogPosition> scattered, Throwable cause) {
        super(message, cause, false, false);
        this.scattered = scattered;
        this.gap = gap;
    }

    /** The part of the log that cannot be read, and where reading can resume; null if unknown. */
    public LogGap gap() {
        return gap;
    }

    /**
     * The entries that the gap counts, if it can also enclose readable ones, as in a striped ledger. Otherwise empty,
     * as for every failure of {@link PendingAckLog#read}.
     */
    public Set<LogPosition> scattered() {
        return scattered == null ? Set.of() : scattered;
    }

    /** Whether a function of the program has thrown the cause. A row of the policy for that cause then applies first. */
    public boolean isCausedByProgram() {
        return isCausedByProgram;
    }

    /** For the log that has created this failure, before it passes it on. */
    public void markCausedByProgram() {
        isCausedByProgram = true;
    }
}
