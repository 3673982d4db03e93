package io.ackrecovery.pulsar.subscriptions;

import com.google.common.collect.MapMaker;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;

/** The last subscription that got each pending-ack log in this broker, with or without a stored claim. Thread-safe. */
public final class LogUsers {
    private final Map<String, PersistentSubscription> users =
            new MapMaker().weakValues().makeMap();

    /** Leaves the log with a subscription of another name that is in use. Returns the log's user afterwards. */
    public SubscriptionName take(PersistentSubscription subscription, Predicate<PersistentSubscription> isInUse) {
        SubscriptionName name = SubscriptionName.of(subscription);
        return SubscriptionName.of(users.merge(
                name.log(),
                subscription,
                (user, next) -> !SubscriptionName.of(user).equals(name) && isInUse.test(user) ? user : next));
    }

    /** Empty if no subscription got the log, or if that subscription is gone. */
    public Optional<SubscriptionName> user(String log) {
        return Optional.ofNullable(users.get(log)).map(SubscriptionName::of);
    }
}
