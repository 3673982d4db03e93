package io.ackrecovery.pulsar.guard;

import io.ackrecovery.pulsar.compat.Feature;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.apache.pulsar.PulsarVersion;
import org.apache.pulsar.broker.PulsarService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The guards of each broker that are on, but cannot act: see {@link HandleCallbacks}. Thread-safe. */
public final class BypassedGuards {

    private static final Logger LOG = LoggerFactory.getLogger(BypassedGuards.class);
    private static final Map<PulsarService, List<String>> BROKERS = Collections.synchronizedMap(new WeakHashMap<>());

    private BypassedGuards() {}

    /** A pending-ack handle has bypassed its guards. Warns once for each broker. */
    public static void report(PulsarService broker, GuardSettings settings) {
        List<String> names = settings.active().stream()
                .filter(guard -> guard.recovery() == Feature.PENDING_ACK_RECOVERY)
                .map(Guard::toString)
                .toList();
        if (BROKERS.putIfAbsent(broker, names) == null) {
            LOG.warn(
                    "Pulsar bypasses guards and checkpoints, so subscriptions have the defects of a stock broker."
                            + " Upgrade Ack Recovery, or use a tested release of Pulsar: pulsar={} guards={}",
                    PulsarVersion.getVersion(),
                    String.join(",", names));
        }
    }

    public static List<String> of(PulsarService broker) {
        return BROKERS.getOrDefault(broker, List.of());
    }
}
