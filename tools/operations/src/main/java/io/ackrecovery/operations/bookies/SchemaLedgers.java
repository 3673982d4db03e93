package io.ackrecovery.operations.bookies;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.internal.writes.ConditionalWrites;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pulsar.metadata.api.GetResult;
import org.apache.pulsar.metadata.api.MetadataStore;

/**
 * Finds and drops the ledgers with the schemas of a topic. Each has one entry. Decodes Pulsar's {@code SchemaLocator} itself,
 * because that class is part of the broker, and differs between the lines.
 */
public final class SchemaLedgers {

    private static final String ROOT = "/schemas/";
    private static final int LATEST = 1;
    private static final int INDEX = 2;
    private static final int POSITION = 2;
    private static final int LEDGER_ID = 1;
    private static final int WIRE_TYPE_BITS = 3;
    private static final int VARINT = 0;
    private static final int WITH_LENGTH = 2;

    private SchemaLedgers() {}

    /**
     * One ledger for each version, the oldest first.
     *
     * @param store the local metadata store of the Pulsar cluster
     * @param managedLedger of the topic, or of one of its partitions
     */
    public static CompletableFuture<List<Long>> of(MetadataStore store, String managedLedger) {
        return ofSchema(store, schemaOf(managedLedger));
    }

    /** Like {@link #of}, for the id that the metadata of a schema's ledger has. */
    public static CompletableFuture<List<Long>> ofSchema(MetadataStore store, String schema) {
        return store.get(ROOT + schema)
                .thenApply(found -> found.stream()
                        .flatMap(SchemaLedgers::versions)
                        .map(SchemaLedgers::ledgerOf)
                        .toList());
    }

    /**
     * Removes the versions in these ledgers, and the schema if none is left. The others keep their numbers. Fails if the
     * schema changes meanwhile.
     */
    public static CompletableFuture<Void> drop(MetadataStore store, String managedLedger, Collection<Long> ledgers) {
        String path = ROOT + schemaOf(managedLedger);
        return store.get(path).thenCompose(found -> {
            if (found.isEmpty()) {
                return completedFuture(null);
            }
            long unchanged = found.get().getStat().getVersion();
            List<ByteBuffer> kept = versions(found.get())
                    .filter(version -> !ledgers.contains(ledgerOf(version)))
                    .toList();
            if (kept.isEmpty()) {
                return store.deleteIfExists(path, Optional.of(unchanged));
            }
            ByteArrayOutputStream locator = new ByteArrayOutputStream();
            write(locator, LATEST, kept.get(kept.size() - 1));
            kept.forEach(version -> write(locator, INDEX, version));
            return ConditionalWrites.put(store, path, locator.toByteArray(), unchanged)
                    .thenRun(() -> {});
        });
    }

    private static String schemaOf(String managedLedger) {
        String[] parts = TopicNames.withoutPartition(managedLedger).split("/");
        return parts[0] + "/" + parts[parts.length - 3] + "/" + parts[parts.length - 1];
    }

    private static Stream<ByteBuffer> versions(GetResult locator) {
        return fields(ByteBuffer.wrap(locator.getValue()), INDEX);
    }

    private static long ledgerOf(ByteBuffer version) {
        return varint(fields(version.duplicate(), POSITION)
                .flatMap(position -> fields(position, LEDGER_ID))
                .findFirst()
                .orElseThrow());
    }

    private static void write(ByteArrayOutputStream message, int number, ByteBuffer value) {
        message.write(number << WIRE_TYPE_BITS | WITH_LENGTH);
        int length = value.remaining();
        for (; length > 0x7F; length >>= 7) {
            message.write(length | 0x80);
        }
        message.write(length);
        message.write(value.array(), value.arrayOffset() + value.position(), value.remaining());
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
