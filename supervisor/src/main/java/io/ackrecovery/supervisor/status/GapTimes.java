package io.ackrecovery.supervisor.status;

import java.time.Instant;
import java.util.Optional;

/** When the messages or records of a gap were sent. Each bound is inclusive, and empty if it is unknown. */
public record GapTimes(Optional<Instant> from, Optional<Instant> to) {

    public static final GapTimes UNKNOWN = new GapTimes(Optional.empty(), Optional.empty());

    /** A clause for operators, in UTC, such as "sent between A and B". */
    public String text() {
        return equals(UNKNOWN) ? "sent at an unknown time" : "sent between " + text(from) + " and " + text(to);
    }

    private static String text(Optional<Instant> bound) {
        return bound.map(Instant::toString).orElse("an unknown time");
    }
}
