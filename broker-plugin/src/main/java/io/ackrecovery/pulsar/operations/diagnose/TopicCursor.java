package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLog;
import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.operations.advice.CursorAdvice.Gap;
import io.ackrecovery.operations.advice.CursorAdvice.Role;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.pulsar.operations.diagnose.TopicFacts.Unreadable;
import io.ackrecovery.pulsar.topics.GivenUpEntries;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerException.NonRecoverableLedgerException;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.impl.SupervisedTransactionBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A cursor of a loaded topic. Its only lock that a look takes is the read lock of its acknowledgements, and only for an
 * entry that is in a known gap or has failed to be read.
 *
 * @param readPosition when the cursor was examined
 * @param start where it next reads the topic's own ledgers. Without a consumer, that is after its mark-delete position
 * @param isAwaited whether a consumer or a replicator would take the next entry now
 */
record TopicCursor(
        PersistentTopic topic,
        String name,
        Role role,
        ManagedCursor cursor,
        Position readPosition,
        Position start,
        boolean isAwaited) {

    /**
     * What the reads have shown.
     *
     * @param unreadable the first entry that the cursor needs and that has failed to be read
     * @param doubt why it is not certain whether the cursor can read on; null if it is
     * @param isSlow whether the failure can also come from healthy storage
     */
    record Look(@Nullable Unreadable unreadable, @Nullable String doubt, boolean isSlow) {
        static final Look CLEAR = new Look(null, null, false);
        static final Look UNTRIED = new Look(null, "the limit of reads was reached", false);

        boolean isCertain() {
            return unreadable != null && doubt == null;
        }
    }

    ManagedLedger log() {
        return topic.getManagedLedger();
    }

    boolean hasBacklog() {
        return new LoadedTopic(topic).entries(LoadedTopic.before(start), topic.getLastPosition()) > 0;
    }

    boolean standsStill() {
        return cursor.getReadPosition().compareTo(readPosition) == 0 && !topic.isClosingOrDeleting();
    }

    Position next() {
        return entryAt(start);
    }

    private Position entryAt(Position position) {
        return log().getNextValidPosition(LoadedTopic.before(position));
    }

    /** Reads its next entry, the one at which its last consumer has left, and the first of each gap. Never fails. */
    CompletableFuture<Look> look(TopicGaps gaps, EntryReads reads) {
        Position next = next();
        List<Position> needed = Stream.concat(
                        Stream.of(next, entryAt(readPosition)).filter(entry -> !passes(entry)),
                        gaps
                                .from(start, this::passes, entry -> isListed(entry) && !cursor.isMessageDeleted(entry))
                                .stream())
                .filter(entry -> entry.compareTo(next) >= 0 && entry.compareTo(log().getLastConfirmedEntry()) <= 0)
                .distinct()
                .sorted()
                .toList();
        List<CompletableFuture<Look>> looks = needed.stream()
                .map(entry ->
                        reads.probe(log(), entry).thenApply(outcome -> judge(entry, !entry.equals(next), outcome)))
                .toList();
        return Stages.forEach(looks, looks.size(), each -> each)
                .thenApply(all -> Stream.concat(
                                all.stream().filter(each -> each.unreadable() != null && !each.isSlow()),
                                all.stream().filter(each -> !each.equals(Look.CLEAR)))
                        .findFirst()
                        .orElse(Look.CLEAR));
    }

    private boolean passes(Position entry) {
        return topic.getTransactionBuffer() instanceof GivenUpEntries ours && ours.passes(cursor, entry);
    }

    /** Pulsar reports a ledger that was trimmed meanwhile as lost. */
    private boolean isListed(Position entry) {
        return log().getLedgersInfo().containsKey(entry.getLedgerId());
    }

    private Look judge(Position entry, boolean isAhead, EntryReads.Outcome outcome) {
        if (!(outcome instanceof EntryReads.Failure failure)) {
            return outcome == EntryReads.Plain.UNTRIED ? Look.UNTRIED : Look.CLEAR;
        }
        if (!isListed(entry) || failure.isSkippedBy(log()) || cursor.isMessageDeleted(entry)) {
            return Look.CLEAR;
        }
        Unreadable found = describe(entry, isAhead, failure);
        boolean isProven = found.isProven() || (found.tieredStorage() != null && !failure.isSlow());
        return new Look(found, isProven ? null : found.error(), !isProven && failure.isSlow());
    }

    /** Empty if the cursor has moved from the entry since it was examined. */
    Optional<StorageFacts.StuckCursor> stuck(Look look) {
        return Optional.ofNullable(look.unreadable())
                .filter(entry -> entry.ahead() ? !topic.isClosingOrDeleting() : standsStill())
                .map(entry -> new StorageFacts.StuckCursor(topic.getName(), name, entry));
    }

    private Unreadable describe(Position entry, boolean isAhead, EntryReads.Failure failure) {
        ManagedLedger log = topic.getManagedLedger();
        LogPosition position = Positions.fromManagedLedger(entry);
        CopyFacts copies = failure.copies();
        boolean isLost = failure.cause() instanceof NonRecoverableLedgerException;
        Long nextLedger = isLost && copies != null && copies.wasDeleted()
                ? log.getLedgersInfo().higherKey(entry.getLedgerId())
                : null;
        Position lastReadable = LoadedTopic.before(entry);
        Gap gap = null;
        if (nextLedger != null) {
            Position next = PositionFactory.create(nextLedger, 0);
            gap = new Gap(
                    log.getPreviousPosition(next).toString(),
                    next.toString(),
                    failure.losses().isGone(position),
                    false);
            lastReadable = PositionFactory.create(entry.getLedgerId(), -1);
        } else if (failure.losses().isGone(position)) {
            Position last = LoadedTopic.before(
                    Positions.toManagedLedger(failure.losses().skipGone(position)));
            gap = new Gap(last.toString(), log.getNextValidPosition(last).toString(), true, isPassedAtLoad());
        }
        return new Unreadable(
                entry.getLedgerId(),
                entry.getEntryId(),
                isLost || gap != null,
                // Pulsar reports a missing object as a ledger that the bookies lack.
                isLost && failure.tieredStorage() != null ? "object not found" : Causes.text(failure.cause()),
                copies == null || failure.tieredStorage() != null
                        ? List.of()
                        : List.copyOf(copies.bookies().keySet()),
                new LoadedTopic(topic).entries(cursor.getMarkDeletedPosition(), lastReadable),
                role,
                topic.isReplicated(),
                gap,
                failure.tieredStorage() == null ? copies : null,
                failure.tieredStorage(),
                isAhead,
                needsSkip(position, failure) ? TopicSkips.of(topic, entry.getLedgerId()) : null);
    }

    /** After lost disks, a repair gives up all that they had. */
    private boolean needsSkip(LogPosition entry, EntryReads.Failure failure) {
        CopyFacts copies = failure.copies();
        return copies != null
                && (copies.wasDeleted() || copies.bookies().values().stream().allMatch(Reply.NO_ENTRY::equals))
                && !failure.losses().isGone(entry)
                && !ManagedLedgerLog.isOffloaded(log(), entry.ledgerId());
    }

    /** Must agree with what the plug-in's transaction buffer acknowledges at a load. */
    private boolean isPassedAtLoad() {
        return topic.getTransactionBuffer() instanceof SupervisedTransactionBuffer
                && (role == Role.REPLICATOR || (role != Role.READER && !topic.isReplicated()));
    }
}
