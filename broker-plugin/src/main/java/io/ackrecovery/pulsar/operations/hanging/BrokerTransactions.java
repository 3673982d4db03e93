package io.ackrecovery.pulsar.operations.hanging;

import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.hanging.AdvisedRuling;
import io.ackrecovery.admin.hanging.EndCommand;
import io.ackrecovery.admin.hanging.EndPreview;
import io.ackrecovery.admin.hanging.EndReport;
import io.ackrecovery.admin.hanging.EndStep;
import io.ackrecovery.admin.hanging.HangingMetrics;
import io.ackrecovery.admin.hanging.HangingReport;
import io.ackrecovery.admin.hanging.HangingTransactions;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.hanging.RulingView;
import io.ackrecovery.admin.hanging.SearchProgress;
import io.ackrecovery.admin.hanging.TransactionRequest;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.pulsar.brokers.BrokerDirectory;
import io.ackrecovery.pulsar.brokers.WebLink;
import io.ackrecovery.pulsar.compat.InstalledServlet;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.logs.TransactionDoubts;
import io.ackrecovery.pulsar.metadata.OwnNodes;
import io.ackrecovery.pulsar.operations.advice.RulingViews;
import io.ackrecovery.pulsar.operations.hanging.access.CoordinatorLoader;
import io.ackrecovery.pulsar.operations.hanging.access.Coordinators;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedParticipant;
import io.ackrecovery.pulsar.operations.hanging.access.ParticipantLocks;
import io.ackrecovery.pulsar.operations.hanging.access.Participants;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.operations.hanging.access.Requests;
import io.ackrecovery.pulsar.operations.hanging.access.UnloadedLogs;
import io.ackrecovery.pulsar.operations.hanging.check.AbsentCoordinators;
import io.ackrecovery.pulsar.operations.hanging.check.BrokerCheck;
import io.ackrecovery.pulsar.operations.hanging.check.LongTransactions;
import io.ackrecovery.pulsar.operations.hanging.check.OnDemandCheck;
import io.ackrecovery.pulsar.operations.hanging.ending.InDoubtCommands;
import io.ackrecovery.pulsar.operations.hanging.ending.LocalEnds;
import io.ackrecovery.pulsar.operations.hanging.evidence.EvidenceSearch;
import io.ackrecovery.pulsar.operations.hanging.evidence.FirstMessages;
import io.ackrecovery.pulsar.operations.hanging.evidence.FullSearches;
import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionLookup;
import io.ackrecovery.pulsar.operations.hanging.run.EndRuns;
import io.ackrecovery.pulsar.operations.hanging.run.OwnBroker;
import io.ackrecovery.pulsar.runtime.Clocks;
import io.ackrecovery.pulsar.runtime.HangingSettings;
import io.ackrecovery.pulsar.transactions.CleanUps;
import io.ackrecovery.pulsar.transactions.StoredDecisions;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.preview.LossBook;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.status.LossPreviews;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.metrics.ObservableDoubleGauge;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the periodic check and the commands for hanging transactions of one broker. Thread-safe; no method blocks. */
public final class BrokerTransactions implements HangingTransactions, AdvisedRuling.Source, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerTransactions.class);

    private static final String UNSUPPORTED = "this version of Pulsar does not show its open transactions";
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(2);

    /** How long the result of a look is reported, unless a periodic check replaces it earlier. */
    private static final Duration LOOK_COUNTS_FOR = Duration.ofMinutes(1);

    /** Far longer than a check takes in which every request times out. */
    private static final Duration OVERDUE = Duration.ofMinutes(5);

    private record Look(HangingReport report, long expiresAt) {}

    private final PulsarService broker;
    private final HangingSettings settings;
    private final Clocks clocks;
    private final String apiBase;
    private final Predicate<Caller> usesTls;
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
            1, task -> newThread(task, "ack-recovery-hanging"), new ThreadPoolExecutor.DiscardPolicy());
    private final Coordinators coordinators;
    private final TransactionDoubts doubts;
    private final EvidenceSearch search;
    private final FullSearches searches;
    private final FirstMessages firstMessages;
    private final BrokerCheck check;
    private final AbsentCoordinators absent;
    private final OnDemandCheck onDemand;
    private final LocalEnds ends;
    private final EndRuns runs;
    private final BrokerDirectory directory;
    private final List<ObservableDoubleGauge> gauges = new CopyOnWriteArrayList<>();
    private volatile HangingReport report = HangingReport.EMPTY;

    /** Null if a periodic check or a failed command has followed it. */
    private volatile @Nullable Look lastLook;

    /** When the last periodic check has succeeded, by the monotonic clock. */
    private volatile long checkedAt;

    /** What the last periodic check has found stuck. */
    private List<String> stuck = List.of();

    /** The last check or look that was queued. Used on {@link #thread}, like {@link #queuedLook}. */
    private CompletableFuture<?> checking = CompletableFuture.completedFuture(null);

    /** A look that has not begun. Requests share it, so that at most one waits. */
    private @Nullable CompletableFuture<HangingReport> queuedLook;

    /**
     * Starts nothing.
     *
     * @param doubts knows the transactions that a skip has left in doubt
     * @param recovering the logs whose recovery in this broker has not finished
     * @param apiBase the path of the admin API in every broker
     * @param maxBodyBytes what that API accepts
     */
    public BrokerTransactions(
            PulsarService broker,
            HangingSettings settings,
            InstantSource clock,
            TransactionDoubts doubts,
            Supplier<Stream<String>> recovering,
            WebLink link,
            String apiBase,
            int maxBodyBytes,
            Predicate<Caller> usesTls) {
        this.broker = broker;
        this.settings = settings;
        clocks = Clocks.of(clock);
        this.apiBase = apiBase;
        this.usesTls = usesTls;
        PulsarCalls calls = new PulsarCalls(thread, settings.timeout());
        UnloadedLogs unloaded = new UnloadedLogs(broker, calls);
        coordinators = new Coordinators(broker, calls, new CoordinatorLoader(broker, calls, unloaded, link));
        this.doubts = doubts;
        search = new EvidenceSearch(
                calls,
                new ParticipantLocks(calls, task -> newThread(task, "ack-recovery-topic-lock")),
                new Participants(broker, calls, unloaded),
                StoredDecisions.of(broker),
                doubts,
                coordinators::findAgain,
                settings.maxSearchEntries());
        searches = new FullSearches(unloaded, clocks);
        firstMessages = new FirstMessages(thread, clock);
        check = new BrokerCheck(
                settings,
                clocks,
                coordinators,
                search,
                new LongTransactions(OwnNodes.of(broker), calls),
                InstalledServlet.noteIfMissing(broker));
        absent = new AbsentCoordinators(coordinators, search, recovering);
        onDemand = new OnDemandCheck(check, coordinators, absent, search, clocks);
        ends = new LocalEnds(coordinators, search, searches, firstMessages, clocks, this::onAttempted);
        runs = new EndRuns(
                new OwnBroker(ends, thread, settings.commandTimeout(), maxBodyBytes),
                task -> newThread(task, "ack-recovery-end"));
        directory = new BrokerDirectory(broker.getLocalMetadataStore());
    }

    private static Thread newThread(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        // The broker creates its admin client on first use, with the class loader of that thread.
        thread.setContextClassLoader(PulsarService.class.getClassLoader());
        return thread;
    }

    /** The previews of skips, and the commands for transactions in doubt, which follow the {@link Ruling}. */
    public LossPreviews inDoubtCommands(LossBook losses, Duration answerTimeout) {
        return new InDoubtCommands(
                doubts, search, coordinators, searches, clocks.wallClock(), losses, answerTimeout.dividedBy(2));
    }

    /** Starts the periodic check and its metrics, unless it is off. */
    public void start(boolean replayOnly, List<Meter> meters) {
        if (replayOnly || !settings.enabled()) {
            report = HangingReport.withoutCheck(
                    replayOnly ? "ackRecoveryBrokerReplayOnly is true" : "ackRecoveryHangingEnabled is false");
        } else if (!StockInternals.showsOpenTransactions()) {
            report = HangingReport.withoutCheck(UNSUPPORTED);
        } else {
            checkedAt = clocks.monotonic();
            for (Meter meter : meters) {
                gauges.addAll(HangingMetrics.register(meter, this::periodicReport));
                gauges.add(HangingMetrics.registerDelay(meter, this::delay));
            }
            schedule();
        }
    }

    private void schedule() {
        thread.schedule(
                () -> enqueue(this::runPeriodic).whenComplete((found, failure) -> {
                    if (failure == null) {
                        checkedAt = clocks.monotonic();
                    } else {
                        LOG.warn("Cannot check for hanging transactions: {}", Causes.text(failure));
                        report = report.withNotExamined(
                                List.of("hanging transactions, whose last check has failed: " + Causes.text(failure)));
                    }
                    schedule();
                }),
                settings.interval().toMillis(),
                TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<HangingReport> enqueue(Supplier<CompletableFuture<HangingReport>> next) {
        CompletableFuture<HangingReport> found =
                checking.handle((any, failure) -> next).thenComposeAsync(Supplier::get, thread);
        checking = found;
        return found;
    }

    private CompletableFuture<HangingReport> runPeriodic() {
        if (broker.getState() != PulsarService.State.Started) {
            return CompletableFuture.completedFuture(report);
        }
        // The other transactions can be checked without the doubts.
        return onDemand.refreshDoubts()
                .thenApply(refreshed -> List.<String>of())
                .exceptionally(failure -> List.of("which transactions are in doubt: " + Causes.text(failure)))
                .thenComposeAsync(this::run, thread);
    }

    private CompletableFuture<HangingReport> run(List<String> notExamined) {
        Map<TxnID, List<LoadedParticipant>> open = LoadedParticipant.byTransaction(broker);
        // Begun together, so that both see the same coordinators as loaded.
        CompletableFuture<HangingReport> checked = check.run(open)
                .thenCombine(
                        absent.check(open, clocks.wall()),
                        (found, stored) -> stored.addTo(found.withNotExamined(notExamined)))
                .thenComposeAsync(found -> firstMessages.addTo(found, () -> open), thread);
        return checked.thenCombine(OnDemandCheck.stuck(search.locks(), open), (found, stuckNow) -> {
            stuckNow.stream()
                    .filter(each -> !stuck.contains(each))
                    .forEach(each -> LOG.warn("Transactions cannot end: {}", each));
            stuck = stuckNow;
            report = found;
            lastLook = null;
            return found;
        });
    }

    private Duration delay() {
        return Duration.ofMillis(
                Math.max(0, clocks.monotonic() - checkedAt - settings.interval().toMillis()));
    }

    private HangingReport periodicReport() {
        HangingReport last = report;
        return last.off() == null && last.notExamined().isEmpty() && delay().compareTo(OVERDUE) > 0
                ? last.withNotExamined(List.of("hanging transactions, whose check is overdue"))
                : last;
    }

    /**
     * The list and the diagnosis both use this, so that they agree. Its {@code notExamined} is always that of the periodic
     * check: a look also names running recoveries, which have ended long before it expires.
     */
    @Override
    public HangingReport report() {
        Look look = lastLook;
        HangingReport periodic = periodicReport();
        return look != null && clocks.monotonic() < look.expiresAt()
                ? look.report().withNotExamined(periodic.notExamined())
                : periodic;
    }

    @Override
    public String broker() {
        return broker.getBrokerId();
    }

    @Override
    public CompletionStage<List<String>> brokers() {
        return directory.ids();
    }

    @Override
    public CompletionStage<String> locate(String id, Caller caller) {
        return directory.webUrl(id, usesTls.test(caller)).thenApply(url -> url + apiBase);
    }

    @Override
    public CompletionStage<HangingReport> look() {
        return command(() -> {
            if (queuedLook == null) {
                queuedLook = enqueue(() -> {
                    queuedLook = null;
                    return onDemand.run(report.off())
                            .thenComposeAsync(
                                    found -> firstMessages.addTo(found, () -> LoadedParticipant.byTransaction(broker)),
                                    thread)
                            .thenApply(found -> {
                                lastLook = new Look(found, clocks.monotonic() + LOOK_COUNTS_FOR.toMillis());
                                return found;
                            });
                });
            }
            return queuedLook;
        });
    }

    @Override
    public RulingView rule(List<String> facts) {
        return advise(facts).ruling();
    }

    @Override
    public AdvisedRuling advise(List<String> facts) {
        return RulingViews.of(Ruling.of(Requests.facts(facts), CleanUps.of(coordinators.broker())));
    }

    @Override
    public CompletionStage<SearchProgress> search(String transaction) {
        return search(transaction, List.of());
    }

    @Override
    public CompletionStage<SearchProgress> search(String transaction, List<String> incident) {
        TxnId id = TransactionLookup.parse(transaction);
        Set<TxnId> others = incident.stream().map(TransactionLookup::parse).collect(Collectors.toSet());
        return command(() -> searches.progress(id, others, PROGRESS_INTERVAL));
    }

    @Override
    public CompletionStage<Void> loadCoordinator(String transaction, boolean forCommit) {
        TxnID id = Requests.transaction(transaction);
        return command(() -> ends.loadCoordinator(id, forCommit));
    }

    /** Loads a coordinator on its owner, unless it is loaded. */
    public CompletionStage<Void> requireLoaded(long coordinator) {
        return command(() -> ends.loadCoordinator(coordinator, List.of()));
    }

    @Override
    public CompletionStage<EndPreview> preview(String transaction, List<String> topics) {
        TxnID id = Requests.transaction(transaction);
        List<String> names = Requests.topics(topics);
        return command(() -> ends.preview(id, names));
    }

    @Override
    public CompletionStage<EndPreview> end(
            String transaction, List<String> topics, List<Participant> unlisted, boolean commit, boolean giveUp) {
        return end(transaction, new TransactionRequest(topics, unlisted, giveUp, List.of(), false), commit);
    }

    @Override
    public CompletionStage<EndPreview> end(String transaction, TransactionRequest received, boolean commit) {
        TxnID id = Requests.transaction(transaction);
        TransactionRequest request = Requests.withFullNames(received);
        return command(() -> ends.end(id, request, commit ? Decision.COMMIT : Decision.ABORT));
    }

    @Override
    public CompletionStage<List<EndStep.Result>> steps(List<EndStep> steps) {
        return command(() -> ends.run(steps));
    }

    @Override
    public CompletionStage<EndReport> start(EndCommand command, String caller, Brokers brokers) {
        requireSupport();
        return runs.start(command, caller, brokers);
    }

    @Override
    public CompletionStage<EndReport> progress(String id) {
        return runs.progress(id);
    }

    private void onAttempted(TxnID transaction, boolean hasFailed, boolean messagesOnly) {
        check.onEnded(transaction);
        if (hasFailed) {
            lastLook = null;
        } else if (!messagesOnly) {
            unlist(transaction.toString());
        }
    }

    private void unlist(String transaction) {
        report = report.without(transaction);
        Look look = lastLook;
        lastLook = look == null ? null : new Look(look.report().without(transaction), look.expiresAt());
    }

    private static void requireSupport() {
        if (!StockInternals.showsOpenTransactions()) {
            throw new Refusal(409, UNSUPPORTED);
        }
    }

    private <T> CompletionStage<T> command(Supplier<CompletableFuture<T>> steps) {
        requireSupport();
        return CompletableFuture.completedFuture(steps)
                .thenComposeAsync(Supplier::get, thread)
                .exceptionally(Requests::refuse);
    }

    @Override
    public Duration timeout() {
        return settings.commandTimeout();
    }

    @Override
    public void close() {
        runs.close();
        thread.shutdownNow();
        search.locks().close();
        coordinators.loader().close();
        gauges.forEach(ObservableDoubleGauge::close);
    }
}
