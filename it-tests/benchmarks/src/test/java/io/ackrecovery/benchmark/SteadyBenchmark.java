package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.ProductionCluster;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;

/**
 * Healthy traffic on each of two {@link Sides}. Within a round they take short turns. Background work can fall into the
 * other side's turn, so the plug-in's threads are also reported alone.
 */
final class SteadyBenchmark implements Sides.Workload {

    private static final List<String> CASES = List.of("traffic", "heap");

    /** The subscriptions whose heap is measured have this fraction of the history each. */
    private static final int HEAP_HISTORY_DIVISOR = 1_000;

    private final Options options;
    private final SteadyBroker broker;
    private SteadyTraffic traffic;
    private ThreadUse threads = ThreadUse.now();

    SteadyBenchmark(ProductionCluster cluster, Options options) throws Exception {
        this.options = options;
        broker = new SteadyBroker(cluster);
    }

    static void compare(Options options) throws Exception {
        List<String> cases = options.list("--case", "traffic");
        if (!CASES.containsAll(cases)) {
            throw new IllegalArgumentException("--case must be some of " + CASES + ", not " + cases);
        }
        Findings findings = new Findings(options);
        int warmUps = options.number("--warm-ups", 6);
        try (Sides sides = new Sides(options)) {
            for (String name : cases) {
                for (String history : options.list("--history", "100000")) {
                    for (boolean isStuck : List.of(false, true)) {
                        String state = history + " " + isStuck;
                        Samples samples = name.equals("heap")
                                ? sides.measure("heap " + state, new Rounds(0, options.number("--heap-rounds", 3)))
                                : compareTraffic(
                                        sides, state, new Rounds(warmUps, options.number("--rounds", 3)), options);
                        findings.add(
                                "%s, history %s, %s stuck message".formatted(name, history, isStuck ? "one" : "no"),
                                samples.medians());
                        warmUps = Math.min(warmUps, 1);
                    }
                }
            }
        }
        findings.write();
    }

    private static Samples compareTraffic(Sides sides, String state, Rounds rounds, Options options)
            throws IOException {
        sides.prepare("begin " + state + " " + (rounds.warmUps() + rounds.counted()));
        for (int turn = 0; turn < rounds.warmUps() * turns(options); turn++) {
            sides.prepare("turn");
        }
        sides.prepare("figures");
        Samples samples = new Samples();
        for (int round = 0; round < rounds.counted(); round++) {
            for (int turn = 0; turn < turns(options); turn++) {
                for (String side : Sides.inOrder(turn)) {
                    sides.ask(side, "turn");
                }
            }
            sides.measure("figures", round, samples);
        }
        sides.prepare("end");
        for (String figure : List.of("transactions/s", "p99 ms", "CPU us", "bytes")) {
            samples.withRatio("ours/stock " + figure, "ours " + figure, "stock " + figure);
        }
        return samples;
    }

    private static int turns(Options options) {
        return options.number("--turns", 8);
    }

    @Override
    public Map<String, Double> run(List<String> command) throws Exception {
        int perTurn = options.number("--transactions", 250);
        Map<String, Double> figures = new LinkedHashMap<>();
        switch (command.get(0)) {
            case "begin" ->
                traffic = new SteadyTraffic(
                        broker,
                        Integer.parseInt(command.get(1)),
                        Boolean.parseBoolean(command.get(2)),
                        Integer.parseInt(command.get(3)) * turns(options) * perTurn);
            case "turn" -> traffic.run(perTurn);
            case "figures" -> {
                figures.putAll(traffic.takeFigures());
                figures.put("plug-in threads CPU us", takePluginNanos() / 1e3 / (turns(options) * perTurn));
            }
            case "end" -> traffic.close();
            case "heap" ->
                figures.put(
                        "KiB",
                        kibPerSubscription(Integer.parseInt(command.get(1)), Boolean.parseBoolean(command.get(2))));
            default -> throw new IllegalArgumentException("unknown command " + command);
        }
        return figures;
    }

    private double takePluginNanos() {
        ThreadUse before = threads;
        threads = ThreadUse.now();
        return threads.since(before).entrySet().stream()
                .filter(kind -> kind.getKey().startsWith("ack-recovery"))
                .mapToDouble(kind -> kind.getValue().nanos())
                .sum();
    }

    /** Includes what the bookies and ZooKeeper keep. More exact without earlier traffic, whose caches expire. */
    private double kibPerSubscription(int history, boolean isStuck) throws Exception {
        int count = options.number("--subscriptions", 100);
        PersistentTopic topic = broker.newTopic();
        long before = usedHeap();
        broker.subscribe(topic, count, Math.max(1, history / HEAP_HISTORY_DIVISOR), isStuck);
        return (usedHeap() - before) / 1024.0 / count;
    }

    private long usedHeap() throws IOException {
        broker.flushBookies();
        return LiveHeap.used();
    }
}
