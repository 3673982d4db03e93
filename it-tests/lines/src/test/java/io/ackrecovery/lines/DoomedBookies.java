package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.FullDisks;
import io.ackrecovery.it.support.MetadataLayout;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.RepairResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.log.bookkeeper.BookieDisk;
import io.ackrecovery.log.bookkeeper.LedgerDamage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.metadata.api.MetadataStore;

/**
 * A broker and five bookies, of which two can lose their disks. Those two are read-only until a test places a ledger on
 * them, so everything else survives. Ledgers have two copies and the default size. Blocking.
 */
final class DoomedBookies implements AutoCloseable {

    static final List<Integer> DOOMED = List.of(0, 1);
    static final List<Integer> SAFE = List.of(2, 3, 4);
    static final List<Integer> STRIPED = List.of(0, 1, 2);
    private static final List<Integer> ALL = List.of(0, 1, 2, 3, 4);

    private final BrokerCluster cluster;
    private RunningBroker broker;
    private final Set<Integer> stopped = new TreeSet<>();
    private final List<String> ids;

    /** Changes the settings of one start of the broker. */
    interface Settings {
        void change(ServiceConfiguration conf);
    }

    DoomedBookies() throws Exception {
        this(conf -> {});
    }

    DoomedBookies(Settings settings) throws Exception {
        this(MetadataLayout.selected(), settings);
    }

    DoomedBookies(MetadataLayout layout, Settings settings) throws Exception {
        cluster = BrokerCluster.with(layout, ALL.size(), null);
        ids = cluster.bookieIds();
        setWritable(SAFE);
        start(settings);
        // Loads the coordinator on the safe bookies.
        broker.client();
    }

    void restart(Settings settings) throws Exception {
        broker.close();
        start(settings);
    }

    private void start(Settings settings) throws Exception {
        broker = cluster.runWithoutClient(BrokerCluster.OURS, conf -> {
            BrokerCluster.useDefaults(conf);
            BrokerCluster.serveApi(conf);
            BrokerCluster.keepMessages(conf);
            SnapshotNamespace.configure(conf);
            BrokerCluster.setCopies(conf, 2);
            conf.setManagedLedgerCacheSizeMB(0);
            conf.setBookkeeperClientHealthCheckEnabled(false);
            conf.setDispatcherReadFailureBackoffInitialTimeInMs(100);
            conf.getProperties().setProperty("ackRecoveryStoreSuspectAfter", "2");
            conf.getProperties().setProperty("ackRecoverySupervisorBackoffMax", "200ms");
            settings.change(conf);
        });
    }

    RunningBroker broker() {
        return broker;
    }

    RunningBroker runNeighbour() throws Exception {
        return cluster.runNeighbour();
    }

    PulsarAdmin admin() throws Exception {
        return broker.broker().getAdminClient();
    }

    OperatorShell shell(Path folder) throws IOException {
        return new OperatorShell(folder, broker.broker().getWebServiceAddress());
    }

    boolean survives(LedgerMetadata ledger, long entry) {
        return LedgerDamage.copiesOf(ledger, entry).map(ids::indexOf).anyMatch(SAFE::contains);
    }

    BookKeeper bookKeeper() {
        return broker.broker().getBookKeeperClient();
    }

    String ids(List<Integer> bookies) {
        return bookies.stream().map(ids::get).collect(Collectors.joining(","));
    }

    RepairResource repairOf(String namespace) {
        return new RepairResource(broker, ids(DOOMED), namespace);
    }

    /** A topic with a subscription, a schema and a snapshot, in a namespace of its own. */
    String newTopic(String namespace) throws Exception {
        broker.broker().getAdminClient().namespaces().createNamespace(namespace);
        String topic = "persistent://" + namespace + "/orders";
        broker.client().subscribe(topic).close();
        abort(topic);
        return topic;
    }

    /** Writes two entries: a message that no consumer may get, and the marker. */
    void abort(String topic) throws Exception {
        Transaction transaction = broker.client().begin();
        broker.client().produce(topic, transaction, SnapshotNamespace.ABORTED, 1);
        TransactionClient.abort(transaction);
    }

    /** Writes two entries. */
    void commit(String topic, int value) throws Exception {
        Transaction transaction = broker.client().begin();
        broker.client().produce(topic, transaction, value, 1);
        TransactionClient.commit(transaction);
    }

    /** Lets the topic begin a ledger on these bookies, and returns it. */
    long newLedgerOn(List<Integer> bookies, String topic) throws Exception {
        return placeOn(bookies, () -> {
            reload(topic).getTransactionBuffer().checkIfTBRecoverCompletely().get();
            return Collections.max(broker.ledgersOf(topic));
        });
    }

    PersistentTopic reload(String topic) throws Exception {
        broker.unload(topic);
        return SnapshotNamespace.load(broker, topic);
    }

    /** Whatever these steps write goes to those bookies. Afterwards all bookies are writable. */
    <T> T placeOn(List<Integer> bookies, Callable<T> steps) throws Exception {
        setWritable(bookies);
        awaitWritable(bookies.size());
        T result = steps.call();
        setWritable(ALL);
        awaitWritable(ALL.size());
        return result;
    }

    private void setWritable(List<Integer> bookies) throws Exception {
        for (int bookie : ALL) {
            new FullDisks(cluster).setWritable(bookie, bookies.contains(bookie));
        }
    }

    private void awaitWritable(int count) {
        FullDisks.awaitWritable(bookKeeper(), count);
    }

    void stop(List<Integer> bookies) throws Exception {
        for (int bookie : bookies) {
            cluster.stopBookie(bookie);
            stopped.add(bookie);
        }
        awaitWritable(ALL.size() - stopped.size());
    }

    /** As if the broker had died with this topic: no client may be connected. */
    void crash(String topic, long lastLedger) throws Exception {
        broker.unload(topic);
        LedgerDamage.reopen(bookKeeper(), lastLedger);
    }

    /** As if these bookies had come back empty under their ids, as far as this ledger is concerned. */
    void empty(List<Integer> bookies, long ledger) throws Exception {
        for (int bookie : bookies) {
            diskOf(bookie).forget(ledger);
        }
        withoutCookies(bookies, () -> null);
    }

    BookieDisk diskOf(int bookie) throws ReflectiveOperationException {
        return new BookieDisk(cluster.bookies().get(bookie));
    }

    /** The cookies are created again afterwards. */
    void withoutCookies(List<Integer> bookies, Callable<?> steps) throws Exception {
        MetadataStore store = cluster.bookKeeperStore();
        Map<String, byte[]> cookies = new HashMap<>();
        for (int bookie : bookies) {
            String path = "/ledgers/cookies/" + ids.get(bookie);
            cookies.put(path, store.get(path).get().orElseThrow().getValue());
            store.delete(path, Optional.empty()).get();
        }
        try {
            steps.call();
        } finally {
            cookies.forEach(
                    (path, cookie) -> store.put(path, cookie, Optional.empty()).join());
        }
    }

    /** All bookies run with their data, and the doomed ones are read-only again. */
    void restore() throws Exception {
        for (int bookie : stopped) {
            cluster.startBookie(bookie);
        }
        stopped.clear();
        setWritable(ALL);
        awaitWritable(ALL.size());
        setWritable(SAFE);
        awaitWritable(SAFE.size());
    }

    /** What a new consumer of this subscription gets, without the messages that earlier calls have sent. */
    List<Integer> delivered(String topic, String subscription) throws Exception {
        int last = -(int) SnapshotNamespace.load(broker, topic).getNumberOfEntries() - 1;
        broker.client().produce(topic, last, 1);
        List<Integer> values = new ArrayList<>();
        try (Consumer<Integer> consumer = broker.client().subscribe(topic, subscription)) {
            while (!values.contains(last)) {
                Message<Integer> next = TransactionClient.receive(consumer, 1).get(0);
                assertThat(next).as("the message after %s", values).isNotNull();
                values.add(next.getValue());
            }
        }
        return values.stream().filter(value -> value >= 0).toList();
    }

    @Override
    public void close() throws IOException {
        broker.close();
        cluster.close();
    }
}
