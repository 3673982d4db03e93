package io.ackrecovery.pulsar.runtime;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.ackrecovery.admin.AdminSettings;
import io.ackrecovery.admin.brokers.GatherSettings;
import io.ackrecovery.log.bookkeeper.Failover;
import io.ackrecovery.pulsar.checkpoint.CheckpointSettings;
import io.ackrecovery.pulsar.cluster.DiscoverySettings;
import io.ackrecovery.pulsar.compat.Compatibility;
import io.ackrecovery.pulsar.compat.Feature;
import io.ackrecovery.pulsar.guard.Guard;
import io.ackrecovery.pulsar.guard.GuardSettings;
import io.ackrecovery.store.RecoverySettings;
import io.ackrecovery.store.preview.PreviewSettings;
import io.ackrecovery.supervisor.cluster.ClusterSettings;
import io.ackrecovery.supervisor.settings.SettingsBinder;
import io.ackrecovery.supervisor.settings.SettingsBinder.Bounds;
import io.ackrecovery.supervisor.settings.SettingsBinder.Section;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.commons.lang3.BooleanUtils;
import org.apache.pulsar.broker.ServiceConfiguration;

/**
 * The plug-in's settings. Properties of broker.conf that begin with {@code ackRecovery} override embedded.conf, which overrides the
 * reference configuration. {@code ackRecoveryStoreOpenTimeout} in broker.conf is {@code ack-recovery.store.open-timeout} here: tools that
 * pass settings as environment variables support only names of one word.
 *
 * @param config the merged configuration of all modules
 * @param watchInterval how often to check whether a handle, or the broker, was closed
 * @param keepIdleLogsClosed whether an idle log is opened only when a transaction needs it
 */
public record BrokerSettings(
        Config config,
        RecoverySettings recovery,
        AdminSettings admin,
        PreviewSettings previews,
        ClusterSettings cluster,
        DiscoverySettings discovery,
        CheckpointSettings checkpoints,
        HangingSettings hanging,
        DiagnoseSettings diagnose,
        GatherSettings gather,
        AccessSettings access,
        Duration watchInterval,
        Duration bookieProbeInterval,
        Failover failover,
        GuardSettings guards,
        boolean replayOnly,
        boolean keepIdleLogsClosed,
        boolean leaseFirstAttempts) {

    private static final String READ_TIMEOUT = "ack-recovery.store.read-timeout";
    private static final String SLOW_READ_AFTER = "ack-recovery.broker.slow-read-after";
    private static final String FIXED_LIMITS = "ack-recovery.cluster.fixed-limits";
    private static final Duration MIN_SLOW_READ_AFTER = Duration.ofMillis(10);
    private static final Duration MAX_READ_TIMEOUT = Duration.ofHours(1);
    private static final Pattern KEY = Pattern.compile("ack-recovery(\\.[a-z-]+)+");

    /**
     * @param brokerConf the broker's configuration; keys with another prefix are ignored
     * @param batchReads whether the broker's BookKeeper client supports batch reads
     * @throws IllegalArgumentException naming the key, if it is unknown or its value has the wrong type or is out of bounds
     */
    static BrokerSettings read(Properties brokerConf, boolean batchReads) {
        return read(brokerConf, batchReads, warning -> {});
    }

    /** @param warnings receives a line for each property that may not have the intended effect */
    static BrokerSettings read(Properties brokerConf, boolean batchReads, Consumer<String> warnings) {
        return read(brokerConf, batchReads, Duration.ZERO, Duration.ZERO, warnings);
    }

    /** Also considers the settings of the broker's BookKeeper client. */
    static BrokerSettings read(ServiceConfiguration conf, Consumer<String> warnings) {
        return read(conf, conf.getProperties(), warnings);
    }

    /** Takes the plug-in's own settings from {@code brokerConf}. */
    static BrokerSettings read(ServiceConfiguration conf, Properties brokerConf, Consumer<String> warnings) {
        long seconds = ofClient(conf, "readEntryTimeoutSec", conf.getBookkeeperClientTimeoutInSeconds());
        Duration clientTimeout = Duration.ofSeconds(Math.min(seconds, MAX_READ_TIMEOUT.toSeconds()));
        long speculativeAfter = ofClient(
                conf,
                "firstSpeculativeReadTimeout",
                ofClient(conf, "speculativeReadTimeout", conf.getBookkeeperClientSpeculativeReadTimeoutInMillis()));
        Object batchesEnabled = conf.getProperties().getOrDefault("bookkeeper_batchReadEnabled", true);
        boolean batchReads = conf.isBookkeeperUseV2WireProtocol()
                && BooleanUtils.toBoolean(batchesEnabled.toString().trim());
        BrokerSettings settings =
                read(brokerConf, batchReads, clientTimeout, Duration.ofMillis(speculativeAfter), warnings);
        if (conf.isLazyCursorRecovery()) {
            warnings.accept("lazyCursorRecovery=true lets Pulsar confirm a commit or abort that has not reached a"
                    + " subscription, also without the plug-in: set it to false;"
                    + " see docs/pulsar-defects.md");
        }
        return settings;
    }

    /** A number of the BookKeeper client, which a property with the prefix {@code bookkeeper_} overrides. */
    private static long ofClient(ServiceConfiguration conf, String key, long otherwise) {
        String override =
                String.valueOf(conf.getProperties().get("bookkeeper_" + key)).trim();
        return override.matches("\\d{1,9}") ? Long.parseLong(override) : otherwise;
    }

    private static BrokerSettings read(
            Properties brokerConf,
            boolean batchReads,
            Duration clientTimeout,
            Duration speculativeAfter,
            Consumer<String> warnings) {
        ClassLoader own = BrokerSettings.class.getClassLoader();
        Config defaults = ConfigFactory.defaultReferenceUnresolved(own);
        boolean clientWaitsLonger = clientTimeout.compareTo(defaults.getDuration(READ_TIMEOUT)) > 0;
        Config given = new BrokerProperties(defaults, warnings).read(brokerConf);
        boolean clientAsksSooner = speculativeAfter.compareTo(MIN_SLOW_READ_AFTER) >= 0
                && speculativeAfter.compareTo(defaults.getDuration(SLOW_READ_AFTER)) < 0;
        Map<String, ?> implied = clientAsksSooner ? Map.of(SLOW_READ_AFTER, speculativeAfter) : Map.of();
        Config config = given.withFallback(ConfigFactory.parseMap(implied))
                .withFallback(
                        ConfigFactory.parseMap(batchReads ? Map.of() : Map.of("ack-recovery.log.batch-reads", false)))
                .withFallback(ConfigFactory.parseResources(BrokerSettings.class, "embedded.conf"))
                .withFallback(
                        ConfigFactory.parseMap(clientWaitsLonger ? Map.of(READ_TIMEOUT, clientTimeout) : Map.of()))
                .withFallback(defaults)
                .resolve();
        try {
            return create(config, clientTimeout);
        } catch (IllegalArgumentException wrong) {
            throw inBrokerConf(wrong);
        }
    }

    /** Replaces the keys in the message by the names of broker.conf. */
    private static IllegalArgumentException inBrokerConf(IllegalArgumentException wrong) {
        String message = KEY.matcher(wrong.getMessage()).replaceAll(key -> SettingsBinder.camelCase(key.group()));
        return new IllegalArgumentException("broker.conf: " + message, wrong);
    }

    private static BrokerSettings create(Config config, Duration clientTimeout) {
        PluginSettings plugin = SettingsBinder.read(config, PluginSettings.class);
        Set<Guard> guards = Guard.allExcept(plugin.disabledGuards);
        CheckpointSettings checkpoints = SettingsBinder.read(config, CheckpointSettings.class);
        boolean mayCheckpoint = !plugin.replayOnly && Compatibility.ofBroker().supports(Feature.CHECKPOINTS);
        return new BrokerSettings(
                config,
                RecoverySettings.create(config),
                AdminSettings.create(config),
                PreviewSettings.create(config),
                ClusterSettings.create(
                        plugin.leaseFirstAttempts
                                ? config.withValue(FIXED_LIMITS, ConfigValueFactory.fromAnyRef(true))
                                : config),
                plugin.discovery,
                mayCheckpoint ? checkpoints : checkpoints.disabled(),
                SettingsBinder.read(config, HangingSettings.class),
                SettingsBinder.read(config, DiagnoseSettings.class),
                SettingsBinder.read(config, GatherSettings.class),
                SettingsBinder.read(config, AccessSettings.class),
                plugin.watchInterval,
                plugin.bookieProbeInterval,
                new Failover(plugin.slowReadAfter, clientTimeout),
                new GuardSettings(
                        plugin.replayOnly ? Set.of() : guards, plugin.markDeleteTimeout, plugin.conflictCheckInterval),
                plugin.replayOnly,
                plugin.keepIdleLogsClosed && !plugin.replayOnly,
                plugin.leaseFirstAttempts);
    }

    @Section("ack-recovery.broker")
    private record PluginSettings(
            @Bounds(min = "10ms", max = "1m") Duration watchInterval,
            @Bounds(min = "100ms", max = "1h") Duration bookieProbeInterval,
            @Bounds(min = "10ms", max = "1h") Duration slowReadAfter,
            @Bounds(min = "1s", max = "1h") Duration markDeleteTimeout,
            @Bounds(min = "100ms", max = "1h") Duration conflictCheckInterval,
            boolean keepIdleLogsClosed,
            boolean leaseFirstAttempts,
            boolean replayOnly,
            List<String> disabledGuards,
            DiscoverySettings discovery) {
        PluginSettings {
            SettingsBinder.check(
                    PluginSettings.class,
                    watchInterval,
                    bookieProbeInterval,
                    slowReadAfter,
                    markDeleteTimeout,
                    conflictCheckInterval,
                    keepIdleLogsClosed,
                    leaseFirstAttempts,
                    replayOnly,
                    disabledGuards,
                    discovery);
        }
    }

    /** Omits {@link #config}, which contains the password of the key stores. */
    @Override
    public String toString() {
        return "BrokerSettings[" + recovery + ", " + admin + ", " + cluster + "]";
    }
}
