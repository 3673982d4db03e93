package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.BrokerCluster;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;

/**
 * Healthy traffic through a stock broker and one with all three providers. Both are in this process, so they run the
 * same compiled code. Within a round they take short turns: drift of the machine then affects both alike.
 * Background work falls into the turns of both, so the plug-in's threads are also reported alone.
 */
record SteadyBenchmark(Options options, SteadyBroker ours, SteadyBroker stock) {

    private static final List<String> CASES = List.of("traffic", "heap");

    /** The subscriptions whose heap is measured have this fraction of the history each. */
    private static final int HEAP_HISTORY_DIVISOR = 1_000;

    static void run(Options options) throws Exception {
        Findings findings = new Findings(options);
        // With --control true, both brokers are stock, and the ratios show the noise.
        boolean isControl = Boolean.parseBoolean(options.text("--control", "false"));
        try (SteadyBroker ours = new SteadyBroker(isControl ? BrokerCluster.STOCK : BrokerCluster.OURS);
                SteadyBroker stock = new SteadyBroker(BrokerCluster.STOCK)) {
            new SteadyBenchmark(options, ours, stock).measure(findings);
        }
        findings.write();
    }

    private void measure(Findings findings) throws Exception {
        List<Integer> histories = options.list("--history", "100000,1000000").stream()
                .map(Integer::valueOf)
                .toList();
        List<String> cases = options.list("--case", String.join(",", CASES));
        if (!CASES.containsAll(cases)) {
            throw new IllegalArgumentException("--case must be some of " + CASES + ", not " + cases);
        }
        if (cases.contains("traffic")) {
            measureTraffic(histories, findings);
        }
        if (cases.contains("heap")) {
            measureHeap(histories, findings);
        }
    }

    private void measureTraffic(List<Integer> histories, Findings findings) throws Exception {
        int warmUps = options.number("--warm-ups", 6);
        for (int history : histories) {
            for (boolean isStuck : List.of(false, true)) {
                Rounds rounds = new Rounds(warmUps, options.number("--rounds", 5));
                findings.add(name("traffic", history, isStuck), traffic(history, isStuck, rounds));
                warmUps = Math.min(warmUps, 1);
            }
        }
    }

    /** More exact without earlier traffic, whose caches expire meanwhile. */
    private void measureHeap(List<Integer> histories, Findings findings) throws Exception {
        for (int history : histories) {
            int each = Math.max(1, history / HEAP_HISTORY_DIVISOR);
            for (boolean isStuck : List.of(false, true)) {
                findings.add(name("heap per subscription", each, isStuck), heap(each, isStuck));
            }
        }
    }

    private static String name(String what, int history, boolean isStuck) {
        return "%s after %,d acknowledgements, %s stuck message".formatted(what, history, isStuck ? "one" : "no");
    }

    private Map<String, Double> traffic(int history, boolean isStuck, Rounds rounds) throws Exception {
        int turns = options.number("--turns", 8);
        int perTurn = options.number("--transactions", 250);
        int transactions = (rounds.warmUps() + rounds.counted()) * turns * perTurn;
        Samples samples = new Samples();
        Set<String> figures = new LinkedHashSet<>();
        ThreadUse before = ThreadUse.now();
        try (SteadyTraffic ourTraffic = new SteadyTraffic(ours, history, isStuck, transactions);
                SteadyTraffic stockTraffic = new SteadyTraffic(stock, history, isStuck, transactions)) {
            System.gc();
            for (int round = -rounds.warmUps(); round < rounds.counted(); round++) {
                if (round == 0) {
                    before = ThreadUse.now();
                }
                for (int turn = 0; turn < 2 * turns; turn++) {
                    (turn % 2 == 0 ? ourTraffic : stockTraffic).run(perTurn);
                }
                Map<String, Double> ourFigures = ourTraffic.takeFigures();
                Map<String, Double> stockFigures = stockTraffic.takeFigures();
                if (round >= 0) {
                    figures.addAll(ourFigures.keySet());
                    ourFigures.forEach((figure, value) -> samples.add("ours " + figure, value));
                    stockFigures.forEach((figure, value) -> samples.add("stock " + figure, value));
                }
            }
        }

        figures.forEach(figure -> samples.withRatio("ours/stock " + figure, "ours " + figure, "stock " + figure));
        samples.add("plug-in threads CPU us", pluginNanosSince(before) / 1e3 / (rounds.counted() * turns * perTurn));
        return samples.medians();
    }

    private static double pluginNanosSince(ThreadUse before) {
        return ThreadUse.now().since(before).entrySet().stream()
                .filter(threads -> threads.getKey().startsWith("ack-recovery"))
                .mapToDouble(threads -> threads.getValue().nanos())
                .sum();
    }

    private Map<String, Double> heap(int history, boolean isStuck) throws Exception {
        Map<String, Rounds.Side> sides = new LinkedHashMap<>();
        sides.put("ours KiB", () -> kibPerSubscription(ours, history, isStuck));
        sides.put("stock KiB", () -> kibPerSubscription(stock, history, isStuck));
        return new Rounds(0, options.number("--heap-rounds", 3)).medians(sides);
    }

    /** Includes what the bookie and ZooKeeper keep for a subscription. */
    private double kibPerSubscription(SteadyBroker broker, int history, boolean isStuck) throws Exception {
        int count = options.number("--subscriptions", 100);
        PersistentTopic topic = broker.newTopic();
        long before = usedHeap();
        broker.subscribe(topic, count, history, isStuck);
        return (usedHeap() - before) / 1024.0 / count;
    }

    private long usedHeap() throws IOException {
        ours.flushBookie();
        stock.flushBookie();
        return LiveHeap.used();
    }
}
