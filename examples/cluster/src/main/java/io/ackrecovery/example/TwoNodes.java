package io.ackrecovery.example;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.store.RecoveryService;
import io.ackrecovery.supervisor.RecoveryCommand;
import io.ackrecovery.supervisor.RecoveryReport;
import io.ackrecovery.supervisor.cluster.ClusterNode;
import io.ackrecovery.supervisor.cluster.NodeIncarnation;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Joins two nodes on free ports of 127.0.0.1, and asks both for their names. The second runs an actor of its own. */
public final class TwoNodes {

    private TwoNodes() {}

    public static void main(String[] arguments) throws Exception {
        Config config =
                ConfigFactory.parseString("ack-recovery.cluster.port = 0").withFallback(ConfigFactory.load());
        RecoveryService one = start(config, new InMemoryLogs());
        RecoveryService other = startWithoutLogs(config);
        try {
            ClusterNode first = one.cluster().orElseThrow();
            ClusterNode second = other.cluster().orElseThrow();
            first.answer(question -> CompletableFuture.completedFuture("first"));
            second.answer(question -> CompletableFuture.completedFuture("second"));

            // With fixed ports, the setting seed-nodes does this.
            await(() -> first.address() != null && second.address() != null);
            List<String> seeds = List.of(first.address());
            first.join(seeds);
            await(() -> isMember(first));
            second.join(seeds);
            await(() -> isMember(second));

            await(() -> names(second).size() == 2);
            System.out.println("Nodes in the cluster: " + names(second));

            System.out.println(
                    "Own actor: " + loadCache(other).toCompletableFuture().join());
        } finally {
            other.stop(Duration.ofSeconds(10)).toCompletableFuture().join();
            one.stop(Duration.ofSeconds(10)).toCompletableFuture().join();
        }
    }

    private static RecoveryService start(Config config, PendingAckLogs logs) {
        return RecoveryService.of(config, logs).joinCluster().start();
    }

    private static RecoveryService startWithoutLogs(Config config) {
        FailurePolicy policy = FailurePolicy.builder()
                .on(ConnectException.class, Rule.restart(), "servers return")
                .build();
        return RecoveryService.of(config).policy(policy).joinCluster().start();
    }

    private static CompletionStage<Outcome> loadCache(RecoveryService service) {
        return service.supervise("cache", TwoNodes::loader, "cache.example");
    }

    /** Fails once, so that its second attempt takes a permit of the cluster. */
    private static Behavior<RecoveryCommand> loader(String id, String server, ActorRef<RecoveryReport> supervisor) {
        return Behaviors.receive(RecoveryCommand.class)
                .onMessage(RecoveryCommand.BeginAttempt.class, begin -> {
                    if (begin.attempt() == 1) {
                        supervisor.tell(RecoveryReport.Failed.of(id, 1, new ConnectException(server)));
                        return Behaviors.same();
                    }
                    supervisor.tell(new RecoveryReport.Recovered(id, begin.attempt(), Progress.NONE, List.of()));
                    return Behaviors.stopped();
                })
                .onMessage(RecoveryCommand.CloseRecovery.class, close -> Behaviors.stopped())
                .build();
    }

    private static boolean isMember(ClusterNode node) {
        return node.incarnation().filter(NodeIncarnation::isMember).isPresent();
    }

    private static Set<String> names(ClusterNode asking) {
        return new TreeSet<>(
                asking.ask(null, "name").toCompletableFuture().join().answers().values());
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
