package io.ackrecovery.pulsar.runtime;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import io.ackrecovery.supervisor.settings.GivenSettings;
import io.ackrecovery.supervisor.settings.SettingsBinder;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.commons.lang3.StringUtils;

/** Finds our settings among the properties of broker.conf. Letter case and punctuation in a name do not matter. */
final class BrokerProperties {

    private static final String ROOT = "ack-recovery";
    private static final String PREFIX = "ackRecovery";

    /** 3.0.0 starts with such settings. As unknown names, they would keep an upgraded broker from starting. */
    private static final String REMOVED = "ackRecoveryClusterOutage";

    /** A name whose start differs from the prefix in up to so many letters gets a warning. */
    private static final int MAX_TYPOS = 2;

    /** Includes a byte-order mark, which Pulsar leaves in the first name of the file. */
    private static final Pattern IGNORED = Pattern.compile("[^A-Za-z0-9]");

    private final Config reference;
    private final Consumer<String> warnings;
    private final Set<String> names = new TreeSet<>();
    private final Map<String, String> keysByLetters = new HashMap<>();

    BrokerProperties(Config defaults, Consumer<String> warnings) {
        // The port of a node is no setting of a broker, even if the command line is on its class path.
        this.reference = defaults.withOnlyPath(ROOT).withoutPath("ack-recovery.http");
        this.warnings = warnings;
        reference.entrySet().forEach(setting -> {
            keysByLetters.put(letters(setting.getKey()), setting.getKey());
            names.add(SettingsBinder.camelCase(setting.getKey()));
        });
    }

    static Config defaults() {
        return ConfigFactory.defaultReferenceUnresolved(BrokerProperties.class.getClassLoader());
    }

    /** The key of each name that is a setting, also of one that another spelling overrides. */
    Map<String, String> keysByName(Properties brokerConf) {
        Map<String, String> keys = new TreeMap<>();
        brokerConf.stringPropertyNames().forEach(name -> keyOf(name).ifPresent(key -> keys.put(name, key)));
        return keys;
    }

    /** The error for each name that {@link #read} refuses. */
    Map<String, String> unknown(Properties brokerConf) {
        Map<String, String> errors = new TreeMap<>();
        brokerConf.stringPropertyNames().stream()
                .filter(name -> name.startsWith(PREFIX)
                        && !isRemoved(name)
                        && keyOf(name).isEmpty())
                .forEach(name -> errors.put(name, "broker.conf: " + describeUnknown(name)));
        return errors;
    }

    /** @throws IllegalArgumentException if a name begins with {@code ackRecovery} and is unknown */
    Config read(Properties brokerConf) {
        unknown(brokerConf).values().stream().findFirst().ifPresent(error -> {
            throw new IllegalArgumentException(error);
        });
        Map<String, String> written = namesByKey(brokerConf);
        Map<String, ConfigValue> given = new HashMap<>();
        written.forEach((key, name) -> {
            if (!names.contains(name)) {
                warnings.accept(name + " is read as " + SettingsBinder.camelCase(key) + "; use that name");
            }
            given.put(
                    key,
                    ConfigValueFactory.fromAnyRef(brokerConf.getProperty(name).trim(), "broker.conf"));
        });
        UnaryOperator<String> naming = key -> written.getOrDefault(key, SettingsBinder.camelCase(key));
        return new GivenSettings(reference, naming, warnings).clean(given);
    }

    /** Of several spellings of a key, a spelling with a value wins, then the documented spelling. */
    private Map<String, String> namesByKey(Properties brokerConf) {
        List<String> byPrecedence = brokerConf.stringPropertyNames().stream()
                .sorted(Comparator.comparing(
                                (String name) -> brokerConf.getProperty(name).isBlank())
                        .thenComparing(name -> !names.contains(name))
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
        Map<String, String> written = new TreeMap<>();
        for (String name : byPrecedence) {
            String key = keyOf(name).orElse(null);
            if (key == null) {
                if (isRemoved(name)) {
                    warnings.accept(name + " is ignored, because a cluster no longer detects outages; delete it");
                } else if (looksLikeOurs(letters(name))) {
                    warnings.accept(describeUnknown(name));
                }
            } else if (written.putIfAbsent(key, name) != null) {
                warnings.accept(name + " is ignored, because " + written.get(key) + " is set");
            }
        }
        return written;
    }

    private Optional<String> keyOf(String name) {
        return isCommentedOut(name) ? Optional.empty() : Optional.ofNullable(keysByLetters.get(letters(name)));
    }

    private static boolean isRemoved(String name) {
        return letters(name).startsWith(letters(REMOVED));
    }

    /** Pulsar takes such a line for a property: a comment of another format, or one after a byte-order mark. */
    private static boolean isCommentedOut(String name) {
        return name.matches("\\P{ASCII}*\\p{Punct}.*");
    }

    private String describeUnknown(String name) {
        // A name that lacks its section is many edits away from the right one.
        String rest = StringUtils.substring(letters(name), PREFIX.length());
        String similar = Collections.min(
                names,
                Comparator.comparing((String other) -> !letters(other).contains(rest))
                        .thenComparingInt(other -> distance(letters(name), other)));
        return name + " is not a setting of Ack Recovery; the most similar one is " + similar;
    }

    private static boolean looksLikeOurs(String letters) {
        String start = StringUtils.left(letters, PREFIX.length());
        return letters.contains(letters(PREFIX)) || distance(start, PREFIX) <= MAX_TYPOS;
    }

    @SuppressWarnings("deprecation") // The replacement is in a library that the plug-in does not need otherwise.
    private static int distance(String letters, String name) {
        return StringUtils.getLevenshteinDistance(letters, letters(name));
    }

    private static String letters(String name) {
        return IGNORED.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
    }
}
