package io.ackrecovery.log;

/**
 * The request fails on every retry: wrong password or digest type, invalid path or argument, or an unexpected
 * exception.
 */
public sealed class LogRefused extends LogException permits UnexpectedFailure {
    private static final long serialVersionUID = 1L;

    public LogRefused(String message, Throwable cause) {
        super(message, cause);
    }

    /** For an exception whose meaning is unknown. */
    public static LogRefused unexpected(String message, Throwable cause) {
        return new UnexpectedFailure(message, cause);
    }

    public static LogRefused doesNotExist(String log) {
        return new LogRefused("log " + log + ": cannot open: it does not exist; correct its name", null);
    }

    /** Whether the meaning of the cause is unknown, so that no setting is known to be wrong. */
    public boolean isUnexpected() {
        return this instanceof UnexpectedFailure;
    }
}
