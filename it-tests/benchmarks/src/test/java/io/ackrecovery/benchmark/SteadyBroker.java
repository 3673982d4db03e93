package io.ackrecovery.benchmark;

import com.google.common.collect.Lists;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.RunningBroker;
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
import org.apache.bookkeeper.proto.BookieServer;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.apache.pulsar.common.api.proto.TxnAction;

/** One side of {@link SteadyBenchmark}: the broker that owns the topics, and a client. Blocking. */
final class SteadyBroker {

    static final int ACKS_PER_TRANSACTION = 10;

    private static final int HISTORY_AT_ONCE = 500;

    /** Not that of the client's transactions, whose ids and low-water mark must not meet those of the history. */
    private static final long HISTORY_COORDINATOR = 100;

    private final ProductionCluster cluster;
    private final String namespace;
    private final PulsarService broker;
    private final PulsarClient client;
    private int topics;
    private long transactions;

    SteadyBroker(ProductionCluster cluster) throws Exception {
        this.cluster = cluster;
        RunningBroker owner = cluster.brokers().get(0);
        broker = owner.broker();
        namespace = cluster.createNamespace(owner, "steady", ProductionCluster.Quorums.MIRRORED);
        client = PulsarClient.builder()
                .serviceUrl(cluster.serviceUrl())
                .enableTransaction(true)
                .build();
    }

    PulsarClient client() {
        return client;
    }

    PersistentTopic newTopic() throws Exception {
        String name = namespace + "steady" + topics++;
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

    /** A bookie keeps recent entries on the heap. */
    void flushBookies() throws IOException {
        for (BookieServer bookie : cluster.storage().bookies()) {
            bookie.getBookie().getLedgerStorage().flush();
        }
    }

    /** To the open topics, logs and cursors. */
    long bytesWritten() {
        long bytes = 0;
        List<ManagedLedger> ledgers = cluster.brokers().stream()
                .flatMap(running ->
                        running.broker().getDefaultManagedLedgerFactory().getManagedLedgers().values().stream())
                .toList();
        for (ManagedLedger ledger : ledgers) {
            bytes += ledger.getStats().getAddEntryBytesTotal();
            for (ManagedCursor cursor : ledger.getCursors()) {
                bytes += cursor.getStats().getWriteCursorLedgerSize();
            }
        }
        return bytes;
    }
}
