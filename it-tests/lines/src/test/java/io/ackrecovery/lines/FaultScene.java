package io.ackrecovery.lines;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.FullDisks;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.RunningBroker.Steps;
import io.ackrecovery.it.support.TransactionClient;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.common.naming.NamespaceName;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.policies.data.PersistencePolicies;
import org.apache.zookeeper.server.ZooKeeperServer;

/**
 * One broker on two bookies, and the means of its operator. Cases use it one after the other, with a {@link #reset} after each.
 * Blocking.
 */
final class FaultScene implements AutoCloseable {

    static final String SYSTEM = NamespaceName.SYSTEM_NAMESPACE.toString();
    static final int SOUND_BOOKIE = 0;
    static final int FULL_BOOKIE = 1;

    private static final int SPARE_BOOKIE = 2;

    private final BrokerCluster cluster = BrokerCluster.withoutGarbageCollection(3);
    private final FullDisks disks = new FullDisks(cluster);
    private final List<String> bookies = cluster.bookieIds();
    private final RunningBroker broker;
    private final TransactionClient client;
    private final LogRequests requests;
    private final List<String> topics = new ArrayList<>();
    private final Deque<Steps> undo = new ArrayDeque<>();
    private int namespaces;

    FaultScene(String provider, Consumer<ServiceConfiguration> change) throws Exception {
        cluster.stopBookie(SPARE_BOOKIE);
        broker = cluster.runWithoutClient(provider, conf -> {
            BrokerCluster.useDefaults(conf);
            if (provider.equals(BrokerCluster.OURS)) {
                BrokerCluster.serveApi(conf);
            }
            change.accept(conf);
        });
        requests = new LogRequests(broker.broker());
        client = new TransactionClient(broker.broker(), Pause.TIMEOUT);
    }

    RunningBroker broker() {
        return broker;
    }

    PulsarAdmin admin() throws Exception {
        return broker.broker().getAdminClient();
    }

    /** Its operations wait for a minute. */
    TransactionClient client() {
        return client;
    }

    LogRequests requests() {
        return requests;
    }

    int metadataConnections() {
        return cluster.zooKeeper().getNumAliveConnections();
    }

    ZooKeeperServer zooKeeper() {
        return cluster.zooKeeper();
    }

    String bookieId(int bookie) {
        return bookies.get(bookie);
    }

    /** Names a topic in a new namespace. */
    String newTopic() throws Exception {
        String namespace = "public/fault-" + ++namespaces;
        admin().namespaces().createNamespace(namespace, Set.of("it"));
        topics.add("persistent://" + namespace + "/topic");
        return topics.get(topics.size() - 1);
    }

    /** Those of this case's topics, and that of the coordinators. */
    List<String> namespaces() {
        List<String> all = new ArrayList<>(List.of(SYSTEM));
        topics.forEach(topic -> all.add(TopicName.get(topic).getNamespace()));
        return all;
    }

    static PersistencePolicies copies(int copies) {
        return new PersistencePolicies(copies, copies, copies, 1);
    }

    /** Sets the policy of all {@link #namespaces}. */
    void setPersistence(PersistencePolicies policy) throws Exception {
        for (String namespace : namespaces()) {
            admin().namespaces().setPersistence(namespace, policy);
        }
        afterwards(() -> admin().namespaces().removePersistence(SYSTEM));
    }

    /** The topic must be loaded. */
    void setCopies(String topic, int copies) throws Exception {
        admin().topicPolicies().setPersistence(topic, copies(copies));
        Pause.until(() -> admin().topicPolicies().getPersistence(topic) != null
                && broker.loaded(topic).getManagedLedger().getConfig().getEnsembleSize() == copies);
    }

    /** Turns on a dynamic setting of the broker. */
    void turnOn(String setting, Predicate<ServiceConfiguration> isOn) throws Exception {
        set(setting, isOn, true);
        afterwards(() -> set(setting, isOn, false));
    }

    private void set(String setting, Predicate<ServiceConfiguration> isOn, boolean on) throws Exception {
        admin().brokers().updateDynamicConfiguration(setting, String.valueOf(on));
        Pause.until(() -> isOn.test(broker.broker().getConfiguration()) == on);
    }

    void fillDisk() throws Exception {
        disks.fill(FULL_BOOKIE);
        awaitWritable(1);
        afterwards(this::freeDisk);
    }

    void freeDisk() throws Exception {
        disks.free(FULL_BOOKIE);
        awaitWritable(2);
    }

    /** Starts a bookie without data while the disk is full. Only one case can do that. */
    void addBookie() throws Exception {
        cluster.startBookie(SPARE_BOOKIE);
        awaitWritable(2);
        afterwards(() -> {
            disks.fill(SPARE_BOOKIE);
            awaitWritable(1);
        });
    }

    private void awaitWritable(int count) {
        FullDisks.awaitWritable(broker.broker().getBookKeeperClient(), count);
    }

    /** Leaves its bundle loaded. The policies of its namespace could not load again during a fault. */
    void unloadCoordinator() throws Exception {
        Coordinators.of(broker.broker()).unload(0);
    }

    /** Unloads all {@link #namespaces}, which return to the broker at once. */
    void unloadBundles() throws Exception {
        unloadBundleOf(SystemTopicNames.TRANSACTION_COORDINATOR_ASSIGN.getPartition(0));
        for (String topic : topics) {
            unloadBundleOf(TopicName.get(topic));
        }
    }

    private void unloadBundleOf(TopicName topic) throws Exception {
        admin().namespaces().unload(topic.getNamespace());
        admin().lookups().lookupTopic(topic.toString());
    }

    /** {@link #reset} takes these steps, the latest first. */
    void afterwards(Steps steps) {
        undo.push(steps);
    }

    /** Ends the faults and remedies of a case, also for the open log of the coordinator. */
    void reset() throws Exception {
        while (!undo.isEmpty()) {
            undo.pop().run();
        }
        topics.clear();
        unloadCoordinator();
        Coordinators.of(broker.broker()).loadEventually(0);
    }

    @Override
    public void close() {
        try (cluster;
                broker) {
            client.close();
        } catch (Exception failed) {
            throw new IllegalStateException("the broker did not stop", failed);
        }
    }
}
