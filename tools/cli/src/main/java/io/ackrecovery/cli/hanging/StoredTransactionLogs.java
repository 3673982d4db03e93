package io.ackrecovery.cli.hanging;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.ackrecovery.cli.PulsarClusterOptions;
import io.ackrecovery.cli.Replays;
import io.ackrecovery.cli.internal.TopicEntries;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.bookkeeper.DroppedLedgers;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.ScalableRecords;
import io.ackrecovery.operations.hanging.Traces;
import io.ackrecovery.operations.survey.FoundLog;
import io.ackrecovery.operations.survey.LedgerFacts;
import io.ackrecovery.operations.survey.LogSurvey;
import io.ackrecovery.operations.survey.ParticipantLog;
import io.ackrecovery.operations.survey.ReadOnlyCluster;
import io.ackrecovery.operations.survey.StoredLogs;
import io.ackrecovery.store.LogRecovery;
import io.ackrecovery.store.PendingAckFailurePolicy;
import io.ackrecovery.store.PendingAckRecovery;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.internal.KeptIds;
import io.ackrecovery.store.internal.TransactionCounter;
import io.ackrecovery.store.record.CoordinatorRecord;
import io.ackrecovery.store.record.CoordinatorRecordReader;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.status.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Replays the logs over a new connection, because a connection keeps snapshots and its copy of a RocksDB store. */
final class StoredTransactionLogs implements TransactionLogs {

    /** The metadata path with the number of coordinators. Absent if the configuration store is separate. */
    private static final String COORDINATORS =
            "/admin/partitioned-topics/pulsar/system/persistent/transaction_coordinator_assign";

    private static final String COUNTER = "max_local_txn_id";

    private final LogAccess access;
    private final TopicEntries topicEntries;
    private final ReadOnlyCluster cluster;
    private final StoredLogs stored;
    private final Replays replays;

    private StoredTransactionLogs(LogAccess access, TopicEntries topicEntries, ReadOnlyCluster cluster) {
        this.topicEntries = topicEntries;
        this.access = access;
        this.cluster = cluster;
        stored = cluster.storedLogs();
        replays = new Replays(
                access.config(),
                cluster.logs(access.settings().log()),
                access.observer(),
                access.timeout(),
                PendingAckFailurePolicy.standard());
    }

    static TransactionLogs connect(LogAccess access, TopicEntries topicEntries) throws InterruptedException {
        return new StoredTransactionLogs(access, topicEntries, PulsarClusterOptions.connect(access.address()));
    }

    @Override
    public CompletionStage<List<CoordinatedTransaction>> coordinator(
            long id, Predicate<CoordinatedTransaction> wanted) {
        String log = LogKind.logOfCoordinator(id);
        return limited(cluster.exists(log)
                .thenCompose(exists -> exists
                        ? cluster.survey(log, Optional.empty())
                        : whyNoLog(id).thenCompose(CompletableFuture::<LogSurvey>failedFuture))
                .thenCompose(survey -> {
                    CoordinatorReading reading = new CoordinatorReading(log, survey.cursor(), wanted);
                    return replay(reading.recovery(), false)
                            .thenCompose(none -> DroppedLedgers.of(stored.metadata(), log))
                            .thenCompose(dropped -> reading.result(cluster, dropped));
                }));
    }

    /** Pulsar writes the counter into each record, and into a property of the log when it begins a ledger. */
    @Override
    public CompletionStage<TransactionCounter> counter(long coordinator) {
        String log = LogKind.logOfCoordinator(coordinator);
        List<LogEntry> last = new CopyOnWriteArrayList<>();
        AtomicBoolean isEndLost = new AtomicBoolean();
        return limited(stored.readLast(log, 1, last::add, () -> isEndLost.set(true))
                .thenCompose(isComplete -> isComplete
                        ? stored.metadata().properties(log)
                        : CompletableFuture.failedFuture(new LogRefused("the last entry of " + log + " is lost", null)))
                .thenApply(properties -> new TransactionCounter(
                        Math.max(Long.parseLong(properties.getOrDefault(COUNTER, "-1")), highestId(last))
                                + (isEndLost.get() ? TransactionCounter.NUMBERS_OF_A_GAP : 0))));
    }

    @Override
    public CompletionStage<KeptIds> kept(long coordinator) {
        return limited(stored.text(KeptIds.pathOf(coordinator))
                .thenApply(text -> text.map(KeptIds::parse).orElse(KeptIds.NONE)));
    }

    private static long highestId(List<LogEntry> entries) {
        long highest = -1;
        for (LogEntry entry : entries) {
            try {
                for (CoordinatorRecord record : new CoordinatorRecordReader().read(entry)) {
                    highest = Math.max(
                            highest, Math.max(record.highestId(), record.txnId().leastBits()));
                }
            } catch (MalformedRecord malformed) {
                throw new CompletionException(malformed);
            }
        }
        return highest;
    }

    private CompletionStage<Exception> whyNoLog(long id) {
        return stored.text(COORDINATORS)
                .thenApply(metadata ->
                        id < 0 || metadata.filter(json -> isBeyond(id, json)).isPresent()
                                ? new NoSuchCoordinator()
                                : new NoLog(LogKind.logOfCoordinator(id)));
    }

    private static boolean isBeyond(long id, String metadata) {
        try {
            JsonNode count = new JsonMapper().readTree(metadata).path("partitions");
            return count.isInt() && id >= count.intValue();
        } catch (JsonProcessingException unreadable) {
            return false;
        }
    }

    @Override
    public CompletionStage<ParticipantState> participant(ParticipantId participant, Set<TxnId> wanted) {
        if (!participant.isPersistent()) {
            return CompletableFuture.completedFuture(new ParticipantState.Absent(ParticipantLog.Missing.TOPIC));
        }
        if (participant.subscription() == null && topicEntries == TopicEntries.TRANSFORMED) {
            return limited(Stages.call(() -> cluster.exists(ReadOnlyCluster.logName(participant.topic()))))
                    .thenCompose(exists -> exists
                            ? CompletableFuture.completedFuture(ParticipantState.Unreadable.TRANSFORMED)
                            : findAndRead(participant, wanted));
        }
        return findAndRead(participant, wanted);
    }

    private CompletionStage<ParticipantState> findAndRead(ParticipantId participant, Set<TxnId> wanted) {
        return limited(cluster.participant(participant.topic(), Optional.ofNullable(participant.subscription()))
                .thenCompose(found -> found instanceof ParticipantLog.Present present
                        ? read(present.log(), wanted)
                        : CompletableFuture.completedFuture(
                                new ParticipantState.Absent((ParticipantLog.Missing) found))));
    }

    @Override
    public CompletionStage<Optional<Decision>> decision(TxnId transaction) {
        return limited(stored.text(Decision.pathOf(transaction)).thenApply(text -> text.map(Decision::valueOf)));
    }

    @Override
    public CompletionStage<Set<Fact>> scalable(TxnId transaction) {
        return limited(new ScalableRecords(cluster::text).facts(transaction));
    }

    /** A replay omits the markers before the snapshot or cursor. A broker needs none of those entries to load the log. */
    private CompletionStage<ParticipantState> read(FoundLog log, Set<TxnId> wanted) {
        Traces traces = new Traces(log.kind(), wanted);
        Predicate<LogEntry> reader = entry -> {
            traces.add(entry);
            return true;
        };
        return stored.readLast(log.name(), TopicReading.LOOK_BACK, reader, traces::onGap)
                .exceptionally(unreadable -> false)
                .thenCompose(isComplete -> log.subscription().isEmpty()
                        ? readTopic(log, new TopicReading(log.name(), wanted, traces))
                        : cluster.acknowledged(log.subscription().get())
                                .thenCompose(cursor ->
                                        readSubscription(log, new SubscriptionReading(wanted, traces, cursor))));
    }

    private CompletionStage<ParticipantState> readTopic(FoundLog log, TopicReading reading) {
        return replay(reading.recovery(), false)
                .thenCompose(none -> ledgers(log, reading.hasOpen()))
                .thenCompose(ledgers -> reading.lookBack(ledgers, cluster))
                .thenCompose(
                        none -> StoredMetadata.isTerminated(stored.metadata().metaStore(), LogKind.topicOf(log.name())))
                .thenApply(reading::result);
    }

    private CompletionStage<ParticipantState> readSubscription(FoundLog log, SubscriptionReading reading) {
        return replay(new PendingAckRecovery(log.name(), reading), access.skipLostData())
                .thenCompose(none -> ledgers(log, reading.hasOpen()))
                .thenApply(reading::result);
    }

    private CompletionStage<List<LedgerFacts>> ledgers(FoundLog log, boolean needed) {
        return needed
                ? cluster.survey(log.name(), Optional.empty()).thenApply(LogSurvey::ledgers)
                : CompletableFuture.completedFuture(List.of());
    }

    private CompletionStage<Void> replay(LogRecovery recovery, boolean skipAllowed) {
        return replays.replay(recovery, skipAllowed).thenAccept(outcome -> {
            Throwable failure = failure(outcome);
            if (failure != null) {
                throw new CompletionException(failure);
            }
        });
    }

    private @Nullable Throwable failure(@Nullable Outcome outcome) {
        if (outcome instanceof Outcome.Complete) {
            return null;
        }
        if (outcome instanceof Outcome.Partial partial) {
            return partial.cause();
        }
        if (outcome instanceof Outcome.Stopped stopped) {
            return stopped.cause();
        }
        return outcome instanceof Outcome.Refused refused ? new LogRefused(refused.reason(), null) : timedOut();
    }

    private <T> CompletionStage<T> limited(CompletionStage<T> read) {
        return Stages.withTimeout(access.timeout(), read, this::timedOut);
    }

    private LogUnavailable timedOut() {
        return new LogUnavailable(
                "not read completely within " + access.timeout().toSeconds() + " s", null);
    }

    @Override
    public void close() {
        try (cluster) {
            replays.close();
        }
    }
}
