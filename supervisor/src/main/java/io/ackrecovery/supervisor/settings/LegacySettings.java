package io.ackrecovery.supervisor.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The deprecated settings; CHANGELOG.md lists them. A key that the reference still has is not deprecated there. */
record LegacySettings(Config reference, UnaryOperator<String> naming, Consumer<String> warnings) {

    private static final String ROOT = "ack-recovery.";
    private static final String MAX_ATTEMPTS = "ack-recovery.cluster.max-attempts";
    private static final String FALLBACK_PERMITS = "ack-recovery.cluster.fallback-permits";

    private static final Map<String, String> RENAMED = Map.ofEntries(
            renamed("cluster.max-starts-per-second", "cluster.max-retries-per-second"),
            renamed("http.max-connections", "api.max-requests"),
            inApi("request-timeout"),
            inApi("answer-timeout"),
            inApi("response-timeout"),
            inApi("max-body-bytes"),
            inApi("max-page-size"),
            inApi("max-scan"),
            inApi("events.interval"),
            inApi("events.heartbeat"),
            inApi("events.max-streams"),
            inApi("events.max-changes"),
            inApi("events.max-backlog-bytes"));

    private static final String WEB_PORT = "with additionalServlets=ack-recovery, a broker serves the admin API on its"
            + " web port at /admin/v3/ack-recovery/, with its own authentication";
    private static final String SHARDS = "divide an audit with --shard and --merge";

    /** What replaces each removed key. */
    private static final Map<String, String> REMOVED = Map.of(
            ROOT + "http.enabled", "a node always serves HTTP; " + WEB_PORT,
            ROOT + "http.bind-address", WEB_PORT,
            ROOT + "http.port", WEB_PORT,
            ROOT + "http.token", WEB_PORT,
            ROOT + "http.max-header-bytes", "a broker uses httpMaxRequestHeaderSize",
            ROOT + "http.max-line-bytes",
                    "a node uses ack-recovery.http.max-header-bytes, a broker httpMaxRequestHeaderSize",
            ROOT + "audit.join-timeout", SHARDS,
            ROOT + "audit.max-asked", SHARDS,
            ROOT + "audit.ask-again-after", SHARDS,
            ROOT + "audit.max-tries", SHARDS);

    static Set<String> keys() {
        return Stream.concat(RENAMED.keySet().stream(), REMOVED.keySet().stream())
                .collect(Collectors.toSet());
    }

    Map<String, ConfigValue> translate(Map<String, ConfigValue> given) {
        Map<String, ConfigValue> current = new TreeMap<>(given);
        for (String key : new TreeSet<>(keys())) {
            if (!given.containsKey(key) || reference.hasPath(key)) {
                continue;
            }
            ConfigValue value = current.remove(key);
            String successor = RENAMED.get(key);
            if (successor == null) {
                warnings.accept(naming.apply(key) + " no longer has an effect; " + REMOVED.get(key));
            } else if (current.putIfAbsent(successor, value) == null) {
                warnings.accept(naming.apply(key) + " is deprecated; use " + naming.apply(successor));
            } else {
                warnings.accept(naming.apply(key) + " is ignored, because " + naming.apply(successor) + " is set");
            }
        }
        return current;
    }

    /** The default of fallback-permits was 1, so a max-attempts below today's default was valid without it. */
    Config withFormerDefaults(Config given) {
        if (!given.hasPath(MAX_ATTEMPTS) || given.hasPath(FALLBACK_PERMITS)) {
            return given;
        }
        String attempts = given.getValue(MAX_ATTEMPTS).unwrapped().toString();
        if (!attempts.matches("[1-9]") || Integer.parseInt(attempts) >= reference.getInt(FALLBACK_PERMITS)) {
            return given;
        }
        warnings.accept("%s is 1 instead of its default, which is above %s"
                .formatted(naming.apply(FALLBACK_PERMITS), naming.apply(MAX_ATTEMPTS)));
        return given.withValue(FALLBACK_PERMITS, ConfigValueFactory.fromAnyRef(1));
    }

    private static Map.Entry<String, String> inApi(String key) {
        return renamed("http." + key, "api." + key);
    }

    private static Map.Entry<String, String> renamed(String former, String current) {
        return Map.entry(ROOT + former, ROOT + current);
    }
}
