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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns the entries of a log into those of its checkpoint. A replay of the checkpoint has the effect of a replay of the
 * log, with any state of the cursor. So has a replay of the log and then of a part of the checkpoint, as after a crash.
 *
 * <p>Acknowledgements keep their type, positions, ack sets and batch sizes, because a replay accepts or refuses each as
 * a whole. The log gets shorter in three ways: aborted transactions are left out, committed ones share commits, and
 * records share entries. Transactions that {@linkplain ConflictGroups conflict} are repeated unchanged.
 * Not thread-safe.
 */
final class LogSummary {
    /** A bookie stores at least the ledger id and the entry id with each entry. */
    private static final int ENTRY_HEADER_BYTES = 2 * Long.BYTES;

    /** Removes what a seek has undone. */
    interface SeekFilter {
        SeekFilter NONE = (committedAt, ack) -> Optional.of(ack);

        Optional<PendingAckRecord> remaining(LogPosition committedAt, PendingAckRecord ack);
    }

    private final TopicPosition durable;
    private final TopicPosition topicEnd;
    private final SeekFilter seek;
    private final CheckpointEntries checkpoint;
    private final ConflictGroups groups = new ConflictGroups();
    private final Set<TxnId> openCumulative = new LinkedHashSet<>();
    /** The entries of which a repeated group acknowledges parts. */
    private final Set<TopicPosition> contestedBatches = new HashSet<>();
    /** Those with an aborted part without a batch size. A second replay of that abort can release the whole batch. */
    private final Set<TopicPosition> releasableBatches = new HashSet<>();

    private Set<TopicPosition> heldWhole = Set.of();
    private long records;
    private long grownBytes;
    private boolean hasUndone;
    private boolean endsCumulative;
    private boolean dependsOnAbortedList;

    /**
     * @param durable the cursor cannot come back before this position, so transactions up to it are left out
     * @param topicEnd an acknowledgement after this position may be invalid, and would then fail its whole commit
     */
    LogSummary(TopicPosition durable, TopicPosition topicEnd, SeekFilter seek, int maxEntryBytes) {
        this.durable = durable;
        this.topicEnd = topicEnd;
        this.seek = seek;
        this.checkpoint = new CheckpointEntries(maxEntryBytes);
    }

    /**
     * Leaves out aborted transactions with a part of an entry that is held whole. The handle no longer has that part,
     * and it would prevent the repair of a seek: see {@link #finish}. Call this before the first entry.
     */
    void dropAbortedPartsOf(Stream<AckedPosition> held) {
        heldWhole = held.filter(AckedPosition::isWholeEntry)
                .map(AckedPosition::position)
                .collect(Collectors.toSet());
    }

    /** Takes the next entry of the log. */
    void add(LogEntry entry) throws MalformedRecord {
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
            end(id, transaction -> transaction.commit(next, commit.ackType(), ack -> onCommitted(at, ack)));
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
            }
        }
    }

    /** Returns what the seek has left of the acknowledgement. */
    private Optional<PendingAckRecord> onCommitted(LogPosition committedAt, PendingAckRecord ack) {
        Optional<PendingAckRecord> left = seek.remaining(committedAt, ack);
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
            if (!held.cumulativeHolder().equals(Optional.of(transaction.id()))
                    && openCumulative.remove(transaction.id())) {
                transaction.dropCumulative();
                hasUndone = true;
            }
            hasUndone |= transaction.dropUnlessHeld(held.of(transaction.id()));
            leaveIfEnded(transaction);
        }
    }

    private void leaveIfEnded(LoggedTransaction transaction) {
        if (!transaction.isOpen()) {
            groups.leave(transaction.id()).map(this::withoutAbortedParts).ifPresent(this::writeEnded);
        }
    }

    /** Keeps one because of which another may have been refused. */
    private List<LoggedTransaction> withoutAbortedParts(List<LoggedTransaction> group) {
        if (heldWhole.isEmpty()) {
            return group;
        }
        Set<LoggedTransaction> holders =
                group.stream().flatMap(LoggedTransaction::holders).collect(Collectors.toSet());
        return group.stream()
                .filter(member -> holders.contains(member) || !member.isAbortedWithPartOf(heldWhole))
                .toList();
    }

    private void writeEnded(List<LoggedTransaction> group) {
        if (group.stream().allMatch(ended -> ended.highestAffected().compareTo(durable) <= 0)) {
            return;
        }
        List<PendingAckRecord> all = inLogOrder(group);
        if (!isIndependent(group, all)) {
            repeat(group, all);
            return;
        }
        List<List<AckedPosition>> acks = all.stream()
                .filter(IndividualAck.class::isInstance)
                .map(AckSets::positionsOf)
                .toList();
        if (acks.stream().flatMap(List::stream).allMatch(this::canShareCommit)) {
            acks.forEach(checkpoint::addCommitted);
        } else {
            checkpoint.addTransaction(acks);
        }
    }

    /** Without batch-index acknowledgement, the cursor takes a batch only if one commit has all of its parts. */
    private boolean canShareCommit(AckedPosition position) {
        return position.isWholeEntry() && position.position().compareTo(topicEnd) <= 0;
    }

    private void writeOpen(List<LoggedTransaction> group) {
        List<PendingAckRecord> all = inLogOrder(group);
        if (!isIndependent(group, all)) {
            repeat(group, all);
        } else if (!CheckpointEntries.isOwn(group.get(0).id())) {
            // Otherwise it is left from an interrupted checkpoint, and the log also has the original.
            all.forEach(record -> checkpoint.add(List.of(record)));
        }
    }

    private void repeat(List<LoggedTransaction> group, List<PendingAckRecord> all) {
        dependsOnAbortedList |= group.stream().anyMatch(LoggedTransaction::dependsOnAbortedList);
        group.forEach(member -> releasableBatches.addAll(member.abortedWithoutBatchSize()));
        endsCumulative |= all.stream().anyMatch(LogSummary::isCumulativeEnd);
        all.stream()
                .filter(IndividualAck.class::isInstance)
                .flatMap(ack -> AckSets.positionsOf(ack).stream())
                .filter(position -> !position.isWholeEntry())
                .forEach(part -> contestedBatches.add(part.position()));
        checkpoint.add(all);
    }

    private static boolean isIndependent(List<LoggedTransaction> group, List<PendingAckRecord> records) {
        return group.size() == 1
                && records.stream()
                        .noneMatch(record ->
                                record instanceof CumulativeAck || record instanceof Abort || isCumulativeEnd(record));
    }

    private static boolean isCumulativeEnd(PendingAckRecord record) {
        return record instanceof Commit commit && commit.ackType() == AckType.CUMULATIVE
                || record instanceof Abort abort && abort.ackType() == AckType.CUMULATIVE;
    }

    private static List<PendingAckRecord> inLogOrder(List<LoggedTransaction> group) {
        return group.stream()
                .flatMap(LoggedTransaction::records)
                .sorted(Comparator.comparingLong(Numbered::number))
                .map(Numbered::record)
                .toList();
    }

    /**
     * Returns the entries of the checkpoint. Call this once, after the last entry. Empty if a crash before the trim
     * could do harm: Pulsar's replay applies any cumulative end to the open acknowledgement, throws at a part of
     * an entry that is held whole, and {@linkplain LoggedTransaction#dependsOnAbortedList can undo a refusal}.
     */
    Optional<List<byte[]>> finish() {
        List<List<LoggedTransaction>> open = groups.openGroups();
        open.stream().map(this::withoutAbortedParts).forEach(this::writeOpen);
        List<AckedPosition> pending = open.stream()
                .flatMap(List::stream)
                .flatMap(LoggedTransaction::pendingPositions)
                .toList();
        boolean holdsContestedBatch =
                pending.stream().anyMatch(held -> held.isWholeEntry() && contestedBatches.contains(held.position()));
        boolean holdsReleasableBatch = pending.stream().anyMatch(held -> releasableBatches.contains(held.position()));
        // After a seek, the old entries lose messages in any case.
        return (dependsOnAbortedList || holdsReleasableBatch) && !hasUndone
                        || holdsContestedBatch
                        || endsCumulative && !openCumulative.isEmpty()
                ? Optional.empty()
                : Optional.of(checkpoint.finish());
    }

    /**
     * Whether the log has grown by the size of the checkpoint since its last one. This keeps the bytes of all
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
