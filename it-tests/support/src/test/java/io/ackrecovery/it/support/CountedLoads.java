package io.ackrecovery.it.support;

import io.ackrecovery.it.support.LockStep.Round;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;

/**
 * A broker with Pulsar's defaults and two bookies, which loads new topics and coordinators a second time, in
 * {@link LockStep}. The topics have no schema, whose reads would hide those of a log. Blocking.
 */
public final class CountedLoads implements AutoCloseable {
    private static final int COPIES = 2;
    private static final int PER_TRANSACTION = 10;
    private static final byte[] PAYLOAD = new byte[20];

    /** Each load in a namespace with snapshots reads their topic. */
    private static final String WITH_SNAPSHOTS = "public/snapshots";

    private static final String WITHOUT_SNAPSHOTS = "public/default";

    /** What precedes the load. */
    public enum After {
        UNLOAD,
        /** The ledgers of the topic, its cursor and the log stay open. */
        CRASH
    }

    /**
     * @param toService the rounds until the first message has arrived, or the coordinator is loaded
     * @param toWrite the further rounds until the first request of a transaction is answered
     * @param rest the rounds for which no client waits
     * @param ledgers of the replayed log, before the load
     */
    public record Load(List<Round> toService, List<Round> toWrite, List<Round> rest, List<Long> ledgers) {

        public List<StorageRequest> requests() {
            return requestsOf(List.of(toService, toWrite, rest));
        }

        /** The requests to the bookies for the ledgers of the log, until the service begins. */
        public long requestsForLog() {
            List<String> subjects = ledgers.stream().map(StorageRequest::ledger).toList();
            return requestsOf(List.of(toService)).stream()
                    .filter(request -> subjects.contains(request.subject()))
                    .count();
        }

        /** One line for each round. */
        public String trace() {
            StringBuilder text = new StringBuilder();
            int number = 0;
            for (List<Round> part : List.of(toService, toWrite, rest)) {
                for (Round round : part) {
                    text.append("%4d %s%n".formatted(++number, round));
                }
                text.append("     --").append(System.lineSeparator());
            }
            return text.toString();
        }

        private static List<StorageRequest> requestsOf(List<List<Round>> parts) {
            return parts.stream()
                    .flatMap(List::stream)
                    .flatMap(round -> round.requests().stream())
                    .toList();
        }
    }

    private interface FirstWrite {
        Future<?> send(Consumer<byte[]> consumer, Message<byte[]> first);
    }

    private final BrokerCluster cluster;
    private final LockStep steps;
    private final RunningBroker broker;
    private final PulsarClient client;
    private final boolean hasPlugin;
    private boolean clearsCaches;
    private int loads;

    /** The parameters are those of {@link BrokerCluster#start}. */
    public CountedLoads(String provider, java.util.function.Consumer<ServiceConfiguration> change) throws Exception {
        cluster = BrokerCluster.withoutGarbageCollection(COPIES);
        hasPlugin = provider.equals(BrokerCluster.OURS);
        steps = new LockStep(cluster);
        broker = cluster.runWithoutClient(provider, conf -> {
            BrokerCluster.useDefaults(conf);
            BrokerCluster.setCopies(conf, COPIES);
            postponePeriodicWork(conf);
            change.accept(conf);
        });
        broker.own(WITH_SNAPSHOTS);
        client = PulsarClient.builder()
                .serviceUrl(broker.broker().getBrokerServiceUrl())
                .operationTimeout((int) Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .enableTransaction(true)
                .build();
    }

    /** Its requests would be counted with those of a load. */
    private static void postponePeriodicWork(ServiceConfiguration conf) {
        int day = (int) TimeUnit.DAYS.toSeconds(1);
        conf.setManagedLedgerCursorPositionFlushSeconds(day);
        conf.setBrokerServiceCompactionMonitorIntervalInSeconds(day);
        conf.setRetentionCheckIntervalInSeconds(day);
        conf.setTransactionBufferSnapshotMinTimeInMillis((int) TimeUnit.DAYS.toMillis(1));
        conf.setBrokerDeleteInactiveTopicsEnabled(false);
        conf.getProperties().setProperty("ackRecoveryHangingInterval", "1h");
    }

    /** From now on, the broker forgets before each load what it has read from the metadata store. */
    public void clearCachesBeforeLoads() {
        clearsCaches = true;
    }

    /** A topic that no transaction has ever used. */
    public Load ofPlainTopic(After after) throws Exception {
        String topic = writeSubscription(WITHOUT_SNAPSHOTS, 0);
        close(topic, after, List.of());
        return load(topic, List.of(), (consumer, first) -> CompletableFuture.completedFuture(null));
    }

    /** A subscription with a pending-ack log. Without records it has none, and the first acknowledgement creates it. */
    public Load ofSubscription(int records, After after) throws Exception {
        String topic = writeSubscription(WITHOUT_SNAPSHOTS, records);
        List<ManagedLedger> logs =
                records == 0 ? List.of() : List.of(broker.cursorOfLog(topic).getManagedLedger());
        List<Long> ledgers =
                logs.stream().flatMap(log -> ledgersOf(log).stream()).toList();
        close(topic, after, logs);
        Transaction next = begin();
        return load(topic, ledgers, (consumer, first) -> consumer.acknowledgeAsync(first.getMessageId(), next));
    }

    /** A topic whose transaction buffer has a snapshot, and replays this many messages of an open transaction. */
    public Load ofBuffer(int records, After after) throws Exception {
        String topic = writeSubscription(WITH_SNAPSHOTS, 0);
        try (Producer<byte[]> producer = get(producer(topic))) {
            Transaction open = begin();
            write(records, () -> producer.newMessage(open).value(PAYLOAD).sendAsync());
        }
        List<Long> ledgers = broker.ledgersOf(topic);
        close(topic, after, List.of());
        Transaction next = begin();
        return load(
                topic,
                ledgers,
                (consumer, first) -> producer(topic)
                        .thenCompose(producer ->
                                producer.newMessage(next).value(PAYLOAD).sendAsync()));
    }

    /** A coordinator with this many open transactions. Its first write begins another. */
    public Load ofCoordinator(int records, After after) throws Exception {
        long id = ++loads;
        Coordinators coordinators = Coordinators.of(broker.broker());
        coordinators.load(id);
        coordinators.beginMany(id, records);
        List<Long> ledgers = coordinators.ledgers(id);
        prepareClose(after, List.of(coordinators.managedLedger(id)));
        coordinators.unload(id);
        return steps.holding(() -> {
            prepareLoad();
            List<Round> toService = steps.until(coordinators.connect(id));
            List<Round> toWrite = steps.until(broker.broker()
                    .getTransactionMetadataStoreService()
                    .newTransaction(TransactionCoordinatorID.get(id), TimeUnit.HOURS.toMillis(1), null));
            return new Load(toService, toWrite, steps.untilIdle(), ledgers);
        });
    }

    private Load load(String topic, List<Long> ledgers, FirstWrite write) throws Exception {
        return steps.holding(() -> {
            prepareLoad();
            CompletableFuture<Consumer<byte[]>> consumer = subscribe(topic);
            CompletableFuture<Message<byte[]>> first = consumer.thenCompose(Consumer::receiveAsync);
            List<Round> toService = steps.until(first);
            List<Round> toWrite = steps.until(write.send(get(consumer), get(first)));
            Load counted = new Load(toService, toWrite, steps.untilIdle(), ledgers);
            steps.until(get(consumer).closeAsync());
            return counted;
        });
    }

    /**
     * Leaves the first message unacknowledged, so that the log is not trimmed, and acknowledges the second without a
     * transaction. Each full group of acknowledgements is committed, and the rest stays open.
     */
    private String writeSubscription(String namespace, int records) throws Exception {
        String topic = "persistent://" + namespace + "/counted-" + ++loads;
        int commits = records / (PER_TRANSACTION + 1);
        int acks = records - commits;
        try (Consumer<byte[]> consumer = get(subscribe(topic));
                Producer<byte[]> producer = get(producer(topic))) {
            write(2 + acks, () -> producer.sendAsync(PAYLOAD));
            get(consumer.receiveAsync());
            get(consumer.acknowledgeAsync(get(consumer.receiveAsync())));
            for (int done = 0; done < acks; done += PER_TRANSACTION) {
                Transaction transaction = begin();
                write(
                        Math.min(PER_TRANSACTION, acks - done),
                        () -> consumer.acknowledgeAsync(
                                get(consumer.receiveAsync()).getMessageId(), transaction));
                if (done / PER_TRANSACTION < commits) {
                    TransactionClient.commit(transaction);
                }
            }
        }
        return topic;
    }

    private void close(String topic, After after, List<ManagedLedger> logs) throws Exception {
        List<ManagedLedger> all = new ArrayList<>(logs);
        all.add(broker.loaded(topic).getManagedLedger());
        prepareClose(after, all);
        get(broker.loaded(topic).close(true));
    }

    /** Pulsar drops a fenced managed ledger without closing its ledgers. */
    private void prepareClose(After after, List<ManagedLedger> logs) throws Exception {
        steps.holding(List::of);
        if (after == After.CRASH) {
            logs.forEach(log -> ((ManagedLedgerImpl) log).setFenced());
        }
    }

    private void prepareLoad() throws ReflectiveOperationException {
        if (clearsCaches) {
            broker.clearMetadataCaches();
        }
        if (hasPlugin) {
            stopClockOfReads();
        }
    }

    /**
     * The plug-in's window for a bookie grows only while answers are prompt, and a round takes as long as the machine
     * needs. So each load gets a clock that stands still, an hour after that of the previous load.
     */
    private void stopClockOfReads() throws ReflectiveOperationException {
        long now = System.nanoTime() + TimeUnit.HOURS.toNanos(loads);
        Class<?> type = broker.pluginLoader().loadClass("io.ackrecovery.log.internal.ReadWindows");
        for (Object windows : ((Map<?, ?>) Interception.field(type, "OF_CLIENT", null)).values()) {
            Interception.wrapField(
                    type,
                    "timing",
                    windows,
                    (real, method, arguments) ->
                            method.getName().equals("nanos") ? now : Interception.proceed(real, method, arguments));
        }
    }

    private static List<Long> ledgersOf(ManagedLedger log) {
        return List.copyOf(log.getLedgersInfo().keySet());
    }

    private CompletableFuture<Consumer<byte[]>> subscribe(String topic) {
        return client.newConsumer()
                .topic(topic)
                .subscriptionName(TransactionClient.SUBSCRIPTION)
                .subscriptionType(SubscriptionType.Shared)
                .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
                .acknowledgmentGroupTime(0, TimeUnit.SECONDS)
                .subscribeAsync();
    }

    private CompletableFuture<Producer<byte[]>> producer(String topic) {
        return client.newProducer()
                .topic(topic)
                .enableBatching(false)
                .sendTimeout(0, TimeUnit.SECONDS)
                .createAsync();
    }

    private Transaction begin() throws Exception {
        return get(client.newTransaction()
                .withTransactionTimeout(1, TimeUnit.HOURS)
                .build());
    }

    /** The last write waits for the others. After a crash, each entry that it has not confirmed costs a round trip. */
    private static void write(int count, Callable<Future<?>> request) throws Exception {
        List<Future<?>> answers = new ArrayList<>();
        for (int i = 1; i < count; i++) {
            answers.add(request.call());
        }
        for (Future<?> answer : answers) {
            get(answer);
        }
        if (count > 0) {
            get(request.call());
        }
    }

    private static <T> T get(Future<T> answer) throws Exception {
        return answer.get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public void close() throws IOException {
        try (cluster;
                broker) {
            client.shutdown();
        }
    }
}
