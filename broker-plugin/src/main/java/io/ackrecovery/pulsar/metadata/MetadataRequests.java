package io.ackrecovery.pulsar.metadata;

import com.google.common.base.Throwables;
import com.google.common.base.Ticker;
import com.google.common.cache.CacheBuilder;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.metadata.api.MetadataStoreException.BadVersionException;
import org.apache.pulsar.metadata.api.MetadataStoreException.NotFoundException;
import org.apache.zookeeper.KeeperException.NoAuthException;
import org.jspecify.annotations.Nullable;

/** The requests of one broker for the plug-in's own data that have no answer yet, or have failed. Thread-safe. */
public final class MetadataRequests {

    /** A sound store answers within milliseconds. */
    static final Duration SLOW = Duration.ofSeconds(3);

    /** Longer than the default pause of any retry. What is not repeated within it no longer concerns this broker. */
    static final Duration REMEMBERED = Duration.ofMinutes(2);

    private static final int MAX_FAILING = 1_000;

    private static final Map<PulsarService, MetadataRequests> BROKERS =
            Collections.synchronizedMap(new WeakHashMap<>());

    public enum Kind {
        READ,
        WRITE,
        DELETION
    }

    public record Request(Kind kind, String path) {}

    /**
     * @param cause of the latest failure; null if the request has no answer
     * @param isRefused whether the broker lacks a right
     */
    public record Stalled(
            Request request, long millis, @Nullable String cause, boolean isRefused) {}

    private record Running(Request request, long began) {}

    private record Failing(long began, boolean isRepeated, String cause, boolean isRefused) {}

    private final Ticker ticker;

    /** Has no more entries than the store has requests. */
    private final Map<Object, Running> running = new ConcurrentHashMap<>();

    private final Map<Request, Failing> failing;

    MetadataRequests(Ticker ticker) {
        this.ticker = ticker;
        failing = CacheBuilder.newBuilder()
                .ticker(ticker)
                .expireAfterWrite(REMEMBERED)
                .maximumSize(MAX_FAILING)
                .<Request, Failing>build()
                .asMap();
    }

    public static MetadataRequests of(PulsarService broker) {
        return BROKERS.computeIfAbsent(broker, any -> new MetadataRequests(Ticker.systemTicker()));
    }

    /** The result fails with the same exception as {@code answer}, without a wrapper. */
    public <T> CompletableFuture<T> watch(Request request, CompletableFuture<T> answer) {
        Object call = new Object();
        long began = ticker.read();
        running.put(call, new Running(request, began));
        CompletableFuture<T> watched = new CompletableFuture<>();
        CompletableFuture<?> unused = answer.whenComplete((value, failure) -> {
            running.remove(call);
            if (failure == null) {
                failing.remove(request);
                watched.complete(value);
            } else {
                onFailed(request, began, Causes.unwrap(failure));
                watched.completeExceptionally(failure);
            }
        });
        return watched;
    }

    private void onFailed(Request request, long began, Throwable cause) {
        if (cause instanceof BadVersionException || cause instanceof NotFoundException) {
            // The regular answer to a conditional write or a deletion.
            failing.remove(request);
            return;
        }
        boolean isRefused = Throwables.getCausalChain(cause).stream().anyMatch(NoAuthException.class::isInstance);
        failing.merge(
                request,
                new Failing(began, false, Causes.text(cause), isRefused),
                (first, latest) -> new Failing(first.began(), true, latest.cause(), isRefused));
    }

    /** Those that are slow, are refused, or have failed twice in a row. The oldest first. */
    public List<Stalled> stalled() {
        long now = ticker.read();
        Map<Request, Stalled> found = new HashMap<>();
        running.values().stream()
                .filter(each -> now - each.began() >= SLOW.toNanos())
                .forEach(each -> found.merge(
                        each.request(),
                        new Stalled(each.request(), millis(now - each.began()), null, false),
                        (one, other) -> one.millis() >= other.millis() ? one : other));
        failing.forEach((request, each) -> {
            if (each.isRepeated() || each.isRefused()) {
                found.put(request, new Stalled(request, millis(now - each.began()), each.cause(), each.isRefused()));
            }
        });
        return found.values().stream()
                .sorted(Comparator.comparingLong(Stalled::millis)
                        .reversed()
                        .thenComparing(each -> each.request().path()))
                .toList();
    }

    private static long millis(long nanos) {
        return Duration.ofNanos(nanos).toMillis();
    }
}
