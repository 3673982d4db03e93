package io.ackrecovery.faults;

import io.ackrecovery.faults.Fault.Kind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The options of one run. The documentation describes them.
 *
 * @param folder for the logs and histories of this run
 */
record Options(
        String provider,
        long seed,
        Duration time,
        Set<Kind> kinds,
        int subscriptions,
        Optional<Path> json,
        Path folder) {

    /**
     * @param isolated whether the hosts have their own networks and disks
     * @throws IllegalArgumentException with a message for the user
     */
    static Options parse(boolean isolated, String... arguments) {
        Map<String, String> values = new TreeMap<>(Map.of(
                "--provider", "ours",
                "--minutes", "3",
                "--seed", "1",
                "--faults", "",
                "--subscriptions", "200",
                "--json", "",
                "--out", "target/fault-test"));
        for (int i = 0; i < arguments.length; i += 2) {
            require(
                    values.containsKey(arguments[i]) && i + 1 < arguments.length,
                    "Unknown option or no value: " + arguments[i] + ". Options: " + values.keySet());
            values.put(arguments[i], arguments[i + 1]);
        }
        String provider = values.get("--provider");
        require(List.of("ours", "stock").contains(provider), "--provider " + provider + ": use ours or stock");
        int seed = positive(values, "--seed");
        return new Options(
                provider,
                seed,
                Duration.ofMinutes(positive(values, "--minutes")),
                kinds(values.get("--faults"), isolated),
                positive(values, "--subscriptions"),
                Optional.of(values.get("--json"))
                        .filter(file -> !file.isEmpty())
                        .map(Path::of),
                Path.of(values.get("--out"), provider + "-" + seed).toAbsolutePath());
    }

    private static int positive(Map<String, String> values, String option) {
        String value = values.get(option);
        require(value.matches("[1-9][0-9]{0,8}"), option + " " + value + ": use a whole number above 0");
        return Integer.parseInt(value);
    }

    private static Set<Kind> kinds(String names, boolean isolated) {
        Set<Kind> possible = Arrays.stream(Kind.values())
                .filter(kind -> isolated || !kind.needsIsolatedHosts())
                .collect(Collectors.toSet());
        if (names.isEmpty()) {
            return possible;
        }
        Set<Kind> kinds = Arrays.stream(names.split(",", -1)).map(Kind::parse).collect(Collectors.toSet());
        kinds.forEach(kind -> require(
                possible.contains(kind), "--faults " + kind + ": needs network namespaces, so run the test as root"));
        return kinds;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
