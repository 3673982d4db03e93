package io.ackrecovery.cli.node;

import com.typesafe.config.Config;
import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.AdminSettings;
import io.ackrecovery.admin.BuildInfo;
import io.ackrecovery.admin.ClusterPeers;
import io.ackrecovery.admin.PrometheusText;
import io.ackrecovery.admin.RecoveryFeed;
import io.ackrecovery.admin.RecoveryHistory;
import io.ackrecovery.admin.RecoveryMetrics;
import io.ackrecovery.admin.internal.JoinedMetric;
import io.ackrecovery.cli.Await;
import io.ackrecovery.cli.CommandFailed;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.store.RecoveryService;
import io.ackrecovery.store.preview.GapPreviews;
import io.ackrecovery.store.preview.LossBook;
import io.ackrecovery.store.preview.PreviewSettings;
import io.ackrecovery.supervisor.RecoverySupervisor.Command;
import io.ackrecovery.supervisor.cluster.ClusterSettings;
import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.LossPreview;
import io.ackrecovery.supervisor.status.LossPreviews;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;

/** A node that watches logs: a supervisor with one recovery for each log, and the admin server. Methods block. */
public final class LogWatchNode implements AutoCloseable {

    /** Ctrl-C must end the process within 5 seconds. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(1_000);

    private static final String SKIP_NOTE =
            "This node is read-only: a skip affects only the status shown here, not the log or a broker.";

    private static final String IN_DOUBT =
            LossPreview.INCOMPLETE + "only the coordinator's broker lists the transactions that would be in doubt.";

    private final RecoveryService service;
    private final PrometheusText metrics;
    private final NodeServer server;

    private LogWatchNode(RecoveryService service, PrometheusText metrics, NodeServer server) {
        this.service = service;
        this.metrics = metrics;
        this.server = server;
    }

    /**
     * Starts the supervisor, the admin server and the scans.
     *
     * @param config the configuration, including the {@code reference.conf} of all modules
     * @throws IllegalArgumentException if a setting is invalid; nothing is started in this case
     * @throws CommandFailed if the admin server cannot listen on the configured address
     */
    public static LogWatchNode start(Config config, WatchedLogs watched) {
        AdminSettings api = AdminSettings.create(config);
        ServerSettings http = ServerSettings.create(config);
        NodeSettings settings = NodeSettings.create(config);
        PreviewSettings previews = PreviewSettings.create(config);
        LossBook losses = new LossBook();
        RecoveryFeed feed = new RecoveryFeed();
        RecoveryHistory history = new RecoveryHistory(api.maxHistory(), InstantSource.system());
        CompletionTimes completed = new CompletionTimes(Ticker.system());
        ClusterSettings cluster = ClusterSettings.create(config);
        PrometheusText metrics = new PrometheusText();
        BuildInfo.CURRENT.register(metrics.meter());
        RecoveryService.Builder builder = RecoveryService.of(config, watched.logs())
                .name("ack-recovery-node")
                .observe(RecoveryMetrics.create(metrics.meter(), ClusterLogs::kind), losses, completed, feed, history);
        if (cluster.enabled()) {
            builder.withoutLease(cluster.governor().fallback()).joinCluster();
        }
        RecoveryService service = builder.start();
        ActorSystem<Command> system = service.system();
        Optional<ClusterPeers> otherNodes = service.cluster().map(ClusterPeers::of);
        otherNodes.ifPresent(peers ->
                JoinedMetric.register(metrics.meter(), () -> peers.place().isPresent()));
        AdminContext operations = new AdminContext(
                watched.name(),
                service.recoveries(api.answerTimeout()),
                feed,
                history,
                watched.subscriptions(),
                new Previews(new GapPreviews(losses, watched.logs(), previews, SKIP_NOTE, system.executionContext())),
                Optional.of(metrics),
                otherNodes);
        try {
            NodeServer server = NodeServer.start(http, api, operations);
            system.systemActorOf(
                    LogWatch.create(watched, settings, service.skipsLostData(), completed, system),
                    "log-watch",
                    Props.empty());
            return new LogWatchNode(service, metrics, server);
        } catch (IllegalStateException cannotListen) {
            system.terminate();
            throw CommandFailed.usage(cannotListen.getMessage());
        }
    }

    /** The transactions that a skip would affect in the log of a coordinator are only known to its broker. */
    private record Previews(LossPreviews pendingAcks) implements LossPreviews {

        @Override
        public Optional<Gap> gap(String id) {
            return pendingAcks.gap(id);
        }

        @Override
        public void onSkipped(String id) {
            pendingAcks.onSkipped(id);
        }

        @Override
        public CompletionStage<Optional<LossPreview>> of(String id) {
            return LogKind.of(id) == LogKind.PENDING_ACKS
                    ? pendingAcks.of(id)
                    : CompletableFuture.completedFuture(gap(id).map(gap -> new LossPreview(
                            gap,
                            List.of(),
                            0,
                            List.of(IN_DOUBT, SKIP_NOTE, LossPreview.UNKNOWN_TRANSACTIONS),
                            List.of(),
                            LossPreview.Coverage.PARTIAL)));
        }
    }

    /** Address of the admin server. */
    public InetSocketAddress address() {
        return server.address();
    }

    /** Stops the admin server, leaves the cluster and closes all recoveries. Waits for at most 4 s. */
    @Override
    public void close() {
        // First, or an open dashboard would show that no recovery is left.
        server.close();
        Await.termination(service.stop(CLOSE_TIMEOUT), CLOSE_TIMEOUT.multipliedBy(2));
        metrics.close();
    }
}
