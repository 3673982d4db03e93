package io.ackrecovery.pulsar.operations.diagnose;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.operations.advice.CursorAdvice.Gap;
import io.ackrecovery.operations.advice.CursorAdvice.Role;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.pulsar.operations.diagnose.TopicFacts.Unreadable;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerException.NonRecoverableLedgerException;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.impl.SupervisedTransactionBuffer;

/**
 * A cursor of a loaded topic that could read now.
 *
 * @param readPosition when the cursor was examined
 */
record WaitingCursor(PersistentTopic topic, String name, Role role, ManagedCursor cursor, Position readPosition) {

    boolean standsStill() {
        return cursor.getReadPosition().compareTo(readPosition) == 0 && !topic.isClosingOrDeleting();
    }

    Position awaited() {
        return topic.getManagedLedger().getNextValidPosition(LoadedTopic.before(readPosition));
    }

    /** Empty if the entry can be read or is not needed, or the limit of reads is reached. Never fails. */
    CompletableFuture<Optional<Unreadable>> unreadable(EntryReads reads) {
        ManagedLedger log = topic.getManagedLedger();
        Position entry = awaited();
        if (entry.compareTo(log.getLastConfirmedEntry()) > 0
                || (topic.getTransactionBuffer() instanceof SupervisedTransactionBuffer ours
                        && ours.passes(cursor, entry))) {
            return completedFuture(Optional.empty());
        }
        return reads.failure(log, entry)
                .thenApply(failure -> failure
                        // Pulsar reports a ledger that was trimmed meanwhile as lost.
                        .filter(any -> log.getLedgersInfo().containsKey(entry.getLedgerId())
                                && !cursor.isMessageDeleted(entry))
                        .map(found -> describe(entry, found)));
    }

    CompletableFuture<Optional<StorageFacts.StuckCursor>> stuck(EntryReads reads) {
        return unreadable(reads)
                .thenApply(found -> found.filter(any -> standsStill())
                        .map(entry -> new StorageFacts.StuckCursor(topic.getName(), name, entry)));
    }

    private Unreadable describe(Position entry, EntryReads.Failure failure) {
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
            gap = new Gap(log.getPreviousPosition(next).toString(), next.toString(), false, false);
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
                failure.tieredStorage());
    }

    /** Must agree with what the plug-in's transaction buffer acknowledges at a load. */
    private boolean isPassedAtLoad() {
        return topic.getTransactionBuffer() instanceof SupervisedTransactionBuffer
                && (role == Role.REPLICATOR || (role != Role.READER && !topic.isReplicated()));
    }
}
