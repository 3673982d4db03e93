package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.bookkeeper.bookie.GarbageCollectorThread;
import org.apache.bookkeeper.bookie.storage.ldb.DbLedgerStorage;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.proto.BookieServer;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.AbortedTxnProcessor;
import org.apache.pulsar.broker.transaction.buffer.TransactionBuffer;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.apache.pulsar.client.admin.LongRunningProcessStatus;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.NamespaceName;
import org.apache.pulsar.common.policies.data.TopicType;

/** A namespace whose topics have aborted transactions and snapshots. Blocking. */
record SnapshotNamespace(RunningBroker broker, String name) {

    /** The committed messages of each topic. */
    static final List<Integer> COMMITTED = IntStream.range(0, 50).boxed().toList();

    static final int ABORTED = 1_000;

    private static final String COMPACTED_LEDGER = "CompactedTopicLedger";

    /** What happens to the snapshots. */
    enum Fate {
        KEPT,
        COMPACTED,
        LOST_LEDGER,
        LOST_COMPACTED_LEDGER,
        LOST_LAST_LEDGER,
        LOST_SEGMENT
    }

    record Loss(String topic, long ledger) {

        /** Those that an audit names. */
        static List<Loss> of(AuditDocument audit) {
            List<Loss> named = new ArrayList<>();
            audit.root()
                    .path("damagedSnapshots")
                    .forEach(damage -> named.add(new Loss(
                            damage.get("topic").asText(), damage.get("ledger").asLong())));
            return named;
        }
    }

    /** Snapshots and compactions happen only on request, and Pulsar's reader gives up sooner. */
    static void configure(ServiceConfiguration conf) {
        conf.setTransactionBufferSnapshotMinTimeInMillis(
                (int) Duration.ofHours(1).toMillis());
        conf.setBrokerServiceCompactionMonitorIntervalInSeconds(0);
        conf.setManagedLedgerDefaultMarkDeleteRateLimit(0);
        conf.setDefaultNumPartitions(2);
        conf.getProperties().setProperty("brokerClient_operationTimeoutMs", "8000");
    }

    /** A lost last ledger can be found only until the bookies collect its entries, which they do every minute. */
    static void stopGarbageCollection(BrokerCluster cluster) throws ReflectiveOperationException {
        for (BookieServer bookie : cluster.bookies()) {
            DbLedgerStorage storage = (DbLedgerStorage) bookie.getBookie().getLedgerStorage();
            for (Object directory : (List<?>) Interception.field(DbLedgerStorage.class, "ledgerStorageList", storage)) {
                Object collector = Interception.field(directory.getClass(), "gcThread", directory);
                Object schedule = Interception.field(GarbageCollectorThread.class, "scheduledFuture", collector);
                ((Future<?>) schedule).cancel(false);
            }
        }
    }

    /** Write its first topic before the next namespace is created: that creates the system topics. */
    static SnapshotNamespace create(RunningBroker broker, String name, boolean partitioned) throws Exception {
        broker.broker()
                .getConfiguration()
                .setAllowAutoTopicCreationType(partitioned ? TopicType.PARTITIONED : TopicType.NON_PARTITIONED);
        broker.broker().getAdminClient().namespaces().createNamespace(name);
        return new SnapshotNamespace(broker, name);
    }

    String topic(String local) {
        return "persistent://" + name + "/" + local;
    }

    /** Returns the full name. */
    String writePlain(String local) throws Exception {
        String topic = createTopic(local);
        broker.client().produce(topic, COMMITTED.size());
        return topic;
    }

    /** Writes six ledgers, with three aborts in the first and the snapshot in the fourth. Returns the full name. */
    String write(String local) throws Exception {
        String topic = createTopic(local);
        for (int i = 0; i < 3; i++) {
            Transaction aborted = broker.client().begin();
            broker.client().produce(topic, aborted, ABORTED, 1);
            TransactionClient.abort(aborted);
        }
        broker.client().produce(topic, 0, 25);
        takeSnapshot(broker, topic);
        broker.client().produce(topic, 25, 25);
        return topic;
    }

    private String createTopic(String local) throws Exception {
        broker.broker().getAdminClient().topics().createNonPartitionedTopic(topic(local));
        broker.client().subscribe(topic(local)).close();
        return topic(local);
    }

    /** Pulsar refuses a snapshot while it writes a segment. */
    static void takeSnapshot(RunningBroker broker, String topic) throws Exception {
        TransactionBuffer buffer = broker.loaded(topic).getTransactionBuffer();
        AbortedTxnProcessor processor = (AbortedTxnProcessor)
                Interception.field(TopicTransactionBuffer.class, "snapshotAbortedTxnProcessor", buffer);
        Pause.until(() -> processor
                .takeAbortedTxnsSnapshot(buffer.getMaxReadPosition())
                .handle((none, failure) -> failure == null)
                .get());
    }

    /** Lets later snapshots go to new ledgers. */
    void rollOver() throws Exception {
        for (String partition : partitions("(_indexes|_segments)?")) {
            broker.unload(partition);
            load(broker, partition);
        }
    }

    /** Needs snapshots before and after one {@link #rollOver}. */
    Optional<Loss> suffer(Fate fate) throws Exception {
        String kind =
                broker.broker().getConfiguration().isTransactionBufferSegmentedSnapshotEnabled() ? "_indexes" : "";
        for (String partition : partitions(fate == Fate.LOST_SEGMENT ? "_segments" : kind)) {
            ManagedLedger stored = load(broker, partition).getManagedLedger();
            List<Long> ledgers = broker.ledgersOf(partition);
            long last = ledgers.get(ledgers.size() - 1);
            if (stored.getNumberOfEntries() == 0) {
                continue;
            }
            switch (fate) {
                case KEPT -> {}
                case COMPACTED -> compact(partition);
                case LOST_COMPACTED_LEDGER -> {
                    return lose(partition, compact(partition));
                }
                case LOST_LEDGER, LOST_SEGMENT -> {
                    if (ledgers.size() > 1) {
                        return lose(partition, ledgers.get(0));
                    }
                }
                case LOST_LAST_LEDGER -> {
                    if (stored.getLastConfirmedEntry().getLedgerId() == last) {
                        return lose(partition, last);
                    }
                }
            }
        }
        assertThat(fate).as("nothing to lose in %s", name).isIn(Fate.KEPT, Fate.COMPACTED);
        return Optional.empty();
    }

    private Optional<Loss> lose(String partition, long ledger) throws Exception {
        broker.broker().getBookKeeperClient().deleteLedger(ledger);
        return Optional.of(new Loss(partition, ledger));
    }

    /** Returns the compacted ledger. */
    long compact(String partition) throws Exception {
        broker.broker().getAdminClient().topics().triggerCompaction(partition);
        PersistentTopic loaded = broker.loaded(partition);
        Pause.until(() -> loaded.compactionStatus().status == LongRunningProcessStatus.Status.SUCCESS);
        ManagedCursor compaction = loaded.getSubscription("__compaction").getCursor();
        Pause.until(() -> compaction.getProperties().containsKey(COMPACTED_LEDGER));
        return compaction.getProperties().get(COMPACTED_LEDGER);
    }

    private List<String> partitions(String kind) throws Exception {
        return broker
                .broker()
                .getPulsarResources()
                .getTopicResources()
                .listPersistentTopicsAsync(NamespaceName.get(name))
                .get()
                .stream()
                .filter(topic -> topic.matches(".*/__transaction_buffer_snapshot" + kind + "(-partition-\\d+)?"))
                .sorted()
                .toList();
    }

    /** Does not wait for the transaction buffer. */
    static PersistentTopic load(RunningBroker broker, String topic) throws Exception {
        broker.broker().getAdminClient().lookups().lookupTopic(topic);
        return (PersistentTopic)
                broker.broker().getBrokerService().getTopic(topic, false).get().orElseThrow();
    }
}
