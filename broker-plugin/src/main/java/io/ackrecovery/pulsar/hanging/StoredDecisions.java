package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.store.hanging.Decision;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.metadata.api.GetResult;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.Stat;

/**
 * What operators have decided, in the metadata store. It keeps a command that was interrupted, or one on another
 * broker, from ending the rest of a transaction the other way.
 *
 * @param max beyond this number, the older half is deleted
 */
record StoredDecisions(MetadataStore store, int max) {

    private static final String ROOT = "/ack-recovery/decisions";
    private static final Optional<Long> ONLY_IF_ABSENT = Optional.of(-1L);

    CompletableFuture<Optional<Decision>> get(TxnID transaction) {
        return store.get(path(transaction))
                .thenApply(found ->
                        found.map(stored -> Decision.valueOf(new String(stored.getValue(), StandardCharsets.UTF_8))));
    }

    /** Returns the decision that was stored first. */
    CompletableFuture<Decision> putIfAbsent(TxnID transaction, Decision decision) {
        return makeRoom()
                .thenCompose(room ->
                        store.put(path(transaction), decision.name().getBytes(StandardCharsets.UTF_8), ONLY_IF_ABSENT))
                .thenApply(stored -> decision)
                .exceptionallyCompose(failure ->
                        get(transaction).thenApply(first -> first.orElseThrow(() -> new CompletionException(failure))));
    }

    private CompletableFuture<?> makeRoom() {
        return store.getChildren(ROOT)
                .thenCompose(names -> Stages.forEach(
                        names.size() < max ? List.<String>of() : names,
                        Calls.AT_ONCE,
                        name -> store.get(ROOT + "/" + name)))
                .thenApply(all -> all.stream()
                        .flatMap(Optional::stream)
                        .map(GetResult::getStat)
                        .sorted(Comparator.comparingLong(Stat::getCreationTimestamp))
                        .limit(all.size() / 2)
                        .toList())
                .thenCompose(oldest -> Stages.forEach(
                        oldest, Calls.AT_ONCE, old -> store.deleteIfExists(old.getPath(), Optional.empty())));
    }

    private static String path(TxnID transaction) {
        return ROOT + "/" + transaction.getMostSigBits() + "-" + transaction.getLeastSigBits();
    }
}
