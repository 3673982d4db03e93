package io.ackrecovery.log;

import java.util.Optional;
import java.util.Set;

/** Bookies, the metadata store or the network are unavailable, or a response timed out. A later retry can succeed. */
public final class LogUnavailable extends LogException {
    private static final long serialVersionUID = 1L;

    private final String[] bookies;
    private final transient LogPosition where;

    public LogUnavailable(String message, Throwable cause) {
        this(message, null, cause);
    }

    /** @param gap entries that have been unavailable for so long that an operator may decide to skip them */
    public LogUnavailable(String message, LogGap gap, Throwable cause) {
        this(message, gap, Set.of(), cause);
    }

    /** @param bookies see {@link #bookies()} */
    public LogUnavailable(String message, LogGap gap, Set<String> bookies, Throwable cause) {
        this(message, gap, Set.of(), bookies, gap == null ? null : gap.first(), cause);
    }

    private LogUnavailable(
            String message,
            LogGap gap,
            Set<LogPosition> scattered,
            Set<String> bookies,
            LogPosition where,
            Throwable cause) {
        super(message, gap, scattered, cause);
        this.where = where;
        this.bookies = bookies.toArray(String[]::new);
    }

    /** The ids of the bookies that store the unavailable entries; empty if unknown, or if no read has failed. */
    public Set<String> bookies() {
        return Set.of(bookies);
    }

    /** The same failure with its {@link #where()}. */
    public LogUnavailable at(LogPosition position) {
        return new LogUnavailable(getMessage(), gap(), scattered(), bookies(), position, getCause());
    }

    /** The same failure for these {@link #scattered} entries of its ledger; at least one. */
    public LogUnavailable extendedTo(Set<LogPosition> entries) {
        EntrySet all = EntrySet.copyOf(entries);
        return new LogUnavailable(
                getMessage(), all.span(), all, bookies(), all.span().first(), getCause());
    }

    /** Where the failed read began, if known. The entry is -1 if the end of the ledger was needed. */
    public Optional<LogPosition> where() {
        return Optional.ofNullable(where);
    }
}
