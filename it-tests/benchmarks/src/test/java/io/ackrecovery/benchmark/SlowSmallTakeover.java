package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.BookieLoad;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.ProductionCluster.Quorums;
import io.ackrecovery.it.support.Takeover;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * The case of {@code takeover} in which healthy large topics load while slow small logs fill the windows. It has the broker
 * of {@link ServerTakeover}.
 */
final class SlowSmallTakeover implements Sides.Workload {
    static final String NAME = "slow-small";

    private static final int TOPICS = 6;
    private static final int MESSAGES = 8;
    private static final int MESSAGE_BYTES = 1_000_000;
    private static final int SMALL_LOGS = 24;
    private static final int SMALL_ENTRIES = 2_000;
    private static final Duration LATENCY = Duration.ofMillis(60);
    private static final Duration DELAY = Duration.ofMillis(300);

    /** The topics begin to load when the bookies have read this part of the small logs. */
    private static final double HEAD_START = 0.1;

    private final ProductionCluster cluster;
    private final Options options;
    private Takeover large;
    private Takeover small;

    SlowSmallTakeover(ProductionCluster cluster, Options options) {
        this.cluster = cluster;
        this.options = options;
    }

    static void compare(Options options, Findings findings) throws IOException {
        try (Sides sides = ServerTakeover.newSides(NAME, options)) {
            sides.prepare("write");
            for (int round = 0; round < options.number("--warm-ups", 2); round++) {
                sides.prepare("once");
            }
            for (String loads : List.of("once", "repeated")) {
                Samples samples = sides.measure(loads, new Rounds(0, options.number("--rounds", 3)));
                for (String figure : List.of("half", "all")) {
                    samples.withRatio("ours/stock " + figure, "ours " + figure + " s", "stock " + figure + " s");
                }
                findings.add(NAME + " " + loads, samples.medians());
            }
        }
    }

    @Override
    public Map<String, Double> run(List<String> command) throws Exception {
        if (command.get(0).equals("write")) {
            write();
            return Map.of();
        }
        cluster.loads().forEach(bookie -> bookie.reset(BookieLoad.UNLIMITED));
        cluster.setBookieLatency(LATENCY);
        Set<Long> slow =
                small.logs().stream().flatMap(log -> log.ledgers().stream()).collect(Collectors.toSet());
        cluster.delayReads(slow, DELAY);
        AtomicBoolean repeats = new AtomicBoolean(command.get(0).equals("repeated"));
        List<CompletableFuture<?>> running = new ArrayList<>();
        List<CompletableFuture<Double>> first = small.load();
        for (int log = 0; log < SMALL_LOGS; log++) {
            Takeover.Log loaded = small.logs().get(log);
            running.add(first.get(log).thenCompose(seconds -> reloadWhile(repeats, loaded)));
        }
        Pause.until(() -> small.readsPerEntry() > HEAD_START);

        List<CompletableFuture<Double>> topics = large.load();
        int limit = options.number("--seconds", 20);
        List<Double> seconds = topics.stream()
                .map(topic -> topic.copy().completeOnTimeout((double) limit, limit, TimeUnit.SECONDS))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .sorted()
                .toList();

        repeats.set(false);
        cluster.delayReads(slow, Duration.ZERO);
        cluster.setBookieLatency(Duration.ZERO);
        running.addAll(topics);
        CompletableFuture.allOf(running.toArray(CompletableFuture[]::new)).get(5, TimeUnit.MINUTES);
        small.unload();
        large.unload();
        return Map.of("half s", seconds.get(TOPICS / 2), "all s", seconds.get(TOPICS - 1));
    }

    private CompletableFuture<Void> reloadWhile(AtomicBoolean repeats, Takeover.Log log) {
        return repeats.get()
                ? small.reload(log).thenCompose(loaded -> reloadWhile(repeats, log))
                : CompletableFuture.completedFuture(null);
    }

    private void write() throws Exception {
        large = new Takeover(cluster, "large", 1, options.number("--namespaces", TOPICS), Quorums.MIRRORED)
                .withMessages(TOPICS, MESSAGES, MESSAGE_BYTES);
        small = new Takeover(cluster, "small", 1, Quorums.MIRRORED).withSubscriptions(SMALL_LOGS, 1, SMALL_ENTRIES);
        large.unload();
        small.unload();
        cluster.flushBookies();
    }
}
