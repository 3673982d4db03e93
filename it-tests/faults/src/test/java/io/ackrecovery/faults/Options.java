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
import java.util.stream.Stream;

/**
 * The options of one run. The documentation describes them.
 *
 * @param kinds from which the seed chooses
 * @param skipped kinds that are left out after this choice
 * @param settings further lines of {@code broker.conf}
 * @param applications run instead of the test's own application and faults
 * @param release the folder of an earlier plug-in; an upgrade from it replaces the faults
 * @param drill the number of coordinators in a {@link Drill}, which replaces the faults; 0 for none
 * @param folder for the logs and histories of this run
 */
record Options(
        String provider,
        long seed,
        long settingsSeed,
        Duration time,
        Set<Kind> kinds,
        Set<Kind> skipped,
        int subscriptions,
        List<String> settings,
        Optional<Path> json,
        List<RealApplication> applications,
        Optional<Path> release,
        int drill,
        Loss loss,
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
                "--settings-seed", "",
                "--faults", "",
                "--skip", "",
                "--subscriptions", "200",
                "--settings", "",
                "--json", "",
                "--out", "target/fault-test"));
        values.putAll(Map.of("--applications", "", "--upgrade-from", "", "--drill", "", "--lose", "bookies"));
        for (int i = 0; i < arguments.length; i += 2) {
            require(
                    values.containsKey(arguments[i]) && i + 1 < arguments.length,
                    "Unknown option or no value: " + arguments[i] + ". Options: " + values.keySet());
            values.put(arguments[i], arguments[i + 1]);
        }
        String provider = values.get("--provider");
        require(List.of("ours", "stock").contains(provider), "--provider " + provider + ": use ours or stock");
        require(
                values.get("--upgrade-from").isEmpty()
                        || provider.equals("ours")
                                && values.get("--applications").isEmpty(),
                "--upgrade-from: omit --provider and --applications");
        int seed = positive(values, "--seed");
        return new Options(
                provider,
                seed,
                values.get("--settings-seed").isEmpty() ? seed : positive(values, "--settings-seed"),
                Duration.ofMinutes(positive(values, "--minutes")),
                possible(kinds(values, "--faults"), isolated),
                kinds(values, "--skip"),
                positive(values, "--subscriptions"),
                settings(values),
                path(values, "--json"),
                applications(values),
                path(values, "--upgrade-from"),
                values.get("--drill").isEmpty() ? 0 : positive(values, "--drill"),
                loss(values),
                Path.of(values.get("--out"), provider + "-" + seed).toAbsolutePath());
    }

    List<Fault> faults() {
        return Schedule.of(seed, kinds, time).stream()
                .filter(fault -> !skipped.contains(fault.kind()))
                .toList();
    }

    /** Later lines override earlier ones. The same with each provider, and whichever faults are skipped. */
    List<String> brokerSettings() {
        boolean changesProvider =
                Schedule.of(seed, kinds, time).stream().anyMatch(fault -> fault.kind() == Kind.CHANGE_PROVIDER);
        return Stream.concat(SeededSettings.of(settingsSeed, changesProvider).stream(), settings.stream())
                .toList();
    }

    private static Loss loss(Map<String, String> values) {
        String name = values.get("--lose");
        Loss loss = Arrays.stream(Loss.values())
                .filter(each -> each.toString().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("--lose " + name + ": use one of " + List.of(Loss.values())));
        require(loss == Loss.BOOKIES || !values.get("--drill").isEmpty(), "--lose: add --drill");
        return loss;
    }

    private static int positive(Map<String, String> values, String option) {
        String value = values.get(option);
        require(value.matches("[1-9][0-9]{0,8}"), option + " " + value + ": use a whole number above 0");
        return Integer.parseInt(value);
    }

    private static List<String> list(Map<String, String> values, String option) {
        String value = values.get(option);
        return value.isEmpty() ? List.of() : List.of(value.split(",", -1));
    }

    private static Optional<Path> path(Map<String, String> values, String option) {
        return Optional.of(values.get(option)).filter(file -> !file.isEmpty()).map(Path::of);
    }

    private static List<RealApplication> applications(Map<String, String> values) {
        List<RealApplication> all = List.of(RealApplication.values());
        return values.get("--applications").equals("all")
                ? all
                : list(values, "--applications").stream()
                        .distinct()
                        .map(name -> RealApplication.named(name)
                                .orElseThrow(() -> new IllegalArgumentException(
                                        "--applications " + name + ": use all, or some of " + all)))
                        .toList();
    }

    private static List<String> settings(Map<String, String> values) {
        List<String> lines = list(values, "--settings");
        lines.forEach(line -> require(line.indexOf('=') > 0, "--settings " + line + ": use key=value"));
        return lines;
    }

    private static Set<Kind> kinds(Map<String, String> values, String option) {
        return list(values, option).stream()
                .map(name -> Kind.named(name)
                        .orElseThrow(() -> new IllegalArgumentException(
                                option + " " + name + ": use some of " + List.of(Kind.values()))))
                .collect(Collectors.toSet());
    }

    /** The kinds that the user has chosen, or else all that the hosts allow. */
    private static Set<Kind> possible(Set<Kind> chosen, boolean isolated) {
        Set<Kind> possible = Arrays.stream(Kind.values())
                .filter(kind -> isolated || !kind.needsIsolatedHosts())
                .collect(Collectors.toSet());
        chosen.forEach(kind -> require(
                possible.contains(kind), "--faults " + kind + ": needs network namespaces, so run the test as root"));
        return chosen.isEmpty() ? possible : chosen;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
