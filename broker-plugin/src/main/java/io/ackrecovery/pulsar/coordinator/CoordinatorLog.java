package io.ackrecovery.pulsar.coordinator;

import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogRead;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.ReadsInTurn;
import io.ackrecovery.log.bookkeeper.FailureContext;
import io.ackrecovery.log.bookkeeper.LogParts;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLog;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.internal.budget.Budgeted;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.store.record.CoordinatorRecord.Operation;
import io.ackrecovery.store.record.CoordinatorRecordReader;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.supervisor.policy.Causes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log of a coordinator as its replay reads it. A cursor can forget which records of a batch were deleted, while it
 * remembers deleted entries (apache/pulsar 26474). A transaction that began in a batch can so return without its end.
 * From the first such batch on, this log therefore includes the deleted entries. Thread-safe.
 */
final class CoordinatorLog extends ForwardingLog {

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorLog.class);

    private final AtomicBoolean warned = new AtomicBoolean();
    private final PendingAckLog withDeleted;
    private final CompletableFuture<LogPosition> firstBatch;

    /** @param firstBatch completed by this log; the same for all attempts of a replay */
    CoordinatorLog(LogParts parts, Set<Long> abandoned, Losses losses, CompletableFuture<LogPosition> firstBatch) {
        super(ManagedLedgerLog.asOfNow(parts, abandoned, losses, upTo -> {}));
        withDeleted = ManagedLedgerLog.withDeleted(parts, abandoned, losses);
        ((Budgeted.View) withDeleted).joinBudgetOf((Budgeted.View) log);
        this.firstBatch = firstBatch;
    }

    @Override
    public CompletionStage<LogBatch> read(LogPosition from, int maxEntries, int maxBytes) {
        CompletionStage<LogBatch> read = includesDeleted(from)
                ? readWithDeleted(from, maxEntries, maxBytes)
                : super.read(from, maxEntries, maxBytes).thenApply(this::upToFirstBatch);
        return Stages.classified(read, FailureContext.of(name(), "read from " + from));
    }

    private boolean includesDeleted(LogPosition from) {
        return firstBatch.isDone() && !firstBatch.getNow(from).isAfter(from);
    }

    /** A deleted entry can fail a read only while it is unavailable: see {@link #readWithDeleted}. */
    @Override
    public CompletionStage<Set<LogPosition>> unreadableFrom(
            LogPosition entry, boolean orUnavailable, Duration patience) {
        return (orUnavailable && includesDeleted(entry) ? withDeleted : log)
                .unreadableFrom(entry, orUnavailable, patience);
    }

    @Override
    public void omit(Set<LogPosition> entries) {
        super.omit(entries);
        withDeleted.omit(entries);
    }

    private LogBatch upToFirstBatch(LogBatch read) {
        List<LogEntry> entries = read.entries();
        for (int i = 0; i < entries.size(); i++) {
            if (isBatchWithBeginning(entries.get(i))) {
                LogPosition position = entries.get(i).position();
                firstBatch.complete(position);
                return new LogBatch(entries.subList(0, i + 1), after(position));
            }
        }
        return read;
    }

    private LogPosition after(LogPosition entry) {
        LogGap rest = restOfLedger(entry);
        return rest.entries() == 1 ? rest.resumeAt() : entry.next();
    }

    private static boolean isBatchWithBeginning(LogEntry entry) {
        ByteBuffer bytes = ByteBuffer.wrap(entry.payload());
        if (bytes.remaining() < Short.BYTES
                || bytes.getShort() != TxnLogBufferedWriter.BATCHED_ENTRY_DATA_PREFIX_MAGIC_NUMBER) {
            return false;
        }
        try {
            return new CoordinatorRecordReader()
                    .read(entry).stream().anyMatch(record -> record.count() > 1 && record.operation() == Operation.NEW);
        } catch (MalformedRecord reportedByTheReplay) {
            return false;
        }
    }

    /** Pulsar does not read deleted entries, so their loss must not stop the coordinator. */
    private CompletionStage<LogBatch> readWithDeleted(LogPosition from, int maxEntries, int maxBytes) {
        ReadsInTurn reads = new ReadsInTurn();
        return LogRead.of(
                reads.follow(withDeleted.read(from, maxEntries, maxBytes))
                        .exceptionallyCompose(failure -> Causes.unwrap(failure) instanceof LogLoss loss
                                ? reads.follow(super.read(from, maxEntries, maxBytes))
                                        .thenApply(read -> upToEndOf(loss, read))
                                : CompletableFuture.failedFuture(failure)),
                reads);
    }

    private LogBatch upToEndOf(LogLoss loss, LogBatch read) {
        if (!warned.getAndSet(true)) {
            LOG.warn(
                    "Deleted records of a coordinator are lost, ended transactions may open again: {}",
                    loss.getMessage());
        }
        if (loss.gap() == null) {
            return read;
        }
        LogPosition end = loss.gap().resumeAt();
        List<LogEntry> before = read.entries().stream()
                .filter(entry -> end.isAfter(entry.position()))
                .toList();
        return new LogBatch(before, before.isEmpty() || read.next().isAfter(end) ? end : read.next());
    }

    @Override
    public CompletionStage<Void> close() {
        return Stages.classified(
                super.close().thenAcceptBoth(withDeleted.close(), (one, other) -> {}),
                FailureContext.of(name(), "close"));
    }
}
