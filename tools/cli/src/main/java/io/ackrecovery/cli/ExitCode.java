package io.ackrecovery.cli;

/** Exit codes of the command line. */
public enum ExitCode {
    OK(0),
    /** Invalid option or setting. The command did not start. */
    USAGE(1),
    /** At least one recovery stopped, was partial or had an unexpected outcome. */
    UNHEALTHY(2),
    /** Metadata or bookies are unreachable. */
    UNREACHABLE(3),
    /** Interrupted by Ctrl-C. */
    INTERRUPTED(130),
    /** A stock broker would do worse with at least one log. Only with {@code audit --for-stock}. */
    WORSE_ON_STOCK(4);

    private final int code;

    ExitCode(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }
}
