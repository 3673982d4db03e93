package io.ackrecovery.lines.subscriptions;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.lang3.ArrayUtils;
import org.apache.pulsar.broker.transaction.pendingack.proto.BatchedPendingAckMetadataEntry;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * The log that a broker with the plug-in of 89fa5b84 had after a checkpoint. Of 24 messages in batches of four, 1 to 9
 * were committed, 10 and 11 aborted, and 12 to 17 acknowledged in an open transaction.
 */
final class ReleasedCheckpoint {

    static final TxnID OPEN = new TxnID(0, 1_000_002);

    private static final int HEADER_BYTES = 4;
    private static final List<String> ENTRIES = List.of(
            "0e0100010a120801100018c2843d20002a060805100320040a140801100018c2843d20002a0808051004180e"
                    + "20040a140801100018c2843d20002a0808051004180d2004",
            "0e0100010a1308011000180020ff7f2a0808051000180d20040a1308011000180020ff7f2a0808051000180b"
                    + "20040a1308011000180020ff7f2a0808051000180720040a1308011000180020ff7f2a0808051001180e2004"
                    + "0a1308011000180020ff7f2a0808051001180d20040a1308011000180020ff7f2a0808051001180b20040a13"
                    + "08011000180020ff7f2a0808051001180720040a1308011000180020ff7f2a0808051002180e20040a130801"
                    + "1000180020ff7f2a0808051002180d20040a0908021000180020ff7f");

    private ReleasedCheckpoint() {}

    /** Changes only the id of the topic's ledger. */
    static Stream<byte[]> entries(long ledgerId) {
        return ENTRIES.stream().map(HexFormat.of()::parseHex).map(entry -> {
            BatchedPendingAckMetadataEntry batch = new BatchedPendingAckMetadataEntry();
            batch.parseFrom(Arrays.copyOfRange(entry, HEADER_BYTES, entry.length));
            batch.getPendingAckLogsList().stream()
                    .flatMap(record -> record.getPendingAckMetadatasList().stream())
                    .forEach(position -> position.setLedgerId(ledgerId));
            return ArrayUtils.addAll(
                    Arrays.copyOf(entry, HEADER_BYTES),
                    new BatchedPendingAckMetadataEntry().copyFrom(batch).toByteArray());
        });
    }
}
