package io.ackrecovery.benchmark;

import io.ackrecovery.benchmark.Rounds.Side;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Measures how one log with a lost ledger affects healthy ones. The broker's own replay is only observed for a limited time. */
record SickLog(BenchmarkBroker broker, Rounds rounds) {

    Map<String, Double> run(Options options) throws Exception {
        int count = options.number("--healthy", 199);
        int watched = options.number("--watch", 30);
        List<BrokerLog> healthy = ShortLogs.write(broker, count, options.number("--short", 100));
        BrokerLog damaged =
                ShortLogs.write(broker, 1, options.number("--short", 100)).get(0);
        broker.client().deleteLedger(damaged.ledgers().get(0));
        Map<String, Side> sides = new LinkedHashMap<>();
        sides.put("healthy only s", () -> broker.load(broker.ours(), healthy));
        sides.put("with damaged log s", () -> loadWithDamagedLog(damaged, healthy));
        Map<String, Double> found = rounds.medians(sides);
        found.put("slowdown", found.get("with damaged log s") / found.get("healthy only s"));
        found.put("stock healthy only s", broker.load(broker.stock(), healthy));
        found.put("stock watched s", (double) watched);
        found.put("stock replayed of " + count, (double) loadWithDamagedLogByStock(damaged, healthy, watched));
        return found;
    }

    private double loadWithDamagedLog(BrokerLog damaged, List<BrokerLog> healthy) throws Exception {
        Loading damagedLog = broker.begin(broker.ours(), List.of(damaged));
        try {
            return broker.load(broker.ours(), healthy);
        } finally {
            damagedLog.close();
        }
    }

    private long loadWithDamagedLogByStock(BrokerLog damaged, List<BrokerLog> healthy, int seconds) throws Exception {
        Loading damagedLog = broker.begin(broker.stock(), List.of(damaged));
        try (Loading others = broker.begin(broker.stock(), healthy)) {
            return others.replayedWithin(seconds);
        } finally {
            damagedLog.close();
        }
    }
}
