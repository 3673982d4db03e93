package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.ReadLoop;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.internal.bookie.LedgerSkip;
import io.ackrecovery.pulsar.checkpoint.CheckpointResult.Declined;
import io.ackrecovery.pulsar.checkpoint.CheckpointResult.Failed;
import io.ackrecovery.pulsar.checkpoint.CheckpointResult.Postponed;
import io.ackrecovery.pulsar.checkpoint.CheckpointResult.Shortened;
import io.ackrecovery.pulsar.checkpoint.CheckpointResult.Unchanged;
import io.ackrecovery.pulsar.checkpoint.LogSummary.SeekFilter;
import io.ackrecovery.pulsar.checkpoint.SeekWatch.Seek;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.commons.lang3.ObjectUtils;

/**
 * One attempt to replace the entries of a log that is in use:
 *
 * <ol>
 *   <li>Reads the log into a {@link LogSummary}, while its owner continues to append.
 *   <li>Holds the owner's appends, reads the last few entries, and submits the whole checkpoint. No other record comes
 *       between the old entries and the end of the checkpoint.
 *   <li>When the checkpoint is stored, moves Pulsar's trim marks into it, and trims the old entries.
 * </ol>
 *
 * The steps run on several threads, one after the other. After a timeout, only the trim can still start: otherwise the
 * next attempt would repeat both the old entries and their checkpoint.
 */
final class CheckpointAttempt {
    private static final int READ_BYTES = 256 * 1024;
    /** How often to try to catch up with the owner within {@code max-hold}. */
    private static final int PAUSES = 5;
    /** The memory of all attempts of a broker, in multiples of {@code max-bytes}. */
    private static final int LARGEST_AT_ONCE = 2;

    private static final String UNSAFE = "some transactions cannot be repeated safely";

    private final LogStorage log;
    private final SubscriptionCursor subscription;
    private final HeldAcks held;
    private final SeekWatch seeks;
    private final AppendPause pause;
    private final CheckpointSetup setup;
    private final CompletableFuture<CheckpointResult> result = new CompletableFuture<>();
    private final Optional<Seek> seek;
    private final LogPosition start;
    private LogPosition next;
    private TopicPosition durable = TopicPosition.EARLIEST;
    private long reservedBytes;

    CheckpointAttempt(
            LogStorage log,
            SubscriptionCursor subscription,
            HeldAcks held,
            SeekWatch seeks,
            AppendPause pause,
            CheckpointSetup setup) {
        this.log = log;
        this.subscription = subscription;
        this.held = held;
        this.seeks = seeks;
        this.pause = pause;
        this.setup = setup;
        seek = seekToRepair();
        start = log.markDelete();
        next = start.next();
    }

    private Optional<Seek> seekToRepair() {
        return setup.settings().afterSeek() ? seeks.check() : Optional.empty();
    }

    /** Empty if the checkpoint is for the size of the log. */
    Optional<Seek> seek() {
        return seek;
    }

    /** Call this once. Never fails. */
    CompletableFuture<CheckpointResult> start(Duration timeout) {
        failOnError(Stages.call(() -> {
            setup.timer().accept(timeout, () -> fail("not stored within " + timeout.toMillis() + " ms"));
            return awaitCommits().thenCompose(applied -> log.rewindPosition()).thenCompose(rewound -> {
                durable = ObjectUtils.min(rewound, subscription.persisted());
                return catchUp(newSummary(), PAUSES);
            });
        }));
        return result.whenComplete((ended, never) -> reserve(0));
    }

    /** A commit that is in the log but not yet in the cursor would look as if the seek had undone it. */
    private CompletableFuture<Void> awaitCommits() {
        return seek.isEmpty()
                ? done()
                : pause.run(CheckpointAttempt::done, () -> {}).thenAccept(quiet -> {
                    if (!quiet) {
                        postponeForAppends();
                    }
                });
    }

    private LogSummary newSummary() {
        return new LogSummary(durable, subscription.topicEnd(), filter(), log.maxEntryBytes());
    }

    private SeekFilter filter() {
        return seek.map(last -> new SeekFilter(
                        last.logEnd(), ack -> subscription.remaining(ack, last.left()), last.commits()::heldBy))
                .orElse(SeekFilter.NONE);
    }

    /** Reads twice before the pause, because the first time can take seconds. */
    private CompletableFuture<Void> catchUp(LogSummary summary, int pausesLeft) {
        if (pausesLeft == 0) {
            postponeForAppends();
        }
        return readToEnd(summary)
                .thenCompose(read -> readToEnd(summary))
                .thenCompose(read -> result.isDone()
                        ? done()
                        : pause.run(() -> readToEnd(summary), () -> write(summary))
                                .thenCompose(written -> written ? done() : catchUp(summary, pausesLeft - 1)));
    }

    private CompletableFuture<Void> readToEnd(LogSummary summary) {
        PendingAckLog reader = log.reader();
        CompletableFuture<Void> read =
                ReadLoop.repeat(next, from -> readNext(reader, summary, from)).thenAccept(end -> {});
        CompletableFuture.anyOf(read, result).whenComplete((ended, failure) -> reader.close());
        return read;
    }

    private CompletionStage<Optional<LogPosition>> readNext(
            PendingAckLog reader, LogSummary summary, LogPosition from) {
        if (result.isDone() || from.isAfter(reader.end())) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return reader.read(from, ReadLoop.ENTRIES, READ_BYTES)
                .exceptionallyCompose(failure -> skipApproved(reader, failure))
                .thenApplyAsync(
                        batch -> {
                            add(summary, batch);
                            // The last ledger can still grow, so this must not move on to the next one.
                            LogPosition afterEnd = reader.end().next();
                            next = batch.next().isAfter(from) ? ObjectUtils.min(batch.next(), afterEnd) : afterEnd;
                            return Optional.of(next);
                        },
                        setup.worker());
    }

    /** Skips a lost ledger that every replay would skip. Any other failure ends the attempt. */
    private static CompletionStage<LogBatch> skipApproved(PendingAckLog reader, Throwable failure) {
        if (!(Causes.unwrap(failure) instanceof LogLoss lost)) {
            return CompletableFuture.failedFuture(failure);
        }
        ApprovedGaps approved = reader.approved();
        return LedgerSkip.beyond(lost.gap(), lost, reader, approved)
                .or(() -> Optional.ofNullable(lost.gap())
                        .filter(gap -> lost instanceof LedgerLost && approved.covers(ApprovedGaps.of(lost))))
                .map(gap -> CompletableFuture.completedFuture(new LogBatch(List.of(), gap.resumeAt())))
                .orElseGet(() -> CompletableFuture.failedFuture(failure));
    }

    private void add(LogSummary summary, LogBatch batch) {
        Set<LogPosition> marks = log.trimMarks();
        for (LogEntry entry : batch.entries()) {
            try {
                summary.add(entry, marks);
            } catch (MalformedRecord malformed) {
                result.complete(new Declined("entry " + entry.position() + " is malformed"));
                return;
            }
        }
        long max = setup.settings().maxBytes();
        if (seek.isEmpty() && summary.isUnrepeatable()) {
            result.complete(new Declined(UNSAFE));
        } else if (summary.bytes() > max) {
            result.complete(new Declined("it would exceed ackRecoveryCheckpointMaxBytes"));
        } else if (reserve(summary.bytes()) > LARGEST_AT_ONCE * max) {
            result.complete(new Postponed("other checkpoints take the memory"));
        }
    }

    /** Returns the bytes of all attempts. */
    private synchronized long reserve(long bytes) {
        long more = (result.isDone() ? 0 : bytes) - reservedBytes;
        reservedBytes += more;
        return setup.bufferedBytes().addAndGet(more);
    }

    private void write(LogSummary summary) {
        LogPosition last = log.last();
        outdatedReason(last).map(Postponed::new).ifPresent(result::complete);
        if (seek.isPresent() && seek.get().commits().isReleased()) {
            result.complete(new Declined("the commits since the seek exceed ackRecoveryCheckpointMaxBytes"));
        } else if (summary.wasAheadOf(held)) {
            result.complete(new Postponed("a commit was read before the subscription had applied it"));
        }
        if (result.isDone()) {
            return;
        }
        if (seek.isPresent()) {
            summary.dropRefused(held);
        }
        if (seek.isPresent() && !summary.hasUndone()) {
            // The trim of an earlier attempt may not be durable.
            failOnError(log.trim(ObjectUtils.min(start, last)).thenRun(() -> result.complete(new Unchanged())));
            return;
        }
        Optional<List<byte[]>> entries = summary.finish();
        if (entries.isEmpty()) {
            result.complete(new Postponed(UNSAFE));
        } else if (entries.get().stream().anyMatch(entry -> entry.length > log.maxEntryBytes())) {
            result.complete(new Declined("records that must stay together exceed " + log.maxEntryBytes() + " bytes"));
        } else if (seek.isEmpty() && !summary.pays()) {
            result.complete(new Declined("it is larger than the growth of the log"));
        } else {
            replace(last, entries.get(), summary);
        }
    }

    private Optional<String> outdatedReason(LogPosition last) {
        if (!log.markDelete().equals(start) || !next.isAfter(last)) {
            return Optional.of("the log was trimmed or written meanwhile");
        }
        if (!seekToRepair().equals(seek) || subscription.persisted().compareTo(durable) < 0) {
            return Optional.of("the subscription was moved meanwhile");
        }
        return subscription.cursor().isClosed() ? Optional.of("the subscription is closed") : Optional.empty();
    }

    private void replace(LogPosition upTo, List<byte[]> entries, LogSummary summary) {
        Shortened shortened = new Shortened(log.entries(), entries.size(), summary.positions());
        failOnError(pause.append(() -> appendAll(entries)
                        // On the log's thread, before a held append can make Pulsar use a mark.
                        .thenAccept(stored -> moveMarks(upTo, stored, summary))
                        .thenComposeAsync(moved -> log.trim(upTo), setup.worker()))
                .thenRun(() -> result.complete(shortened)));
    }

    private CompletableFuture<LogPosition[]> appendAll(List<byte[]> entries) {
        LogPosition[] stored = new LogPosition[entries.size()];
        return CompletableFuture.allOf(IntStream.range(0, stored.length)
                        .mapToObj(i -> log.append(entries.get(i)).thenAccept(at -> {
                            stored[i] = at;
                            seeks.repeatedUpTo(at, seek);
                        }))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> stored);
    }

    private void moveMarks(LogPosition upTo, LogPosition[] stored, LogSummary summary) {
        log.moveTrimMarks(mark -> {
            int entries = summary.entriesUpTo(mark);
            return ObjectUtils.max(mark, entries == 0 ? upTo : stored[entries - 1]);
        });
    }

    private void postponeForAppends() {
        result.complete(new Postponed("the log did not become quiet within ackRecoveryCheckpointMaxHold"));
    }

    private void failOnError(CompletionStage<Void> step) {
        step.exceptionally(failure -> {
            fail(Causes.text(failure));
            return null;
        });
    }

    private void fail(String reason) {
        result.complete(new Failed(reason));
    }

    private static CompletableFuture<Void> done() {
        return CompletableFuture.completedFuture(null);
    }
}
