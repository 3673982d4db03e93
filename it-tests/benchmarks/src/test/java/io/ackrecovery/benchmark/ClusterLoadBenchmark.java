package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.Acks;
import io.ackrecovery.it.support.BookieLoad;
import io.ackrecovery.it.support.BookieSettings;
import io.ackrecovery.it.support.OtherReads;
import io.ackrecovery.it.support.Parallel;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.ProductionCluster.Fault;
import io.ackrecovery.it.support.SubscriptionLogs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pulsar.broker.PulsarService;
import org.awaitility.Awaitility;

/** After an outage, many nodes return to bookies with a limited rate while a neighbour reads. */
final class ClusterLoadBenchmark {
    private static final List<Integer> BOOKIES = List.of(0, 1, 2, 3);
    private static final Duration OUTAGE = Duration.ofSeconds(3);
    private static final String FAILED_OTHERS = "failed others";
    private static final String MOST_RETRIES = "most retries";
    private static final String DEFAULT_SIDE = "none";

    /** The nodes share the processors, so heartbeats are late, and gossip would compete with the recoveries. */
    private static final String IN_CLUSTER = """
            ack-recovery.cluster { enabled = true, port = 0 }
            pekko.cluster {
              failure-detector { heartbeat-interval = 10s, monitored-by-nr-of-members = 1, acceptable-heartbeat-pause = 5m }
              typed.receptionist.distributed-data { gossip-interval = 1h, delta-crdt.enabled = off }
            }
            """;

    private static final Map<String, String> SETTINGS = Map.ofEntries(
            Map.entry("paced", "ack-recovery.supervisor.pace-retries = true"),
            Map.entry("governor", IN_CLUSTER),
            Map.entry("fixed", IN_CLUSTER + "ack-recovery.cluster { max-attempts = 24, fallback-permits = 1 }"));

    private final ProductionCluster cluster;
    private final PulsarService broker;
    private final OtherReads neighbour;
    private final int entries;
    private final RunningRetries retries = new RunningRetries();
    private final Map<String, List<BenchmarkNode>> sides = new LinkedHashMap<>();

    private ClusterLoadBenchmark(ProductionCluster cluster, List<String> names, Options options) throws Exception {
        this.cluster = cluster;
        broker = cluster.addBroker().broker();
        neighbour = new OtherReads(broker.getBookKeeperClient());
        entries = options.number("--entries", 400);
        List<List<String>> logs = new ArrayList<>();
        for (int node = 0; node < options.number("--nodes", 16); node++) {
            logs.add(write("persistent://public/default/node-" + node, options.number("--logs", 16)));
        }
        sides.put(DEFAULT_SIDE, start(logs, ""));
        for (String side : names) {
            sides.put(side, start(logs, SETTINGS.get(side) + "\n" + options.text("--set", "")));
        }
    }

    static void run(Options options) throws Exception {
        List<String> sides = options.list("--sides", "paced,governor,fixed");
        List<String> cases = options.list("--case", "live,backlog");
        if (!SETTINGS.keySet().containsAll(sides) || !List.of("live", "backlog").containsAll(cases)) {
            throw new IllegalArgumentException("use some of --sides paced,governor,fixed and of --case live,backlog");
        }
        Findings findings = new Findings(options);
        try (ProductionCluster cluster = ProductionCluster.withoutBrokers(BookieSettings.ofPulsar())) {
            ClusterLoadBenchmark benchmark = new ClusterLoadBenchmark(cluster, sides, options);
            for (String readers : cases) {
                for (String rate : options.list("--rates", "1500")) {
                    findings.add(
                            readers + " rate=" + rate,
                            benchmark.compare(
                                    Integer.parseInt(rate), readers.equals("backlog"), options.number("--rounds", 3)));
                }
            }
        }
        findings.write();
    }

    private List<BenchmarkNode> start(List<List<String>> logsByNode, String settings) throws Exception {
        List<BenchmarkNode> nodes = new ArrayList<>();
        for (List<String> logs : logsByNode) {
            nodes.add(new BenchmarkNode(broker, logs, settings, retries));
        }
        List<BenchmarkNode> members = settings.startsWith(IN_CLUSTER) ? nodes : List.of();
        for (BenchmarkNode node : members) {
            Pause.until(() -> node.member().address() != null);
            node.member().join(List.of(members.get(0).member().address()));
        }
        // Warms up, and lets each client connect.
        recover(nodes).get();
        Awaitility.await("a lease on each node")
                .atMost(Duration.ofMinutes(5))
                .until(() -> members.stream().allMatch(BenchmarkNode::hasLease));
        return nodes;
    }

    private List<String> write(String topic, int count) throws Exception {
        List<Callable<String>> writes = IntStream.range(0, count)
                .<Callable<String>>mapToObj(i -> () -> {
                    SubscriptionLogs.write(broker, topic, "sub-" + i, 2 * entries, Acks.distinct(entries));
                    return SubscriptionLogs.name(topic, "sub-" + i);
                })
                .toList();
        return Parallel.call(16, writes);
    }

    private Map<String, Double> compare(int rate, boolean backlogs, int rounds) throws Exception {
        Samples samples = new Samples();
        List<String> order = new ArrayList<>(sides.keySet());
        for (int round = 0; round < rounds; round++) {
            Collections.rotate(order, 1);
            for (String side : order) {
                Map<String, Double> figures = afterOutage(sides.get(side), rate, backlogs);
                System.err.println("  " + side + " " + figures);
                figures.forEach((figure, value) -> samples.add(side + " " + figure, value));
            }
        }
        order.remove(DEFAULT_SIDE);
        for (String side : order) {
            for (String figure : List.of(" all", " slowest other")) {
                samples.withRatio(
                        side + "/" + DEFAULT_SIDE + figure, side + figure + " s", DEFAULT_SIDE + figure + " s");
            }
        }
        Map<String, Double> summary = samples.medians();
        // A median would hide the failures or the peak of a single round.
        summary.replaceAll((name, median) ->
                name.endsWith(FAILED_OTHERS) ? samples.of(name).getSum() : median);
        summary.replaceAll(
                (name, median) -> name.endsWith(MOST_RETRIES) ? samples.of(name).getMax() : median);
        return summary;
    }

    private Map<String, Double> afterOutage(List<BenchmarkNode> nodes, int rate, boolean backlogs) throws Exception {
        retries.reset();
        cluster.inject(Fault.CUT, BOOKIES);
        CompletableFuture<Void> recovered = recover(nodes);
        Pause.of(OUTAGE);
        cluster.loads().forEach(bookie -> bookie.reset(rate));
        long returned = System.nanoTime();
        cluster.heal();
        Callable<Double> recovery = () -> {
            recovered.get();
            return (System.nanoTime() - returned) / 1e9;
        };
        OtherReads.Seen<Double> seen = neighbour.during(backlogs ? () -> neighbour.withBacklogs(recovery) : recovery);
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put("all s", seen.result());
        figures.put("slowest other s", seen.slowestSeconds());
        figures.put(MOST_RETRIES, (double) retries.most());
        figures.put(FAILED_OTHERS, (double) seen.failed());
        figures.put("refused", (double)
                cluster.loads().stream().mapToInt(BookieLoad::refused).sum());
        return figures;
    }

    private CompletableFuture<Void> recover(List<BenchmarkNode> nodes) {
        return CompletableFuture.allOf(
                        nodes.stream().map(node -> node.recover(entries)).toArray(CompletableFuture<?>[]::new))
                .orTimeout(10, TimeUnit.MINUTES);
    }
}
