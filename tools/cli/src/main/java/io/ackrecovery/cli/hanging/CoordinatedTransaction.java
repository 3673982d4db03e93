package io.ackrecovery.cli.hanging;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.CoordinatorTransactions.Unfinished;
import io.ackrecovery.store.record.CoordinatorDetails;
import io.ackrecovery.store.record.CoordinatorRecord;
import io.ackrecovery.store.record.CoordinatorRecord.Operation;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.TxnId;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * A transaction that has not ended in the log of its coordinator.
 *
 * @param first the transaction's first entry in that log
 * @param begun when the transaction began; empty if its first record was skipped
 * @param due when an open transaction times out, or else when it was decided; empty if its records have no time
 */
record CoordinatedTransaction(
        TxnId id,
        Status status,
        boolean inDoubt,
        LogPosition first,
        Optional<Instant> begun,
        Optional<Instant> due,
        Set<ParticipantId> participants) {

    static CoordinatedTransaction of(Unfinished transaction) throws MalformedRecord {
        Optional<Instant> begun = Optional.empty();
        Optional<Instant> due = Optional.empty();
        Set<ParticipantId> participants = new HashSet<>();
        for (CoordinatorRecord record : transaction.records()) {
            CoordinatorDetails details = CoordinatorDetails.of(record);
            if (record.operation() == Operation.NEW) {
                begun = details.written();
                due = begun.flatMap(start -> details.timeout().map(start::plus));
            } else if (record.expected() == Status.OPEN || begun.isEmpty()) {
                // The timeout is skipped with the beginning, so the last activity takes its place.
                due = details.written();
            }
            details.topics().forEach(topic -> participants.add(ParticipantId.named(topic, null)));
            details.subscriptions().forEach(one -> participants.add(ParticipantId.named(one.topic(), one.name())));
        }
        CoordinatorRecord first = transaction.records().get(0);
        return new CoordinatedTransaction(
                first.txnId(),
                transaction.status(),
                transaction.inDoubt(),
                first.entry().position(),
                begun,
                due,
                Set.copyOf(participants));
    }

    /** As a coordinator loads an open transaction whose commit an operator has stored. */
    CoordinatedTransaction overruled() {
        return new CoordinatedTransaction(id, status, true, first, begun, due, participants);
    }

    /** No timeout ends a transaction in doubt, so it is late from the start. */
    boolean isLate(Instant time) {
        return inDoubt || wasDueBefore(time);
    }

    boolean wasDueBefore(Instant time) {
        return due.filter(time::isAfter).isPresent();
    }
}
