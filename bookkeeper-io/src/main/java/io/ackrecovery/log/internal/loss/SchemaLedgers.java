package io.ackrecovery.log.internal.loss;

import io.ackrecovery.log.TopicNames;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pulsar.metadata.api.MetadataStore;

/**
 * Finds the ledgers with the schemas of a topic. Each has one entry. Decodes Pulsar's {@code SchemaLocator} itself,
 * because that class is part of the broker, and differs between the lines.
 */
public final class SchemaLedgers {

    private static final int INDEX = 2;
    private static final int POSITION = 2;
    private static final int LEDGER_ID = 1;
    private static final int WIRE_TYPE_BITS = 3;
    private static final int VARINT = 0;

    private SchemaLedgers() {}

    /**
     * One ledger for each version, the oldest first.
     *
     * @param store the local metadata store of the Pulsar cluster
     * @param managedLedger of the topic, or of one of its partitions
     */
    public static CompletableFuture<List<Long>> of(MetadataStore store, String managedLedger) {
        String[] parts = TopicNames.withoutPartition(managedLedger).split("/");
        String path = "/schemas/" + parts[0] + "/" + parts[parts.length - 3] + "/" + parts[parts.length - 1];
        return store.get(path)
                .thenApply(found -> found.stream()
                        .flatMap(locator -> fields(ByteBuffer.wrap(locator.getValue()), INDEX))
                        .flatMap(version -> fields(version, POSITION))
                        .flatMap(position -> fields(position, LEDGER_ID))
                        .map(SchemaLedgers::varint)
                        .toList());
    }

    /** The values of a field of a Protobuf message. These messages have only varints and fields with a length. */
    private static Stream<ByteBuffer> fields(ByteBuffer message, int number) {
        List<ByteBuffer> values = new ArrayList<>();
        while (message.hasRemaining()) {
            long tag = varint(message);
            ByteBuffer value = message.slice();
            long first = varint(message);
            if (tag % (1 << WIRE_TYPE_BITS) != VARINT) {
                value = message.slice(message.position(), (int) first);
                message.position(message.position() + (int) first);
            }
            if (tag >> WIRE_TYPE_BITS == number) {
                values.add(value);
            }
        }
        return values.stream();
    }

    private static long varint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }
}
