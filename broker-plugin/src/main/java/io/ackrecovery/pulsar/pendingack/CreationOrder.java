package io.ackrecovery.pulsar.pendingack;

import java.util.Map;
import java.util.WeakHashMap;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;

/**
 * The order in which subscription objects were created. Pulsar's state does not show which of two has replaced the
 * other: a topic still lists the old one while the new one starts to load, and a handle forgets that it was closed if
 * its load fails afterwards. Thread-safe.
 */
public final class CreationOrder {
    private static final Map<PersistentSubscription, Long> NUMBERS = new WeakHashMap<>();
    private static long last;

    private CreationOrder() {}

    /** Call this while the subscription is being constructed. Later calls have no effect. */
    public static synchronized void add(PersistentSubscription subscription) {
        NUMBERS.putIfAbsent(subscription, ++last);
    }

    /** A subscription that was never added counts as the oldest. */
    public static synchronized boolean isNewer(PersistentSubscription one, PersistentSubscription other) {
        return NUMBERS.getOrDefault(one, 0L) > NUMBERS.getOrDefault(other, 0L);
    }
}
