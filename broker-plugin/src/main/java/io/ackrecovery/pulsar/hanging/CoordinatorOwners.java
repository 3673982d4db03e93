package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.compat.Provider;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.namespace.NamespaceEphemeralData;
import org.apache.pulsar.broker.namespace.NamespaceService;
import org.apache.pulsar.broker.service.BrokerService;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.policies.data.ClusterData;

/** Finds the broker that would load a coordinator. Runs on the thread of {@link Calls}. */
final class CoordinatorOwners {

    private final PulsarService broker;
    private final Calls calls;

    /** The requests in progress. The coordinators of one owner share a request, because each needs an admin client. */
    private final Map<String, CompletableFuture<Boolean>> asking = new ConcurrentHashMap<>();

    CoordinatorOwners(PulsarService broker, Calls calls) {
        this.broker = broker;
        this.calls = calls;
    }

    /** Fails if there is no owner. */
    CompletableFuture<NamespaceEphemeralData> of(TopicName assignment) {
        NamespaceService namespaces = broker.getNamespaceService();
        return calls.make(() -> namespaces.getBundleAsync(assignment).thenCompose(namespaces::getOwnerAsync))
                .thenApply(owner -> owner.orElseThrow(() -> new IllegalStateException("no broker owns it")));
    }

    /** Fails unless the owner has our provider, because Pulsar's own replay of a damaged log never ends. */
    CompletableFuture<NamespaceEphemeralData> supervising(TopicName assignment) {
        return of(assignment)
                .thenCompose(owner -> supervises(owner).thenApply(supervises -> {
                    if (!supervises) {
                        throw new IllegalStateException(
                                "its broker has Pulsar's own provider, so a client with transactions must connect first");
                    }
                    return owner;
                }));
    }

    private CompletableFuture<Boolean> supervises(NamespaceEphemeralData owner) {
        if (Objects.equals(owner.getHttpUrl(), broker.getWebServiceAddress())
                && Objects.equals(owner.getHttpUrlTls(), broker.getWebServiceAddressTls())) {
            return CompletableFuture.completedFuture(Provider.COORDINATORS.isActive(broker.getConfiguration()));
        }
        String name = "ack-recovery " + owner.getHttpUrl() + " " + owner.getHttpUrlTls();
        asking.values().removeIf(CompletableFuture::isDone);
        return asking.computeIfAbsent(name, first -> ask(name, owner));
    }

    /** Only the admin client for another Pulsar cluster takes a URL together with the broker's credentials and TLS settings. */
    private CompletableFuture<Boolean> ask(String name, NamespaceEphemeralData owner) {
        BrokerService service = broker.getBrokerService();
        ClusterData address = ClusterData.builder()
                .serviceUrl(owner.getHttpUrl())
                .serviceUrlTls(owner.getHttpUrlTls())
                .build();
        return calls.make(() -> service.getClusterPulsarAdmin(name, Optional.of(address))
                        .brokers()
                        .getRuntimeConfigurationsAsync())
                .thenApply(
                        settings -> Provider.COORDINATORS.ownClass().equals(settings.get(Provider.COORDINATORS.key())))
                .whenComplete((supervises, failure) -> {
                    PulsarAdmin admin = service.getClusterAdmins().remove(name);
                    if (admin != null) {
                        Stages.BLOCKING.execute(admin::close);
                    }
                });
    }
}
