package io.ackrecovery.benchmark;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.ackrecovery.it.support.BookieSettings;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.ManySubscriptions;
import io.ackrecovery.it.support.NodeProcesses;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.ProductionCluster.Fault;
import io.ackrecovery.it.support.ProductionCluster.Quorums;
import io.ackrecovery.it.support.RunningBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * How long three brokers need after idle bookies have returned: without a cluster, and with a governor that is healthy,
 * paused or killed. The governors are processes without logs, one for each round, so that all cases replay the same.
 */
final class ClusterCostBenchmark {
    private static final int BROKERS = 3;
    private static final List<Integer> COPIES = List.of(0, 1);
    private static final List<Integer> OTHER_BOOKIES = List.of(2, 3);
    private static final Duration OUTAGE = Duration.ofSeconds(3);

    /** A paused governor stays a member as long as a broker would. */
    private static final String GOVERNORS = "pekko.cluster { split-brain-resolver.stable-after = 20s }\n";

    private final ProductionCluster cluster;
    private final NodeProcesses governors;
    private final List<ManySubscriptions> alone = new ArrayList<>();
    private final List<ManySubscriptions> governed = new ArrayList<>();

    private ClusterCostBenchmark(ProductionCluster cluster, NodeProcesses governors, Options options) throws Exception {
        this.cluster = cluster;
        this.governors = governors;
        List<String> namespaces = new ArrayList<>();
        // The outage must spare the topics of Pulsar. A loaded neighbour keeps their readers connected.
        cluster.writeOn(OTHER_BOOKIES, () -> {
            for (int i = 0; i < 2 * BROKERS; i++) {
                RunningBroker broker = addBroker(i >= BROKERS, options);
                namespaces.add(cluster.createNamespace(broker, "broker-" + i, Quorums.MIRRORED));
                broker.client().subscribe(namespaces.get(i) + "neighbour").close();
            }
            return null;
        });
        cluster.writeOn(COPIES, () -> {
            for (int i = 0; i < 2 * BROKERS; i++) {
                (i < BROKERS ? alone : governed)
                        .add(new ManySubscriptions(
                                cluster.brokers().get(i),
                                namespaces.get(i) + "topic",
                                options.number("--logs", 40),
                                20));
            }
            return null;
        });
    }

    private RunningBroker addBroker(boolean joins, Options options) throws Exception {
        return cluster.addBroker(BrokerCluster.OURS, conf -> {
            Properties settings = conf.getProperties();
            // Otherwise outages in such quick succession count as flapping, and their ends are acted on late.
            settings.put("ackRecoverySupervisorBackoffMax", "2s");
            settings.put("ackRecoveryClusterEnabled", Boolean.toString(joins));
            settings.put("ackRecoveryClusterPort", "0");
            settings.put("ackRecoveryClusterSeedNodes", governors.seeds());
            options.configure(conf);
        });
    }

    static void run(Options options) throws Exception {
        Findings findings = new Findings(options);
        int rounds = options.number("--rounds", 3);
        Path folder = Files.createTempDirectory("governors");
        try (ProductionCluster cluster = ProductionCluster.withoutBrokers(BookieSettings.ofPulsar());
                NodeProcesses governors =
                        new NodeProcesses(folder, cluster.storage().metadataUrl(), GOVERNORS, rounds)) {
            governors.awaitMembers(0, rounds);
            findings.add("seconds", new ClusterCostBenchmark(cluster, governors, options).compare(rounds));
        } finally {
            MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        }
        findings.write();
    }

    private Map<String, Double> compare(int rounds) throws Exception {
        afterOutage(alone, () -> {});
        afterOutage(governed, () -> {});
        Samples samples = new Samples();
        for (int round = 0; round < rounds; round++) {
            Map<String, Double> seconds = new LinkedHashMap<>();
            seconds.put("none", afterOutage(alone, () -> {}));
            int governor = governors.awaitGovernor();
            governors.awaitMembers(governor, BROKERS + rounds - round);
            seconds.put("healthy", afterOutage(governed, () -> {}));
            seconds.put("paused", afterOutage(governed, () -> governors.signal(governor, "STOP")));
            governors.signal(governor, "CONT");
            seconds.put("killed", afterOutage(governed, () -> governors.kill(governor)));
            System.err.println("  " + seconds);
            seconds.forEach(samples::add);
            Stream.of("healthy", "paused", "killed")
                    .forEach(state -> samples.add(state + " later", seconds.get(state) - seconds.get("none")));
        }
        return samples.medians();
    }

    /** @param fault comes right before the bookies return, so that the leases of the outage are still valid */
    private double afterOutage(List<ManySubscriptions> topics, RunningBroker.Steps fault) throws Exception {
        for (ManySubscriptions topic : topics) {
            topic.unload();
        }
        cluster.inject(Fault.CUT, COPIES);
        List<CompletableFuture<?>> loading = new ArrayList<>();
        for (ManySubscriptions topic : topics) {
            loading.addAll(topic.load().values());
        }
        Pause.of(OUTAGE);
        if (loading.stream().anyMatch(CompletableFuture::isDone)) {
            throw new IllegalStateException("a log has not waited for the end of the outage");
        }
        fault.run();
        long returned = System.nanoTime();
        cluster.heal();
        CompletableFuture.allOf(loading.toArray(CompletableFuture<?>[]::new)).get(2, TimeUnit.MINUTES);
        return (System.nanoTime() - returned) / 1e9;
    }
}
