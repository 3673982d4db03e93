package io.ackrecovery.pulsar.topics;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.loadbalance.extensions.ExtensibleLoadManagerImpl;
import org.apache.pulsar.broker.namespace.NamespaceEphemeralData;
import org.apache.pulsar.broker.namespace.ServiceUnitUtils;
import org.apache.pulsar.common.naming.NamespaceBundle;
import org.apache.pulsar.common.naming.NamespaceName;
import org.apache.pulsar.common.naming.TopicName;

/**
 * A namespace has left if its policies exclude this Pulsar cluster. Its topics that were not loaded still exist, and it
 * can return. Pulsar refuses lookups meanwhile, but its admin API for transactions still makes a broker acquire the
 * bundle. The next end of a transaction then goes there without a lookup, and Pulsar deletes the topic when it loads.
 * Only the wait for the topic's policies, if those are enabled and not cached, keeps it from loading.
 */
public final class Namespaces {

    /** Follows the name of a topic. */
    public static final String HAS_LEFT = "is in a namespace that has left this Pulsar cluster";

    private Namespaces() {}

    /** Whether the namespace of the topic has left. Fails if its policies cannot be read. */
    public static CompletableFuture<Boolean> hasLeft(PulsarService broker, String topic) {
        NamespaceName namespace = TopicName.get(topic).getNamespaceObject();
        if (!isPlacedByPolicies(namespace.toString())) {
            return CompletableFuture.completedFuture(false);
        }
        return broker.getPulsarResources()
                .getNamespaceResources()
                .getPoliciesAsync(namespace)
                .thenApply(policies -> policies.isPresent()
                        && !broker.getBrokerService().isCurrentClusterAllowed(namespace, policies.get()));
    }

    /** The owner of the topic's bundle. Unlike a lookup or a request to the admin API, this makes no broker acquire it. */
    public static CompletableFuture<Optional<NamespaceEphemeralData>> ownerOf(PulsarService broker, TopicName topic) {
        // A namespace without local policies was never looked up, and asking for its bundles would create them.
        return broker.getPulsarResources()
                .getLocalPolicies()
                .getLocalPoliciesAsync(topic.getNamespaceObject())
                .thenCompose(policies -> policies.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : broker.getNamespaceService()
                                .getBundleAsync(topic)
                                .thenCompose(bundle -> ownerOf(broker, bundle)));
    }

    /** Bypasses Pulsar's ownership cache, which acquires a bundle that it lacks if the lock names this broker. */
    private static CompletableFuture<Optional<NamespaceEphemeralData>> ownerOf(
            PulsarService broker, NamespaceBundle bundle) {
        return ExtensibleLoadManagerImpl.isLoadManagerExtensionEnabled(broker)
                ? broker.getNamespaceService().getOwnerAsync(bundle)
                : broker.getCoordinationService()
                        .getLockManager(NamespaceEphemeralData.class)
                        .readLock(ServiceUnitUtils.path(bundle));
    }

    /** Whether there is another Pulsar cluster, without which no namespace can leave. */
    public static CompletableFuture<Boolean> canLeave(PulsarService broker) {
        String own = broker.getConfiguration().getClusterName();
        return broker.getPulsarResources()
                .getClusterResources()
                .listAsync()
                .thenApply(names -> names.stream().anyMatch(name -> !name.equals(own)));
    }

    /** Pulsar 4.0 also has names of three parts. Unless the second is "global", it names the Pulsar cluster. */
    static boolean isPlacedByPolicies(String namespace) {
        String[] parts = namespace.split("/", -1);
        return parts.length == 2 || parts[1].equalsIgnoreCase("global");
    }
}
