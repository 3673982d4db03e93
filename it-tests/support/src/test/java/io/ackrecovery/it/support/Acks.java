package io.ackrecovery.it.support;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckOp;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;

/** Creates log entries. */
public final class Acks {

    /** Higher than the ledger ids of all test topics. */
    private static final long LEDGER = 1_000_000;

    private static final int PER_TRANSACTION = 100;

    private Acks() {}

    /**
     * Each entry acknowledges a different position, which no topic has. There are 100 entries per transaction, and all transactions stay
     * open.
     */
    public static Stream<byte[]> distinct(int count) {
        return IntStream.range(0, count).mapToObj(Acks::entry);
    }

    private static byte[] entry(int index) {
        PendingAckMetadataEntry entry = new PendingAckMetadataEntry()
                .setPendingAckOp(PendingAckOp.ACK)
                .setAckType(AckType.Individual)
                .setTxnidMostBits(0)
                .setTxnidLeastBits(1_000_000 + index / PER_TRANSACTION);
        entry.addPendingAckMetadata().setLedgerId(LEDGER).setEntryId(index).setBatchSize(1);
        return entry.toByteArray();
    }
}
