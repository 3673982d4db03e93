package io.ackrecovery.pulsar.operations;

import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.ClusterPeers;
import io.ackrecovery.admin.RecoveryFeed;
import io.ackrecovery.admin.diagnose.Diagnoses;
import io.ackrecovery.admin.hanging.HangingTransactions;
import io.ackrecovery.admin.history.StoredHistory;
import io.ackrecovery.admin.http.AdminServlet;
import io.ackrecovery.admin.internal.LossMetric;
import io.ackrecovery.admin.internal.Repairs;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.pulsar.brokers.BrokerDirectory;
import io.ackrecovery.pulsar.brokers.WebLink;
import io.ackrecovery.pulsar.logs.LastSteps;
import io.ackrecovery.pulsar.logs.ReloadingRecoveries;
import io.ackrecovery.pulsar.logs.TransactionDoubts;
import io.ackrecovery.pulsar.operations.diagnose.BrokerDiagnoses;
import io.ackrecovery.pulsar.operations.diagnose.TopicWatch;
import io.ackrecovery.pulsar.operations.diagnose.UnfinishedRecoveries;
import io.ackrecovery.pulsar.operations.hanging.BrokerTransactions;
import io.ackrecovery.pulsar.operations.history.BrokerHistory;
import io.ackrecovery.pulsar.operations.history.GapTimeSearches;
import io.ackrecovery.pulsar.operations.history.MissingLedgerRecords;
import io.ackrecovery.pulsar.operations.history.SkipRecords;
import io.ackrecovery.pulsar.operations.repair.BrokerRepairs;
import io.ackrecovery.pulsar.runtime.BrokerSettings;
import io.ackrecovery.pulsar.runtime.LogOwners;
import io.ackrecovery.pulsar.runtime.Operations.Replay;
import io.ackrecovery.pulsar.subscriptions.TopicLog;
import io.ackrecovery.pulsar.topics.SkipNotes;
import io.ackrecovery.pulsar.transactions.CleanUps;
import io.ackrecovery.store.preview.GapPreviews;
import io.ackrecovery.store.preview.LossBook;
import io.ackrecovery.supervisor.Recoveries;
import io.ackrecovery.supervisor.status.LossPreviews;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import javax.servlet.Servlet;
import org.apache.pulsar.broker.PulsarService;

/**
 * Builds the admin API of a broker from the tools that are on. Uses the main class of a {@link Tool} only after
 * {@link Tools#start} has allowed it. A method reference to such a class is a use.
 */
final class BrokerAdmin {

    /** Where {@code AckRecoveryServlet} serves the API. */
    static final String API_BASE = "/admin/v3/ack-recovery";

    /** Far longer than a healthy owner takes to become ready. */
    private static final Duration LAST_STEP = Duration.ofSeconds(2);

    private static final String RELOADS =
            "With a skip, the topic is closed and loaded again. Its clients reconnect automatically.";

    /** What the API and the other tools need of {@link Tool#HANGING}, or the replacements while it is off. */
    private record Hanging(
            HangingTransactions routes, LossPreviews previews, LongFunction<CompletionStage<Void>> coordinatorLoader) {}

    private final Tools tools;
    private final InstantSource clock;
    private final RecoveryFeed feed = new RecoveryFeed();
    private final LossBook losses = new LossBook();
    private final LastSteps lastSteps = new LastSteps();
    private final LossMetric lossMetric = new LossMetric();
    private final SkipRecords skips = new SkipRecords(losses, lossMetric);
    private final MissingLedgerRecords missingLedgers = new MissingLedgerRecords(lossMetric);
    private final UnfinishedRecoveries unfinished;
    private final LastSkip lastSkip;

    BrokerAdmin(Tools tools, InstantSource clock) {
        this.tools = tools;
        this.clock = clock;
        unfinished = new UnfinishedRecoveries(clock, lastSteps);
        lastSkip = new LastSkip(clock);
    }

    RecoveryObserver observer() {
        return RecoveryObserver.all(lastSkip, losses, skips, missingLedgers, unfinished, feed);
    }

    /** Also answers the other nodes of the cluster, and checks for hanging transactions until the system ends. */
    Servlet start(Replay replay) {
        PulsarService broker = replay.broker();
        BrokerSettings settings = replay.settings();
        WebLink link = new WebLink(
                broker,
                settings.gather(),
                API_BASE,
                !settings.cluster().tls().keyStore().isEmpty());
        atEnd(replay, link::close);
        watchLastSteps(replay);
        Hanging hanging =
                tools.start(Tool.HANGING, () -> startHanging(replay, link)).orElseGet(() -> withoutHanging(replay));
        AdminContext node = node(replay, new TimedPreviews(hanging.previews(), losses, broker, times(replay)));
        BrokerHistory history = new BrokerHistory(
                broker, hanging.routes(), skips, lossMetric, settings.admin().answerTimeout());
        replay.history().storeIn(history);
        lossMetric.register(replay.meters());
        skips.start(node);
        missingLedgers.start(history, times(replay));
        Optional<TopicWatch> watch = tools.start(Tool.TOPIC_WATCH, () -> startWatch(replay));
        return new AdminServlet(
                settings.admin(),
                node,
                Optional.of(hanging.routes()),
                Optional.of(link),
                Optional.of(new LazyDiagnoses(
                        new LazyTool<>(tools, Tool.DIAGNOSE, () -> startDiagnoses(replay, node, hanging, watch)))),
                Optional.of(new LazyRepairs(
                        new LazyTool<>(tools, Tool.REPAIR, () -> startRepairs(replay, node, hanging, history)))),
                API_BASE,
                request -> BrokerCaller.of(broker, settings.access(), request));
    }

    private GapTimeSearches times(Replay replay) {
        return new GapTimeSearches(
                replay.broker(),
                clock,
                replay.settings().admin().answerTimeout().dividedBy(3));
    }

    private void watchLastSteps(Replay replay) {
        Runnable check = () -> lastSteps.check(
                replay.working().unready(), clock.millis(), log -> feed.waiting(log, LastSteps.OWNER, false));
        replay.system()
                .scheduler()
                .scheduleWithFixedDelay(
                        LAST_STEP, LAST_STEP, check, replay.system().executionContext());
    }

    private AdminContext node(Replay replay, LossPreviews previews) {
        Duration answerTimeout = replay.settings().admin().answerTimeout();
        Recoveries supervised = Recoveries.of(replay.system(), replay.system().scheduler(), answerTimeout);
        return new AdminContext(
                replay.broker().getBrokerId(),
                new ReloadingRecoveries(supervised, replay.working(), lastSteps, replay.logs(), answerTimeout),
                feed,
                replay.history(),
                log -> LogOwners.name(replay.broker().getBrokerService(), replay.users(), log),
                previews,
                Optional.empty(),
                replay.peers().map(ClusterPeers.class::cast));
    }

    private TransactionDoubts doubts(Replay replay) {
        return new TransactionDoubts(
                new GapPreviews(
                        losses,
                        TopicLog.readOnly(replay.broker().getBrokerService(), replay.batches()),
                        replay.settings().previews(),
                        RELOADS,
                        replay.system().executionContext()),
                losses::mayHeal,
                new SkipNotes(replay.broker().getBrokerService(), losses)::of,
                CleanUps.of(replay.broker()),
                replay.logs(),
                replay.settings().admin().answerTimeout());
    }

    private Hanging startHanging(Replay replay, WebLink link) {
        BrokerSettings settings = replay.settings();
        BrokerTransactions hanging = new BrokerTransactions(
                replay.broker(),
                settings.hanging(),
                clock,
                doubts(replay),
                unfinished::logs,
                link,
                API_BASE,
                settings.admin().maxBodyBytes(),
                caller -> ((BrokerCaller) caller).usesTls());
        atEnd(replay, hanging::close);
        LossPreviews commands = hanging.inDoubtCommands(losses, settings.admin().answerTimeout());
        hanging.start(settings.replayOnly(), replay.meters());
        return new Hanging(hanging, commands, hanging::requireLoaded);
    }

    private Hanging withoutHanging(Replay replay) {
        Refusal refusal = tools.refusal(Tool.HANGING);
        HangingTransactions routes = new RefusingTransactions(
                replay.broker().getBrokerId(),
                new BrokerDirectory(replay.broker().getLocalMetadataStore()),
                replay.settings().hanging().commandTimeout(),
                refusal);
        return new Hanging(
                routes,
                new PreviewsOnly(doubts(replay), refusal),
                coordinator -> CompletableFuture.failedFuture(refusal));
    }

    private TopicWatch startWatch(Replay replay) {
        TopicWatch watch = new TopicWatch(replay.broker(), clock, replay.meters());
        atEnd(replay, watch::close);
        return watch;
    }

    private Diagnoses startDiagnoses(Replay replay, AdminContext node, Hanging hanging, Optional<TopicWatch> watch) {
        BrokerDiagnoses diagnoses = new BrokerDiagnoses(
                replay.broker(),
                replay.settings().hanging(),
                replay.settings().diagnose(),
                node,
                unfinished,
                hanging.routes()::report,
                lastSkip::at,
                clock,
                watch.orElseThrow(() -> tools.refusal(Tool.TOPIC_WATCH)),
                times(replay));
        atEnd(replay, diagnoses::close);
        return diagnoses;
    }

    private Repairs startRepairs(Replay replay, AdminContext node, Hanging hanging, StoredHistory history) {
        if (tools.whyOff(Tool.HANGING).isPresent()) {
            throw tools.refusal(Tool.HANGING);
        }
        BrokerRepairs repairs = new BrokerRepairs(
                replay.broker(), node.recoveries(), unfinished, hanging.coordinatorLoader(), history::put, clock);
        atEnd(replay, repairs::close);
        return repairs;
    }

    private static void atEnd(Replay replay, Runnable close) {
        replay.system().getWhenTerminated().thenRun(close);
    }
}
