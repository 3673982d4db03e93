package io.ackrecovery.pulsar.operations.history;

import io.ackrecovery.admin.history.Account;
import io.ackrecovery.admin.history.HistoryRecord;
import io.ackrecovery.admin.internal.LossMetric;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.topics.GivenUpEntries;
import io.ackrecovery.store.replay.LogReplay;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.GapTimes;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.jspecify.annotations.Nullable;

/**
 * Stores one record for each used last ledger that a topic has lost. Every load reports that ledger until a snapshot has
 * passed it, on any broker. So the history shows whether the loss is new.
 */
public final class MissingLedgerRecords implements RecoveryObserver {

    private static final String NOTE = "A transaction whose commit was in that ledger can be aborted in this topic.";

    private record Tools(BrokerHistory history, GapTimeSearches times) {}

    private final LossMetric metric;
    private volatile @Nullable Tools tools;

    public MissingLedgerRecords(LossMetric metric) {
        this.metric = metric;
    }

    public void start(BrokerHistory history, GapTimeSearches times) {
        tools = new Tools(history, times);
    }

    @Override
    public void skipped(String id, Gap gap) {
        OptionalLong ledger = LogReplay.missingLedger(gap);
        Tools started = tools;
        if (ledger.isEmpty() || started == null) {
            return;
        }
        if (LogKind.of(id) == LogKind.TRANSACTION_BUFFER) {
            // On another thread, because some stores answer in the call.
            TopicNames.topicOf(LogKind.topicOf(id))
                    .ifPresent(topic ->
                            Stages.BLOCKING.execute(() -> record(started, id, topic, ledger.getAsLong(), gap)));
        } else {
            metric.add(LossMetric.Cause.UNKNOWN_LEDGER);
        }
    }

    /** The search for the times cannot wait for the history, because Pulsar can trim the ledger before the lost one. */
    private void record(Tools tools, String id, String topic, long ledger, Gap gap) {
        GapTimeSearches search = tools.times();
        HistoryRecord record = new HistoryRecord(
                search.clock().instant().toString(),
                HistoryRecord.LOSS,
                search.broker().getBrokerId(),
                null,
                id,
                topic,
                null,
                null,
                "the topic has loaded without ledger " + ledger + ", which had entries",
                Account.NONE);
        CompletableFuture<GapTimes> found = search.find(id, new LogPosition(ledger, 0), new LogPosition(ledger + 1, 0));
        CompletableFuture<?> unused = tools.history()
                .findSame(record)
                .thenCombine(
                        found,
                        (earlier, times) -> earlier.map(MissingLedgerRecords::timesOf)
                                .orElseGet(() -> {
                                    metric.add(LossMetric.Cause.MISSING_LEDGER);
                                    tools.history()
                                            .put(record.with(
                                                    Account.ofGaps(List.of(Account.Skipped.of(gap, times)), NOTE)));
                                    return times;
                                }))
                .thenAcceptBoth(
                        search.broker()
                                .getBrokerService()
                                .getTopics()
                                .getOrDefault(topic, CompletableFuture.completedFuture(Optional.empty())),
                        (times, loaded) -> {
                            if (loaded.orElse(null) instanceof PersistentTopic persistent
                                    && persistent.getTransactionBuffer() instanceof GivenUpEntries buffer) {
                                buffer.missingTimes().put(ledger, times);
                            }
                        });
    }

    private static GapTimes timesOf(HistoryRecord record) {
        Optional<Account.Skipped> gap = record.account().gaps().stream().findFirst();
        return new GapTimes(
                gap.map(Account.Skipped::from).map(Instant::parse),
                gap.map(Account.Skipped::to).map(Instant::parse));
    }
}
