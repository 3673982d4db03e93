package io.ackrecovery.admin.recoveries;

import io.ackrecovery.supervisor.status.GapTimes;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** When the data of a gap was sent, as JSON; openapi.json explains the fields. */
record TimesView(@Nullable String from, @Nullable String to, String text) {

    private static final String LIMIT =
            " A client with a wrong clock, or that took over a minute to deliver, can have other times.";

    static TimesView of(GapTimes times) {
        return new TimesView(
                times.from().map(Instant::toString).orElse(null),
                times.to().map(Instant::toString).orElse(null),
                "The data in the gap was " + times.text() + "." + (times.equals(GapTimes.UNKNOWN) ? "" : LIMIT));
    }
}
