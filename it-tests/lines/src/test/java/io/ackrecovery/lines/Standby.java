package io.ackrecovery.lines;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pulsar.broker.PulsarServerException;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.common.policies.data.ClusterData;
import org.apache.pulsar.common.policies.data.TenantInfo;

/** A second Pulsar cluster, with one stock broker, to which a primary replicates {@link #NAMESPACE}. */
final class Standby implements AutoCloseable {
    static final String NAME = "standby";
    static final String NAMESPACE = "geo/orders";
    private static final Set<String> BOTH = Set.of("it", NAME);

    private final BrokerCluster storage = new BrokerCluster();
    private final RunningBroker primary;
    private final PulsarService broker;

    static Standby inBothDirections(RunningBroker primary) throws Exception {
        return new Standby(primary, BOTH);
    }

    /** Its replicators would be clients of the primary's topics. */
    static Standby thatOnlyReceives(RunningBroker primary) throws Exception {
        return new Standby(primary, Set.of(NAME));
    }

    private Standby(RunningBroker primary, Set<String> replicatesTo) throws Exception {
        this.primary = primary;
        ServiceConfiguration plain = BrokerCluster.configuration(storage.metadataUrl(), BrokerCluster.STOCK);
        plain.setClusterName(NAME);
        plain.setTransactionCoordinatorEnabled(false);
        broker = new PulsarService(plain, Optional.empty(), status -> {});
        broker.start();

        broker.getAdminClient().clusters().createCluster("it", address(primary.broker()));
        for (PulsarService each : List.of(primary.broker(), broker)) {
            PulsarAdmin admin = each.getAdminClient();
            admin.clusters().createCluster(NAME, address(broker));
            admin.tenants()
                    .createTenant(
                            "geo", TenantInfo.builder().allowedClusters(BOTH).build());
            admin.namespaces().createNamespace(NAMESPACE, each.equals(broker) ? replicatesTo : BOTH);
        }
    }

    private static ClusterData address(PulsarService broker) {
        return ClusterData.builder()
                .serviceUrl(broker.getWebServiceAddress())
                .brokerServiceUrl(broker.getBrokerServiceUrl())
                .build();
    }

    /** Creates a topic with a subscription in both Pulsar clusters, and returns its full name. */
    String createTopic(String name) throws Exception {
        String topic = "persistent://" + NAMESPACE + "/" + name;
        subscribe(topic).close();
        primary.client().subscribe(topic).close();
        Pause.until(() -> primary.loaded(topic).getPersistentReplicator(NAME).isConnected());
        return topic;
    }

    Consumer<Integer> subscribe(String topic) throws Exception {
        return broker.getClient()
                .newConsumer(Schema.INT32)
                .topic(topic)
                .subscriptionName("sub")
                .subscribe();
    }

    @Override
    public void close() throws PulsarServerException {
        try (storage) {
            broker.close();
        }
    }
}
