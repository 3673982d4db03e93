package io.ackrecovery.cli.hanging;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.TxnId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the transaction whose cumulative acknowledgement a subscription holds. A broker logs the acknowledgements of
 * other transactions before it refuses them, and may log no end for those transactions.
 */
final class CumulativeHolder {

    private final LogPosition markDelete;
    private final Map<TxnId, AckedPosition> open = new HashMap<>();
    private @Nullable TxnId holder;
    private @Nullable AckedPosition committed;

    /** Whether the real holder may be a transaction whose acknowledgement was trimmed. */
    private boolean isAtStart = true;

    /** Whether a holder whose acknowledgement was trimmed has aborted, so that the next one was accepted. */
    private boolean mayBeFree;

    CumulativeHolder(LogPosition markDelete) {
        this.markDelete = markDelete;
    }

    /** Takes the records of all transactions, in log order. */
    void apply(PendingAckRecord record) {
        if (record instanceof PendingAckRecord.CumulativeAck ack) {
            onAck(ack.txnId(), ack.position());
        } else if (record instanceof PendingAckRecord.Commit commit && commit.ackType() == AckType.CUMULATIVE) {
            committed = open.getOrDefault(commit.txnId(), committed);
            open.clear();
            release();
        } else if (!(record instanceof PendingAckRecord.IndividualAck)) {
            boolean wasOpen = open.remove(record.txnId()) != null;
            if (is(record.txnId())) {
                release();
            } else if (isAtStart
                    && !wasOpen
                    && record instanceof PendingAckRecord.Abort abort
                    && abort.ackType() == AckType.CUMULATIVE) {
                isAtStart = false;
                mayBeFree = true;
            }
        }
    }

    private void onAck(TxnId transaction, AckedPosition position) {
        if (!new LogPosition(position.ledgerId(), position.entryId()).isAfter(markDelete)
                || (committed != null && covers(committed, position))) {
            return;
        }
        open.merge(transaction, position, (earlier, later) -> covers(earlier, later) ? earlier : later);
        if (holder == null || mayBeFree) {
            holder = transaction;
            mayBeFree = false;
        }
    }

    private static boolean covers(AckedPosition one, AckedPosition other) {
        int order = one.position().compareTo(other.position());
        return order == 0 ? one.canonical().equals(one.canonical().and(other)) : order > 0;
    }

    private void release() {
        holder = null;
        isAtStart = false;
    }

    boolean is(TxnId transaction) {
        return transaction.equals(holder);
    }
}
