package io.ackrecovery.cli;

import java.time.Duration;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses durations such as 90s, 15m or 2h. */
final class TimeSpan implements ITypeConverter<Duration> {

    /** Excludes what {@link Duration#parse} would also take: negative durations, and those that overflow later. */
    private static final Pattern FORM = Pattern.compile("\\d{1,7}[smh]");

    @Override
    public Duration convert(String text) {
        if (!FORM.matcher(text).matches()) {
            throw new TypeConversionException("'" + text + "' is not a duration such as 90s, 15m or 2h");
        }
        return Duration.parse("PT" + text);
    }
}
