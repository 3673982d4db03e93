package io.ackrecovery.pulsar.repair;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.bookkeeper.BufferSnapshots;
import io.ackrecovery.log.bookkeeper.SnapshotDamage;
import io.ackrecovery.log.survey.FoundLog;
import io.ackrecovery.log.survey.StoredLogs;
import io.ackrecovery.store.record.CoordinatorRecordReader;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.MessageRecordReader;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.replay.RecordHandler;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;

/** Reads what the next restart would read, with the readers of {@code audit}. Changes nothing. Used once. */
final class RestartCheck {

    private final Survey survey;
    private final StoredLogs logs;
    private final BufferSnapshots snapshots;

    RestartCheck(Survey survey) {
        this.survey = survey;
        logs = survey.logs();
        snapshots = new BufferSnapshots(survey.stored());
    }

    /** Why logs would not load, as sentences. */
    List<String> problems(List<FoundLog> scope) {
        return survey
                .work()
                .map("Checking logs", scope, log -> {
                    try {
                        survey.work().withRetries(() -> read(log));
                        return "";
                    } catch (CompletionException failed) {
                        return log.asTopic() + " may not load: " + Work.reason(failed);
                    }
                })
                .stream()
                .filter(problem -> !problem.isEmpty())
                .toList();
    }

    private void read(FoundLog log) {
        if (!Work.await(logs.mayHaveTransactions(log))) {
            return;
        }
        if (log.kind() == LogKind.TRANSACTION_BUFFER) {
            List<SnapshotDamage> damage =
                    Work.await(snapshots.of(LogKind.topicOf(log.name()))).damage();
            if (!damage.isEmpty()) {
                throw new CompletionException(damage.get(0).loss());
            }
        }
        PendingAckLog opened = Work.await(logs.open(log.name(), Set.of()));
        RecordHandler.Decoder<?> decoder = decoderOf(log.kind());
        AtomicLong entries = new AtomicLong();
        CompletableFuture<Boolean> isWhole = logs.read(opened, entry -> {
            entries.incrementAndGet();
            survey.work().proceed();
            decode(decoder, opened, entry);
            return true;
        });
        if (!Work.await(isWhole, entries::get)) {
            throw new CompletionException(new IOException("it has lost other data too; audit prints the remedy"));
        }
    }

    private static RecordHandler.Decoder<?> decoderOf(LogKind kind) {
        return switch (kind) {
            case PENDING_ACKS -> entry -> PendingAckRecordFormat.decode(entry.payload());
            case COORDINATOR -> new CoordinatorRecordReader()::read;
            case TRANSACTION_BUFFER -> new MessageRecordReader()::read;
        };
    }

    private static void decode(RecordHandler.Decoder<?> decoder, PendingAckLog log, LogEntry entry) {
        try {
            decoder.decode(entry);
        } catch (MalformedRecord malformed) {
            if (!log.approved().covers(new ApprovedGaps(Set.of(), Set.of(entry.position())))) {
                throw new CompletionException(new IOException(
                        "entry " + entry.position() + " is malformed; audit prints the remedy", malformed));
            }
        }
    }
}
