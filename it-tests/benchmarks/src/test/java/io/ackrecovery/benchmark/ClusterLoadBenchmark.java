package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.Acks;
import io.ackrecovery.it.support.BookieLoad;
import io.ackrecovery.it.support.OtherReads;
import io.ackrecovery.it.support.Parallel;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.ProductionCluster.Fault;
import io.ackrecovery.it.support.SubscriptionLogs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pulsar.broker.PulsarService;

/** After an outage, many nodes return to bookies with a limited rate while a neighbour reads, with and without a cluster. */
final class ClusterLoadBenchmark {
    private static final List<Integer> BOOKIES = List.of(0, 1, 2, 3);
    private static final Duration OUTAGE = Duration.ofSeconds(3);
    private static final String FAILED_OTHERS = "failed others";

    /** The nodes share the processors, so heartbeats are late, and gossip would compete with the recoveries. */
    private static final String IN_CLUSTER = """
            ack-recovery.cluster { enabled = true, port = 0 }
            pekko.cluster {
              failure-detector { heartbeat-interval = 10s, monitored-by-nr-of-members = 1, acceptable-heartbeat-pause = 5m }
              typed.receptionist.distributed-data { gossip-interval = 1h, delta-crdt.enabled = off }
            }
            """;

    private final ProductionCluster cluster;
    private final PulsarService broker;
    private final OtherReads neighbour;
    private final int entries;
    private final List<BenchmarkNode> alone = new ArrayList<>();
    private final List<BenchmarkNode> governed = new ArrayList<>();

    private ClusterLoadBenchmark(ProductionCluster cluster, Options options) throws Exception {
        this.cluster = cluster;
        broker = cluster.addBroker().broker();
        neighbour = new OtherReads(broker.getBookKeeperClient());
        entries = options.number("--entries", 400);
        for (int node = 0; node < options.number("--nodes", 16); node++) {
            List<String> logs = write("persistent://public/default/node-" + node, options.number("--logs", 16));
            alone.add(new BenchmarkNode(broker, logs, ""));
            governed.add(new BenchmarkNode(broker, logs, IN_CLUSTER + options.text("--set", "")));
        }
        for (BenchmarkNode node : governed) {
            Pause.until(() -> node.member().address() != null);
            node.member().join(List.of(governed.get(0).member().address()));
        }
        System.err.println("  the cluster forms");
        // Warms up, and lets each client connect.
        recover(alone).get();
        recover(governed).get();
        Pause.until(() -> governed.stream().allMatch(BenchmarkNode::hasLease));
    }

    static void run(Options options) throws Exception {
        Findings findings = new Findings(options);
        try (ProductionCluster cluster = ProductionCluster.withoutBrokers()) {
            ClusterLoadBenchmark benchmark = new ClusterLoadBenchmark(cluster, options);
            for (String rate : options.list("--rates", "1500")) {
                findings.add("rate=" + rate, benchmark.compare(Integer.parseInt(rate), options.number("--rounds", 3)));
            }
        }
        findings.write();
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

    private Map<String, Double> compare(int rate, int rounds) throws Exception {
        Samples samples = new Samples();
        for (int round = 0; round < rounds; round++) {
            for (boolean isGoverned : List.of(round % 2 == 0, round % 2 != 0)) {
                String side = isGoverned ? "governor " : "none ";
                Map<String, Double> figures = afterOutage(isGoverned ? governed : alone, rate);
                System.err.println("  " + side + figures);
                figures.forEach((figure, value) -> samples.add(side + figure, value));
            }
        }
        for (String figure : List.of("all", "slowest other")) {
            samples.withRatio("governor/none " + figure, "governor " + figure + " s", "none " + figure + " s");
        }
        Map<String, Double> summary = samples.medians();
        // A median would hide the failures of a single round.
        summary.replaceAll((name, median) ->
                name.endsWith(FAILED_OTHERS) ? samples.of(name).getSum() : median);
        return summary;
    }

    private Map<String, Double> afterOutage(List<BenchmarkNode> nodes, int rate) throws Exception {
        cluster.inject(Fault.CUT, BOOKIES);
        CompletableFuture<Void> recovered = recover(nodes);
        Pause.of(OUTAGE);
        cluster.loads().forEach(bookie -> bookie.reset(rate));
        long returned = System.nanoTime();
        cluster.heal();
        OtherReads.Seen<Double> seen = neighbour.during(() -> {
            recovered.get();
            return (System.nanoTime() - returned) / 1e9;
        });
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put("all s", seen.result());
        figures.put("slowest other s", seen.slowestSeconds());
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
