package io.ackrecovery.example;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.store.PendingAckFailurePolicy;
import io.ackrecovery.store.RecoveryService;
import io.ackrecovery.supervisor.cluster.ClusterNode;
import io.ackrecovery.supervisor.cluster.ClusterPreflight;
import io.ackrecovery.supervisor.cluster.ClusterSettings;
import io.ackrecovery.supervisor.cluster.GovernorSettings;
import io.ackrecovery.supervisor.cluster.NodeIncarnation;
import io.ackrecovery.supervisor.cluster.OutcomeGauge;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** Joins two nodes on free ports of 127.0.0.1, and asks both for their names. */
public final class TwoNodes {

    private record Node(RecoveryService service, ClusterNode cluster) {

        boolean isMember() {
            return cluster.incarnation().filter(NodeIncarnation::isMember).isPresent();
        }

        void stop() {
            cluster.leave().toCompletableFuture().join();
            service.stop(Duration.ofSeconds(10)).toCompletableFuture().join();
        }
    }

    private TwoNodes() {}

    public static void main(String[] arguments) throws Exception {
        Config config = ConfigFactory.parseString("ack-recovery.cluster { enabled = true, port = 0 }")
                .withFallback(ConfigFactory.load());
        Node first = start(config, new InMemoryLogs());
        Node second = start(config, new InMemoryLogs());
        try {
            first.cluster().answer(question -> CompletableFuture.completedFuture("first"));
            second.cluster().answer(question -> CompletableFuture.completedFuture("second"));

            // With fixed ports, the setting seed-nodes does this.
            await(() -> first.cluster().address() != null && second.cluster().address() != null);
            List<String> seeds = List.of(first.cluster().address());
            first.cluster().join(seeds);
            await(first::isMember);
            second.cluster().join(seeds);
            await(second::isMember);

            await(() -> names(second).size() == 2);
            System.out.println("Nodes in the cluster: " + names(second));
        } finally {
            second.stop();
            first.stop();
        }
    }

    private static Node start(Config config, PendingAckLogs logs) {
        ClusterSettings settings = ClusterSettings.create(config);
        ClusterPreflight.check(settings);
        GovernorSettings governor = settings.governor();
        Ticker ticker = Ticker.system();
        OutcomeGauge gauge = new OutcomeGauge(
                PendingAckFailurePolicy.standard(), governor.outage().window(), ticker);
        RecoveryService service = RecoveryService.of(config, logs)
                .observe(gauge)
                .withoutLease(governor.fallback())
                .start();
        ClusterNode cluster = ClusterNode.start(
                service.system(), service.system(), gauge, settings, config, ticker, new SplittableRandom());
        return new Node(service, cluster);
    }

    private static Set<String> names(Node asking) {
        return new TreeSet<>(asking.cluster()
                .ask(null, "name")
                .toCompletableFuture()
                .join()
                .answers()
                .values());
    }

    private static void await(BooleanSupplier condition) throws InterruptedException, TimeoutException {
        for (int tenths = 0; !condition.getAsBoolean(); tenths++) {
            if (tenths == 600) {
                throw new TimeoutException("the nodes did not form a cluster within a minute");
            }
            Thread.sleep(100);
        }
    }
}
