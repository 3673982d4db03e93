package io.ackrecovery.differential;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The options of one run. The documentation describes them.
 *
 * @param time after which no further round starts
 * @param steps to keep of each sequence; empty for all
 * @param copies how often to run each sequence
 * @param shrink how many failures to shrink
 * @param settings further lines of {@code broker.conf}
 */
record Options(
        Subject<?, ?> subject,
        long seed,
        long sequences,
        Duration time,
        List<Integer> steps,
        long copies,
        long shrink,
        Map<String, String> settings) {

    private static final List<String> NAMES = List.of(
            "--subject",
            "--seed",
            "--sequences",
            "--minutes",
            "--steps",
            "--max-batch",
            "--copies",
            "--shrink",
            "--settings");

    /** @throws IllegalArgumentException with a message for the user */
    static Options parse(String... arguments) {
        Map<String, String> values = new HashMap<>();
        for (int i = 0; i < arguments.length; i += 2) {
            require(
                    NAMES.contains(arguments[i]) && i + 1 < arguments.length,
                    "Unknown option or no value: " + arguments[i] + ". Options: " + NAMES);
            values.put(arguments[i], arguments[i + 1]);
        }
        long sequences = number(values, "--sequences", values.containsKey("--steps") ? 1 : Integer.MAX_VALUE);
        long minutes = number(values, "--minutes", sequences == Integer.MAX_VALUE ? 3 : Integer.MAX_VALUE);
        long copies = number(values, "--copies", 1);
        require(sequences > 0 && minutes > 0 && copies > 0, "--sequences, --minutes and --copies must be above 0");
        return new Options(
                subject(values),
                number(values, "--seed", 0),
                sequences,
                Duration.ofMinutes(minutes),
                list(values, "--steps", "[0-9]{1,9}", "numbers")
                        .map(Integer::valueOf)
                        .toList(),
                copies,
                number(values, "--shrink", values.containsKey("--steps") ? 0 : 1),
                list(values, "--settings", "[^=]+=.*", "key=value")
                        .map(line -> line.split("=", 2))
                        .collect(Collectors.toMap(line -> line[0], line -> line[1], (first, last) -> last)));
    }

    private static Subject<?, ?> subject(Map<String, String> values) {
        String name = values.getOrDefault("--subject", "subscriptions");
        if (name.equals("topics")) {
            require(!values.containsKey("--max-batch"), "--max-batch is only valid with --subject subscriptions");
            return new Topics();
        }
        require(name.equals("subscriptions"), "--subject " + name + ": use subscriptions or topics");
        return new Subscriptions(number(values, "--max-batch", Integer.MAX_VALUE));
    }

    /** The options that run these steps of a seed again. */
    String repeat(long failedSeed, List<Integer> failedSteps) {
        return (subject instanceof Topics ? "--subject topics " : "") + "--seed " + failedSeed + " --steps "
                + join(failedSteps) + (settings.isEmpty() ? "" : " --settings " + join(settings.entrySet()));
    }

    private static String join(Collection<?> values) {
        return values.stream().map(Object::toString).collect(Collectors.joining(","));
    }

    private static long number(Map<String, String> values, String option, long otherwise) {
        String value = values.getOrDefault(option, Long.toString(otherwise));
        require(value.matches("[0-9]{1,15}"), option + " " + value + ": use a whole number");
        return Long.parseLong(value);
    }

    private static Stream<String> list(Map<String, String> values, String option, String pattern, String form) {
        List<String> items =
                values.containsKey(option) ? List.of(values.get(option).split(",", -1)) : List.of();
        items.forEach(item -> require(item.matches(pattern), option + " " + item + ": use " + form + ", with commas"));
        return items.stream();
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
