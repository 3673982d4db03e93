package io.ackrecovery.operations.survey;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.oxia.client.api.AsyncOxiaClient;
import io.oxia.client.api.GetResult;
import io.oxia.client.api.Notification;
import io.oxia.client.api.PutResult;
import io.oxia.client.api.Version;
import io.oxia.client.api.exceptions.KeyAlreadyExistsException;
import io.oxia.client.api.exceptions.UnexpectedVersionIdException;
import io.oxia.client.api.options.defs.OptionPartitionKey;
import io.oxia.client.api.options.defs.OptionVersionId;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.MetadataStoreProvider;
import org.apache.pulsar.metadata.impl.oxia.OxiaMetadataStore;
import org.jspecify.annotations.Nullable;

/**
 * Serves the URLs {@code oxia:...} with Pulsar's adapter on a client in memory. As in Oxia, any text is a key, a request
 * goes to the shard of its partition key or else of its key, and a listing asks all shards. There are no sessions.
 */
public final class ShardedOxia implements MetadataStoreProvider {

    private static final Map<String, Namespace> NAMESPACES = new ConcurrentHashMap<>();

    @Override
    public String urlScheme() {
        return "oxia";
    }

    @Override
    public MetadataStore create(String url, MetadataStoreConfig config, boolean enableSessionWatcher) {
        return new OxiaMetadataStore(client(url), "test");
    }

    static AsyncOxiaClient client(String url) {
        Namespace namespace = NAMESPACES.computeIfAbsent(url, any -> new Namespace());
        return (AsyncOxiaClient) Proxy.newProxyInstance(
                ShardedOxia.class.getClassLoader(),
                new Class<?>[] {AsyncOxiaClient.class},
                (proxy, method, arguments) -> namespace.call(method.getName(), arguments));
    }

    /** Each partition key has a shard to itself, so that no read finds a key by chance. */
    private record Place(String shard, String key) {}

    private static final class Namespace {
        private final Map<Place, GetResult> records = new HashMap<>();
        private final List<Consumer<Notification>> listeners = new CopyOnWriteArrayList<>();
        private long lastVersion;

        @SuppressWarnings("unchecked") // The parameter of AsyncOxiaClient.notifications.
        synchronized @Nullable Object call(String method, Object[] arguments) {
            return switch (method) {
                case "get" -> completedFuture(records.get(place(arguments)));
                case "put", "delete" -> write(arguments, method.equals("put") ? (byte[]) arguments[1] : null);
                case "list" -> completedFuture(children((String) arguments[0]));
                case "notifications" -> listeners.add((Consumer<Notification>) arguments[0]);
                case "close" -> null;
                default -> throw new UnsupportedOperationException(method);
            };
        }

        private List<String> children(String prefix) {
            return records.keySet().stream()
                    .map(Place::key)
                    .filter(key -> key.startsWith(prefix) && key.indexOf('/', prefix.length()) < 0)
                    .sorted()
                    .toList();
        }

        /** @param value null to delete */
        private CompletableFuture<?> write(Object[] arguments, byte @Nullable [] value) {
            Place place = place(arguments);
            String key = place.key();
            Optional<Version> old = Optional.ofNullable(records.get(place)).map(GetResult::version);
            long current = old.map(Version::versionId).orElse(OptionVersionId.KEY_NOT_EXISTS);
            long expected = option(arguments, OptionVersionId.class)
                    .map(OptionVersionId::versionId)
                    .orElse(current);
            if (expected != current) {
                return failedFuture(
                        expected == OptionVersionId.KEY_NOT_EXISTS
                                ? new KeyAlreadyExistsException(key)
                                : new UnexpectedVersionIdException(key, expected));
            }
            if (value == null) {
                records.remove(place);
                publish(new Notification.KeyDeleted(key));
                return completedFuture(old.isPresent());
            }
            long now = System.currentTimeMillis();
            Version version = new Version(
                    ++lastVersion,
                    old.map(Version::createdTimestamp).orElse(now),
                    now,
                    old.map(before -> before.modificationsCount() + 1).orElse(0L),
                    Optional.empty(),
                    Optional.empty());
            records.put(place, new GetResult(key, value, version));
            publish(
                    old.isPresent()
                            ? new Notification.KeyModified(key, lastVersion)
                            : new Notification.KeyCreated(key, lastVersion));
            return completedFuture(new PutResult(key, version));
        }

        private void publish(Notification notification) {
            listeners.forEach(listener -> CompletableFuture.runAsync(() -> listener.accept(notification)));
        }

        private static Place place(Object[] arguments) {
            String key = (String) arguments[0];
            return new Place(
                    option(arguments, OptionPartitionKey.class)
                            .map(OptionPartitionKey::partitionKey)
                            .orElse(key),
                    key);
        }

        private static <T> Optional<T> option(Object[] arguments, Class<T> type) {
            return arguments[arguments.length - 1] instanceof Set<?> options
                    ? options.stream().filter(type::isInstance).map(type::cast).findFirst()
                    : Optional.empty();
        }
    }
}
