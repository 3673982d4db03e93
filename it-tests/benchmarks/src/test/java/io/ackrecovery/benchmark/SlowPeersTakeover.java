package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.BookieLoad;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.ProductionCluster.Quorums;
import io.ackrecovery.it.support.Takeover;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The case of {@code takeover} in which healthy pending-ack logs load just after slow ones of a similar size, and alone. */
final class SlowPeersTakeover implements Sides.Workload {
    static final String NAME = "slow-peers";

    private static final int HEALTHY_LOGS = 9;
    private static final int SLOW_LOGS = 12;

    /** About 38 kB and 140 kB, which a window has in one group of sizes. */
    private static final int HEALTHY_ENTRIES = 2_000;

    private static final int SLOW_ENTRIES = 7_400;
    private static final Duration DELAY = Duration.ofMillis(300);

    /** The healthy logs begin to load when the bookies have read this part of the slow ones. */
    private static final double HEAD_START = 0.02;

    private final ProductionCluster cluster;
    private final Options options;
    private Takeover healthy;
    private Takeover slow;

    SlowPeersTakeover(ProductionCluster cluster, Options options) {
        this.cluster = cluster;
        this.options = options;
    }

    static void compare(Options options, Findings findings) throws IOException {
        try (Sides sides = ServerTakeover.newSides(NAME, options)) {
            sides.prepare("write");
            Samples samples =
                    sides.measure("load", new Rounds(options.number("--warm-ups", 2), options.number("--rounds", 3)));
            for (String side : Sides.inOrder(0)) {
                samples.withRatio(side + " beside/alone", side + " beside s", side + " alone s");
            }
            findings.add(NAME, samples.medians());
        }
    }

    @Override
    public Map<String, Double> run(List<String> command) throws Exception {
        if (command.get(0).equals("write")) {
            write();
            return Map.of();
        }
        double alone = loadHealthy();
        healthy.unload();
        return Map.of("alone s", alone, "beside s", loadBesideSlow());
    }

    private double loadBesideSlow() throws Exception {
        cluster.loads().forEach(bookie -> bookie.reset(BookieLoad.UNLIMITED));
        Set<Long> ledgers =
                slow.logs().stream().flatMap(log -> log.ledgers().stream()).collect(Collectors.toSet());
        cluster.delayReads(ledgers, DELAY);
        List<CompletableFuture<Double>> loading = slow.load();
        Pause.until(() -> slow.readsPerEntry() > HEAD_START);

        double seconds = loadHealthy();

        cluster.delayReads(ledgers, Duration.ZERO);
        untilLast(loading);
        slow.unload();
        healthy.unload();
        return seconds;
    }

    private double loadHealthy() throws Exception {
        return untilLast(healthy.load());
    }

    private static double untilLast(List<CompletableFuture<Double>> loading) throws Exception {
        CompletableFuture.allOf(loading.toArray(CompletableFuture[]::new)).get(5, TimeUnit.MINUTES);
        return loading.stream().mapToDouble(CompletableFuture::join).max().orElseThrow();
    }

    private void write() throws Exception {
        healthy = new Takeover(cluster, "healthy", 1, Quorums.MIRRORED)
                .withSubscriptions(HEALTHY_LOGS, 1, HEALTHY_ENTRIES);
        slow = new Takeover(cluster, "slow", 1, Quorums.MIRRORED)
                .withSubscriptions(options.number("--logs", SLOW_LOGS), 1, SLOW_ENTRIES);
        healthy.unload();
        slow.unload();
        cluster.flushBookies();
    }
}
