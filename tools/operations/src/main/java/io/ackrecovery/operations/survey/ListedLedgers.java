package io.ackrecovery.operations.survey;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.bookkeeper.FailureClassifier;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.operations.bookies.LedgerOwner;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.pulsar.metadata.api.MetadataStore;

/**
 * Finds out whether a BookKeeper client sees the ledgers of a Pulsar cluster at all. With the metadata store of another
 * BookKeeper, every log would look lost.
 */
record ListedLedgers(MetadataStore store, StoredMetadata stored) {

    private static final String COORDINATORS = "pulsar/system";

    /** Tenants, namespaces of each, and managed ledgers of each. */
    private static final int PER_LEVEL = 8;

    private static final int MAX_LOGS = 128;

    /** More than one, because an unused last ledger can be missing in a healthy log. */
    private static final int LEDGERS_PER_LOG = 2;

    private static final int AT_ONCE = 16;

    /**
     * Whether the sampled managed ledgers list ledgers, and BookKeeper has none of them. Looks beyond the coordinators
     * only if it finds none of theirs.
     */
    CompletableFuture<Boolean> lacksAll() {
        return in(List.of(COORDINATORS))
                .thenCompose(found -> found.contains(true)
                        ? completedFuture(false)
                        : namespaces()
                                .thenCompose(this::in)
                                .thenApply(others -> !others.contains(true) && !(found.isEmpty() && others.isEmpty())));
    }

    private CompletableFuture<List<String>> namespaces() {
        return children("").thenCompose(tenants -> each(tenants, tenant -> children(tenant + "/")));
    }

    /** Whether each sampled ledger exists. */
    private CompletableFuture<List<Boolean>> in(List<String> namespaces) {
        return each(namespaces, namespace -> children(namespace + "/persistent/"))
                .thenCompose(logs -> each(logs.stream().limit(MAX_LOGS).toList(), this::ofLog));
    }

    /** Metadata that cannot be read shows nothing. The examination of that log reports it. */
    private CompletableFuture<List<Boolean>> ofLog(String log) {
        return stored.ledgers(log)
                .thenCompose(listed -> Stages.forEach(
                        listed.stream()
                                .skip(Math.max(0, listed.size() - LEDGERS_PER_LOG))
                                .filter(ledger -> ledger.offloaded().isEmpty())
                                .toList(),
                        LEDGERS_PER_LOG,
                        ledger -> exists(log, ledger.id())))
                .exceptionally(unreadable -> List.of());
    }

    /** Another BookKeeper has the same ids, so the owner must match too. */
    private CompletableFuture<Boolean> exists(String log, long ledger) {
        return stored.ledgerMetadata(ledger)
                .thenApply(found -> found.isPresent()
                        && new LedgerOwner(found.get()).log().orElse(log).equals(log));
    }

    /** @param prefix of the names of managed ledgers; empty, or with a slash at its end */
    private CompletableFuture<List<String>> children(String prefix) {
        String path = LogDirectory.ROOT + "/" + prefix;
        return store.getChildren(path.substring(0, path.length() - 1))
                .thenApply(names ->
                        names.stream().limit(PER_LEVEL).map(prefix::concat).toList())
                .exceptionallyCompose(failure -> FailureClassifier.isTooLarge(failure)
                        ? completedFuture(List.of())
                        : CompletableFuture.failedFuture(failure));
    }

    private static <T> CompletableFuture<List<T>> each(
            List<String> names, Function<String, CompletableFuture<List<T>>> read) {
        return Stages.forEach(names, AT_ONCE, read)
                .thenApply(lists -> lists.stream().flatMap(Collection::stream).toList());
    }
}
