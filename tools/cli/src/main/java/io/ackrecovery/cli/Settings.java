package io.ackrecovery.cli;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import io.ackrecovery.store.RecoverySettings;
import io.ackrecovery.supervisor.cluster.ClusterPreflight;
import io.ackrecovery.supervisor.cluster.ClusterSettings;
import io.ackrecovery.supervisor.settings.GivenSettings;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the settings of a command. Sources by precedence: {@code --set}, {@code --config FILE}, system properties, defaults of the
 * command, {@code reference.conf} of the modules.
 */
public final class Settings {

    private static final Logger LOG = LoggerFactory.getLogger(Settings.class);
    private static final String SECTION = "ack-recovery";
    private static final String ROOT = SECTION + ".";
    private static final Set<String> TOP_LEVEL = Set.of(SECTION, "pekko");

    /** {@link OnInterrupt} handles Ctrl-C. */
    private static final Config WITHOUT_HOOKS = ConfigFactory.parseString(
            "pekko { jvm-shutdown-hooks = off, coordinated-shutdown.run-by-jvm-shutdown-hook = off }");

    private Settings() {}

    /**
     * Loads and merges all sources. Every key under {@code ack-recovery} must exist in a {@code reference.conf}.
     *
     * @param file a HOCON file, or null
     * @param overrides KEY=VALUE pairs with full keys; the last one for a key wins
     * @param defaults defaults of the command
     * @throws CommandFailed with {@link ExitCode#USAGE}, naming the file, line or key
     */
    public static Config load(Path file, List<String> overrides, Config defaults) {
        try {
            return merge(file, overrides, defaults);
        } catch (StackOverflowError | OutOfMemoryError e) {
            // The HOCON library limits neither brackets, nor the parts of a key, nor the expansion of substitutions.
            throw CommandFailed.usage((file == null ? "--set" : "--config " + file + " or --set")
                    + ": brackets, keys or substitutions are nested too deeply; write each setting as KEY = VALUE");
        }
    }

    private static Config merge(Path file, List<String> overrides, Config defaults) {
        ConfigFactory.invalidateCaches();
        Config explicit = parseOverrides(overrides).withFallback(fromFile(file));
        Config reference = ConfigFactory.defaultReferenceUnresolved();
        try {
            Config base = defaults.withFallback(WITHOUT_HOOKS).withFallback(reference);
            Config raw = explicit.withFallback(ConfigFactory.defaultOverrides())
                    .withFallback(base)
                    .resolve();
            Config known = reference.resolve();
            Config standard = base.resolve().withOnlyPath(SECTION);
            Config all = new GivenSettings(known, key -> key, warning -> LOG.warn("Check this setting: {}", warning))
                    .clean(given(raw, standard))
                    .withFallback(standard)
                    .withFallback(raw.withoutPath(SECTION));
            rejectUnknownKeys(all, known);
            return all;
        } catch (ConfigException | IllegalArgumentException e) {
            throw CommandFailed.usage(e.getMessage());
        }
    }

    /**
     * Validates the settings of recoveries.
     *
     * @throws CommandFailed with {@link ExitCode#USAGE}, naming the key
     */
    public static RecoverySettings recovery(Config loaded) {
        try {
            return RecoverySettings.create(loaded);
        } catch (IllegalArgumentException e) {
            throw new CommandFailed(ExitCode.USAGE, e.getMessage(), e);
        }
    }

    /**
     * Validates the cluster settings and checks that the ports and key stores can be used.
     *
     * @throws CommandFailed with {@link ExitCode#USAGE}, naming the key
     */
    public static ClusterSettings cluster(Config loaded) {
        try {
            ClusterSettings settings = ClusterSettings.create(loaded);
            if (settings.enabled() && settings.seedNodes().isEmpty()) {
                throw CommandFailed.usage(
                        ROOT
                                + "cluster.seed-nodes must not be empty: set HOST:PORT of some nodes, and use the same list on every node");
            }
            if (settings.enabled()) {
                ClusterPreflight.check(settings);
            }
            return settings;
        } catch (IllegalArgumentException e) {
            throw new CommandFailed(ExitCode.USAGE, e.getMessage(), e);
        }
    }

    /** Our settings that come from another source than the defaults. */
    private static Map<String, ConfigValue> given(Config all, Config defaults) {
        return all.withOnlyPath(SECTION).entrySet().stream()
                .filter(setting -> !defaults.hasPath(setting.getKey())
                        || !defaults.getValue(setting.getKey())
                                .origin()
                                .equals(setting.getValue().origin()))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private static Config parseOverrides(List<String> overrides) {
        Config config = ConfigFactory.empty();
        for (String override : overrides) {
            config = parse(override).withFallback(config);
        }
        return config;
    }

    private static Config parse(String override) {
        int equals = override.indexOf('=');
        if (equals < 1) {
            throw CommandFailed.usage("--set " + override + ": must be KEY=VALUE");
        }
        String key = override.substring(0, equals).strip();
        if (!key.startsWith(ROOT)) {
            throw CommandFailed.usage("--set " + key + ": must start with '" + ROOT + "'");
        }
        try {
            return ConfigFactory.parseMap(
                    Map.of(key, override.substring(equals + 1).strip()), "--set " + key);
        } catch (ConfigException e) {
            throw CommandFailed.usage("--set " + key + ": invalid key");
        }
    }

    private static Config fromFile(Path file) {
        if (file == null) {
            return ConfigFactory.empty();
        }
        try {
            Config config = SettingsFile.parse(file);
            config.root().forEach((section, value) -> {
                if (!TOP_LEVEL.contains(section)) {
                    throw CommandFailed.usage(
                            value.origin().description() + ": '" + section + "' must be 'ack-recovery' or 'pekko'");
                }
            });
            return config;
        } catch (ConfigException e) {
            throw CommandFailed.usage(e.getMessage());
        }
    }

    /** Rejects misspelt keys, which would otherwise be ignored. */
    private static void rejectUnknownKeys(Config all, Config reference) {
        Set<String> known = reference.getConfig(SECTION).entrySet().stream()
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        all.getConfig(SECTION).entrySet().stream()
                .filter(setting -> !known.contains(setting.getKey()))
                .min(Map.Entry.comparingByKey())
                .ifPresent(setting -> {
                    String hint = known.stream()
                            .filter(key -> key.contains(setting.getKey()))
                            .min(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()))
                            .map(key -> "; the most similar one is " + ROOT + key)
                            .orElse("");
                    throw CommandFailed.usage("%s: unknown setting %s%s%s; see docs/configuration.md"
                            .formatted(setting.getValue().origin().description(), ROOT, setting.getKey(), hint));
                });
    }
}
