package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.ReadLoop;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.runtime.BrokerSupervision;
import io.ackrecovery.pulsar.subscriptions.TopicLog;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.replay.StoreSettings;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/**
 * Searches a log that several subscriptions may have written for an acknowledgement of one of them. Read-only.
 */
final class OwnRecords {

    private final RecordsOfTopic records;
    private boolean isFound;

    private OwnRecords(Set<Long> ledgersOfTopic) {
        records = new RecordsOfTopic(ledgersOfTopic, transaction -> false);
    }

    /** False only if the whole log was read in time, and acknowledges no message of the topic. Never fails. */
    static CompletableFuture<Boolean> mayExist(LiveSubscription live, TopicLog log, BrokerSupervision recovery) {
        StoreSettings settings = recovery.settings().store();
        OwnRecords search =
                new OwnRecords(live.topic().getManagedLedger().getLedgersInfo().keySet());
        CompletableFuture<PendingAckLog> opened = Stages.call(
                () -> TopicLog.readOnly(log.broker(), recovery.batches()).open(log.name(), Set.of()));
        return Stages.withTimeout(
                        settings.readTimeout(),
                        opened.thenCompose(open -> search.existIn(open, settings)),
                        TimeoutException::new)
                .exceptionally(doubt -> true)
                // This also ends a search that has timed out.
                .whenComplete((found, never) -> opened.thenAccept(PendingAckLog::close));
    }

    private CompletableFuture<Boolean> existIn(PendingAckLog log, StoreSettings settings) {
        return ReadLoop.readWhile(log, log.first(), settings.maxBatchEntries(), settings.maxBatchBytes(), batch -> {
                    isFound = batch.entries().stream().anyMatch(this::mayBeOwn);
                    return !isFound;
                })
                .thenApply(ended -> isFound);
    }

    private boolean mayBeOwn(LogEntry entry) {
        try {
            return !records.select(entry).isEmpty();
        } catch (MalformedRecord unreadable) {
            return true;
        }
    }
}
