package io.ackrecovery.store;

import com.typesafe.config.Config;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.supervisor.Recoveries;
import io.ackrecovery.supervisor.RecoveryCommand;
import io.ackrecovery.supervisor.RecoveryFactory;
import io.ackrecovery.supervisor.RecoveryReport;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.RecoverySupervisor.AllClosed;
import io.ackrecovery.supervisor.RecoverySupervisor.Command;
import io.ackrecovery.supervisor.RecoverySupervisor.Recover;
import io.ackrecovery.supervisor.RecoverySupervisor.Resume;
import io.ackrecovery.supervisor.cluster.ClusterNode;
import io.ackrecovery.supervisor.cluster.ClusterPreflight;
import io.ackrecovery.supervisor.cluster.ClusterSettings;
import io.ackrecovery.supervisor.cluster.OutcomeGauge;
import io.ackrecovery.supervisor.permit.PermitShare;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryLogger;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.apache.pekko.Done;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;

/**
 * Recovers pending-ack logs under supervision, in its own actor system. Programs that embed Ack Recovery start here:
 *
 * <pre>{@code
 * RecoveryService service = RecoveryService.of(config, logs).observe(metrics).start();
 * service.recover(logName, target).thenAccept(System.out::println);
 * }</pre>
 *
 * All methods are thread-safe and none blocks.
 */
public final class RecoveryService {
    private final ActorSystem<Command> system;
    private final RecoverySettings settings;
    private final Optional<ClusterNode> cluster;
    private final PendingOutcomes outcomes;
    private final CompletionStage<Done> ended;

    private RecoveryService(ActorSystem<Command> system, RecoverySettings settings, Optional<ClusterNode> cluster) {
        this.cluster = cluster;
        this.system = system;
        this.settings = settings;
        outcomes = new PendingOutcomes(system);
        ended = system.getWhenTerminated().whenComplete((done, failure) -> outcomes.onSystemEnded());
    }

    /**
     * @param config settings of the recoveries and the actor system, with the {@code reference.conf} of all modules merged in.
     *     The actor system is always local, and loads no extension of the program
     * @throws IllegalArgumentException naming the invalid setting
     */
    public static Builder of(Config config, PendingAckLogs logs) {
        return new Builder(config, logs);
    }

    /** Like {@link #of(Config, PendingAckLogs)}, for a program that only calls {@link #supervise}. */
    public static Builder of(Config config) {
        return of(
                config,
                (name, abandoned) -> CompletableFuture.failedFuture(
                        new LogRefused("this service has no logs; pass them to RecoveryService.of", null)));
    }

    /**
     * Recovers a log and skips lost data if {@code ack-recovery.skip-lost-data} is set; see {@link #recover(String,
     * LogRecovery, boolean)}.
     *
     * @param logName also the id of the recovery
     */
    public CompletionStage<Outcome> recover(String logName, PendingAckTarget target) {
        return recover(logName, new PendingAckRecovery(logName, target), settings.skipLostData());
    }

    /**
     * Recovers a log. The stage completes with the final outcome; during an outage that can take as long as the outage lasts.
     * If the actor system ends first, the outcome is {@link Outcome.Closed}.
     *
     * @param id identifies the recovery in its status and in commands
     * @param skipLostData whether to skip lost data and report it as a gap
     */
    public CompletionStage<Outcome> recover(String id, LogRecovery recovery, boolean skipLostData) {
        return outcomes.ask(id, replyTo -> new Recover<>(id, recovery, skipLostData, replyTo));
    }

    /** Recovers a log as {@link #recover(String, LogRecovery, boolean)} does. The rule {@code stopOrSkip()} stops. */
    public CompletionStage<Outcome> recoverStoppingAtLoss(String id, LogRecovery recovery) {
        return recover(id, recovery, false);
    }

    /** Recovers a log as {@link #recover(String, LogRecovery, boolean)} does. The rule {@code stopOrSkip()} skips. */
    public CompletionStage<Outcome> recoverAllowingSkips(String id, LogRecovery recovery) {
        return recover(id, recovery, true);
    }

    /**
     * Runs a recovery with an actor of your own, under the same policy, permits and cluster as the logs. The rule {@code
     * stopOrSkip()} skips if {@code ack-recovery.skip-lost-data} is set.
     *
     * @param request passed to the factory
     */
    public <R> CompletionStage<Outcome> supervise(String id, RecoveryFactory<R> factory, R request) {
        OwnActor<R> own = new OwnActor<>(Objects.requireNonNull(factory, "factory"), request);
        return outcomes.ask(id, replyTo -> new Recover<>(id, own, settings.skipLostData(), replyTo));
    }

    /**
     * Continues a stopped recovery after its last applied record. The stage completes with its next outcome, or with
     * {@link Outcome.Refused} if it cannot continue or has moved on since this stop.
     */
    public CompletionStage<Outcome> retry(Outcome.Stopped stopped) {
        return outcomes.ask(stopped.id(), replyTo -> new Resume(stopped, false, replyTo));
    }

    /** Like {@link #retry}, but leaves out the data at which the recovery has stopped. */
    public CompletionStage<Outcome> skip(Outcome.Stopped stopped) {
        return outcomes.ask(stopped.id(), replyTo -> new Resume(stopped, true, replyTo));
    }

    /** The setting {@code ack-recovery.skip-lost-data}. */
    public boolean skipsLostData() {
        return settings.skipLostData();
    }

    /**
     * Provides status and commands.
     *
     * @param answerTimeout how long a stage waits for the supervisor before it fails
     */
    public Recoveries recoveries(Duration answerTimeout) {
        return Recoveries.of(system, system.scheduler(), answerTimeout);
    }

    /** The actor system; its root actor is the {@link RecoverySupervisor}. */
    public ActorSystem<Command> system() {
        return system;
    }

    /** This node of the cluster; empty without {@link Builder#joinCluster}. */
    public Optional<ClusterNode> cluster() {
        return cluster;
    }

    /**
     * Closes all recoveries and leaves the cluster, then terminates the actor system.
     *
     * @param timeout after which the actor system terminates even if recoveries are still closing
     */
    public CompletionStage<Done> stop(Duration timeout) {
        CompletableFuture<Void> left =
                cluster.map(node -> node.leave().toCompletableFuture()).orElse(CompletableFuture.completedFuture(null));
        CompletableFuture.allOf(closeAll(timeout), left)
                .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                .whenComplete((closed, late) -> system.terminate());
        return ended.thenApply(done -> done);
    }

    private CompletableFuture<AllClosed> closeAll(Duration timeout) {
        try {
            return AskPattern.<Command, AllClosed>ask(
                            system, RecoverySupervisor.CloseAll::new, timeout, system.scheduler())
                    .toCompletableFuture();
        } catch (IllegalStateException schedulerHasEnded) {
            return CompletableFuture.failedFuture(schedulerHasEnded);
        }
    }

    private record OwnActor<R>(RecoveryFactory<R> factory, R request) {
        Behavior<RecoveryCommand> create(String id, ActorRef<RecoveryReport> supervisor) {
            return factory.create(id, request, supervisor);
        }
    }

    /** The optional parts of a service. */
    public static final class Builder {
        private final Config config;
        private final PendingAckLogs logs;
        private final RecoverySettings settings;
        private String name = "ack-recovery";
        private FailurePolicy policy = PendingAckFailurePolicy.standard();
        private RecoveryObserver observer = new RecoveryObserver() {};
        private boolean logging = true;
        private boolean joinsCluster;
        private @Nullable String brokerRemedy;
        private PermitShare share = PermitShare.UNLIMITED;
        private PermitShare retryShare = PermitShare.UNLIMITED;
        private RandomGenerator random = new SplittableRandom();

        private Builder(Config config, PendingAckLogs logs) {
            this.config = config;
            this.settings = RecoverySettings.create(config);
            this.logs = logs;
        }

        /** The name of the actor system, which is part of its thread names. */
        public Builder name(String systemName) {
            name = systemName;
            return this;
        }

        /** Sets the observers. They are called on the supervisor's thread and must not block. */
        public Builder observe(RecoveryObserver... observers) {
            observer = RecoveryObserver.all(observers);
            return this;
        }

        /** Disables the log lines that {@link RecoveryLogger} writes for failures, stops and recovered logs. */
        public Builder silent() {
            logging = false;
            return this;
        }

        /** For the plug-in, which can continue recoveries that the supervisor cannot: the log line of every stop ends with this remedy. */
        public Builder inBroker(String remedy) {
            brokerRemedy = remedy;
            return this;
        }

        public Builder policy(FailurePolicy verdicts) {
            policy = verdicts;
            return this;
        }

        /**
         * Joins the cluster of {@code ack-recovery.cluster}, whether or not {@code enabled} is set. The nodes share a limit
         * on retries; first attempts need no lease. {@link #start} then throws {@link IllegalStateException} if a
         * dependency is missing, and {@link IllegalArgumentException} if the port or a key store cannot be opened.
         */
        public Builder joinCluster() {
            joinsCluster = true;
            return this;
        }

        /** For nodes of a cluster: how much of {@code max-permits} and {@code max-retry-permits} the node may use without a lease. */
        public Builder withoutLease(PermitShare permits) {
            share = permits;
            retryShare = permits;
            return this;
        }

        /** Like {@link #withoutLease}, but neither this share nor a lease limits recoveries that have not failed. */
        public Builder leaseOnlyRetries(PermitShare withoutLease) {
            share = PermitShare.UNLIMITED;
            retryShare = withoutLease;
            return this;
        }

        /** The source of the jitter in backoffs. */
        public Builder random(RandomGenerator source) {
            random = source;
            return this;
        }

        /** Starts the actor system. */
        public RecoveryService start() {
            if (!joinsCluster) {
                return new RecoveryService(startSystem(observer, retryShare), settings, Optional.empty());
            }
            ClusterSettings cluster = ClusterSettings.create(config);
            ClusterPreflight.check(cluster);
            OutcomeGauge gauge =
                    new OutcomeGauge(policy, settings.supervisor().outage().window(), Ticker.system());
            ActorSystem<Command> system = startSystem(
                    RecoveryObserver.all(observer, gauge), cluster.governor().fallback());
            ClusterNode node = ClusterNode.start(
                    system,
                    system,
                    gauge,
                    cluster,
                    GuestConfig.ofCluster(config),
                    Ticker.system(),
                    new SplittableRandom());
            return new RecoveryService(system, settings, Optional.of(node));
        }

        private RecoveryFactory<Object> factory() {
            RecoveryFactory<LogRecovery> replays = LogRecovery.factory(logs, settings.store());
            return (id, request, supervisor) -> request instanceof OwnActor<?> own
                    ? own.create(id, supervisor)
                    : replays.create(id, (LogRecovery) request, supervisor);
        }

        private ActorSystem<Command> startSystem(RecoveryObserver observers, PermitShare retriesWithoutLease) {
            RecoveryObserver all = logging
                    ? RecoveryObserver.all(
                            new ReplayLogger(settings.supervisor().warningsPerSecond(), Ticker.system(), brokerRemedy),
                            observers)
                    : observers;
            return ActorSystem.create(
                    RecoverySupervisor.create(
                            factory(),
                            policy,
                            settings.supervisor(),
                            all,
                            Ticker.system(),
                            random,
                            share,
                            retriesWithoutLease),
                    name,
                    // In a broker, Pekko's default class loader cannot load Pekko.
                    ActorSystemSetup.create(BootstrapSetup.create(GuestConfig.of(config))
                            .withClassloader(RecoveryService.class.getClassLoader())));
        }
    }
}
