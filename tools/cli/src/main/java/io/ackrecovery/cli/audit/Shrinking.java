package io.ackrecovery.cli.audit;

import io.ackrecovery.operations.advice.AdminCommands;
import io.ackrecovery.store.checkpoint.Checkpoint;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.OpenTransaction;
import io.ackrecovery.store.record.TopicPosition;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Why a log cannot be trimmed further. An entry is needed until the mark-delete position of the subscription has reached all positions that
 * the entry and its predecessors acknowledge.
 *
 * @param firstNeeded first log entry that is still needed
 * @param acknowledges highest topic position that this entry acknowledges
 * @param subscription mark-delete position of the subscription
 * @param heldBy open transaction that holds the lowest position after the mark-delete position; null for none
 * @param held that position; null for none
 * @param abortCommand command that aborts this transaction; null for none
 * @param endedRecords number of records that do not belong to an open transaction; null in early documents
 * @param entriesAfterCheckpoint approximate number of entries that a checkpoint would leave
 * @param why explanation as text
 */
record Shrinking(
        String firstNeeded,
        String acknowledges,
        String subscription,
        String heldBy,
        String held,
        String abortCommand,
        Long endedRecords,
        Long entriesAfterCheckpoint,
        String why) {

    private record Hold(OpenTransaction transaction, TopicPosition position) {}

    /** Null if the whole log can be trimmed. */
    static Shrinking of(AuditTarget target, List<OpenTransaction> open) {
        AuditTarget.Needed needed = target.firstNeeded();
        if (needed == null) {
            return null;
        }
        Optional<Hold> hold = open.stream()
                .flatMap(transaction -> held(transaction).map(held -> new Hold(transaction, held)))
                .filter(one -> one.position().compareTo(target.subscription()) > 0)
                .min(Comparator.comparing(Hold::position));
        String position = "entry " + needed.entry() + " acknowledges " + needed.acknowledges()
                + "; the mark-delete of the subscription is " + text(target.subscription());
        String why = hold.map(one ->
                        position + ", and open transaction " + one.transaction().txnId() + " holds " + one.position())
                .orElse(position + ", because earlier messages are not acknowledged");
        return new Shrinking(
                needed.entry().toString(),
                needed.acknowledges().toString(),
                text(target.subscription()),
                hold.map(one -> one.transaction().txnId().toString()).orElse(null),
                hold.map(one -> one.position().toString()).orElse(null),
                hold.map(one -> AdminCommands.abort(one.transaction().txnId())).orElse(null),
                target.state().endedRecords(),
                Checkpoint.entriesLeft(target.state()),
                why);
    }

    private static String text(TopicPosition position) {
        return position.equals(TopicPosition.EARLIEST) ? "at the start of the topic" : "at " + position;
    }

    private static Stream<TopicPosition> held(OpenTransaction transaction) {
        return Stream.concat(transaction.individual().stream(), transaction.cumulative().stream())
                .map(AckedPosition::position);
    }
}
