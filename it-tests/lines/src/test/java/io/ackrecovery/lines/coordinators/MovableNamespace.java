package io.ackrecovery.lines.coordinators;

import static io.ackrecovery.it.support.DirectSubscription.await;

import io.ackrecovery.it.support.RunningBroker;
import java.util.Set;
import org.apache.pulsar.broker.namespace.NamespaceService;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.common.naming.NamespaceName;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.policies.data.ClusterData;
import org.apache.pulsar.common.policies.data.TenantInfo;

/** A namespace that can leave the Pulsar cluster, and the name of one topic in it. */
record MovableNamespace(String name) {

    static final String HERE = "it";
    static final String ELSEWHERE = "elsewhere";

    static MovableNamespace create(RunningBroker broker, String tenant) throws Exception {
        MovableNamespace namespace = new MovableNamespace(tenant + "/shop");
        PulsarAdmin admin = broker.broker().getAdminClient();
        if (!admin.clusters().getClusters().contains(ELSEWHERE)) {
            admin.clusters().createCluster(ELSEWHERE, ClusterData.builder().build());
        }
        admin.tenants()
                .createTenant(
                        tenant,
                        TenantInfo.builder()
                                .allowedClusters(Set.of(HERE, ELSEWHERE))
                                .build());
        admin.namespaces().createNamespace(namespace.name(), Set.of(HERE));
        return namespace;
    }

    String topic() {
        return "persistent://" + name + "/orders";
    }

    void place(RunningBroker broker, String pulsarCluster) throws Exception {
        broker.broker().getPulsarResources().getNamespaceResources().setPolicies(NamespaceName.get(name), policies -> {
            policies.replication_clusters = Set.of(pulsarCluster);
            return policies;
        });
    }

    /** The topic is unloaded first, because Pulsar would delete it otherwise. */
    void takeOff(RunningBroker owner) throws Exception {
        owner.unload(topic());
        place(owner, ELSEWHERE);
        NamespaceService namespaces = owner.broker().getNamespaceService();
        await(namespaces.unloadNamespaceBundle(namespaces.getBundle(TopicName.get(topic()))));
    }

    boolean isAcquired(RunningBroker broker) throws Exception {
        NamespaceService namespaces = broker.broker().getNamespaceService();
        return namespaces
                .getOwnerAsync(namespaces.getBundle(TopicName.get(topic())))
                .get()
                .isPresent();
    }
}
