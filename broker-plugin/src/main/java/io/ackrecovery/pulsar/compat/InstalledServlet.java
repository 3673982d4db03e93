package io.ackrecovery.pulsar.compat;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.pulsar.broker.PulsarService;

/**
 * Knows which brokers have the servlet, so that the others do not send an operator to a command that they cannot serve.
 * Pulsar creates servlets before providers, so the answer is final when the first log loads. Thread-safe.
 */
public final class InstalledServlet {

    private static final String MISSING = "This broker does not serve pulsar-admin ack-recovery yet: run"
            + " 'bin/ack-recovery check PULSAR_HOME' in the plug-in's unpacked archive, add the lines that it prints,"
            + " and restart this broker";

    private static final Set<PulsarService> BROKERS =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private InstalledServlet() {}

    public static void register(PulsarService broker) {
        BROKERS.add(broker);
    }

    /** What an operator does about a stopped recovery. */
    public static String afterStop(PulsarService broker) {
        return servesApi(broker)
                ? "Retry or skip it: pulsar-admin ack-recovery diagnose prints the commands"
                : MISSING + ". Then run pulsar-admin ack-recovery diagnose";
    }

    /** The end of a message that names one of our commands. Empty if this broker serves them. */
    public static String noteIfMissing(PulsarService broker) {
        return servesApi(broker) ? "" : ". " + MISSING;
    }

    /** The servlet reaches the plug-in through the provider of subscriptions. */
    private static boolean servesApi(PulsarService broker) {
        return BROKERS.contains(broker) && Provider.SUBSCRIPTIONS.isOurs(broker.getConfiguration());
    }
}
