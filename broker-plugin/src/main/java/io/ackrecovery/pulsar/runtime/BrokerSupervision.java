package io.ackrecovery.pulsar.runtime;

import io.ackrecovery.admin.BuildInfo;
import io.ackrecovery.admin.PrometheusText;
import io.ackrecovery.admin.RecoveryMetrics;
import io.ackrecovery.admin.internal.CertificateMetric;
import io.ackrecovery.admin.internal.JoinedMetric;
import io.ackrecovery.log.bookkeeper.BatchReads;
import io.ackrecovery.pulsar.checkpoint.CheckpointSchedule;
import io.ackrecovery.pulsar.cluster.BrokerPeers;
import io.ackrecovery.pulsar.compat.UnsupportedPulsar;
import io.ackrecovery.pulsar.logs.BrokerLog;
import io.ackrecovery.pulsar.logs.BrokerLogs;
import io.ackrecovery.pulsar.logs.LoadRequest;
import io.ackrecovery.pulsar.logs.OwnerCalls;
import io.ackrecovery.pulsar.subscriptions.AwaitingStore;
import io.ackrecovery.pulsar.subscriptions.FoundLogs;
import io.ackrecovery.pulsar.subscriptions.LogUsers;
import io.ackrecovery.store.RecoverySettings;
import io.ackrecovery.supervisor.RecoverySupervisor.Command;
import io.ackrecovery.supervisor.RecoverySupervisor.EndBackoff;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.metrics.ObservableDoubleGauge;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import javax.servlet.Servlet;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pulsar.PulsarVersion;
import org.apache.pulsar.broker.PulsarService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Supervises the recoveries of one broker, in an actor system with the supervisor and one actor per log. Thread-safe; no method blocks. */
public final class BrokerSupervision {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerSupervision.class);

    private final BrokerSettings settings;
    private final BrokerServices services;
    private final ActorSystem<Command> system;
    private final ActorRef<BrokerLogs.Command> logs;
    private final Optional<BrokerPeers> peers;
    private final Servlet api;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Map<LoadRequest, String> unanswered = new ConcurrentHashMap<>();
    private final Set<CompletableFuture<Void>> unloads = ConcurrentHashMap.newKeySet();

    /** Starts the actors. */
    BrokerSupervision(
            BrokerSettings settings,
            PulsarService broker,
            Function<InstantSource, Operations> tools,
            BrokerServices services) {
        this.services = services;
        this.settings = settings;
        Operations operations = tools.apply(services.clock);
        RecoveryMetrics telemetry =
                RecoveryMetrics.create(broker.getOpenTelemetry().getMeter(), LogOwners::kind);
        PrometheusText prometheus = new PrometheusText();
        StorageWatch storage = new StorageWatch(broker);
        RecoveryObserver observer = RecoveryObserver.all(
                telemetry,
                RecoveryMetrics.create(prometheus.meter(), LogOwners::kind),
                operations.observer(),
                services.history,
                storage);
        BrokerActors actors = BrokerActors.start(settings, broker, observer, services);
        system = actors.system();
        logs = actors.logs();
        peers = actors.peers();
        broker.addPrometheusRawMetricsProvider(new BrokerMetrics(prometheus));
        List<Meter> meters = List.of(broker.getOpenTelemetry().getMeter(), prometheus.meter());
        peers.ifPresent(cluster -> measure(cluster, meters));
        BrokerReads reads = new BrokerReads(broker, meters);
        api = operations.start(new Operations.Replay(
                broker,
                settings,
                system,
                logs,
                peers,
                services.users,
                services.working,
                services.batches,
                services.history,
                meters));
        storage.start(system);
        watch(settings.bookieProbeInterval(), storage::tick);
        watch(settings.watchInterval(), () -> {
            if (broker.getState() == PulsarService.State.Started) {
                services.orphans.reload();
            }
        });
        system.getWhenTerminated().thenRun(storage::close).thenRun(reads::close);

        system.getWhenTerminated().thenRun(telemetry::close).thenRun(prometheus::close);
        system.getWhenTerminated().thenRun(() -> {
            failUnanswered();
            unloads.forEach(unloaded -> unloaded.complete(null));
            api.destroy();
            ended.complete(null);
        });
        // In this order, so that no unload goes to the ended actors once its log has a new one.
        services.latest = this;
        services.working.handOverTo(logs);
        Optional<String> untested = UnsupportedPulsar.warning(PulsarVersion.getVersion());
        untested.ifPresent(warning -> LOG.warn("Check the version of Pulsar: {}", warning));
        LOG.info(
                "Ack Recovery is active: {} pulsar={} tested={} version={} commit={}",
                ActiveFeatures.describe(settings, broker.getConfiguration()),
                PulsarVersion.getVersion(),
                untested.isEmpty(),
                BuildInfo.CURRENT.version(),
                BuildInfo.CURRENT.commit());
    }

    private void measure(BrokerPeers cluster, List<Meter> meters) {
        for (Meter meter : meters) {
            ObservableDoubleGauge joined =
                    JoinedMetric.register(meter, () -> cluster.place().isPresent());
            ObservableDoubleGauge left = CertificateMetric.register(
                    meter,
                    () -> cluster.certificate()
                            .expiry()
                            .map(expiry -> Duration.between(services.clock.instant(), expiry.at())));
            system.getWhenTerminated().thenRun(joined::close).thenRun(left::close);
        }
        watch(settings.watchInterval(), () -> cluster.certificate().check(services.clock.instant(), services.threads));
    }

    public Servlet api() {
        return api;
    }

    public RecoverySettings settings() {
        return settings.recovery();
    }

    public BrokerSettings brokerSettings() {
        return settings;
    }

    /** The clock from which the broker takes the times of transactions. */
    public InstantSource clock() {
        return services.clock;
    }

    public BatchReads batches() {
        return services.batches;
    }

    public OwnerCalls newCalls(String log) {
        return new OwnerCalls(log, services.threads);
    }

    /** Reaches the actor of a working log also after a restart of the actor system. */
    public void tell(String log, BrokerLog.Command message) {
        services.latest.logs.tell(new BrokerLogs.ToLog(log, message));
    }

    public CheckpointSchedule checkpoints() {
        return services.checkpoints;
    }

    /** The logs of subscriptions that have not opened them yet. */
    public FoundLogs<AwaitingStore> found() {
        return services.found;
    }

    public LogUsers users() {
        return services.users;
    }

    /** Starts a load. Fails it if the actor system has ended, or ends before the load is answered. */
    public void load(String log, LoadRequest load, CompletableFuture<?> answer) {
        unanswered.put(load, log);
        answer.whenComplete((store, failure) -> unanswered.remove(load));
        if (hasEnded()) {
            failUnanswered();
        } else {
            logs.tell(new BrokerLogs.Load(log, load));
        }
    }

    /** Also completes if the actor system has ended, or ends first. The caller must then close the log. */
    public CompletableFuture<Void> unload(String log, LoadRequest load) {
        services.working.remove(log, load);
        // Pulsar continues its close on the thread that completes this.
        return services.latest.unloadInActor(log, load).thenRunAsync(() -> {}, services.threads);
    }

    private CompletableFuture<Void> unloadInActor(String log, LoadRequest load) {
        CompletableFuture<Void> unloaded = new CompletableFuture<>();
        unloads.add(unloaded);
        unloaded.whenComplete((none, failure) -> unloads.remove(unloaded));
        if (hasEnded()) {
            unloaded.complete(null);
        } else {
            logs.tell(new BrokerLogs.ToLog(log, new BrokerLog.Unload(load, unloaded)));
        }
        return unloaded;
    }

    /** Never restarts a stopped recovery. */
    public void endBackoff(String log) {
        system.tell(new EndBackoff(log));
    }

    private void failUnanswered() {
        unanswered.forEach((load, log) -> services.orphans.interrupt(log, load));
    }

    public boolean hasEnded() {
        return system.getWhenTerminated().toCompletableFuture().isDone();
    }

    /** Keeps starts that no load has asked for apart by the maximum backoff. */
    Duration restartDelay() {
        Duration left = settings().supervisor().pacing().backoff().max().minusSeconds(system.uptime());
        return left.isNegative() ? Duration.ZERO : left;
    }

    /** Completes when the actor system and the admin API have ended. */
    CompletionStage<Void> whenEnded() {
        return ended.copy();
    }

    /** Leaves the cluster, if it is in one. Recoveries continue. Completes when the node has left. */
    CompletionStage<Void> leave() {
        return peers.map(BrokerPeers::leave).orElse(CompletableFuture.completedFuture(null));
    }

    /** Leaves the cluster, then terminates the actor system. Loads in progress fail. */
    void end() {
        leave().whenComplete((left, never) -> system.terminate());
    }

    /** Runs the check periodically until the actor system ends. */
    private void watch(Duration interval, Runnable check) {
        system.scheduler()
                .scheduleWithFixedDelay(
                        interval, interval, () -> CallThreads.logFailure(check), system.executionContext());
    }
}
