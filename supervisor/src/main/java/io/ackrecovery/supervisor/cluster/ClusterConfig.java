package io.ackrecovery.supervisor.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Builds the configuration of a cluster's actor system from {@code ack-recovery-cluster.conf} and {@link ClusterSettings}. */
final class ClusterConfig {
    static final String SYSTEM = "ack-recovery";

    private static final Duration NEVER = Duration.ofDays(365);

    private ClusterConfig() {}

    /**
     * Builds the configuration.
     *
     * @param restart whether this process has run a cluster system before. Its former cluster may still exist, so the first seed node must
     *     not form a new one after a timeout
     * @param base the configuration of the embedding program, with the {@code reference.conf} of all modules
     */
    static Config of(ClusterSettings settings, boolean restart, Config base) {
        Map<String, Object> values = new HashMap<>();
        values.put("pekko.remote.artery.canonical.hostname", uriHost(settings.bindAddress()));
        values.put("pekko.remote.artery.canonical.port", settings.port());
        values.put(
                "pekko.cluster.seed-nodes",
                settings.seedNodes().stream().map(ClusterConfig::address).toList());
        if (isFirstSeed(settings)) {
            // After this timeout the first seed node forms a new cluster. The others ask again.
            values.put("pekko.cluster.seed-node-timeout", restart ? NEVER : settings.formAloneAfter());
        }
        if (settings.tls().isOn()) {
            values.put("pekko.remote.artery.transport", "tls-tcp");
            String ssl = "pekko.remote.artery.ssl.config-ssl-engine.";
            values.put(ssl + "key-store", settings.tls().keyStore());
            values.put(ssl + "trust-store", settings.tls().trustStore());
            for (String password : new String[] {"key-store-password", "key-password", "trust-store-password"}) {
                values.put(ssl + password, settings.tls().password());
            }
        }
        return ConfigFactory.parseMap(values)
                .withFallback(
                        ConfigFactory.parseResources(ClusterConfig.class.getClassLoader(), "ack-recovery-cluster.conf"))
                .withFallback(base)
                .resolve();
    }

    private static boolean isFirstSeed(ClusterSettings settings) {
        String self = settings.bindAddress() + ":" + settings.port();
        return !settings.seedNodes().isEmpty()
                && address(settings.seedNodes().get(0)).equals(address(self));
    }

    static String address(String hostAndPort) {
        int port = Math.max(0, hostAndPort.lastIndexOf(':'));
        return "pekko://" + SYSTEM + "@" + uriHost(hostAndPort.substring(0, port)) + hostAndPort.substring(port);
    }

    /** Pekko needs an IPv6 address in brackets, while Kubernetes gives a pod its address without them. */
    private static String uriHost(String host) {
        return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
    }
}
