package io.ackrecovery.pulsar.subscriptions;

import com.google.common.collect.MapMaker;
import java.util.Map;
import java.util.Optional;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;

/** The loaded subscriptions whose pending-ack log belongs to another subscription. Thread-safe. */
public final class RefusedSubscriptions {
    private static final Map<PersistentSubscription, SubscriptionName> OWNERS =
            new MapMaker().weakKeys().makeMap();

    private RefusedSubscriptions() {}

    public static void add(PersistentSubscription refused, SubscriptionName owner) {
        OWNERS.put(refused, owner);
    }

    /** The subscription that has the log. Empty unless this one was refused. */
    public static Optional<SubscriptionName> ownerOfLog(PersistentSubscription subscription) {
        return Optional.ofNullable(OWNERS.get(subscription));
    }
}
