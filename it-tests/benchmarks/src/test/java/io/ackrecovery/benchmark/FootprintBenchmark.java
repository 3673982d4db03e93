package io.ackrecovery.benchmark;

import com.google.common.collect.Lists;
import io.ackrecovery.it.support.BookieLoad;
import io.ackrecovery.it.support.BookieSettings;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.ProductionCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.api.Schema;

/** What a healthy broker uses with the plug-in and without it. Each measurement has a new {@link MeasuredBroker}. */
final class FootprintBenchmark {
    private static final List<String> CASES = List.of("topics", "takeover", "outlier", "messages", "uptime");
    private static final String CHART_MEMORY = "-Xms128m,-Xmx256m,-XX:MaxDirectMemorySize=256m,-XX:+UseZGC";

    /** Loaded before a measurement, so that the plug-in has started. */
    private static final String WARM_UP = "warm-up";

    /** Pulsar's default for batched writes. A record has about 200 bytes. */
    private static final int RECORDS_PER_ENTRY = 512;

    private static final int SICK_LOGS = 16;
    private static final int SLOW_DISK_BYTES_PER_SECOND = 5_000_000;

    /** How late the reads of the sick logs are, for each value of {@code --faults}. */
    private static final Map<String, Duration> FAULTS = Map.of(
            "none",
            Duration.ZERO,
            "slow-bookie",
            Duration.ZERO,
            "slow",
            Duration.ofMillis(300),
            "hanging",
            Duration.ofDays(1));

    /** Topics that are loaded together, of which so many are sick. */
    private record Topics(String name, int count, int sick) {}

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
        if (!FAULTS.keySet().containsAll(options.list("--faults", "none"))) {
            throw new IllegalArgumentException("--faults must be some of " + FAULTS.keySet());
        }
        try (ProductionCluster cluster = ProductionCluster.withoutBrokers(BookieSettings.ofPulsar())) {
            new FootprintBenchmark(cluster, options).compare(cases);
        }
    }

    private void compare(List<String> cases) throws Exception {
        int topics = options.number("--topics", 500);
        int logs = options.number("--logs", 150);
        int kilobytes = options.number("--kilobytes", 1_000);
        Map<Integer, List<Long>> ledgers = new HashMap<>();
        try (PulsarService writer = cluster.storage().start(BrokerCluster.STOCK, conf -> {
            ProductionCluster.configure(conf, cluster.storage().metadataUrl());
            conf.setManagedLedgerDefaultEnsembleSize(options.number("--ensemble", 2));
        })) {
            ColdStartBenchmark.acquireNamespace(writer);
            writer.getAdminClient()
                    .schemas()
                    .createSchema(ColdStartBenchmark.topic(WARM_UP, 0), Schema.INT32.getSchemaInfo());
            FootprintTopics.write(
                    writer,
                    WARM_UP,
                    1,
                    new EntryShape(false, 200).entries(2_000).toList());
            FootprintTopics.compactOneSnapshot(writer);
            FootprintTopics.write(
                    writer, "plain", cases.contains("topics") ? topics * Collections.max(scales) : 0, List.of());
            FootprintTopics.write(
                    writer, "outlier", cases.contains("outlier") ? logs : 0, FootprintTopics.logWithOutlier());
            FootprintTopics.writeMessages(writer, "messages", cases.contains("messages") ? logs : 0);
            for (int scale : scales) {
                List<byte[]> log = FootprintTopics.batchedLog(
                        1_000L * kilobytes * scale, options.number("--records", RECORDS_PER_ENTRY));
                ledgers.put(
                        scale,
                        FootprintTopics.write(writer, "log" + scale, cases.contains("takeover") ? logs : 0, log));
            }
        }
        cluster.flushBookies();
        for (int bookie = 0; bookie < cluster.loads().size(); bookie++) {
            cluster.loads()
                    .get(bookie)
                    .watchEntryLogs(cluster.storage().bookies().get(bookie));
        }
        if (cases.contains("takeover")) {
            for (int scale : scales) {
                compareFaults("%d logs of %d kB".formatted(logs, kilobytes * scale), "log" + scale, ledgers.get(scale));
            }
        }
        for (String name : List.of("outlier", "messages")) {
            if (cases.contains(name)) {
                compareThreads(name + ", " + logs + " logs", new Topics(name, logs, 0));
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
                            "%d topics, %s ms".formatted(topics * scale, millis),
                            new Topics("plain", topics * scale, 0),
                            List.of(),
                            List.of());
                }
            }
        }
        findings.write();
    }

    private void compareFaults(String title, String name, List<Long> ledgers) throws IOException {
        BookieLoad firstBookie = cluster.loads().get(0);
        for (String fault : options.list("--faults", "none")) {
            int sick = FAULTS.get(fault).isZero() ? 0 : SICK_LOGS;
            cluster.delayReads(
                    IntStream.range(0, ledgers.size())
                            .filter(number -> MeasuredBroker.isSick(number, ledgers.size(), sick))
                            .mapToObj(ledgers::get)
                            .collect(Collectors.toSet()),
                    FAULTS.get(fault));
            firstBookie.limitEntryLogs(fault.equals("slow-bookie") ? SLOW_DISK_BYTES_PER_SECOND : BookieLoad.UNLIMITED);
            compareThreads(title + (fault.equals("none") ? "" : ", " + fault), new Topics(name, ledgers.size(), sick));
        }
        firstBookie.limitEntryLogs(BookieLoad.UNLIMITED);
    }

    private void compareThreads(String title, Topics topics) throws IOException {
        for (String threads : options.list("--threads", "8")) {
            compareLoads(
                    title + ", " + threads + " threads",
                    topics,
                    options.list("--memory", CHART_MEMORY),
                    List.of(MeasuredBroker.REPLAY_THREADS + "=" + threads));
        }
    }

    /** A stock broker never loads the logs that share a thread with a hanging one, so it gets no sick logs. */
    private List<String> sides(Topics topics) {
        return options.list("--sides", options.hasEarlier() ? "ours,stock,earlier" : "ours,stock").stream()
                .filter(side -> topics.sick() == 0 || !side.equals("stock"))
                .toList();
    }

    private double megabytes(ToLongFunction<BookieLoad> bytes) {
        return cluster.loads().stream().mapToLong(bytes).sum() / 1e6;
    }

    private void compareLoads(String title, Topics topics, List<String> jvm, List<String> settings) throws IOException {
        Samples samples = new Samples();
        Map<String, Histogram> growth = new HashMap<>();
        for (int round = 0; round < rounds; round++) {
            for (String side : round % 2 == 0 ? sides(topics) : Lists.reverse(sides(topics))) {
                try (MeasuredBroker broker = new MeasuredBroker(cluster, side, jvm, settings, options)) {
                    broker.load(WARM_UP, 1, 0);
                    MeasuredBroker.Use before = broker.use();
                    cluster.loads().forEach(bookie -> bookie.reset(BookieLoad.UNLIMITED));
                    MeasuredBroker.Load load = broker.load(topics.name(), topics.count(), topics.sick());
                    double served = megabytes(BookieLoad::servedBytes);
                    samples.add(side + " ready s", load.seconds());
                    samples.add(side + " served MB", served);
                    samples.add(
                            side + " bytes read per byte served",
                            served == 0 ? 0 : megabytes(BookieLoad::entryLogBytes) / served);
                    samples.add(side + " peak pinned MiB", load.peakPinnedBytes() / MeasuredBroker.MIB);
                    samples.add(side + " peak heap MiB", load.peakBytes() / MeasuredBroker.MIB);
                    MeasuredBroker.Use after = broker.use();
                    after.figuresSince(before).forEach((figure, value) -> samples.add(side + " " + figure, value));
                    samples.add(
                            side + " kB per topic",
                            after.heap().minus(before.heap()).bytes() / 1e3 / topics.count());
                    System.err.printf("  %s, %s: %s%n", side, title, load);
                    growth.put(side, after.heap().minus(before.heap()));
                } catch (IOException ended) {
                    if (side.equals("ours")) {
                        throw ended;
                    }
                    System.out.println(title + ": " + side + " has failed: " + ended.getMessage());
                    samples.add(side + " ready s", Double.POSITIVE_INFINITY);
                }
            }
        }
        for (String other : List.of("stock", "earlier")) {
            if (growth.keySet().containsAll(List.of("ours", other))) {
                samples.withRatio("ours/" + other + " speed", other + " ready s", "ours ready s");
            }
        }
        report(title, samples);
        if (growth.keySet().containsAll(Sides.inOrder(0))) {
            listGrown(growth, topics.count(), "topics");
        }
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
}
