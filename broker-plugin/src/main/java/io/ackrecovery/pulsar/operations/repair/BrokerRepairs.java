package io.ackrecovery.pulsar.operations.repair;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.history.HistoryRecord;
import io.ackrecovery.admin.internal.Repairs;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.admin.recoveries.Request;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.operations.diagnose.UnfinishedRecoveries;
import io.ackrecovery.supervisor.Recoveries;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.TransactionMetadataStoreService;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.TransactionMetadataStore;

/** Runs one {@link Repair} at a time, and serves the repairs of other brokers. Thread-safe; no method blocks. */
public final class BrokerRepairs implements Repairs, AutoCloseable {

    /** How long a request waits for the result before it answers with the progress. */
    private static final long WAIT_MILLIS = 1_000;

    private record Job(String id, RepairRequest request, Work work, CompletableFuture<RepairReport> result) {

        CompletionStage<RepairReport> answer() {
            return result.copy()
                    .completeOnTimeout(RepairReport.running(id, work.progress()), WAIT_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private final PulsarService broker;
    private final Recoveries recoveries;
    private final UnfinishedRecoveries unfinished;
    private final LongFunction<CompletionStage<Void>> coordinatorLoader;
    private final Consumer<HistoryRecord> history;
    private final InstantSource clock;
    private volatile Optional<Job> latest = Optional.empty();

    public BrokerRepairs(
            PulsarService broker,
            Recoveries recoveries,
            UnfinishedRecoveries unfinished,
            LongFunction<CompletionStage<Void>> coordinatorLoader,
            Consumer<HistoryRecord> history,
            InstantSource clock) {
        this.broker = broker;
        this.recoveries = recoveries;
        this.unfinished = unfinished;
        this.coordinatorLoader = coordinatorLoader;
        this.history = history;
        this.clock = clock;
    }

    @Override
    public synchronized CompletionStage<?> start(Request request, Brokers brokers) {
        RepairRequest asked = RepairRequest.of(request);
        Job job = running()
                .orElseGet(() -> begin(
                        asked,
                        new AllBrokers(brokers, new Operator(request.caller().name()))));
        if (!job.request().equals(asked)) {
            throw new Refusal(
                    409, "another repair or preview is running; one that was interrupted ends within a few minutes");
        }
        latest = Optional.of(job);
        return job.answer();
    }

    private Optional<Job> running() {
        return latest.filter(job -> !job.result().isDone());
    }

    private Job begin(RepairRequest asked, AllBrokers brokers) {
        String id = String.valueOf(clock.millis());
        Work work = new Work(Ticker.system());
        RepairRecord record =
                new RepairRecord(history, clock.instant(), broker.getBrokerId(), brokers.operator(), asked);
        Repair repair = new Repair(broker, asked, brokers, coordinatorLoader, work, record);
        return new Job(
                id,
                asked,
                work,
                CompletableFuture.supplyAsync(
                        () -> repair.run(id), task -> Work.newThread(task).start()));
    }

    @Override
    public CompletionStage<?> progress(Request request, String id) {
        request.allowParameters(List.of());
        return latest.filter(job -> job.id().equals(id))
                .orElseThrow(() -> new Refusal(404, "this broker no longer has that repair; repeat the command"))
                .answer();
    }

    @Override
    public CompletionStage<?> facts(Request request) {
        request.allowParameters(List.of());
        boolean isRepairing =
                running().filter(job -> job.request().isConfirmed()).isPresent();
        return completedFuture(RepairFacts.of(broker, unfinished, isRepairing, clock.millis()));
    }

    /** On a thread of its own, because Pulsar takes the locks of the topic or coordinator. */
    @Override
    public CompletionStage<?> unload(Request request) {
        request.allowParameters(List.of("topic"));
        try {
            return completedFuture(TopicName.get(request.parameter("topic")))
                    .thenComposeAsync(this::unload, Stages.BLOCKING);
        } catch (IllegalArgumentException invalid) {
            throw new Refusal(400, "topic must be the name of a topic");
        }
    }

    private CompletableFuture<Void> unload(TopicName topic) {
        if (SystemTopicNames.isTransactionCoordinatorAssign(topic)) {
            TransactionMetadataStoreService coordinators = broker.getTransactionMetadataStoreService();
            TransactionCoordinatorID id = TransactionCoordinatorID.get(topic.getPartitionIndex());
            TransactionMetadataStore loaded = coordinators.getStores().get(id);
            // The removal alone would not wait until the log is closed.
            return loaded == null
                    ? completedFuture(null)
                    : loaded.closeAsync()
                            .exceptionally(closedAnyway -> null)
                            .thenCompose(closed -> coordinators.removeTransactionMetadataStore(id));
        }
        return broker.getBrokerService()
                .getTopicReference(topic.toString())
                .map(loaded -> loaded.close(false))
                .orElseGet(() -> completedFuture(null));
    }

    @Override
    public CompletionStage<?> resume(Request request) {
        request.allowParameters(List.of("log", "withoutSnapshot"));
        String log = request.parameter("log");
        return recoveries.find(log).thenCompose(found -> {
            if (found.isEmpty() || found.get().lastCause() == null) {
                return completedFuture(null);
            }
            // This skip does not name the recovery's last failure, so it can skip only a snapshot, and no entries.
            return Boolean.parseBoolean(request.parameter("withoutSnapshot"))
                    ? recoveries.skip(log, "").thenCompose(reply -> recoveries.retry(log))
                    : recoveries.retry(log);
        });
    }

    @Override
    public void close() {
        latest.ifPresent(job -> job.work().close());
    }
}
