package io.ackrecovery.benchmark;

import io.ackrecovery.benchmark.Rounds.Side;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TopicWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.Topic;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.TransactionBufferProvider;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBufferProvider;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.apache.pulsar.transaction.coordinator.proto.TransactionMetadataEntry;
import org.apache.pulsar.transaction.coordinator.proto.TransactionMetadataEntry.TransactionMetadataOp;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;

/** Compares our recovery of coordinators and transaction buffers with the broker's own, in the same broker and over the same ledgers. */
final class TransactionBenchmark {

    private static final List<String> CASES = List.of("coordinator", "ended", "buffer", "topics");
    private static final int LEDGERS = 4;
    private static final long TIMEOUT_SECONDS = 900;
    private static final long HOUR_MILLIS = 3_600_000;

    private final Options options;
    private final Rounds rounds;
    private final PulsarService broker;
    private final TransactionBufferProvider ours;
    private final TransactionBufferProvider stock = new TopicTransactionBufferProvider();
    private long lastCoordinator = 100;

    private TransactionBenchmark(Options options, PulsarService broker) {
        this.options = options;
        this.broker = broker;
        ours = broker.getTransactionBufferProvider();
        rounds = new Rounds(options.number("--warm-ups", 1), options.number("--rounds", 3));
    }

    static void run(Options options) throws Exception {
        String text = options.text("--case", "all");
        List<String> selected = text.equals("all") ? CASES : List.of(text.split(","));
        Findings findings = new Findings(options);
        int records = options.number("--entries", 1_000_000);
        try (BrokerCluster cluster = new BrokerCluster();
                PulsarService broker = cluster.start(BrokerCluster.OURS, conf -> {
                    conf.setManagedLedgerMaxEntriesPerLedger(Math.max(1, records / LEDGERS));
                    conf.setNumTransactionReplayThreadPoolSize(
                            Runtime.getRuntime().availableProcessors());
                })) {
            TransactionBenchmark benchmark = new TransactionBenchmark(options, broker);
            for (String name : selected) {
                switch (name) {
                    case "coordinator" ->
                        findings.add("coordinator, %,d records".formatted(records), benchmark.unfinished(records));
                    case "ended" ->
                        findings.add(
                                "coordinator, %,d records of ended transactions".formatted(records),
                                benchmark.ended(records));
                    case "buffer" -> findings.add("topic, %,d messages".formatted(records), benchmark.buffer(records));
                    case "topics" -> {
                        int topics = options.number("--topics", 10_000);
                        findings.add("%,d topics without transactions".formatted(topics), benchmark.topics(topics));
                    }
                    default -> throw new IllegalArgumentException("--case must be all or some of " + CASES);
                }
            }
        }
        findings.write();
    }

    private Map<String, Double> compare(Side ourSide, Side stockSide) throws Exception {
        Map<String, Side> sides = new LinkedHashMap<>();
        sides.put("ours s", ourSide);
        sides.put("stock s", stockSide);
        Map<String, Double> found = rounds.medians(sides);
        found.put("ours/stock speed", found.get("stock s") / found.get("ours s"));
        return found;
    }

    /** Open transactions with ten records each. */
    private Map<String, Double> unfinished(int records) throws Exception {
        long id = ++lastCoordinator;
        Coordinators.write(
                broker,
                id,
                records / LEDGERS,
                IntStream.range(0, records)
                        .mapToObj(i -> record(
                                id,
                                i / 10,
                                i % 10 == 0 ? TransactionMetadataOp.NEW : TransactionMetadataOp.ADD_PARTITION)));
        return compare(() -> load(Coordinators.of(broker), id), () -> load(Coordinators.stock(broker), id));
    }

    /** Transactions that have ended, but whose records were not deleted before the broker crashed. The replay deletes them. */
    private Map<String, Double> ended(int records) throws Exception {
        return compare(
                () -> load(Coordinators.of(broker), writeEnded(records)),
                () -> load(Coordinators.stock(broker), writeEnded(records)));
    }

    private long writeEnded(int records) throws Exception {
        long id = ++lastCoordinator;
        Coordinators.write(
                broker, id, records / LEDGERS, IntStream.range(0, records).mapToObj(i -> switch (i % 4) {
                    case 0 -> record(id, i / 4, TransactionMetadataOp.NEW);
                    case 1 -> record(id, i / 4, TransactionMetadataOp.ADD_PARTITION);
                    case 2 -> update(id, i / 4, TxnStatus.OPEN, TxnStatus.COMMITTING);
                    default -> update(id, i / 4, TxnStatus.COMMITTING, TxnStatus.COMMITTED);
                }));
        return id;
    }

    private static byte[] record(long coordinator, int transaction, TransactionMetadataOp operation) {
        TransactionMetadataEntry record = entry(coordinator, transaction, operation);
        if (operation == TransactionMetadataOp.NEW) {
            record.setStartTime(System.currentTimeMillis()).setTimeoutMs(HOUR_MILLIS);
        } else {
            record.addPartition("persistent://public/default/benchmark-partition-0");
        }
        return record.toByteArray();
    }

    private static byte[] update(long coordinator, int transaction, TxnStatus from, TxnStatus to) {
        return entry(coordinator, transaction, TransactionMetadataOp.UPDATE)
                .setExpectedStatus(from)
                .setNewStatus(to)
                .toByteArray();
    }

    private static TransactionMetadataEntry entry(long coordinator, int transaction, TransactionMetadataOp operation) {
        return new TransactionMetadataEntry()
                .setTxnidMostBits(coordinator)
                .setTxnidLeastBits(transaction)
                .setMetadataOp(operation)
                .setLastModificationTime(System.currentTimeMillis())
                .setMaxLocalTxnId(transaction);
    }

    private static double load(Coordinators coordinators, long id) throws Exception {
        double seconds = seconds(coordinators.connect(id));
        coordinators.unload(id);
        return seconds;
    }

    private static double seconds(CompletableFuture<?> loading) throws Exception {
        long began = System.nanoTime();
        loading.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return (System.nanoTime() - began) / 1e9;
    }

    /** The messages follow after a transaction that is still open, so the snapshot does not advance. */
    private Map<String, Double> buffer(int messages) throws Exception {
        PersistentTopic topic =
                (PersistentTopic) load("persistent://public/default/long").get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        // Keeps the messages.
        topic.createSubscription("sub", InitialPosition.Earliest, false, null).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        new TopicWriter(topic).send(new TxnID(0, 1)).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        ByteBuf message = TopicWriter.message(null, options.number("--payload", 200));
        byte[] bytes = ByteBufUtil.getBytes(message);
        message.release();
        SubscriptionLogs.addAll(
                topic.getManagedLedger(), Stream.generate(() -> bytes).limit(messages));
        Map<String, Double> found = compare(() -> recover(ours, topic), () -> recover(stock, topic));
        found.put("ours MiB", LiveHeap.whileRunning(() -> recover(ours, topic)));
        found.put("stock MiB", LiveHeap.whileRunning(() -> recover(stock, topic)));
        return found;
    }

    private static double recover(TransactionBufferProvider provider, PersistentTopic topic) throws Exception {
        long began = System.nanoTime();
        TopicTransactionBuffer buffer = (TopicTransactionBuffer) provider.newTransactionBuffer(topic);
        buffer.getTransactionBufferFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        double seconds = (System.nanoTime() - began) / 1e9;
        if (buffer.getOngoingTxnCount() != 1) {
            throw new IllegalStateException(buffer.getOngoingTxnCount() + " open transactions");
        }
        buffer.closeAsync().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return seconds;
    }

    private Map<String, Double> topics(int count) throws Exception {
        List<String> names = IntStream.range(0, count)
                .mapToObj(i -> "persistent://public/default/unused-" + i)
                .toList();
        loadAll(ours, names);
        return compare(() -> loadAll(ours, names), () -> loadAll(stock, names));
    }

    /** Loads and closes the topics. Returns the seconds until consumers can read all of them. */
    private double loadAll(TransactionBufferProvider provider, List<String> names) throws Exception {
        broker.setTransactionBufferProvider(provider);
        long began = System.nanoTime();
        List<CompletableFuture<Topic>> loading = names.stream().map(this::load).toList();
        List<Topic> topics = new ArrayList<>();
        for (CompletableFuture<Topic> topic : loading) {
            topics.add(topic.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        }
        double seconds = (System.nanoTime() - began) / 1e9;
        CompletableFuture.allOf(topics.stream().map(topic -> topic.close(false)).toArray(CompletableFuture[]::new))
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return seconds;
    }

    private CompletableFuture<Topic> load(String name) {
        return broker.getBrokerService()
                .getOrCreateTopic(name)
                .thenCompose(topic -> ((PersistentTopic) topic)
                        .checkIfTransactionBufferRecoverCompletely()
                        .thenApply(ready -> topic));
    }
}
