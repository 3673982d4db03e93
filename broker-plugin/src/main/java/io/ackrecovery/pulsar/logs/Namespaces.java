package io.ackrecovery.pulsar.logs;

import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.broker.PulsarService;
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

    /** Pulsar 4.0 also has names of three parts. Unless the second is "global", it names the Pulsar cluster. */
    static boolean isPlacedByPolicies(String namespace) {
        String[] parts = namespace.split("/", -1);
        return parts.length == 2 || parts[1].equalsIgnoreCase("global");
    }
}
