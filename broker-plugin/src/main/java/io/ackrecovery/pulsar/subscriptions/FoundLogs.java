package io.ackrecovery.pulsar.subscriptions;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Caches the logs found by {@code PluginProvider#checkInitializedBefore}, since the handle opens its log next and the lookup is expensive.
 * Thread-safe.
 *
 * @param <S> a subscription
 */
public final class FoundLogs<S> {

    /** @param hasNoNamesake whether the lookup has seen that no other subscription has the log's name */
    public record Found(TopicLog log, boolean hasNoNamesake) {}

    private final Map<S, Found> found = new ConcurrentHashMap<>();

    /**
     * @param hasBegun whether the handle has begun to load. Only a retry would take the log then, when it is outdated
     * @return whether the log exists
     */
    public boolean keep(S subscription, Optional<Found> log, BooleanSupplier hasBegun) {
        log.ifPresent(exists -> found.put(subscription, exists));
        // In this order, a handle that begins to load meanwhile leaves nothing behind.
        if (log.isEmpty() || hasBegun.getAsBoolean()) {
            found.remove(subscription);
        }
        return log.isPresent();
    }

    /** Returns the log and removes it. */
    public Optional<Found> take(S subscription) {
        return Optional.ofNullable(found.remove(subscription));
    }

    /** Removes the logs of the subscriptions that match, and that have not taken them. */
    public void removeIf(Predicate<S> condition) {
        found.keySet().removeIf(condition);
    }
}
