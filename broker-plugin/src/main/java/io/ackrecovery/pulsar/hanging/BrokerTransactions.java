package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.admin.hanging.EndPreview;
import io.ackrecovery.admin.hanging.HangingMetrics;
import io.ackrecovery.admin.hanging.HangingReport;
import io.ackrecovery.admin.hanging.HangingTransactions;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.store.hanging.Decision;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.status.LossPreviews;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.metrics.ObservableDoubleGauge;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.TopicName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the periodic check and the commands for hanging transactions of one broker. Thread-safe; no method blocks. */
public final class BrokerTransactions implements HangingTransactions, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerTransactions.class);
    private static final Pattern ID = Pattern.compile("\\((\\d{1,9}),(\\d{1,18})\\)");
    private static final String UNSUPPORTED = "this version of Pulsar does not show its open transactions";
    private static final int MAX_DECISIONS = 10_000;

    /** A command waits for the coordinator, the topics, their logs and the participants in turn. */
    private static final int WAITS_OF_A_COMMAND = 5;

    private final PulsarService broker;
    private final HangingSettings settings;
    private final InstantSource clock;
    private final String apiBase;
    private final Predicate<Caller> usesTls;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, BrokerTransactions::newThread, new ThreadPoolExecutor.DiscardPolicy());
    private final Coordinators coordinators;
    private final EvidenceSearch search;
    private final BrokerDirectory directory;
    private final List<ObservableDoubleGauge> gauges = new CopyOnWriteArrayList<>();
    private volatile HangingReport report = HangingReport.EMPTY;

    /**
     * Starts nothing.
     *
     * @param doubts knows the transactions that a skip has left in doubt
     * @param apiBase the path of the admin API in every broker
     */
    public BrokerTransactions(
            PulsarService broker,
            HangingSettings settings,
            InstantSource clock,
            LossPreviews doubts,
            String apiBase,
            Predicate<Caller> usesTls) {
        this.broker = broker;
        this.settings = settings;
        this.clock = clock;
        this.apiBase = apiBase;
        this.usesTls = usesTls;
        Calls calls = new Calls(thread, settings.timeout());
        coordinators = new Coordinators(broker, calls, new CoordinatorLoader(broker, calls));
        search = new EvidenceSearch(
                calls,
                new Participants(broker, calls),
                new StoredDecisions(broker.getLocalMetadataStore(), MAX_DECISIONS),
                doubts,
                settings.maxSearchEntries());
        directory = new BrokerDirectory(broker.getLocalMetadataStore());
    }

    private static Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "ack-recovery-hanging");
        thread.setDaemon(true);
        // The broker creates its admin client on first use, with the class loader of that thread.
        thread.setContextClassLoader(PulsarService.class.getClassLoader());
        return thread;
    }

    /** Starts the periodic check and its metrics, unless it is off. */
    public void start(boolean replayOnly, List<Meter> meters) {
        if (replayOnly || !settings.enabled()) {
            report = HangingReport.withoutCheck(
                    replayOnly ? "ackRecoveryBrokerReplayOnly is true" : "ackRecoveryHangingEnabled is false");
        } else if (!StockInternals.showsOpenTransactions()) {
            report = HangingReport.withoutCheck(UNSUPPORTED);
        } else {
            meters.forEach(meter -> gauges.addAll(HangingMetrics.register(meter, this::report)));
            schedule(new HangingCheck(settings, clock, coordinators, search));
        }
    }

    private void schedule(HangingCheck check) {
        thread.schedule(
                () -> Stages.call(() -> run(check)).whenComplete((found, failure) -> {
                    if (failure == null) {
                        report = found;
                    } else {
                        LOG.warn("Cannot check for hanging transactions: {}", Causes.text(failure));
                    }
                    schedule(check);
                }),
                settings.interval().toMillis(),
                TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<HangingReport> run(HangingCheck check) {
        return broker.getState() == PulsarService.State.Started
                ? check.run(Holder.byTransaction(broker))
                : CompletableFuture.completedFuture(report);
    }

    @Override
    public HangingReport report() {
        return report;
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
    public CompletionStage<EndPreview> preview(String transaction, List<String> topics) {
        return examine(transaction, topics, found -> CompletableFuture.completedFuture(found.preview(broker())));
    }

    @Override
    public CompletionStage<EndPreview> end(
            String transaction, List<String> topics, List<Participant> unlisted, boolean commit, boolean giveUp) {
        Decision decision = commit ? Decision.COMMIT : Decision.ABORT;
        List<Participant> others = unlisted.stream()
                .map(each -> new Participant(fullName(each.topic()), each.subscription(), each.state(), false))
                .toList();
        return examine(transaction, topics, found -> {
            EndPreview before = found.preview(broker());
            return new Ending(found, others, decision, giveUp, search.participants(), search.decisions())
                    .run()
                    .thenApply(ended -> before);
        });
    }

    private CompletionStage<EndPreview> examine(
            String transaction, List<String> topics, Function<Examination, CompletionStage<EndPreview>> then) {
        if (!StockInternals.showsOpenTransactions()) {
            throw new Refusal(409, UNSUPPORTED);
        }
        TxnID id = parse(transaction);
        List<String> names =
                topics.stream().map(BrokerTransactions::fullName).distinct().toList();
        return CompletableFuture.completedFuture(id)
                .thenComposeAsync(
                        same -> Examination.of(id, names, coordinators, search, clock.millis())
                                .thenCompose(then),
                        thread)
                .exceptionally(failure -> {
                    throw Causes.unwrap(failure) instanceof Refusal refusal
                            ? refusal
                            : new Refusal(503, "the command has failed and may be repeated: " + Causes.text(failure));
                });
    }

    private static TxnID parse(String transaction) {
        Matcher id = ID.matcher(transaction);
        if (!id.matches()) {
            throw new Refusal(400, "a transaction id has the form (0,12)");
        }
        return new TxnID(Long.parseLong(id.group(1)), Long.parseLong(id.group(2)));
    }

    private static String fullName(String topic) {
        try {
            return TopicName.get(topic).toString();
        } catch (RuntimeException invalid) {
            throw new Refusal(400, "invalid topic name: " + topic);
        }
    }

    @Override
    public Duration timeout() {
        return settings.timeout().multipliedBy(WAITS_OF_A_COMMAND);
    }

    @Override
    public void close() {
        thread.shutdownNow();
        coordinators.loader().close();
        gauges.forEach(ObservableDoubleGauge::close);
    }
}
