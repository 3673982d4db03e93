package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.pulsar.compat.StockInternals;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.transaction.TxnID;

/** What the open transactions of a handle have acknowledged. Call it on the handle's thread. */
record HeldTransactions(PendingAckHandleImpl handle) {

    /** Empty if this version of Pulsar does not show them. */
    Map<TxnID, List<Position>> individual() {
        Map<TxnID, List<Position>> held = new HashMap<>();
        if (StockInternals.showsOpenTransactions()) {
            synchronized (handle()) {
                StockInternals.individualAcks(handle).forEach((txn, acks) -> held.put(txn, List.copyOf(acks.values())));
            }
        }
        return held;
    }

    Set<TxnID> all() {
        return outside(Set.of());
    }

    /** The transactions that hold no position in these ledgers. */
    Set<TxnID> outside(Collection<Long> ledgers) {
        Map<TxnID, List<Position>> held = individual();
        Pair<TxnID, Position> cumulative = StockInternals.cumulativeAck(handle);
        if (cumulative != null) {
            held.put(cumulative.getKey(), List.of(cumulative.getValue()));
        }
        held.values().removeIf(acks -> acks.stream().anyMatch(ack -> ledgers.contains(ack.getLedgerId())));
        return held.keySet();
    }
}
