package io.ackrecovery.benchmark;

import com.google.common.collect.Lists;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.SubscriptionRequests;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.apache.pulsar.common.api.proto.TxnAction;

/** One side of {@link SteadyBenchmark}: a broker with its own bookie, ZooKeeper and client. Blocking. */
final class SteadyBroker implements AutoCloseable {

    static final int ACKS_PER_TRANSACTION = 10;

    private static final int HISTORY_AT_ONCE = 500;

    /** Not that of the client's transactions, whose ids and low-water mark must not meet those of the history. */
    private static final long HISTORY_COORDINATOR = 1;

    private final BrokerCluster cluster = new BrokerCluster();
    private final PulsarService broker;
    private final PulsarClient client;
    private int topics;
    private long transactions;

    SteadyBroker(String provider) throws Exception {
        ServiceConfiguration defaults = new ServiceConfiguration();
        broker = cluster.start(provider, conf -> {
            conf.setManagedLedgerMaxEntriesPerLedger(defaults.getManagedLedgerMaxEntriesPerLedger());
            conf.setNumTransactionReplayThreadPoolSize(defaults.getNumTransactionReplayThreadPoolSize());
        });
        client = PulsarClient.builder()
                .serviceUrl(broker.getBrokerServiceUrl())
                .enableTransaction(true)
                .build();
    }

    PulsarClient client() {
        return client;
    }

    PersistentTopic newTopic() throws Exception {
        String name = "persistent://public/default/steady" + topics++;
        broker.getAdminClient().topics().createNonPartitionedTopic(name);
        return (PersistentTopic)
                broker.getBrokerService().getOrCreateTopic(name).get(1, TimeUnit.MINUTES);
    }

    /**
     * Creates subscriptions that have acknowledged this many messages in transactions, with one request each.
     *
     * @param isStuck whether an earlier message stays unacknowledged
     */
    List<PersistentSubscription> subscribe(PersistentTopic topic, int count, int history, boolean isStuck)
            throws Exception {
        DirectSubscription.await(CompletableFuture.allOf(IntStream.range(0, count)
                .mapToObj(i -> topic.createSubscription("sub" + i, InitialPosition.Earliest, false, null))
                .toArray(CompletableFuture<?>[]::new)));
        List<PersistentSubscription> subscriptions =
                List.copyOf(topic.getSubscriptions().values());
        if (isStuck) {
            Messages.publish(topic, 1);
        }

        Queue<CompletableFuture<Void>> running = new ArrayDeque<>();
        for (List<Position> messages : Lists.partition(Messages.publish(topic, history), ACKS_PER_TRANSACTION)) {
            for (PersistentSubscription subscription : subscriptions) {
                running.add(commit(subscription, messages));
                if (running.size() > HISTORY_AT_ONCE) {
                    DirectSubscription.await(running.remove());
                }
            }
        }
        DirectSubscription.await(CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new)));
        return subscriptions;
    }

    private CompletableFuture<Void> commit(PersistentSubscription subscription, List<Position> messages) {
        TxnID transaction = new TxnID(HISTORY_COORDINATOR, ++transactions);
        return subscription
                .transactionIndividualAcknowledge(
                        transaction,
                        messages.stream()
                                .map(message -> MutablePair.of(message, 0))
                                .toList())
                .thenCompose(acknowledged -> SubscriptionRequests.end(subscription, transaction, TxnAction.COMMIT));
    }

    /** The bookie keeps recent entries on the heap. */
    void flushBookie() throws IOException {
        cluster.bookies().get(0).getBookie().getLedgerStorage().flush();
    }

    /** To the open topics, logs and cursors. */
    long bytesWritten() {
        long bytes = 0;
        for (ManagedLedger ledger :
                broker.getDefaultManagedLedgerFactory().getManagedLedgers().values()) {
            bytes += ledger.getStats().getAddEntryBytesTotal();
            for (ManagedCursor cursor : ledger.getCursors()) {
                bytes += cursor.getStats().getWriteCursorLedgerSize();
            }
        }
        return bytes;
    }

    @Override
    public void close() throws IOException {
        client.close();
        broker.close();
        cluster.close();
    }
}
