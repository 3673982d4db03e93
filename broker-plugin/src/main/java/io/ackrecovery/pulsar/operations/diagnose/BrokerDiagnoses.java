package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.diagnose.Diagnoses;
import io.ackrecovery.admin.diagnose.Diagnosis;
import io.ackrecovery.admin.hanging.HangingReport;
import io.ackrecovery.admin.internal.ClusterDiagnosis;
import io.ackrecovery.admin.internal.OnBehalfOf;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.admin.recoveries.TopicLoss;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.operations.hanging.check.RecentSkips;
import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionLookup;
import io.ackrecovery.pulsar.operations.history.GapTimeSearches;
import io.ackrecovery.pulsar.runtime.DiagnoseSettings;
import io.ackrecovery.pulsar.runtime.HangingSettings;
import io.ackrecovery.pulsar.topics.SnapshotScans;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.common.naming.TopicName;
import org.jspecify.annotations.Nullable;

/** Runs the diagnoses of one broker on a thread that exists only while it is needed. Thread-safe; no method blocks. */
public final class BrokerDiagnoses implements Diagnoses, AutoCloseable {

    private static final int MAX_RUNNING = 8;

    private final PulsarService broker;
    private final Duration timeout;
    private final Duration heldBackAfter;
    private final InstantSource clock;
    private final LocalFacts local;
    private final TopicSkips skips;
    private final LocalSummary summary;
    private final LocalStorage storage;
    private final StuckConnections connections;
    private final SnapshotScans scans = new SnapshotScans();
    private final Semaphore running = new Semaphore(MAX_RUNNING);

    /** The queue of this thread is limited by the requests that the admin API admits. */
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(),
            BrokerDiagnoses::newThread,
            new ThreadPoolExecutor.DiscardPolicy());

    /** @param skippedAt when this broker has last skipped data, in milliseconds since 1970 */
    public BrokerDiagnoses(
            PulsarService broker,
            HangingSettings settings,
            DiagnoseSettings own,
            AdminContext node,
            UnfinishedRecoveries unfinished,
            Supplier<HangingReport> lastCheck,
            LongSupplier skippedAt,
            InstantSource clock,
            TopicWatch watch,
            GapTimeSearches times) {
        skips = new TopicSkips(broker, times);
        this.broker = broker;
        this.clock = clock;
        timeout = settings.timeout();
        heldBackAfter = own.heldBackAfter();
        FailedLoads loads = new FailedLoads(watch.loads());
        RecentSkips recent = new RecentSkips(clock, skippedAt);
        local = new LocalFacts(
                broker,
                node,
                unfinished,
                new TransactionLookup(broker, settings, node.previews(), thread),
                loads,
                Ticker.system(),
                thread);
        summary = new LocalSummary(
                broker, node, unfinished, lastCheck, ready -> recent.any(settings, ready), own, thread);
        connections = StuckConnections.of(
                broker::getBookKeeperClient, task -> newThread(task).start());
        storage = new LocalStorage(local.checks(), loads, Ticker.system(), thread);
    }

    private static Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "ack-recovery-diagnose");
        thread.setDaemon(true);
        thread.setContextClassLoader(PulsarService.class.getClassLoader());
        return thread;
    }

    @Override
    public CompletionStage<Diagnosis> diagnose(
            String topic, @Nullable String subscription, Brokers brokers, Caller caller) {
        BrokerSources sources = sources(brokers, caller);
        Investigation investigation = new Investigation(sources, fullName(topic), subscription);
        if (!running.tryAcquire()) {
            throw new Refusal(503, "this broker is running " + MAX_RUNNING + " diagnoses; try again later");
        }
        return run(() -> investigation
                        .run()
                        .thenCompose(seen -> caller instanceof OnBehalfOf tenant
                                ? TenantView.of(seen, tenant.client()::mayReadTopic)
                                : CompletableFuture.completedFuture(seen))
                        .thenCombineAsync(
                                caller instanceof OnBehalfOf
                                        ? sources.cluster(true)
                                        : sources.cluster(true).thenApply(this::withKnownBookies),
                                (seen, cluster) -> new Explainer(seen, clock.millis(), heldBackAfter).explain(cluster),
                                thread))
                .whenComplete((diagnosis, failure) -> running.release());
    }

    /** Takes no permit, so that open dashboards cannot block the diagnosis of a topic. */
    @Override
    public CompletionStage<ClusterDiagnosis> diagnoseCluster(Brokers brokers, Caller caller) {
        return explain(
                brokers, caller, facts -> facts.thenCombineAsync(storage.emptiedBookies(), ClusterFacts::with, thread));
    }

    @Override
    public CompletionStage<ClusterDiagnosis> diagnoseClusterWithoutSearch(Brokers brokers, Caller caller) {
        return explain(brokers, caller, facts -> facts.thenApplyAsync(this::withKnownBookies, thread));
    }

    private CompletableFuture<ClusterDiagnosis> explain(
            Brokers brokers, Caller caller, UnaryOperator<CompletableFuture<ClusterFacts>> addEmptiedBookies) {
        return new ChecksAfterSkip(brokers, caller)
                .diagnose(
                        () -> run(() ->
                                addEmptiedBookies.apply(sources(brokers, caller).cluster(false))),
                        cluster -> new ClusterExplainer(cluster, clock.millis()).explain());
    }

    private ClusterFacts withKnownBookies(ClusterFacts facts) {
        return facts.withEarlier(storage.knownEmptiedBookies());
    }

    @Override
    public CompletionStage<?> brokerFacts(boolean onlyCoordinators) {
        List<String> omitted = new CopyOnWriteArrayList<>();
        CompletableFuture<List<String>> stuck =
                run(() -> Stages.call(connections::find).exceptionally(failure -> {
                    omitted.add("the connections of broker " + broker.getBrokerId() + " to bookies: "
                            + Causes.text(failure));
                    return List.of();
                }));
        CompletableFuture<BrokerFacts> facts = run(() -> summary.collect(onlyCoordinators, clock.millis()))
                .thenCompose(local.checks()::withCopies)
                .thenCombine(
                        stuck,
                        (found, bookies) -> bookies.isEmpty()
                                ? found
                                : found.with(new BrokerFacts.Stuck(broker.getBrokerId(), bookies)));
        return onlyCoordinators
                ? facts
                : facts.thenCombine(
                        run(storage::collect),
                        (own, stored) ->
                                own.with(stored.without(summary.omitted()).without(omitted)));
    }

    private BrokerSources sources(Brokers brokers, Caller caller) {
        return new BrokerSources(broker, local.checks(), scans, brokers, caller, thread, timeout);
    }

    @Override
    public CompletionStage<?> topicFacts(String topic, @Nullable String subscription) {
        return facts(topic, subscription).thenApply(BrokerSources.Partitions::new);
    }

    private CompletableFuture<List<TopicFacts>> facts(String topic, @Nullable String subscription) {
        String name = fullName(topic);
        return run(() -> BrokerSources.partitions(broker, name)
                .thenComposeAsync(partitions -> local.topic(name, partitions, subscription), thread));
    }

    @Override
    public CompletionStage<List<TopicLoss>> losses(String topic) {
        return facts(topic, null).thenCompose(skips::in);
    }

    @Override
    public CompletionStage<?> coordinatorFacts(List<String> transactions) {
        if (transactions.size() > Investigation.MAX_TRANSACTIONS) {
            throw new Refusal(400, "name at most " + Investigation.MAX_TRANSACTIONS + " transactions");
        }
        List<TxnId> ids = transactions.stream().map(TransactionLookup::parse).toList();
        return run(() -> local.coordinators(ids, clock.millis()));
    }

    private static String fullName(String topic) {
        if (topic.startsWith("topic://") || topic.startsWith("segment://")) {
            throw Investigation.refusalOfScalable(topic);
        }
        try {
            TopicName name = TopicName.get(TopicNames.fullName(topic));
            if (Stream.of(name.getPersistenceNamingEncoding().split("/")).anyMatch(Set.of(".", "..")::contains)) {
                throw new IllegalArgumentException("the metadata store refuses such a path");
            }
            return name.toString();
        } catch (RuntimeException invalid) {
            throw new Refusal(400, "name a persistent topic: TOPIC or [persistent://]TENANT/NAMESPACE/TOPIC");
        }
    }

    private <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> steps) {
        return CompletableFuture.completedFuture(steps)
                .thenComposeAsync(Supplier::get, thread)
                .exceptionally(failure -> {
                    throw Causes.unwrap(failure) instanceof Refusal refusal
                            ? refusal
                            : new Refusal(503, "the diagnosis has failed and may be repeated: " + Causes.text(failure));
                });
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
