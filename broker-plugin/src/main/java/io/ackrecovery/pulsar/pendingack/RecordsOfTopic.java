package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.Abort;
import io.ackrecovery.store.record.PendingAckRecord.Commit;
import io.ackrecovery.store.record.PendingAckRecord.CumulativeAck;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TxnId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Selects the records of one subscription from a log that others have written too. Records do not name their
 * subscription, but a ledger belongs to one topic, and subscriptions with the same log name have different topics.
 * Takes the entries in log order. Not thread-safe.
 */
final class RecordsOfTopic {
    /** A transaction can acknowledge in both subscriptions, and an end of the other type would not release it here. */
    private record Open(TxnId transaction, AckType type) {}

    private final Set<Long> ledgersOfTopic;
    private final Predicate<TxnId> isCommitted;
    private final Set<Open> open = new LinkedHashSet<>();

    /** @param isCommitted its abort is left out, because the log's owner writes one when it releases any transaction */
    RecordsOfTopic(Set<Long> ledgersOfTopic, Predicate<TxnId> isCommitted) {
        this.ledgersOfTopic = ledgersOfTopic;
        this.isCommitted = isCommitted;
    }

    /** The acknowledgements of the topic's messages, and the ends of their transactions. Empty if there are none. */
    List<PendingAckRecord> select(LogEntry entry) throws MalformedRecord {
        return PendingAckRecordFormat.decode(entry.payload()).stream()
                .filter(this::take)
                .toList();
    }

    private boolean take(PendingAckRecord record) {
        if (record instanceof IndividualAck ack) {
            return begin(new Open(ack.txnId(), AckType.INDIVIDUAL), ack.positions());
        }
        if (record instanceof CumulativeAck ack) {
            return begin(new Open(ack.txnId(), AckType.CUMULATIVE), List.of(ack.position()));
        }
        if (record instanceof Abort && isCommitted.test(record.txnId())) {
            return false;
        }
        AckType type = record instanceof Commit commit ? commit.ackType() : ((Abort) record).ackType();
        return open.remove(new Open(record.txnId(), type));
    }

    private boolean begin(Open transaction, List<AckedPosition> positions) {
        boolean isOwn = positions.stream().anyMatch(position -> ledgersOfTopic.contains(position.ledgerId()));
        if (isOwn) {
            open.add(transaction);
        }
        return isOwn;
    }

    /** The transactions with a selected acknowledgement and no selected end after it. */
    List<TxnId> open() {
        return open.stream().map(Open::transaction).distinct().toList();
    }
}
