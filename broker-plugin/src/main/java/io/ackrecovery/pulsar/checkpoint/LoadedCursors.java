package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.store.record.AckedPosition;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;

/**
 * The highest acknowledgement that the cursor of each subscription object had at first. A seek can come as soon as the
 * topic is loaded, which is before the log is open. Thread-safe.
 */
public final class LoadedCursors {
    private static final Map<PersistentSubscription, Optional<AckedPosition>> HIGHEST =
            Collections.synchronizedMap(new WeakHashMap<>());

    private LoadedCursors() {}

    /** Call this while the subscription is being constructed. Later calls have no effect. */
    public static void add(PersistentSubscription subscription) {
        HIGHEST.putIfAbsent(subscription, new SubscriptionCursor(subscription.getCursor()).highestWithParts());
    }

    /** Empty if the subscription was never added. */
    public static Optional<AckedPosition> highestOf(PersistentSubscription subscription) {
        return HIGHEST.getOrDefault(subscription, Optional.empty());
    }
}
