package io.ackrecovery.supervisor.internal;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Durations in the messages that refuse a setting or an option. */
public final class DurationText {

    private DurationText() {}

    /** In the largest unit that fits, as a user writes it: 250ms, 10s, 5m, 1h, 1d. */
    public static String of(Duration duration) {
        long millis = duration.toMillis();
        for (TimeUnit unit : List.of(TimeUnit.DAYS, TimeUnit.HOURS, TimeUnit.MINUTES)) {
            if (millis != 0 && millis % unit.toMillis(1) == 0) {
                return millis / unit.toMillis(1) + unit.name().substring(0, 1).toLowerCase(Locale.ROOT);
            }
        }
        return duration.toMillisPart() == 0 ? duration.toSeconds() + "s" : millis + "ms";
    }
}
