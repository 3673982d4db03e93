package io.ackrecovery.benchmark;

import io.ackrecovery.benchmark.Rounds.Side;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Compares our replay with the broker's own, in the same broker and over the same ledgers. */
final class BrokerBenchmark {

    private static final List<String> CASES = List.of("long", "real", "short", "sick", "growth", "threads");

    private final Options options;
    private final Rounds rounds;
    private final Findings findings;

    private BrokerBenchmark(Options options) {
        this.options = options;
        findings = new Findings(options);
        rounds = new Rounds(options.number("--warm-ups", 2), options.number("--rounds", 5));
    }

    static void run(Options options) throws Exception {
        BrokerBenchmark benchmark = new BrokerBenchmark(options);
        String text = options.text("--case", "all");
        List<String> selected = text.equals("all") ? CASES : List.of(text.split(","));
        if (!CASES.containsAll(selected)) {
            throw new IllegalArgumentException("--case must be all or some of " + CASES + ", not " + text);
        }
        for (String bookies : options.text("--bookies", "1,3").split(",")) {
            try (BenchmarkBroker broker =
                    new BenchmarkBroker(Integer.parseInt(bookies), 2, options.text("--set", ""))) {
                for (String name : selected) {
                    benchmark.run(name, broker, bookies + " bookies");
                }
            }
        }
        benchmark.findings.write();
    }

    private void run(String name, BenchmarkBroker broker, String where) throws Exception {
        switch (name) {
            case "long" -> longLogs(broker, where);
            case "real" -> RealLog.run(broker, rounds, options, (log, found) -> findings.add(where + " " + log, found));
            case "short" -> findings.add(where + " short logs", new ShortLogs(broker, rounds).run(options));
            case "sick" -> findings.add(where + " one sick log", new SickLog(broker, rounds).run(options));
            case "growth" -> findings.add(where + " growth", new Growth(broker, rounds).run(options));
            default -> new Threads(broker).run(options).forEach((kind, use) -> findings.add(where + " " + kind, use));
        }
    }

    private void longLogs(BenchmarkBroker broker, String where) throws Exception {
        for (String shape : options.text("--shapes", "plain-60,plain-1024,batched-60,batched-1024")
                .split(",")) {
            EntryShape entries = EntryShape.of(shape);
            findings.add(where + " " + entries, longLog(broker, entries));
        }
    }

    private Map<String, Double> longLog(BenchmarkBroker broker, EntryShape shape) throws Exception {
        int entries = options.number("--entries", 200_000);
        BrokerLog log = broker.write(shape, entries, Math.max(entries / 4, 1));
        var withoutLog = broker.subscribe();
        Map<String, Side> sides = new LinkedHashMap<>();
        sides.put("ours", () -> entries / broker.load(broker.ours(), List.of(log)));
        sides.put("stock", () -> entries / broker.load(broker.stock(), List.of(log)));
        sides.put("bare", () -> entries / BareReads.run(broker.client(), broker.config(), log.ledgers(), entries));
        sides.put("handle", () -> entries / HandleCeiling.run(withoutLog, shape, entries));
        return rounds.samples(sides)
                .withRatio("ours/stock", "ours", "stock")
                .withRatio("ours/bare", "ours", "bare")
                .withRatio("ours/handle", "ours", "handle")
                .medians();
    }
}
