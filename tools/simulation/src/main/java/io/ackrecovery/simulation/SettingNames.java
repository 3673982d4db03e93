package io.ackrecovery.simulation;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds keys that nothing would read. Outside our namespaces, such a key may be the program's own, so it gets at most a warning. */
final class SettingNames {
    private static final Logger LOG = LoggerFactory.getLogger(Scenario.class);

    /** Of a settings file, also in quotes; of broker.conf; and the simulated sections in the spelling of an environment. */
    private static final Pattern OUR_NAMESPACES = Pattern.compile(
            "\"?ack-recovery\\..*|(PULSAR_PREFIX_)?ackRecovery[A-Z]\\w*|ACK_RECOVERY_(SUPERVISOR|STORE|LOG)_\\w+");

    private static final Pattern SIMULATED = Pattern.compile("ack-recovery\\.((supervisor|store|log)\\..*|[^.]*)");

    /** A shared file can have sections whose modules are not on the class path. */
    private static final Pattern NOT_SIMULATED = Pattern.compile(
            "ack-recovery\\.(access|api|audit|broker|checkpoint|cluster|diagnose|gather|hanging|http|node|preview)\\..*");

    /** The start of our prefix, so that most of its typos match too. */
    private static final Pattern OUR_PREFIX = Pattern.compile("(pulsarprefix)?ackrecov.*");

    private SettingNames() {}

    /** @throws IllegalArgumentException with the first such key in our namespaces, and its right spelling if that is known */
    static void check(Config given, Config reference) {
        for (String key : keys(given).toList()) {
            if (reference.hasPathOrNull(key) || NOT_SIMULATED.matcher(key).matches()) {
                continue;
            }
            String written = letters(key);
            boolean hasPrefix = OUR_PREFIX.matcher(written).matches();
            List<String> meant = keys(reference.withOnlyPath("ack-recovery"))
                    .filter(SIMULATED.asMatchPredicate())
                    .filter(known -> endings(known).anyMatch(hasPrefix ? written::endsWith : written::equals))
                    .toList();
            String spelling = meant.stream()
                    .filter(known -> written.endsWith(letters(known)))
                    .findFirst()
                    .orElse(String.join(" or ", meant));
            if (OUR_NAMESPACES.matcher(key).matches()) {
                throw new IllegalArgumentException(key + " is not a setting; write "
                        + (meant.isEmpty()
                                ? "a key of reference.conf, such as ack-recovery.supervisor.max-permits"
                                : spelling));
            }
            if (!meant.isEmpty()) {
                LOG.warn("Simulation ignores a key: key={} (to change the setting, write {})", key, spelling);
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
