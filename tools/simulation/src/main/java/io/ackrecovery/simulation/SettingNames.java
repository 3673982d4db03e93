package io.ackrecovery.simulation;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Refuses keys that are meant as settings of a simulation, but that nothing would read. A program's own keys pass. */
final class SettingNames {
    private static final Pattern SIMULATED = Pattern.compile("ack-recovery\\.((supervisor|store|log)\\..*|[^.]*)");

    /** A shared file can have sections whose modules are not on the class path. */
    private static final Pattern NOT_SIMULATED = Pattern.compile(
            "ack-recovery\\.(access|api|audit|broker|checkpoint|cluster|diagnose|gather|hanging|http|node|preview)\\..*");

    /** The start of our prefix, so that most of its typos match too. */
    private static final Pattern OUR_PREFIX = Pattern.compile("(pulsarprefix)?ackrecov.*");

    private SettingNames() {}

    /** @throws IllegalArgumentException with the first such key, and its right spelling if that is known */
    static void check(Config given, Config reference) {
        for (String key : keys(given).toList()) {
            if (reference.hasPathOrNull(key) || NOT_SIMULATED.matcher(key).matches()) {
                continue;
            }
            String written = letters(key);
            boolean isOurs = OUR_PREFIX.matcher(written).matches();
            List<String> meant = keys(reference.withOnlyPath("ack-recovery"))
                    .filter(SIMULATED.asMatchPredicate())
                    .filter(known -> endings(known).anyMatch(isOurs ? written::endsWith : written::equals))
                    .toList();
            Optional<String> exact = meant.stream()
                    .filter(known -> written.endsWith(letters(known)))
                    .findFirst();
            if (isOurs || !meant.isEmpty()) {
                throw new IllegalArgumentException(key + " is not a setting; write "
                        + (meant.isEmpty()
                                ? "a key of reference.conf, such as ack-recovery.supervisor.max-permits"
                                : exact.orElse(String.join(" or ", meant))));
            }
        }
    }

    private static Stream<String> keys(Config config) {
        return config.entrySet().stream().map(Map.Entry::getKey).sorted();
    }

    /** A key with ever fewer of its sections. A single word, such as "max", could belong to any program. */
    private static Stream<String> endings(String key) {
        return Stream.iterate(
                        key,
                        rest -> rest.contains(".") || rest.contains("-"),
                        rest -> rest.replaceFirst("[^.]*\\.?", ""))
                .map(SettingNames::letters);
    }

    private static String letters(String key) {
        return key.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    }
}
