package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Compactions;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.Parallel;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TopicWriter;
import io.ackrecovery.it.support.TransactionClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.admin.LongRunningProcessStatus;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;

/** What a healthy broker uses with the plug-in and without it. Each measurement has a new {@link MeasuredBroker}. */
final class FootprintBenchmark {
    private static final List<String> CASES = List.of("topics", "takeover", "uptime");
    private static final String CHART_MEMORY = "-Xms128m,-Xmx256m,-XX:MaxDirectMemorySize=256m,-XX:+UseZGC";

    /** Loaded before a measurement, so that the plug-in has started. */
    private static final String WARM_UP = "warm-up";

    private static final String SNAPSHOTS = "persistent://public/default/__transaction_buffer_snapshot";
    private static final int WRITERS = 32;

    /** Pulsar's default for batched writes. */
    private static final int RECORDS_PER_ENTRY = 512;

    private static final int MESSAGES_PER_BATCH = 1_000;

    private final ProductionCluster cluster;
    private final Options options;
    private final Findings findings;
    private final List<Integer> scales;
    private final int rounds;

    private FootprintBenchmark(ProductionCluster cluster, Options options) {
        this.cluster = cluster;
        this.options = options;
        findings = new Findings(options);
        scales = options.list("--scales", "1,10").stream()
                .map(Integer::valueOf)
                .sorted()
                .distinct()
                .toList();
        rounds = new Rounds(0, options.number("--rounds", 3)).counted();
    }

    static void run(Options options) throws Exception {
        List<String> cases = options.list("--case", String.join(",", CASES));
        if (!CASES.containsAll(cases)) {
            throw new IllegalArgumentException("--case must be some of " + CASES);
        }
        try (ProductionCluster cluster = ProductionCluster.withoutBrokers()) {
            new FootprintBenchmark(cluster, options).compare(cases);
        }
    }

    private void compare(List<String> cases) throws Exception {
        int topics = options.number("--topics", 500);
        int logs = options.number("--logs", 150);
        int kilobytes = options.number("--kilobytes", 1_000);
        try (PulsarService writer = cluster.storage()
                .start(
                        BrokerCluster.STOCK,
                        conf -> ProductionCluster.configure(
                                conf, cluster.storage().metadataUrl()))) {
            ColdStartBenchmark.acquireNamespace(writer);
            writer.getAdminClient()
                    .schemas()
                    .createSchema(ColdStartBenchmark.topic(WARM_UP, 0), Schema.INT32.getSchemaInfo());
            write(writer, WARM_UP, 1, new EntryShape(false, 200).entries(2_000).toList());
            compactOneSnapshot(writer);
            write(writer, "plain", cases.contains("topics") ? topics * Collections.max(scales) : 0, List.of());
            for (int scale : scales) {
                write(
                        writer,
                        "log" + scale,
                        cases.contains("takeover") ? logs : 0,
                        batchedLog(1_000L * kilobytes * scale));
            }
        }
        cluster.flushBookies();

        if (cases.contains("takeover")) {
            for (int scale : scales) {
                compareLoads(
                        "%d logs of %d kB".formatted(logs, kilobytes * scale),
                        "log" + scale,
                        logs,
                        options.list("--memory", CHART_MEMORY));
            }
        }
        if (cases.contains("uptime")) {
            compareUptime(options.number("--cycles", 1));
        }
        if (cases.contains("topics")) {
            for (String millis : options.list("--latencies", "3,20")) {
                cluster.setBookieLatency(Duration.ofMillis(Integer.parseInt(millis)));
                for (int scale : scales) {
                    compareLoads(
                            "%d topics, %s ms".formatted(topics * scale, millis), "plain", topics * scale, List.of());
                }
            }
        }
        findings.write();
    }

    private void compareLoads(String title, String name, int topics, List<String> jvm) throws IOException {
        Samples samples = new Samples();
        Map<String, Histogram> growth = new HashMap<>();
        for (int round = 0; round < rounds; round++) {
            for (String side : Sides.inOrder(round)) {
                try (MeasuredBroker broker = new MeasuredBroker(cluster, side, jvm, List.of(), options)) {
                    broker.load(WARM_UP, 1);
                    MeasuredBroker.Use before = broker.use();
                    MeasuredBroker.Load load = broker.load(name, topics);
                    samples.add(side + " ready s", load.seconds());
                    samples.add(side + " peak heap MiB", load.peakBytes() / MeasuredBroker.MIB);
                    MeasuredBroker.Use after = broker.use();
                    after.figuresSince(before).forEach((figure, value) -> samples.add(side + " " + figure, value));
                    samples.add(
                            side + " kB per topic",
                            after.heap().minus(before.heap()).bytes() / 1e3 / topics);
                    System.err.printf("  %s, %s: %s%n", side, title, load);
                    growth.put(side, after.heap().minus(before.heap()));
                }
            }
        }
        report(title, samples.withRatio("ours/stock speed", "stock ready s", "ours ready s"));
        listGrown(growth, topics, "topics");
    }

    /** Each scale continues the run of the previous one, and its growth counts from there. */
    private void compareUptime(int cycles) throws Exception {
        Map<Integer, Samples> byCycles = new TreeMap<>();
        Map<String, Histogram> lastGrowth = new HashMap<>();
        int lastCycles = 0;
        for (int round = 0; round < rounds; round++) {
            for (String side : Sides.inOrder(round)) {
                try (MeasuredBroker broker = new MeasuredBroker(cluster, side, List.of(), Uptime.SETTINGS, options);
                        Uptime uptime = new Uptime(
                                cluster, broker.addresses, side.equals("ours"), ColdStartBenchmark.topic(WARM_UP, 0))) {
                    MeasuredBroker.Use before = broker.use();
                    int done = 0;
                    for (int scale : scales) {
                        lastCycles = cycles * scale - done;
                        long peak = 0;
                        MeasuredBroker.Use after = before;
                        for (; done < cycles * scale; done++) {
                            uptime.cycle();
                            after = broker.use();
                            peak = Math.max(peak, after.heap().bytes());
                            System.err.printf("  %s, cycle %d: %s%n", side, done + 1, after.figuresSince(before));
                        }
                        Samples samples = byCycles.computeIfAbsent(done, first -> new Samples());
                        after.figuresSince(before).forEach((figure, value) -> samples.add(side + " " + figure, value));
                        samples.add(side + " peak heap MiB", peak / MeasuredBroker.MIB);
                        lastGrowth.put(side, after.heap().minus(before.heap()));
                        before = after;
                    }
                }
            }
        }
        byCycles.forEach((done, samples) -> report("uptime, " + done + " cycles", samples));
        listGrown(lastGrowth, lastCycles, "cycles");
    }

    /** Lists the classes that have gained at least one instance more than on the stock broker for each topic or cycle. */
    private void listGrown(Map<String, Histogram> bySide, int count, String unit) {
        Histogram beyondStock = bySide.get("ours").minus(bySide.get("stock"));
        System.out.println("instances gained beyond stock's, for " + count + " " + unit + ":");
        beyondStock
                .withAtLeast(count)
                .limit(options.number("--classes", 15))
                .forEach(type -> System.out.printf(
                        "%,10d %,12d B  %s%n",
                        type.getValue().instances(), type.getValue().bytes(), type.getKey()));
    }

    /** One line for each figure, with both sides. */
    private void report(String title, Samples samples) {
        Map<String, Map<String, Double>> byFigure = new LinkedHashMap<>();
        samples.medians().forEach((name, value) -> {
            String[] sideAndFigure = name.split(" ", 2);
            byFigure.computeIfAbsent(sideAndFigure[1], first -> new TreeMap<>()).put(sideAndFigure[0], value);
        });
        byFigure.forEach((figure, sides) -> findings.add(title + ": " + figure, sides));
    }

    /** Creates topics with one message and one subscription, which has this log unless it is empty. */
    private static void write(PulsarService broker, String name, int topics, List<byte[]> log) throws Exception {
        List<Callable<Position>> writes = new ArrayList<>();
        for (int number = 0; number < topics; number++) {
            String topic = ColdStartBenchmark.topic(name, number);
            writes.add(() -> {
                TopicWriter writer = open(broker, topic);
                DirectSubscription.await(writer.topic()
                        .createSubscription(TransactionClient.SUBSCRIPTION, InitialPosition.Earliest, false, null));
                DirectSubscription.await(ColdStartBenchmark.load(broker, topic));
                if (!log.isEmpty()) {
                    SubscriptionLogs.write(broker, topic, TransactionClient.SUBSCRIPTION, log.size() + 1, log.stream());
                }
                return writer.send(null).get(1, TimeUnit.MINUTES);
            });
        }
        Parallel.call(log.isEmpty() ? WRITERS : 2, writes);
    }

    private static TopicWriter open(PulsarService broker, String topic) throws Exception {
        return new TopicWriter((PersistentTopic)
                broker.getBrokerService().getOrCreateTopic(topic).get(1, TimeUnit.MINUTES));
    }

    /** From then on, each search for a snapshot of the namespace reads from a bookie. */
    private static void compactOneSnapshot(PulsarService broker) throws Exception {
        TopicWriter writer = open(broker, ColdStartBenchmark.topic("transactional", 0));
        TxnID transaction = new TxnID(0, 1_000_000);
        DirectSubscription.await(writer.topic().checkIfTransactionBufferRecoverCompletely());
        DirectSubscription.await(writer.send(transaction));
        DirectSubscription.await(writer.end(transaction, true));
        DirectSubscription.await(writer.topic().close(false));
        Compactions.start(broker.getAdminClient(), SNAPSHOTS);
        Pause.until(() -> broker.getAdminClient().topics().compactionStatus(SNAPSHOTS).status
                == LongRunningProcessStatus.Status.SUCCESS);
    }

    private static List<byte[]> batchedLog(long bytes) {
        List<byte[]> log = new ArrayList<>();
        long written = 0;
        while (written < bytes) {
            byte[] entry = EntryShape.ofBatches(log.size(), RECORDS_PER_ENTRY, MESSAGES_PER_BATCH);
            log.add(entry);
            written += entry.length;
        }
        return log;
    }
}
