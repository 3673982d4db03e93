package io.ackrecovery.supervisor.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.ackrecovery.supervisor.settings.SettingsBinder;
import io.ackrecovery.supervisor.settings.SettingsBinder.Bounds;
import io.ackrecovery.supervisor.settings.SettingsBinder.Section;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;

/**
 * The settings of a cluster node; documented in this module's {@code reference.conf}. The constructors throw {@link
 * IllegalArgumentException} naming the key of a value that is out of bounds.
 */
@Section("ack-recovery.cluster")
public record ClusterSettings(
        boolean enabled,
        String bindAddress,
        @Bounds(min = "0", max = "65535") int port,
        List<String> seedNodes,
        @Bounds(min = "1s", max = "1h") Duration formAloneAfter,
        @Bounds(min = "100ms", max = "5m") Duration answerTimeout,
        RestartBackoff restartBackoff,
        @Bounds(min = "1s", max = "1h") Duration endTimeout,
        ClusterTls tls,
        GovernorSettings governor) {

    private static final String FIXED_LIMITS = "ack-recovery.cluster.fixed-limits";
    private static final List<String> LIMITS =
            List.of("max-attempts", "max-retries-per-second", "fallback-permits", "attempt-limit");

    /** The delay before a node joins again. */
    @Section("ack-recovery.cluster.restart-backoff")
    public record RestartBackoff(
            @Bounds(min = "100ms", max = "1h") Duration min,
            @Bounds(min = "min", max = "1d") Duration max) {

        public RestartBackoff {
            SettingsBinder.check(RestartBackoff.class, min, max);
        }
    }

    public ClusterSettings {
        seedNodes = List.copyOf(seedNodes);
        SettingsBinder.check(
                ClusterSettings.class,
                enabled,
                bindAddress,
                port,
                seedNodes,
                formAloneAfter,
                answerTimeout,
                restartBackoff,
                endTimeout,
                tls,
                governor);
        if (bindAddress.isBlank()) {
            throw new IllegalArgumentException(
                    "ack-recovery.cluster.bind-address must be a host name or an IP address");
        }
        seedNodes.forEach(ClusterSettings::requireHostAndPort);
    }

    /** Whether other machines can connect without a certificate. Blocks to resolve a host name. */
    boolean isUnprotected() {
        try {
            return !tls.isOn() && !InetAddress.getByName(bindAddress).isLoopbackAddress();
        } catch (UnknownHostException cannotBind) {
            return false;
        }
    }

    private static void requireHostAndPort(String seed) {
        int colon = seed.lastIndexOf(':');
        if (colon < 1 || !seed.substring(colon + 1).matches("[1-9][0-9]{0,4}")) {
            throw new IllegalArgumentException(
                    "ack-recovery.cluster.seed-nodes must be HOST:PORT, separated by commas: " + seed);
        }
    }

    /**
     * Reads {@code ack-recovery.cluster}.
     *
     * @param config with this module's {@code reference.conf} merged in
     * @throws IllegalArgumentException naming the key that is missing, unknown, of the wrong type or out of bounds
     */
    public static ClusterSettings create(Config config) {
        boolean implied = !isGiven(config, FIXED_LIMITS)
                && LIMITS.stream().anyMatch(limit -> isGiven(config, "ack-recovery.cluster." + limit));
        return SettingsBinder.read(
                implied ? config.withValue(FIXED_LIMITS, ConfigValueFactory.fromAnyRef(true)) : config,
                ClusterSettings.class);
    }

    /** By origin, because a limit that was set to its default value is still a limit. */
    private static boolean isGiven(Config config, String key) {
        return config.hasPath(key)
                && !"reference.conf".equals(config.getValue(key).origin().resource());
    }
}
