package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.Acks;
import io.ackrecovery.it.support.BookieSettings;
import io.ackrecovery.it.support.OtherReads;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.ProductionCluster.Quorums;
import io.ackrecovery.it.support.Takeover;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.bookkeeper.conf.ServerConfiguration;

/**
 * The case of {@code takeover} with the shape of a real server: a broker with many replay threads loads large topics and
 * small pending-ack logs at once, in many namespaces. It has its own {@link Sides}, because their settings differ.
 */
final class ServerTakeover implements Sides.Workload {
    static final String NAME = "server";

    /** Pulsar's default, like the heap of 2 GB. */
    private static final String DIRECT_MEMORY = "-XX:MaxDirectMemorySize=4g";

    private static final int REPLAY_THREADS = 32;
    private static final int READ_CACHE_MEGABYTES = 256;
    private static final int TOPICS = 12;
    private static final int MESSAGES = 50;
    private static final int MESSAGE_BYTES = 1_000_000;
    private static final int SMALL_LOGS = 4;
    private static final int SMALL_ENTRIES = 1_000;

    /** In milliseconds: how late the bookies answer, and after a plus sign how much later for the large topics. */
    private static final String LATENCIES = "2,20,2+80,2+300";

    private final ProductionCluster cluster;
    private final Options options;
    private OtherReads neighbour;
    private Takeover takeover;

    ServerTakeover(ProductionCluster cluster, Options options) {
        this.cluster = cluster;
        this.options = options;
    }

    static ProductionCluster newCluster(Options options) throws Exception {
        ServerConfiguration bookies = BookieSettings.ofPulsar();
        bookies.setProperty("dbStorage_readAheadCacheMaxSizeMb", READ_CACHE_MEGABYTES);
        return new ProductionCluster(
                options.text("--provider", ""),
                conf -> {
                    conf.setNumTransactionReplayThreadPoolSize(REPLAY_THREADS);
                    options.configure(conf);
                },
                bookies);
    }

    /** @param workload the name of the case that the sides run */
    static Sides newSides(String workload, Options options) throws IOException {
        List<String> words = new ArrayList<>(options.words());
        words.set(0, workload);
        return new Sides(new Options(words), DIRECT_MEMORY).awaitingCompilers();
    }

    static void compare(Options options, Findings findings) throws IOException {
        List<String> latencies = options.list("--latencies", LATENCIES);
        if (!latencies.stream().allMatch(latency -> latency.matches("\\d+(\\+\\d+)?"))) {
            throw new IllegalArgumentException("--latencies must be like " + LATENCIES + ", not " + latencies);
        }
        try (Sides sides = newSides(NAME, options)) {
            sides.prepare("write");
            for (int round = 0; round < options.number("--warm-ups", 2); round++) {
                sides.prepare("load 2");
            }
            for (String latency : latencies) {
                Samples samples = sides.measure("load " + latency, new Rounds(0, options.number("--rounds", 3)));
                for (String figure : List.of("small", "large", "slowest other")) {
                    samples.withRatio("ours/stock " + figure, "ours " + figure + " s", "stock " + figure + " s");
                }
                findings.add(NAME + " latency=" + latency, samples.medians());
            }
        }
    }

    @Override
    public Map<String, Double> run(List<String> command) throws Exception {
        if (command.get(0).equals("write")) {
            write();
            return Map.of();
        }
        setLatency(command.get(1).split("\\+"));
        Meter meter = new Meter(options);
        Samples loads = new Samples();
        while (meter.needsMore()) {
            loadOnce(meter).forEach(loads::add);
        }
        Map<String, Double> figures = loads.medians();
        figures.putAll(meter.cpuSeconds());
        return figures;
    }

    private void write() throws Exception {
        neighbour = new OtherReads(cluster.brokers().get(0).broker().getBookKeeperClient());
        takeover = new Takeover(cluster, NAME, 1, options.number("--namespaces", TOPICS + SMALL_LOGS), Quorums.MIRRORED)
                .withMessages(TOPICS, options.number("--entries", MESSAGES), MESSAGE_BYTES)
                .withSubscriptions(
                        SMALL_LOGS, 1, Acks.ofLargeBatches(SMALL_ENTRIES).toList());
        takeover.unload();
        cluster.flushBookies();
    }

    private void setLatency(String[] millis) {
        cluster.setBookieLatency(Duration.ofMillis(Long.parseLong(millis[0])));
        cluster.delayReads(
                takeover.logs().stream()
                        .filter(ServerTakeover::isLarge)
                        .flatMap(log -> log.ledgers().stream())
                        .collect(Collectors.toSet()),
                Duration.ofMillis(millis.length > 1 ? Long.parseLong(millis[1]) : 0));
    }

    private static boolean isLarge(Takeover.Log log) {
        return log.subscription().isEmpty();
    }

    private Map<String, Double> loadOnce(Meter meter) throws Exception {
        OtherReads.Seen<List<Double>> seen = neighbour.during(() -> meter.measure(this::load));
        takeover.unload();
        if (seen.failed() > 0) {
            throw new IllegalStateException(seen.failed() + " reads of the neighbour have failed");
        }
        Map<String, Double> figures = new LinkedHashMap<>();
        List<Takeover.Log> logs = takeover.logs();
        for (int log = 0; log < logs.size(); log++) {
            figures.merge(
                    isLarge(logs.get(log)) ? "large s" : "small s",
                    seen.result().get(log),
                    Math::max);
        }
        figures.put("slowest other s", seen.slowestSeconds());
        return figures;
    }

    private List<Double> load() throws Exception {
        List<CompletableFuture<Double>> loading = takeover.load();
        CompletableFuture.allOf(loading.toArray(CompletableFuture[]::new))
                .get(options.number("--seconds", 600), TimeUnit.SECONDS);
        return loading.stream().map(CompletableFuture::join).toList();
    }
}
