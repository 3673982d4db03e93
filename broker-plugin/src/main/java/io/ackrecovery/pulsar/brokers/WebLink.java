package io.ackrecovery.pulsar.brokers;

import io.ackrecovery.admin.brokers.BrokerLink;
import io.ackrecovery.admin.brokers.Checks;
import io.ackrecovery.admin.brokers.GatherSettings;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.topics.Namespaces;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.namespace.NamespaceEphemeralData;
import org.apache.pulsar.common.naming.TopicName;

/** Reaches the other brokers at the web addresses that they have registered. Thread-safe. */
public final class WebLink implements BrokerLink, AutoCloseable {

    private final PulsarService broker;
    private final GatherSettings settings;
    private final String apiBase;
    private final boolean hasClusterTls;
    private final BrokerDirectory directory;
    private final WebClient client;

    /** Web addresses by broker id, kept until a request fails, because a registration has a large load report. */
    private final Map<String, String> urls = new ConcurrentHashMap<>();

    /** Starts no thread and opens no connection before the first request to another broker. */
    public WebLink(PulsarService broker, GatherSettings settings, String apiBase, boolean hasClusterTls) {
        this.broker = broker;
        this.settings = settings;
        this.apiBase = apiBase;
        this.hasClusterTls = hasClusterTls;
        directory = new BrokerDirectory(broker.getLocalMetadataStore());
        client = new WebClient(() -> StockInternals.adminBuilder(broker), settings);
    }

    @Override
    public GatherSettings settings() {
        return settings;
    }

    @Override
    public String self() {
        return broker.getBrokerId();
    }

    @Override
    public Checks checks() {
        ServiceConfiguration conf = broker.getConfiguration();
        if (!conf.isAuthenticationEnabled()) {
            return Checks.NONE;
        }
        return conf.isAuthorizationEnabled() ? Checks.AUTHORIZATION : Checks.AUTHENTICATION;
    }

    @Override
    public boolean hasClusterTls() {
        return hasClusterTls;
    }

    @Override
    public CompletionStage<List<String>> running() {
        return directory.ids().thenApply(ids -> {
            urls.keySet().retainAll(Set.copyOf(ids));
            return ids;
        });
    }

    @Override
    public CompletionStage<Optional<String>> owner(String topic) {
        return CompletableFuture.completedFuture(topic)
                .thenCompose(name -> Namespaces.ownerOf(broker, TopicName.get(name)))
                .thenCompose(owner -> owner.isEmpty()
                        ? CompletableFuture.completedStage(Optional.empty())
                        : idOf(owner.get()).thenApply(Optional::of));
    }

    /** Pulsar records only the addresses of an owner, and with advertised listeners they do not contain its id. */
    private CompletionStage<String> idOf(NamespaceEphemeralData owner) {
        if (Objects.equals(owner.getHttpUrl(), broker.getWebServiceAddress())
                && Objects.equals(owner.getHttpUrlTls(), broker.getWebServiceAddressTls())) {
            return CompletableFuture.completedStage(self());
        }
        List<String> addresses = Stream.of(owner.getHttpUrl(), owner.getHttpUrlTls())
                .filter(Objects::nonNull)
                .toList();
        return running()
                .thenCompose(ids ->
                        CompletableFuture.allOf(ids.stream().map(this::url).toArray(CompletableFuture<?>[]::new)))
                .handle((all, someUnknown) -> urls.entrySet().stream()
                        .filter(known -> addresses.contains(known.getValue()))
                        .map(Map.Entry::getKey)
                        .findFirst()
                        .orElseThrow(() -> new Refusal(
                                503,
                                "the owner at " + addresses + " is not in Pulsar's list of brokers; try again later")));
    }

    private CompletableFuture<String> url(String id) {
        return directory.ids().thenCompose(ids -> {
            String known = urls.get(id);
            if (known != null && ids.contains(id)) {
                return CompletableFuture.completedFuture(known);
            }
            return directory
                    .webUrl(id, broker.getConfiguration().isBrokerClientTlsEnabled())
                    .thenApply(url -> {
                        urls.put(id, url);
                        return url;
                    });
        });
    }

    @Override
    public CompletableFuture<Response> send(String id, String method, String target, byte[] body) {
        CompletableFuture<Response> result = new CompletableFuture<>();
        url(id).thenAccept(url -> client.send(method, url + apiBase + target, body, result))
                .exceptionally(failure -> {
                    result.completeExceptionally(failure);
                    return null;
                });
        result.whenComplete((response, failure) -> {
            if (failure != null || response.status() / 100 != 2) {
                urls.remove(id);
            }
        });
        return result;
    }

    /** The configuration of the broker that owns a bundle, as JSON. That broker need not have the plug-in. */
    public CompletableFuture<Response> configurationOf(NamespaceEphemeralData owner) {
        String url = broker.getConfiguration().isBrokerClientTlsEnabled() || owner.getHttpUrl() == null
                ? owner.getHttpUrlTls()
                : owner.getHttpUrl();
        CompletableFuture<Response> result = new CompletableFuture<>();
        client.send("GET", url + "/admin/v2/brokers/configuration/runtime", new byte[0], result);
        return result.orTimeout(settings.timeout().toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        client.close();
    }
}
