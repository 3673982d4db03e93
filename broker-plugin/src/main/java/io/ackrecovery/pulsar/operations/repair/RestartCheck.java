package io.ackrecovery.pulsar.operations.repair;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.bookkeeper.BufferSnapshots;
import io.ackrecovery.log.bookkeeper.SnapshotDamage;
import io.ackrecovery.operations.survey.FoundLog;
import io.ackrecovery.operations.survey.StoredLogs;
import io.ackrecovery.store.record.CoordinatorRecordReader;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.MessageRecordReader;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.replay.RecordHandler;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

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
        return survey.work().failures("Checking logs", scope, this::check, log -> log.asTopic() + " may not load");
    }

    private void check(FoundLog log) {
        if (!survey.isReplayed(logs, log)) {
            return;
        }
        if (log.kind() == LogKind.TRANSACTION_BUFFER) {
            // A topic that lacks only a segment loads without its snapshot.
            Work.await(snapshots.of(LogKind.topicOf(log.name()))).damage().stream()
                    .filter(damage -> damage.part() != SnapshotDamage.Part.SEGMENT)
                    .findFirst()
                    .ifPresent(damage -> {
                        throw new CompletionException(damage.loss());
                    });
        }
        if (!read(
                survey.work(),
                logs,
                Work.await(logs.open(log.name(), Set.of())),
                decoderOf(log.kind()),
                record -> {})) {
            throw new CompletionException(new IOException("it has lost other data too; audit prints the remedy"));
        }
    }

    /** Reads and closes a log. Returns false if something is lost that no operator has given up. */
    static <T> boolean read(
            Work work, StoredLogs logs, PendingAckLog log, RecordHandler.Decoder<T> decoder, Consumer<T> records) {
        AtomicLong entries = new AtomicLong();
        return Work.await(
                logs.read(log, entry -> {
                    entries.incrementAndGet();
                    work.proceed();
                    decode(decoder, log, entry, records);
                    return true;
                }),
                entries::get);
    }

    private static RecordHandler.Decoder<?> decoderOf(LogKind kind) {
        return switch (kind) {
            case PENDING_ACKS -> entry -> PendingAckRecordFormat.decode(entry.payload());
            case COORDINATOR -> new CoordinatorRecordReader()::read;
            case TRANSACTION_BUFFER -> new MessageRecordReader()::read;
        };
    }

    private static <T> void decode(
            RecordHandler.Decoder<T> decoder, PendingAckLog log, LogEntry entry, Consumer<T> records) {
        try {
            records.accept(decoder.decode(entry));
        } catch (MalformedRecord malformed) {
            if (!log.approved().covers(new ApprovedGaps(Set.of(), Set.of(entry.position())))) {
                throw new CompletionException(new IOException(
                        "entry " + entry.position() + " is malformed; audit prints the remedy", malformed));
            }
        }
    }
}
