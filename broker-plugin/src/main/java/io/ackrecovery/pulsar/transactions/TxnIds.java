package io.ackrecovery.pulsar.transactions;

import io.ackrecovery.store.record.TxnId;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.client.api.transaction.TxnID;

/** Converts transaction ids between Pulsar's type and that of the core, which does not depend on Pulsar's client. */
public final class TxnIds {

    private TxnIds() {}

    public static TxnId fromPulsar(TxnID transaction) {
        return new TxnId(transaction.getMostSigBits(), transaction.getLeastSigBits());
    }

    public static TxnId of(PendingAckMetadataEntry record) {
        return new TxnId(record.getTxnidMostBits(), record.getTxnidLeastBits());
    }

    public static TxnID toPulsar(TxnId transaction) {
        return new TxnID(transaction.mostBits(), transaction.leastBits());
    }
}
