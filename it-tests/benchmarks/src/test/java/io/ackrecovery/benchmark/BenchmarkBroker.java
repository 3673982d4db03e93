package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.pulsar.ActorPendingAckStoreProvider;
import java.lang.reflect.Field;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.PulsarServerException;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.pendingack.TransactionPendingAckStoreProvider;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStoreProvider;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;

/** A broker that can load subscriptions with either provider. Blocking. */
final class BenchmarkBroker implements AutoCloseable {

    private static final String TOPIC = "persistent://public/default/benchmark";
    private static final long TIMEOUT_SECONDS = 600;

    private final TransactionPendingAckStoreProvider stock = new MLPendingAckStoreProvider();
    private final TransactionPendingAckStoreProvider ours;
    private final BrokerCluster cluster;
    private final PulsarService broker;
    private final PersistentTopic topic;
    private final AtomicInteger logs = new AtomicInteger();

    /**
     * @param maxCopies of each entry, if there are so many bookies
     * @param setting of the plug-in, as {@code key=value} in {@code broker.conf}, or empty
     */
    BenchmarkBroker(int bookies, int maxCopies, int replayThreads, String setting) throws Exception {
        ours = new ActorPendingAckStoreProvider();
        int copies = Math.min(maxCopies, bookies);
        cluster = new BrokerCluster(bookies);
        broker = cluster.start(BrokerCluster.STOCK, conf -> {
            BrokerCluster.setCopies(conf, copies);
            conf.setManagedLedgerMaxEntriesPerLedger(new ServiceConfiguration().getManagedLedgerMaxEntriesPerLedger());
            BrokerCluster.keepMessages(conf);
            conf.setNumTransactionReplayThreadPoolSize(replayThreads);
            if (!setting.isEmpty()) {
                conf.getProperties().setProperty(setting.split("=")[0], setting.split("=")[1]);
            }
        });
        broker.getAdminClient().lookups().lookupTopic(TOPIC);
        topic = (PersistentTopic)
                broker.getBrokerService().getOrCreateTopic(TOPIC).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /** Uses a running broker, which the caller closes. There is no {@link #ours} and no {@link #cluster}. */
    BenchmarkBroker(PersistentTopic topic) {
        this.topic = topic;
        broker = topic.getBrokerService().getPulsar();
        ours = null;
        cluster = null;
    }

    TransactionPendingAckStoreProvider stock() {
        return stock;
    }

    TransactionPendingAckStoreProvider ours() {
        return ours;
    }

    PulsarService broker() {
        return broker;
    }

    BrokerCluster cluster() {
        return cluster;
    }

    PersistentTopic topic() {
        return topic;
    }

    BookKeeper client() {
        return broker.getBookKeeperClient();
    }

    /** A subscription without a log. */
    PersistentSubscription subscribe() throws Exception {
        return (PersistentSubscription) topic.createSubscription(
                        "subscription-" + logs.incrementAndGet(), InitialPosition.Earliest, false, null)
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    BrokerLog write(EntryShape shape, int entries, int entriesPerLedger) throws Exception {
        return write(shape.entries(entries), entriesPerLedger);
    }

    BrokerLog write(Stream<byte[]> entries, int entriesPerLedger) throws Exception {
        PersistentSubscription subscription = subscribe();
        List<Position> written =
                SubscriptionLogs.write(broker, topic.getName(), subscription.getName(), entriesPerLedger, entries);
        List<Long> ledgers =
                written.stream().map(Position::getLedgerId).distinct().toList();
        return new BrokerLog(subscription, written.size(), ledgers);
    }

    /** Loads the logs concurrently, and closes them. Returns the seconds until the last one was replayed. */
    double load(TransactionPendingAckStoreProvider provider, List<BrokerLog> logs) throws Exception {
        try (Loading loading = begin(provider, logs)) {
            return loading.untilReplayed(TIMEOUT_SECONDS);
        }
    }

    Loading begin(TransactionPendingAckStoreProvider provider, List<BrokerLog> logs)
            throws ReflectiveOperationException {
        use(broker, provider);
        return Loading.of(logs);
    }

    /** Sets the provider that new handles of the broker use. */
    static void use(PulsarService broker, TransactionPendingAckStoreProvider provider)
            throws ReflectiveOperationException {
        Field field = PulsarService.class.getDeclaredField("transactionPendingAckStoreProvider");
        field.setAccessible(true);
        field.set(broker, provider);
    }

    @Override
    public void close() throws PulsarServerException {
        broker.close();
        cluster.close();
    }
}
