package io.ackrecovery.operations.bookies;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.internal.writes.ConditionalWrites;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.metadata.api.MetadataStore;

/**
 * Finds and drops the ledgers with the schemas of a topic. Each has one entry. Reads Pulsar's {@code SchemaLocator} by
 * its field numbers, because that class is part of the broker, and differs between the lines.
 */
public final class SchemaLedgers {

    private static final String ROOT = "/schemas/";
    private static final int LATEST = 1;
    private static final int INDEX = 2;
    private static final int POSITION = 2;
    private static final int LEDGER_ID = 1;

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
        String path = ROOT + schema;
        return store.get(path)
                .thenApply(found -> found.stream()
                        .flatMap(stored -> Locator.parse(path, stored.getValue()).versions().stream())
                        .map(Version::ledger)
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
            Locator locator = Locator.parse(path, found.get().getValue());
            List<Version> kept = locator.versions().stream()
                    .filter(version -> !ledgers.contains(version.ledger()))
                    .toList();
            if (kept.size() == locator.versions().size()) {
                return completedFuture(null);
            }
            if (kept.isEmpty()) {
                return store.deleteIfExists(path, Optional.of(unchanged));
            }
            return ConditionalWrites.put(store, path, locator.withOnly(kept), unchanged)
                    .thenRun(() -> {});
        });
    }

    private static String schemaOf(String managedLedger) {
        String[] parts = TopicNames.withoutPartition(managedLedger).split("/");
        return parts[0] + "/" + parts[parts.length - 3] + "/" + parts[parts.length - 1];
    }

    /** Pulsar's {@code IndexEntry}. */
    private record Version(long ledger, ByteString bytes) {

        static Version parse(ByteString bytes) throws InvalidProtocolBufferException {
            ByteString position =
                    required(UnknownFieldSet.parseFrom(bytes).getField(POSITION).getLengthDelimitedList());
            return new Version(
                    required(UnknownFieldSet.parseFrom(position)
                            .getField(LEDGER_ID)
                            .getVarintList()),
                    bytes);
        }

        private static <T> T required(List<T> values) throws InvalidProtocolBufferException {
            if (values.size() != 1) {
                throw new InvalidProtocolBufferException("a version must name one ledger");
            }
            return values.get(0);
        }
    }

    private record Locator(UnknownFieldSet fields, List<Version> versions) {

        static Locator parse(String path, byte[] bytes) {
            try {
                UnknownFieldSet fields = UnknownFieldSet.parseFrom(bytes);
                List<Version> versions = new ArrayList<>();
                for (ByteString version : fields.getField(INDEX).getLengthDelimitedList()) {
                    versions.add(Version.parse(version));
                }
                return new Locator(fields, versions);
            } catch (InvalidProtocolBufferException malformed) {
                throw new IllegalStateException(path + " is malformed: " + malformed.getMessage(), malformed);
            }
        }

        /** Keeps the fields that a later Pulsar may add. */
        byte[] withOnly(List<Version> kept) {
            Field.Builder latest = Field.newBuilder()
                    .addLengthDelimited(kept.get(kept.size() - 1).bytes());
            Field.Builder index = Field.newBuilder();
            kept.forEach(version -> index.addLengthDelimited(version.bytes()));
            // addField replaces the field.
            return fields.toBuilder()
                    .addField(LATEST, latest.build())
                    .addField(INDEX, index.build())
                    .build()
                    .toByteArray();
        }
    }
}
