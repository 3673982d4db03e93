package io.ackrecovery.pulsar.runtime;

import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.AdminSettings;
import io.ackrecovery.admin.ClusterPeers;
import io.ackrecovery.admin.RecoveryFeed;
import io.ackrecovery.admin.RecoveryHistory;
import io.ackrecovery.admin.http.AdminServlet;
import io.ackrecovery.log.bookkeeper.BatchReads;
import io.ackrecovery.pulsar.brokers.WebLink;
import io.ackrecovery.pulsar.cluster.BrokerPeers;
import io.ackrecovery.pulsar.logs.BrokerLogs;
import io.ackrecovery.pulsar.logs.LogUsers;
import io.ackrecovery.pulsar.logs.ReloadingRecoveries;
import io.ackrecovery.pulsar.logs.TopicLog;
import io.ackrecovery.pulsar.logs.TransactionDoubts;
import io.ackrecovery.pulsar.operations.diagnose.BrokerDiagnoses;
import io.ackrecovery.pulsar.operations.diagnose.UnfinishedRecoveries;
import io.ackrecovery.pulsar.operations.hanging.BrokerTransactions;
import io.ackrecovery.pulsar.operations.hanging.check.RecentSkips;
import io.ackrecovery.pulsar.operations.repair.BrokerRepairs;
import io.ackrecovery.store.preview.GapPreviews;
import io.ackrecovery.store.preview.LossBook;
import io.ackrecovery.supervisor.Recoveries;
import io.ackrecovery.supervisor.RecoverySupervisor.Command;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.opentelemetry.api.metrics.Meter;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pulsar.broker.PulsarService;

/** What the admin API of a broker remembers of its recoveries. Thread-safe. */
record BrokerAdmin(
        RecoveryFeed feed,
        RecoveryHistory history,
        LossBook losses,
        UnfinishedRecoveries unfinished,
        RecentSkips skips) {

    /** Where {@code AckRecoveryServlet} serves the API. */
    private static final String API_BASE = "/admin/v3/ack-recovery";

    private static final String RELOADS = "The topic is closed and loaded again. Its clients reconnect automatically.";

    BrokerAdmin(AdminSettings settings, InstantSource clock) {
        this(
                new RecoveryFeed(),
                new RecoveryHistory(settings.maxHistory(), clock),
                new LossBook(),
                new UnfinishedRecoveries(clock),
                new RecentSkips(clock));
    }

    RecoveryObserver observer() {
        return RecoveryObserver.all(skips, losses, unfinished, feed, history);
    }

    /** Also answers the other nodes of the cluster, and checks for hanging transactions until the system ends. */
    AdminServlet servlet(
            BrokerSettings settings,
            PulsarService broker,
            LogUsers users,
            BatchReads batches,
            ActorSystem<Command> system,
            ActorRef<BrokerLogs.Command> logs,
            Optional<BrokerPeers> peers,
            InstantSource clock,
            List<Meter> meters) {
        Duration answerTimeout = settings.admin().answerTimeout();
        Recoveries supervised = Recoveries.of(system, system.scheduler(), answerTimeout);
        WebLink link = new WebLink(
                broker,
                settings.gather(),
                API_BASE,
                () -> settings.access().authorizesReads(broker.getConfiguration()));
        BrokerTransactions hanging = new BrokerTransactions(
                broker,
                settings.hanging(),
                clock,
                new TransactionDoubts(
                        new GapPreviews(
                                losses,
                                TopicLog.readOnly(broker.getBrokerService(), batches),
                                settings.previews(),
                                RELOADS,
                                system.executionContext()),
                        losses::mayHeal,
                        logs,
                        answerTimeout),
                link,
                API_BASE,
                caller -> ((BrokerCaller) caller).usesTls());
        AdminContext operations = new AdminContext(
                broker.getBrokerId(),
                new ReloadingRecoveries(supervised, logs, answerTimeout),
                feed,
                history,
                log -> LogOwners.name(broker.getBrokerService(), users, log),
                hanging.inDoubtCommands(losses, answerTimeout),
                Optional.empty(),
                peers.map(ClusterPeers.class::cast));
        hanging.start(settings.replayOnly(), meters);
        system.getWhenTerminated().thenRun(hanging::close);

        system.getWhenTerminated().thenRun(link::close);
        BrokerDiagnoses diagnoses = new BrokerDiagnoses(
                broker,
                settings.hanging(),
                settings.diagnose(),
                operations,
                unfinished,
                hanging::latestReport,
                skips,
                clock,
                meters);
        system.getWhenTerminated().thenRun(diagnoses::close);
        BrokerRepairs repairs =
                new BrokerRepairs(broker, operations.recoveries(), unfinished, hanging::requireLoaded, clock);
        system.getWhenTerminated().thenRun(repairs::close);
        return new AdminServlet(
                settings.admin(),
                operations,
                Optional.of(hanging),
                Optional.of(link),
                Optional.of(diagnoses),
                Optional.of(repairs),
                API_BASE,
                request -> BrokerCaller.of(broker, settings.access(), request));
    }
}
