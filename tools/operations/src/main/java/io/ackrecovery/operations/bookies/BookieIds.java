package io.ackrecovery.operations.bookies;

import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Parses the bookies that an operator names to {@code audit} or {@code repair}. */
public final class BookieIds {

    private static final Pattern LOG_PREFIX = Pattern.compile("(?m)^.* - (?=BookieID:)");
    private static final Pattern LISTED =
            Pattern.compile("BookieID:([^,\\s]+)(, IP:[^,\\s]*, Port:\\d+, Hostname:[^,\\s]*)?");
    private static final Pattern SEPARATOR = Pattern.compile("[,\\s]+");

    private BookieIds() {}

    /** Each value has ids, or lines of {@code bookkeeper shell listbookies}, separated by commas or white space. */
    public static SortedSet<String> parse(Collection<String> values) {
        return values.stream()
                .map(value ->
                        LISTED.matcher(LOG_PREFIX.matcher(value).replaceAll("")).replaceAll("$1"))
                .flatMap(SEPARATOR::splitAsStream)
                .filter(id -> !id.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
