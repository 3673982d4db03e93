package io.ackrecovery.operations.hanging;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.ackrecovery.store.record.TxnId;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * What the scalable coordinators of Pulsar 5 keep in the local metadata store: a record for each transaction, which
 * Pulsar deletes some time after the end, and a counter for each coordinator, which stays.
 */
public record ScalableRecords(Metadata metadata) {

    private static final JsonMapper JSON = new JsonMapper();

    @FunctionalInterface
    public interface Metadata {
        /** @param partitionKey selects the shard in Oxia. Other metadata stores ignore it */
        CompletableFuture<Optional<String>> text(String path, Optional<String> partitionKey);
    }

    /** One fact, or none if no scalable coordinator has assigned the id. Fails if the metadata store does. */
    public CompletableFuture<Set<Fact>> facts(TxnId id) {
        String key = id.mostBits() + "_" + id.leastBits();
        return metadata.text("/txn/id/" + key, Optional.of(key))
                .thenCompose(record -> record.isPresent()
                        ? CompletableFuture.completedFuture(Set.of(state(record.get())))
                        : withoutRecord(id));
    }

    private CompletableFuture<Set<Fact>> withoutRecord(TxnId id) {
        return metadata.text("/txn/tc-seq/" + id.mostBits(), Optional.empty())
                .thenApply(counter -> counter.isPresent() && mayHaveAssigned(counter.get(), id)
                        ? Set.of(Fact.SCALABLE_UNKNOWN)
                        : Set.of());
    }

    private static boolean mayHaveAssigned(String counter, TxnId id) {
        JsonNode next = field(counter, "next");
        return !next.isIntegralNumber() || id.leastBits() < next.longValue();
    }

    private static Fact state(String record) {
        return switch (field(record, "state").asText()) {
            case "OPEN" -> Fact.SCALABLE_OPEN;
            case "COMMITTED" -> Fact.SCALABLE_COMMITTED;
            case "ABORTED" -> Fact.SCALABLE_ABORTED;
            default -> Fact.SCALABLE_UNKNOWN;
        };
    }

    private static JsonNode field(String json, String name) {
        try {
            return JSON.readTree(json).path(name);
        } catch (JsonProcessingException malformed) {
            return MissingNode.getInstance();
        }
    }
}
