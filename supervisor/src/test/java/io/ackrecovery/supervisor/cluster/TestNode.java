package io.ackrecovery.supervisor.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.supervisor.RecoveryCommand;
import io.ackrecovery.supervisor.RecoveryReport;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.SupervisorSettings;
import io.ackrecovery.supervisor.permit.PermitUse;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** A node in this JVM. Its recoveries take 50 ms each, and fail during an outage. */
final class TestNode {
    /** Short durations, so that leases expire during a test. */
    static final String QUICK = """
            ack-recovery.cluster {
              port = 0, max-attempts = 12, max-retries-per-second = 1000, lease-term = 1200ms, attempt-limit = 1s, report-interval = 50ms
              restart-backoff.min = 200ms, end-timeout = 10s
            }
            ack-recovery.supervisor.backoff { min = 50ms, max = 200ms }
            ack-recovery.supervisor { outage.probe-interval = 100ms, stalled-after = 1h }
            pekko.cluster {
              gossip-interval = 100ms, leader-actions-interval = 100ms, periodic-tasks-initial-delay = 100ms, seed-node-timeout = 1s
              failure-detector { heartbeat-interval = 200ms, acceptable-heartbeat-pause = 1500ms }
              split-brain-resolver.stable-after = 1s
              singleton-proxy.singleton-identification-interval = 100ms
            }
            pekko.coordinated-shutdown.phases { cluster-exiting.timeout = 2s, cluster-leave.timeout = 2s, cluster-exiting-done.timeout = 1s }
            pekko.loggers = [], pekko.stdout-loglevel = OFF
            """;

    /** Shared by all nodes of a test. */
    static final class Bookies {
        /** The highest number of concurrent first attempts or retries; the cap applies to each separately. */
        final AtomicInteger peak = new AtomicInteger();

        private final AtomicInteger firstAttempts = new AtomicInteger();
        private final AtomicInteger retries = new AtomicInteger();
        final AtomicInteger failed = new AtomicInteger();
        final AtomicInteger recovered = new AtomicInteger();
        volatile boolean out;
        volatile boolean failsFirstAttempts;
        /** Attempts that begin meanwhile never end by themselves. */
        volatile boolean hang;

        private AtomicInteger atWork(int attempt) {
            return attempt == 1 ? firstAttempts : retries;
        }
    }

    private record Work(int attempt, boolean fails) {}

    private final ActorSystem<RecoverySupervisor.Command> host;
    private final ActorRef<Outcome> outcomes;
    final ClusterNode clusterNode;
    /** The outages that this node's own breaker has detected. */
    final AtomicInteger outages = new AtomicInteger();

    TestNode(String name, String... settings) {
        Config config = ConfigFactory.parseString(String.join("\n", settings))
                .withFallback(ConfigFactory.parseString(QUICK))
                .withFallback(ConfigFactory.load());
        ClusterSettings cluster = ClusterSettings.create(config);
        FailurePolicy policy = FailurePolicy.builder()
                .on(IOException.class, Rule.restart(), "transient")
                .build();
        OutcomeGauge gauge = new OutcomeGauge(
                policy, SupervisorSettings.create(config).outage().window(), Ticker.system());
        host = ActorSystem.create(
                RecoverySupervisor.<Bookies>create(
                        (id, request, supervisor) -> recovery(id, request, supervisor),
                        policy,
                        SupervisorSettings.create(config),
                        RecoveryObserver.all(gauge, new RecoveryObserver() {
                            @Override
                            public void outageBegan(int failing) {
                                outages.incrementAndGet();
                            }
                        }),
                        Ticker.system(),
                        new SplittableRandom(1),
                        cluster.governor().fallback(),
                        cluster.governor().fallback()),
                "host-" + name,
                config);
        outcomes = host.ignoreRef();
        clusterNode = ClusterNode.start(
                host, host, gauge, cluster, config, Ticker.system(), new SplittableRandom(name.hashCode()));
    }

    void recover(Bookies bookies, String prefix, int count) {
        for (int i = 0; i < count; i++) {
            host.tell(new RecoverySupervisor.Recover<>(prefix + "-" + i, bookies, false, outcomes));
        }
    }

    PermitUse use() {
        return AskPattern.<RecoverySupervisor.Command, PermitUse>ask(
                        host, RecoverySupervisor.TellUse::new, Duration.ofSeconds(30), host.scheduler())
                .toCompletableFuture()
                .join();
    }

    private static Behavior<RecoveryCommand> recovery(String id, Bookies bookies, ActorRef<RecoveryReport> supervisor) {
        Behavior<Object> behavior = Behaviors.withTimers(timers -> Behaviors.receive(Object.class)
                .onMessage(RecoveryCommand.BeginAttempt.class, begin -> {
                    bookies.peak.accumulateAndGet(
                            bookies.atWork(begin.attempt()).incrementAndGet(), Math::max);
                    boolean fails = bookies.out || (bookies.failsFirstAttempts && begin.attempt() == 1);
                    if (fails || !bookies.hang) {
                        timers.startSingleTimer(new Work(begin.attempt(), fails), Duration.ofMillis(fails ? 5 : 50));
                    }
                    return Behaviors.same();
                })
                .onMessage(RecoveryCommand.GiveUp.class, giveUp -> {
                    if (bookies.hang) {
                        timers.startSingleTimer(new Work(giveUp.attempt(), true), Duration.ZERO);
                    }
                    return Behaviors.same();
                })
                .onMessage(Work.class, work -> {
                    bookies.atWork(work.attempt()).decrementAndGet();
                    if (work.fails()) {
                        bookies.failed.incrementAndGet();
                        supervisor.tell(
                                new RecoveryReport.Failed(id, work.attempt(), new IOException("out"), false, false));
                    } else {
                        bookies.recovered.incrementAndGet();
                        supervisor.tell(
                                new RecoveryReport.Recovered(id, work.attempt(), new Progress(1, 1, 1), List.of()));
                    }
                    return Behaviors.same();
                })
                .onMessage(RecoveryCommand.CloseRecovery.class, close -> Behaviors.stopped())
                .onMessage(RecoveryCommand.class, other -> Behaviors.same())
                .build());
        return behavior.narrow();
    }

    /** Closes all nodes at the same time. Otherwise each would first hand its singletons over to the next. */
    static void closeAll(List<TestNode> nodes) {
        CompletableFuture.allOf(nodes.stream()
                        .map(node -> node.clusterNode.leave().toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .orTimeout(30, TimeUnit.SECONDS)
                .join();
        nodes.forEach(node -> node.host.terminate());
        CompletableFuture.allOf(nodes.stream()
                        .map(node -> node.host.getWhenTerminated().toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .orTimeout(10, TimeUnit.SECONDS)
                .join();
    }
}
