package io.ackrecovery.log;

import java.util.Set;

/** Bookies, the metadata store or the network are unavailable, or a response timed out. A later retry can succeed. */
public final class LogUnavailable extends LogException {
    private static final long serialVersionUID = 1L;

    private final String[] bookies;

    public LogUnavailable(String message, Throwable cause) {
        this(message, null, cause);
    }

    /** @param gap entries that have been unavailable for so long that an operator may decide to skip them */
    public LogUnavailable(String message, LogGap gap, Throwable cause) {
        this(message, gap, Set.of(), cause);
    }

    /** @param bookies see {@link #bookies()} */
    public LogUnavailable(String message, LogGap gap, Set<String> bookies, Throwable cause) {
        super(message, gap, cause);
        this.bookies = bookies.toArray(String[]::new);
    }

    /** The ids of the bookies that store the unavailable entries; empty if unknown, or if no read has failed. */
    public Set<String> bookies() {
        return Set.of(bookies);
    }
}
