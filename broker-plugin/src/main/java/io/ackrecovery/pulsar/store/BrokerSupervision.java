package io.ackrecovery.pulsar.store;

import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.ClusterPeers;
import io.ackrecovery.admin.PrometheusText;
import io.ackrecovery.admin.RecoveryFeed;
import io.ackrecovery.admin.RecoveryHistory;
import io.ackrecovery.admin.RecoveryMetrics;
import io.ackrecovery.admin.SubscriptionNames.Kind;
import io.ackrecovery.admin.SubscriptionNames.Name;
import io.ackrecovery.admin.http.AdminServlet;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.bookkeeper.BatchReads;
import io.ackrecovery.pulsar.checkpoint.CheckpointSchedule;
import io.ackrecovery.pulsar.cluster.BrokerPeers;
import io.ackrecovery.pulsar.logs.BrokerLogs;
import io.ackrecovery.pulsar.logs.HandleExceptions;
import io.ackrecovery.pulsar.logs.LoadRequest;
import io.ackrecovery.pulsar.logs.LogContext;
import io.ackrecovery.pulsar.logs.ReloadingRecoveries;
import io.ackrecovery.pulsar.logs.TransactionDoubts;
import io.ackrecovery.pulsar.pendingack.LogClaims;
import io.ackrecovery.store.PendingAckFailurePolicy;
import io.ackrecovery.store.RecoveryService;
import io.ackrecovery.store.RecoverySettings;
import io.ackrecovery.store.preview.GapPreviews;
import io.ackrecovery.store.preview.LossBook;
import io.ackrecovery.supervisor.Recoveries;
import io.ackrecovery.supervisor.RecoverySupervisor.Command;
import io.ackrecovery.supervisor.cluster.GovernorSettings;
import io.ackrecovery.supervisor.cluster.OutcomeGauge;
import io.ackrecovery.supervisor.permit.PermitShare;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.BrokerService;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.naming.TopicName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Supervises the recoveries of one broker, in an actor system with the supervisor and one actor per log. Thread-safe; no method blocks. */
public final class BrokerSupervision {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerSupervision.class);

    /** Where {@code AckRecoveryServlet} serves the API. */
    private static final String API_BASE = "/admin/v3/ack-recovery";

    private static final String RELOADS = "The topic is closed and loaded again. Its clients reconnect automatically.";

    private final BrokerSettings settings;
    private final InstantSource clock;
    private final BatchReads batches;
    private final ActorSystem<Command> system;
    private final ActorRef<BrokerLogs.Command> logs;
    private final CheckpointSchedule checkpoints;
    private final Optional<BrokerPeers> peers;
    private final AdminServlet api;
    private final LogClaims claims;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final FoundLogs<PersistentSubscription> found = new FoundLogs<>();
    private final Map<LoadRequest, String> unanswered = new ConcurrentHashMap<>();

    private BrokerSupervision(
            BrokerSettings settings,
            InstantSource clock,
            BatchReads batches,
            ActorSystem<Command> system,
            ActorRef<BrokerLogs.Command> logs,
            CheckpointSchedule checkpoints,
            Optional<BrokerPeers> peers,
            AdminServlet api,
            LogClaims claims) {
        this.settings = settings;
        this.clock = clock;
        this.batches = batches;
        this.system = system;
        this.logs = logs;
        this.checkpoints = checkpoints;
        this.peers = peers;
        this.api = api;
        this.claims = claims;
        system.getWhenTerminated().thenRun(() -> {
            failUnanswered();
            api.destroy();
            ended.complete(null);
        });
        // Closing a client blocks.
        system.getWhenTerminated().thenRunAsync(batches::close);
    }

    static BrokerSupervision start(BrokerSettings settings, PulsarService broker) {
        RecoverySettings recovery = settings.recovery();
        InstantSource clock = InstantSource.system();
        RecoveryFeed feed = new RecoveryFeed();
        RecoveryHistory history = new RecoveryHistory(settings.admin().maxHistory(), clock);
        LossBook losses = new LossBook();
        RecoveryMetrics telemetry =
                RecoveryMetrics.create(broker.getOpenTelemetry().getMeter(), BrokerSupervision::kind);
        PrometheusText prometheus = new PrometheusText();
        RecoveryObserver observer = RecoveryObserver.all(
                telemetry, RecoveryMetrics.create(prometheus.meter(), BrokerSupervision::kind), losses, feed, history);
        AtomicReference<ActorRef<BrokerLogs.Command>> logs = new AtomicReference<>();
        ActorSystem<Command> system;
        Optional<BrokerPeers> peers = Optional.empty();
        if (settings.cluster().enabled()) {
            GovernorSettings governor = settings.cluster().governor();
            OutcomeGauge gauge = new OutcomeGauge(
                    PendingAckFailurePolicy.standard(), governor.outage().window(), Ticker.system());
            system = system(settings, logs, RecoveryObserver.all(observer, gauge), governor.fallback());
            peers = Optional.of(BrokerPeers.start(
                    broker, system, gauge, settings.cluster(), settings.discovery(), settings.config()));
        } else {
            system = system(settings, logs, observer, PermitShare.UNLIMITED);
        }
        broker.addPrometheusRawMetricsProvider(new BrokerMetrics(prometheus));
        system.getWhenTerminated().thenRun(telemetry::close).thenRun(prometheus::close);
        logs.set(system.systemActorOf(logsBehavior(system, settings), "logs", Props.empty()));
        BatchReads batches = new BatchReads(recovery.log(), () -> batchClient(broker));
        LogClaims claims = new LogClaims(
                broker, user -> new LiveSubscription(user).closedReason().isEmpty());
        AdminServlet api = api(settings, broker, claims, feed, history, losses, batches, system, logs.get(), peers);
        LOG.info(
                "Ack Recovery is active: maxPermits={} skipLostData={}",
                recovery.supervisor().maxPermits(),
                recovery.skipLostData());
        CheckpointSchedule checkpoints = new CheckpointSchedule(
                settings.checkpoints(),
                (delay, task) -> system.scheduler().scheduleOnce(delay, task, system.executionContext()),
                system.executionContext()::execute,
                Ticker.system(),
                history,
                List.of(broker.getOpenTelemetry().getMeter(), prometheus.meter()));
        BrokerSupervision supervision =
                new BrokerSupervision(settings, clock, batches, system, logs.get(), checkpoints, peers, api, claims);
        supervision.watch(settings.checkpoints().interval(), checkpoints::check);
        return supervision;
    }

    /** Uses the broker's settings for TLS and authentication, and as few connections and threads as possible. */
    private static CompletableFuture<BookKeeper> batchClient(PulsarService broker) {
        return broker.getBookKeeperClientFactory()
                .create(
                        broker.getConfiguration(),
                        broker.getLocalMetadataStore(),
                        broker.getIoEventLoopGroup(),
                        Optional.empty(),
                        Map.of("numChannelsPerBookie", 1, "numWorkerThreads", 1));
    }

    private static ActorSystem<Command> system(
            BrokerSettings settings,
            AtomicReference<ActorRef<BrokerLogs.Command>> logs,
            RecoveryObserver observer,
            PermitShare share) {
        return RecoveryService.of(
                        settings.supervisorConfig(), (log, abandoned) -> BrokerLogs.open(logs.get(), log, abandoned))
                .observe(observer)
                .withoutLease(share)
                .start()
                .system();
    }

    private static Behavior<BrokerLogs.Command> logsBehavior(ActorSystem<Command> system, BrokerSettings settings) {
        RecoverySettings recovery = settings.recovery();
        return Behaviors.supervise(BrokerLogs.create(
                        (outcomes, closes, parent) -> new LogContext.Shared(
                                system,
                                outcomes,
                                closes,
                                parent,
                                recovery.store(),
                                recovery.skipLostData(),
                                recovery.supervisor().pacing().backoff(),
                                settings.watchInterval(),
                                Ticker.system(),
                                new SplittableRandom()),
                        recovery.supervisor().housekeepingInterval()))
                .onFailure(SupervisorStrategy.restart());
    }

    /** Also answers the other nodes of the cluster. */
    private static AdminServlet api(
            BrokerSettings settings,
            PulsarService broker,
            LogClaims claims,
            RecoveryFeed feed,
            RecoveryHistory history,
            LossBook losses,
            BatchReads batches,
            ActorSystem<Command> system,
            ActorRef<BrokerLogs.Command> logs,
            Optional<BrokerPeers> peers) {
        Duration answerTimeout = settings.admin().answerTimeout();
        Recoveries supervised = Recoveries.of(system, system.scheduler(), answerTimeout);
        AdminContext operations = new AdminContext(
                broker.getBrokerId(),
                new ReloadingRecoveries(supervised, logs, answerTimeout),
                feed,
                history,
                log -> name(broker.getBrokerService(), claims, log),
                new TransactionDoubts(
                        new GapPreviews(
                                losses,
                                TopicLog.readOnly(broker.getBrokerService(), settings.recovery(), batches),
                                settings.previews(),
                                RELOADS,
                                system.executionContext()),
                        logs,
                        answerTimeout),
                Optional.empty(),
                peers.map(ClusterPeers.class::cast));
        return new AdminServlet(settings.admin(), operations, API_BASE, request -> BrokerCaller.of(broker, request));
    }

    private static Kind kind(String log) {
        return switch (LogKind.of(log)) {
            case PENDING_ACKS -> Kind.SUBSCRIPTION;
            case COORDINATOR -> Kind.TRANSACTION_COORDINATOR;
            case TRANSACTION_BUFFER -> Kind.TRANSACTION_BUFFER;
        };
    }

    private static Optional<Name> name(BrokerService broker, LogClaims claims, String log) {
        Kind kind = kind(log);
        return switch (kind) {
            case SUBSCRIPTION ->
                claims.user(log)
                        .map(user -> new Name(user.topic(), user.subscription()))
                        .or(() -> LiveSubscription.find(broker, log));
            case TRANSACTION_COORDINATOR -> {
                String number = log.substring(log.lastIndexOf('_') + 1);
                String topic = SystemTopicNames.TRANSACTION_COORDINATOR_ASSIGN
                        .getPartition(Integer.parseInt(number))
                        .toString();
                yield Optional.of(new Name(kind, topic, null));
            }
            case TRANSACTION_BUFFER ->
                Optional.of(new Name(kind, TopicName.fromPersistenceNamingEncoding(LogKind.topicOf(log)), null));
        };
    }

    AdminServlet api() {
        return api;
    }

    public RecoverySettings settings() {
        return settings.recovery();
    }

    BrokerSettings brokerSettings() {
        return settings;
    }

    /** The clock from which the broker takes the times of transactions. */
    public InstantSource clock() {
        return clock;
    }

    public BatchReads batches() {
        return batches;
    }

    /** The parent of the actors of all logs. */
    public ActorRef<BrokerLogs.Command> logs() {
        return logs;
    }

    CheckpointSchedule checkpoints() {
        return checkpoints;
    }

    /** The logs of subscriptions that have not opened them yet. */
    FoundLogs<PersistentSubscription> found() {
        return found;
    }

    LogClaims claims() {
        return claims;
    }

    /** Fails the load of a log if the actor system has ended, or ends before the load is answered. */
    public void failOnEnd(String log, LoadRequest load, CompletableFuture<?> answer) {
        unanswered.put(load, log);
        answer.whenComplete((store, failure) -> unanswered.remove(load));
        if (hasEnded()) {
            failUnanswered();
        }
    }

    private void failUnanswered() {
        unanswered.forEach((load, log) -> load.failed(HandleExceptions.supervisionEnded(log)));
    }

    public boolean hasEnded() {
        return system.getWhenTerminated().toCompletableFuture().isDone();
    }

    /** Whether it has run for longer than the maximum backoff, so that it may be restarted immediately. */
    boolean canRestartNow() {
        return system.uptime()
                > settings().supervisor().pacing().backoff().max().toSeconds();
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
    void watch(Duration interval, Runnable check) {
        system.scheduler().scheduleWithFixedDelay(interval, interval, logFailures(check), system.executionContext());
    }

    /** The scheduler cancels a task that throws. */
    private static Runnable logFailures(Runnable check) {
        return () -> {
            try {
                check.run();
            } catch (RuntimeException | LinkageError failed) {
                LOG.warn("Cannot check the state of the broker: {}", Causes.text(failed));
            }
        };
    }
}
