package io.ackrecovery.operations.bookies;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.internal.loss.StoredLosses;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.pulsar.metadata.api.MetadataStore;

/** The owner that Pulsar has recorded in the metadata of a ledger. */
public record LedgerOwner(LedgerMetadata ledger) {

    /**
     * Whether the owner still reads the ledger. A repair leaves behind those that it gives up or replaces. True for an
     * owner of an unknown kind.
     */
    public CompletableFuture<Boolean> needsLedger(StoredMetadata stored, MetadataStore store) {
        Optional<Long> id = Optional.of(ledger.getLedgerId());
        if (log().isPresent()) {
            return cursor().isPresent()
                    ? stored.cursorLedger(log().get(), cursor().get()).thenApply(id::equals)
                    : isListed(stored, store, log().get());
        }
        Optional<String> compacted = compactedTopic();
        if (compacted.isPresent()) {
            // The pointer is in a cursor, which can be unreadable too.
            return stored.compactedLedger(TopicNames.managedLedgerOf(compacted.get()))
                    .handle((current, failure) -> failure != null || id.equals(current));
        }
        return schema().map(schema -> SchemaLedgers.ofSchema(store, schema).thenApply(all -> all.contains(id.get())))
                .orElse(completedFuture(true));
    }

    private CompletableFuture<Boolean> isListed(StoredMetadata stored, MetadataStore store, String log) {
        long id = ledger.getLedgerId();
        return stored.metaStore()
                .asyncExists(log)
                .thenCompose(exists -> exists ? stored.ledgers(log) : completedFuture(List.of()))
                .thenCombine(
                        new StoredLosses(store).of(log),
                        (listed, losses) -> !losses.concerns(id)
                                && listed.stream()
                                        .anyMatch(each -> each.id() == id
                                                && each.offloaded().isEmpty()));
    }

    /** Names the ledger for an operator. */
    String name() {
        return log().map(log -> TopicNames.topicOf(log).orElse(log) + " ").orElse("")
                + "("
                + cursor().map(cursor -> "cursor " + cursor + ", ").orElse("")
                + "ledger " + ledger.getLedgerId() + ")";
    }

    public Optional<String> compactedTopic() {
        return property("pulsar/compactedTopic");
    }

    public Optional<String> schema() {
        return property("pulsar/schemaId");
    }

    public Optional<String> log() {
        return property("pulsar/managed-ledger");
    }

    private Optional<String> cursor() {
        return property("pulsar/cursor");
    }

    public Optional<String> property(String key) {
        return Optional.ofNullable(ledger.getCustomMetadata().get(key))
                .map(value -> new String(value, StandardCharsets.UTF_8));
    }
}
