package io.ackrecovery.it.support;

import java.util.BitSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadata;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckOp;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;

/** Creates log entries. */
public final class Acks {

    /** Higher than the ledger ids of all test topics. */
    private static final long LEDGER = 1_000_000;

    private static final int PER_TRANSACTION = 100;
    private static final int BATCH_SIZE = 1_000;
    private static final int BATCHES_PER_ENTRY = 14;

    private Acks() {}

    /**
     * Each entry acknowledges a different position, which no topic has. There are 100 entries per transaction, and all transactions stay
     * open.
     */
    public static Stream<byte[]> distinct(int count) {
        return IntStream.range(0, count).mapToObj(Acks::entry);
    }

    /** Like {@link #distinct}, but each entry has 2.6 kB: it acknowledges one message in each of 14 batches of 1,000. */
    public static Stream<byte[]> ofLargeBatches(int count) {
        BitSet remaining = new BitSet();
        remaining.set(1, BATCH_SIZE);
        return IntStream.range(0, count).mapToObj(index -> {
            PendingAckMetadataEntry entry = empty(index);
            for (int batch = 0; batch < BATCHES_PER_ENTRY; batch++) {
                PendingAckMetadata ack = entry.addPendingAckMetadata()
                        .setLedgerId(LEDGER)
                        .setEntryId((long) index * BATCHES_PER_ENTRY + batch)
                        .setBatchSize(BATCH_SIZE);
                LongStream.of(remaining.toLongArray()).forEach(ack::addAckSet);
            }
            return entry.toByteArray();
        });
    }

    private static byte[] entry(int index) {
        PendingAckMetadataEntry entry = empty(index);
        entry.addPendingAckMetadata().setLedgerId(LEDGER).setEntryId(index).setBatchSize(1);
        return entry.toByteArray();
    }

    private static PendingAckMetadataEntry empty(int index) {
        return new PendingAckMetadataEntry()
                .setPendingAckOp(PendingAckOp.ACK)
                .setAckType(AckType.Individual)
                .setTxnidMostBits(0)
                .setTxnidLeastBits(1_000_000 + index / PER_TRANSACTION);
    }
}
