package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.pulsar.checkpoint.LoggedTransaction.Numbered;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.Abort;
import io.ackrecovery.store.record.PendingAckRecord.Commit;
import io.ackrecovery.store.record.PendingAckRecord.CumulativeAck;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.record.TxnId;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Turns the entries of a log into those of its checkpoint. A replay of the checkpoint has the effect of a replay of the
 * log, with any state of the cursor. So has a replay of the log and then of a part of the checkpoint, as after a crash,
 * and of the end of the log and then of the checkpoint, as after a rewind of the log's own cursor.
 *
 * <p>Acknowledgements keep their type, positions, ack sets and batch sizes, because a replay accepts or refuses each as
 * a whole. The log gets shorter in three ways: aborted transactions are left out, committed ones share commits, and
 * records share entries. Transactions that {@linkplain ConflictGroups conflict} keep their ids and their order.
 * Not thread-safe.
 */
final class LogSummary {
    /** A bookie stores at least the ledger id and the entry id with each entry. */
    private static final int ENTRY_HEADER_BYTES = 2 * Long.BYTES;

    /**
     * Removes what a seek has undone.
     *
     * @param logEnd commits after this entry came after the seek
     * @param remaining returns what the seek has left of an earlier acknowledgement
     * @param heldBy see {@link CommitsAfterSeek#heldBy}
     */
    record SeekFilter(
            LogPosition logEnd,
            Function<PendingAckRecord, Optional<PendingAckRecord>> remaining,
            Function<TxnId, Optional<List<AckedPosition>>> heldBy) {
        static final SeekFilter NONE = new SeekFilter(LogPosition.EARLIEST, Optional::of, id -> Optional.empty());
    }

    private final TopicPosition durable;
    private final TopicPosition topicEnd;
    private final SeekFilter seek;
    private final CheckpointSections checkpoint;
    private final ConflictGroups groups = new ConflictGroups();
    private final Set<TxnId> openCumulative = new LinkedHashSet<>();
    private final ReplayHazards hazards = new ReplayHazards();
    /** Commits after the seek for which it was not known what the handle held. */
    private final Set<TxnId> unknownCommits = new HashSet<>();

    private long records;
    private long grownBytes;
    private boolean hasUndone;
    private boolean hasUnrepeatable;

    /**
     * @param durable the cursor cannot come back before this position, so transactions up to it are left out
     * @param topicEnd an acknowledgement after this position may be invalid, and would then fail its whole commit
     */
    LogSummary(TopicPosition durable, TopicPosition topicEnd, SeekFilter seek, int maxEntryBytes) {
        this.durable = durable;
        this.topicEnd = topicEnd;
        this.seek = seek;
        this.checkpoint = new CheckpointSections(maxEntryBytes);
    }

    /** Takes the next entry of the log, with the {@linkplain LogStorage#trimMarks marks} from after its read. */
    void add(LogEntry entry, Set<LogPosition> marks) throws MalformedRecord {
        checkpoint.onEntry(entry.position(), records, marks);
        grownBytes += ENTRY_HEADER_BYTES + entry.payload().length;
        for (PendingAckRecord record : PendingAckRecordFormat.decode(entry.payload())) {
            add(entry.position(), new Numbered(records++, record));
            if (CheckpointEntries.isOwn(record.txnId())) {
                grownBytes = 0;
            }
        }
    }

    private void add(LogPosition at, Numbered next) {
        TxnId id = next.record().txnId();
        if (next.record() instanceof Commit commit) {
            end(id, transaction -> commit(transaction, next, commit.ackType(), !at.isAfter(seek.logEnd())));
            if (commit.ackType() == AckType.CUMULATIVE) {
                // Only the holder can commit, so the acknowledgements of all others were refused.
                List.copyOf(openCumulative).forEach(refused -> end(refused, transaction -> {}));
            }
        } else if (next.record() instanceof Abort abort) {
            end(id, transaction -> transaction.abort(next, abort.ackType()));
        } else {
            groups.enter(next.record()).acknowledge(next);
            if (next.record() instanceof CumulativeAck) {
                openCumulative.add(id);
                hasUnrepeatable |= openCumulative.size() > 1;
            }
        }
    }

    private void commit(LoggedTransaction transaction, Numbered commit, AckType type, boolean isBeforeSeek) {
        Optional<List<AckedPosition>> held = seek.heldBy().apply(transaction.id());
        if (!isBeforeSeek && type == AckType.INDIVIDUAL && !seek.equals(SeekFilter.NONE)) {
            held.ifPresentOrElse(
                    positions -> hasUndone |= transaction.keepHeld(positions),
                    () -> unknownCommits.add(transaction.id()));
        }
        // A seek can come after a commit is in the log, and before the handle applies it.
        Predicate<PendingAckRecord> isAppliedLater =
                held.map(AckSets::coveredBy).orElse(ack -> false);
        transaction.commit(commit, type, ack -> onCommitted(isBeforeSeek && !isAppliedLater.test(ack), ack));
    }

    /**
     * Whether a commit was added before the handle had processed it, so that its refused acknowledgements were kept.
     * Other unknown commits are from an interrupted repair, and have none. Call this like {@link #dropRefused}.
     */
    boolean wasAheadOf(HeldAcks held) {
        return unknownCommits.stream()
                .anyMatch(id -> held.contains(id) || seek.heldBy().apply(id).isPresent());
    }

    /** Returns what the seek has left of the acknowledgement. */
    private Optional<PendingAckRecord> onCommitted(boolean isBeforeSeek, PendingAckRecord ack) {
        Optional<PendingAckRecord> left = isBeforeSeek ? seek.remaining().apply(ack) : Optional.of(ack);
        hasUndone |= !left.equals(Optional.of(ack));
        left.filter(IndividualAck.class::isInstance)
                .ifPresent(kept -> AckSets.positionsOf(kept).forEach(groups::committed));
        return left;
    }

    private void end(TxnId id, Consumer<LoggedTransaction> outcome) {
        groups.find(id).ifPresent(transaction -> {
            outcome.accept(transaction);
            if (openCumulative.remove(id)) {
                transaction.dropCumulative();
            }
            leaveIfEnded(transaction);
        });
    }

    /**
     * Drops the acknowledgements of open transactions that the handle has refused. After a seek, the reason may be
     * gone, and a replay would accept them. Call this while the handle has processed exactly the added entries.
     */
    void dropRefused(HeldAcks held) {
        List<LoggedTransaction> open = groups.openGroups().stream()
                .flatMap(List::stream)
                .filter(LoggedTransaction::isOpen)
                .toList();
        for (LoggedTransaction transaction : open) {
            // A replay of the old entries may accept a cumulative acknowledgement that is dropped here.
            transaction.pending().filter(CumulativeAck.class::isInstance).forEach(hazards::open);
            if (!held.cumulativeHolder().equals(Optional.of(transaction.id()))
                    && openCumulative.remove(transaction.id())) {
                transaction.dropCumulative();
                hasUndone = true;
            }
            hasUndone |= transaction.keepHeld(held.of(transaction.id()));
            leaveIfEnded(transaction);
        }
    }

    private void leaveIfEnded(LoggedTransaction transaction) {
        if (!transaction.isOpen()) {
            groups.leave(transaction.id()).ifPresent(this::writeEnded);
        }
    }

    /** Nothing else depends on the aborted transactions, unless the group is unrepeatable. */
    private List<LoggedTransaction> withoutAborted(List<LoggedTransaction> group) {
        hasUnrepeatable |= group.stream().anyMatch(LoggedTransaction::isUnrepeatable);
        return group.stream().filter(member -> !member.isOnlyAborted()).toList();
    }

    private void writeEnded(List<LoggedTransaction> group) {
        if (group.stream().allMatch(ended -> ended.highestAffected().compareTo(durable) <= 0)) {
            return;
        }
        List<LoggedTransaction> kept = withoutAborted(group);
        List<Numbered> all = inLogOrder(kept);
        if (!isIndependent(kept, all)) {
            repeat(all);
            return;
        }
        List<Numbered> acks = all.stream().filter(Numbered::isAck).toList();
        if (acks.stream().map(Numbered::positions).flatMap(List::stream).allMatch(this::canShareCommit)) {
            acks.forEach(ack -> checkpoint.of(ack.number()).addCommitted(ack.positions()));
        } else {
            sectionOf(acks)
                    .addTransaction(acks.stream().map(Numbered::positions).toList());
        }
    }

    /** Records that stay together are needed as long as the last of their acknowledgements. */
    private CheckpointEntries sectionOf(List<Numbered> all) {
        return checkpoint.of(all.stream()
                .filter(Numbered::isAck)
                .mapToLong(Numbered::number)
                .max()
                .orElseGet(() -> all.get(0).number()));
    }

    /** Without batch-index acknowledgement, the cursor takes a batch only if one commit has all of its parts. */
    private boolean canShareCommit(AckedPosition position) {
        return position.isWholeEntry() && position.position().compareTo(topicEnd) <= 0;
    }

    private void writeOpen(List<LoggedTransaction> group) {
        group.stream().flatMap(LoggedTransaction::pending).forEach(hazards::open);
        List<LoggedTransaction> kept = withoutAborted(group);
        List<Numbered> all = inLogOrder(kept);
        if (!isIndependent(kept, all)) {
            repeat(all);
        } else if (!CheckpointEntries.isOwn(kept.get(0).id())) {
            // An open transaction with a checkpoint's id is left from an interrupted checkpoint, and the log also has
            // the original records.
            all.forEach(record -> repeat(List.of(record)));
        }
    }

    private void repeat(List<Numbered> all) {
        if (!all.isEmpty()) {
            List<PendingAckRecord> together = all.stream().map(Numbered::record).toList();
            together.forEach(hazards::written);
            sectionOf(all).add(together);
        }
    }

    private static boolean isIndependent(List<LoggedTransaction> group, List<Numbered> records) {
        return group.size() <= 1
                && records.stream()
                        .map(Numbered::record)
                        .noneMatch(record -> record instanceof CumulativeAck
                                || record instanceof Abort
                                || ReplayHazards.isCumulativeEnd(record));
    }

    private static List<Numbered> inLogOrder(List<LoggedTransaction> group) {
        return group.stream()
                .flatMap(LoggedTransaction::records)
                .sorted(Comparator.comparingLong(Numbered::number))
                .toList();
    }

    /**
     * Whether old entries before the checkpoint could change the result of a replay. Later entries do not clear this.
     * Pulsar logs an acknowledgement before it checks it, and may decide a conflict differently the second time. A
     * split transaction could stay without its commit.
     */
    boolean isUnrepeatable() {
        return hasUnrepeatable || groups.hasUnstableConflict() || checkpoint.splitsTransaction();
    }

    /** Returns the entries of the checkpoint, or none if it could do harm. Call this once, after the last entry. */
    Optional<List<byte[]>> finish() {
        groups.openGroups().forEach(this::writeOpen);
        // The repair of a seek takes the outcome of conflicts from the cursor and the handle.
        return hazards.mustWait() || isUnrepeatable() && !hasUndone
                ? Optional.empty()
                : Optional.of(checkpoint.finish());
    }

    /** See {@link CheckpointSections#entriesUpTo}. */
    int entriesUpTo(LogPosition mark) {
        return checkpoint.entriesUpTo(mark);
    }

    /**
     * Whether the log has grown by the size of the checkpoint since the last checkpoint. This keeps the bytes of all
     * checkpoints proportional to those of the transactions. A single entry is always cheap enough.
     */
    boolean pays() {
        return checkpoint.bytes() <= Math.max(grownBytes, CheckpointEntries.ENTRY_BYTES);
    }

    /** Whether the log has an acknowledgement that the seek has undone. */
    boolean hasUndone() {
        return hasUndone;
    }

    /** The approximate heap that this takes. */
    long bytes() {
        return checkpoint.bytes() + groups.bytes();
    }

    long positions() {
        return checkpoint.positions();
    }
}
