package io.ackrecovery.pulsar.logs;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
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

    /** @return whether the log exists */
    public boolean keep(S subscription, Optional<Found> log) {
        log.ifPresentOrElse(exists -> found.put(subscription, exists), () -> found.remove(subscription));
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
