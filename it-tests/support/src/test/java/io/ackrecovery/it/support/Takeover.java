package io.ackrecovery.it.support;

import io.ackrecovery.it.support.ProductionCluster.Quorums;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.apache.pulsar.common.policies.data.RetentionPolicies;

/** Topics with healthy logs, which the brokers of a {@link ProductionCluster} load all at once. Blocking. */
public final class Takeover {
    private static final int WRITERS = 8;

    /** Clients load a topic again. On stock 4.0, concurrent reads of snapshots can time out and close it. */
    private static final int LOADS = 10;

    private static final int RECONNECT_MILLIS = 100;
    private static final int ENTRIES_PER_LEDGER = 50_000;

    /** @param subscription empty for the topic's own messages */
    public record Log(String topic, String subscription, int entries, Set<Long> ledgers) {}

    private final ProductionCluster cluster;
    private final List<RunningBroker> brokers;
    private final List<String> namespaces = new ArrayList<>();
    private final Map<String, RunningBroker> owners = new ConcurrentHashMap<>();
    private final List<Log> logs = new ArrayList<>();

    /** @param brokerCount how many brokers share the topics */
    public Takeover(ProductionCluster cluster, String name, int brokerCount, Quorums quorums) throws Exception {
        this(cluster, name, brokerCount, brokerCount, quorums);
    }

    /** @param namespaceCount the brokers get the namespaces in turn, and those get the topics in turn */
    public Takeover(ProductionCluster cluster, String name, int brokerCount, int namespaceCount, Quorums quorums)
            throws Exception {
        this.cluster = cluster;
        brokers = cluster.brokers().subList(0, brokerCount);
        while (namespaces.size() < namespaceCount) {
            RunningBroker broker = brokers.get(namespaces.size() % brokerCount);
            String namespace = name + "-" + namespaces.size();
            namespaces.add(cluster.createNamespace(broker, namespace, quorums));
            broker.broker()
                    .getAdminClient()
                    .namespaces()
                    .setRetention("public/" + namespace, new RetentionPolicies(-1, -1));
        }
    }

    /** Adds topics whose subscriptions each have a pending-ack log with this many records. */
    public Takeover withSubscriptions(int topics, int subscriptionsEach, int records) throws Exception {
        return withSubscriptions(
                topics, subscriptionsEach, Acks.distinct(records).toList());
    }

    /** Adds topics whose subscriptions each have a pending-ack log with these entries. */
    public Takeover withSubscriptions(int topics, int subscriptionsEach, List<byte[]> records) throws Exception {
        List<Callable<Log>> writes = new ArrayList<>();
        for (int i = 0; i < topics; i++) {
            String topic = newTopic();
            for (int j = 0; j < subscriptionsEach; j++) {
                String subscription = "sub-" + j;
                writes.add(() -> writeLog(topic, subscription, records));
            }
        }
        return write(writes);
    }

    private Log writeLog(String topic, String subscription, List<byte[]> records) throws Exception {
        load(topic)
                .thenCompose(loaded -> loaded.createSubscription(subscription, InitialPosition.Earliest, false, null))
                .thenCompose(created ->
                        ((PersistentSubscription) created).getPendingAckHandle().pendingAckHandleFuture())
                .get(1, TimeUnit.MINUTES);
        List<Position> written = SubscriptionLogs.write(
                owners.get(topic).broker(), topic, subscription, ENTRIES_PER_LEDGER, records.stream());
        return new Log(topic, subscription, records.size(), ledgersOf(written));
    }

    /** Adds topics with one {@link ClientLog} each. */
    public Takeover withClientLogs(int topics, int records) throws Exception {
        List<Callable<Log>> writes = new ArrayList<>();
        for (int i = 0; i < topics; i++) {
            String topic = newTopic();
            writes.add(() -> {
                ClientLog log = ClientLog.write(owners.get(topic), topic, records);
                return new Log(topic, TransactionClient.SUBSCRIPTION, log.entries(), Set.copyOf(log.ledgers()));
            });
        }
        return write(writes);
    }

    /** Adds topics whose messages follow an open transaction, so that each load reads them all. */
    public Takeover withMessages(int topics, int messagesEach, int bytes) throws Exception {
        ByteBuf message = TopicWriter.message(null, bytes);
        byte[] entry = ByteBufUtil.getBytes(message);
        message.release();
        List<Callable<Log>> writes = new ArrayList<>();
        for (int i = 0; i < topics; i++) {
            String topic = newTopic();
            writes.add(() -> {
                PersistentTopic loaded = load(topic).get(1, TimeUnit.MINUTES);
                loaded.checkIfTransactionBufferRecoverCompletely().get(1, TimeUnit.MINUTES);
                new TopicWriter(loaded).send(new TxnID(100, 1)).get(1, TimeUnit.MINUTES);
                List<Position> written = SubscriptionLogs.addAll(
                        loaded.getManagedLedger(), Stream.generate(() -> entry).limit(messagesEach));
                return new Log(topic, "", messagesEach + 1, ledgersOf(written));
            });
        }
        return write(writes);
    }

    private String newTopic() {
        int namespace = owners.size() % namespaces.size();
        String topic = namespaces.get(namespace) + "topic-" + owners.size();
        owners.put(topic, brokers.get(namespace % brokers.size()));
        return topic;
    }

    private static Set<Long> ledgersOf(List<Position> positions) {
        return new HashSet<>(positions.stream().map(Position::getLedgerId).toList());
    }

    private Takeover write(List<Callable<Log>> writes) throws Exception {
        logs.addAll(Parallel.call(WRITERS, writes));
        return this;
    }

    public List<Log> logs() {
        return List.copyOf(logs);
    }

    public RunningBroker owner(Log log) {
        return owners.get(log.topic());
    }

    /** Closes all topics; their brokers stay the owners. */
    public void unload() throws Exception {
        List<CompletableFuture<Void>> closing = new ArrayList<>();
        owners.forEach((topic, owner) -> owner.broker()
                .getBrokerService()
                .getTopicReference(topic)
                .ifPresent(loaded -> closing.add(loaded.close(true))));
        CompletableFuture.allOf(closing.toArray(CompletableFuture[]::new)).get(5, TimeUnit.MINUTES);
    }

    /** Begins to load all topics, the latest first. Returns for each of {@link #logs} the seconds until it serves. */
    public List<CompletableFuture<Double>> load() {
        long began = System.nanoTime();
        List<CompletableFuture<Double>> loading = new ArrayList<>();
        for (int i = logs.size() - 1; i >= 0; i--) {
            loading.add(0, load(logs.get(i), LOADS).thenApply(replayed -> (System.nanoTime() - began) / 1e9));
        }
        return loading;
    }

    /** Closes the topic of this log, and loads it again. Completes when the log serves. */
    public CompletableFuture<Void> reload(Log log) {
        return load(log.topic()).thenCompose(topic -> topic.close(true)).thenCompose(closed -> load(log, LOADS));
    }

    private CompletableFuture<Void> load(Log log, int times) {
        return load(log.topic())
                .thenCompose(topic -> awaitReplay(topic, log).thenRun(() -> {}))
                .exceptionallyCompose(failure -> times == 1
                        ? CompletableFuture.failedFuture(failure)
                        : new CompletableFuture<Void>()
                                .completeOnTimeout(null, RECONNECT_MILLIS, TimeUnit.MILLISECONDS)
                                .thenCompose(later -> load(log, times - 1)));
    }

    private static CompletableFuture<?> awaitReplay(PersistentTopic topic, Log log) {
        return log.subscription().isEmpty()
                ? topic.checkIfTransactionBufferRecoverCompletely()
                : topic.getSubscription(log.subscription())
                        .getPendingAckHandle()
                        .pendingAckHandleFuture();
    }

    private CompletableFuture<PersistentTopic> load(String topic) {
        return owners.get(topic)
                .broker()
                .getBrokerService()
                .getOrCreateTopic(topic)
                .thenApply(PersistentTopic.class::cast);
    }

    /** How often the bookies have read each entry of the logs since their counts were reset. */
    public double readsPerEntry() {
        long reads = logs.stream()
                .flatMap(log -> log.ledgers().stream())
                .mapToLong(ledger -> cluster.loads().stream()
                        .mapToInt(bookie -> bookie.reads(ledger))
                        .sum())
                .sum();
        return (double) reads / logs.stream().mapToLong(Log::entries).sum();
    }
}
