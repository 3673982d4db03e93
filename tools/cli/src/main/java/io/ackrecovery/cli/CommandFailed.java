package io.ackrecovery.cli;

/** Ends a command with an exit code. The message is printed as one line and names the remedy. */
public final class CommandFailed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ExitCode code;

    public CommandFailed(ExitCode code, String message, Throwable cause) {
        super(message, cause);
        this.code = code;
    }

    public static CommandFailed usage(String message) {
        return new CommandFailed(ExitCode.USAGE, message, null);
    }

    /** For input within its size limit whose content does not fit into the heap. */
    public static CommandFailed outOfMemory(String source) {
        long heap = Runtime.getRuntime().maxMemory() / TextFile.MIB;
        return usage("%s: the content needs more than %d MiB of heap; set ACK_RECOVERY_JAVA_OPTS=-Xmx%dm"
                .formatted(source, heap, 4 * heap));
    }

    public static CommandFailed unreachable(String message, Throwable cause) {
        return new CommandFailed(ExitCode.UNREACHABLE, message, cause);
    }

    public ExitCode code() {
        return code;
    }
}
