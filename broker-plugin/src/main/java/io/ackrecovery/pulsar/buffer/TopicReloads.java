package io.ackrecovery.pulsar.buffer;

import com.google.common.base.Ticker;
import com.google.common.cache.CacheBuilder;
import io.ackrecovery.supervisor.policy.Backoff;
import java.time.Duration;
import java.util.Map;
import java.util.function.DoubleSupplier;

/**
 * Paces the reloads of a broker's topics. Pulsar closes a topic whose transaction buffer fails, and its clients load it
 * again at once. This needs neither settings nor actors, because their absence is one cause of failure. Thread-safe.
 */
final class TopicReloads {

    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(30));
    private static final int MAX_TOPICS = 100_000;

    private final Map<String, Integer> failures;
    private final DoubleSupplier random;

    TopicReloads(Ticker ticker, DoubleSupplier random) {
        this.random = random;
        failures = CacheBuilder.newBuilder()
                .ticker(ticker)
                .maximumSize(MAX_TOPICS)
                .expireAfterWrite(BACKOFF.max().multipliedBy(2))
                .<String, Integer>build()
                .asMap();
    }

    /** Returns how long the topic must stay open. The first failure has no delay, as in a stock broker. */
    synchronized Duration onFailed(String topic) {
        int earlier = failures.merge(topic, 1, Integer::sum) - 1;
        return earlier == 0 ? Duration.ZERO : BACKOFF.delay(earlier, random.getAsDouble());
    }

    void onRecovered(String topic) {
        failures.remove(topic);
    }
}
