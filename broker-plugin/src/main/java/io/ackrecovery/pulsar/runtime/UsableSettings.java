package io.ackrecovery.pulsar.runtime;

import io.ackrecovery.supervisor.settings.SettingsBinder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pulsar.broker.ServiceConfiguration;

/**
 * The settings of a broker that is already running, and so cannot refuse to start. It must not work as a stock broker
 * either, which ignores stored skips and losses. Each invalid setting is left out, and the others apply.
 *
 * @param errors one for each setting that was left out, with its name
 */
record UsableSettings(BrokerSettings settings, List<String> errors) {

    private static final String REPLAY_ONLY = "ack-recovery.broker.replay-only";

    /** The operator may have meant to turn off what their defaults turn on. */
    private static final Set<String> SWITCHES = Set.of(
            REPLAY_ONLY,
            "ack-recovery.broker.disabled-guards",
            "ack-recovery.checkpoint.enabled",
            "ack-recovery.checkpoint.for-size",
            "ack-recovery.checkpoint.after-seek");

    static UsableSettings read(ServiceConfiguration conf, Consumer<String> warnings) {
        Properties given = (Properties) conf.getProperties().clone();
        BrokerProperties names = new BrokerProperties(BrokerProperties.defaults(), warning -> {});
        List<String> errors = new ArrayList<>();
        names.unknown(given).forEach((name, error) -> {
            given.remove(name);
            errors.add(error + ". It is ignored");
        });
        boolean replayOnly = false;
        for (Optional<String> error = error(conf, given); error.isPresent(); error = error(conf, given)) {
            Map<String, String> keys = names.keysByName(given);
            String name = culprit(conf, given, keys, error.get());
            boolean isSwitch = SWITCHES.contains(keys.get(name));
            replayOnly |= isSwitch;
            given.remove(name);
            errors.add(error.get() + ". " + name + " is ignored" + (isSwitch ? ", and only the replay is on" : ""));
        }
        if (replayOnly) {
            set(given, REPLAY_ONLY, true);
        }
        if (!errors.isEmpty()) {
            // What was left out may have protected the cluster's port.
            set(given, "ack-recovery.cluster.enabled", false);
        }
        return new UsableSettings(BrokerSettings.read(conf, given, warnings), List.copyOf(errors));
    }

    /**
     * The setting without which this error ends. If two conflict, it is the first that the error names.
     *
     * @throws IllegalArgumentException if there is no setting left to blame
     */
    private static String culprit(ServiceConfiguration conf, Properties given, Map<String, String> keys, String error) {
        List<String> suspects = keys.keySet().stream()
                .sorted(Comparator.comparing(
                        name -> error.indexOf(SettingsBinder.camelCase(keys.getOrDefault(name, name))),
                        Integer::compareUnsigned))
                .toList();
        return suspects.stream()
                .filter(name -> {
                    Properties others = (Properties) given.clone();
                    others.remove(name);
                    return !error(conf, others).equals(Optional.of(error));
                })
                .findFirst()
                .or(() -> suspects.stream().findFirst())
                .orElseThrow(() -> new IllegalArgumentException(error));
    }

    private static Optional<String> error(ServiceConfiguration conf, Properties given) {
        try {
            BrokerSettings.read(conf, given, warning -> {});
            return Optional.empty();
        } catch (IllegalArgumentException invalid) {
            return Optional.of(String.valueOf(invalid.getMessage()));
        }
    }

    /** The documented spelling wins over any other. */
    private static void set(Properties given, String key, boolean value) {
        given.setProperty(SettingsBinder.camelCase(key), Boolean.toString(value));
    }
}
