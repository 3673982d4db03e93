package io.ackrecovery.pulsar.guard;

import io.ackrecovery.pulsar.logs.Namespaces;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pulsar.broker.service.BrokerServiceException.NotAllowedException;
import org.apache.pulsar.transaction.coordinator.TxnMeta;

/**
 * Pulsar's admin API answers a query about a transaction by querying each of its topics. For a topic in a namespace that
 * has left, that fails, and makes a broker acquire the namespace: see {@link Namespaces}. The plug-in sends such queries
 * by itself, and only the coordinator knows the topics. So the coordinator fails the query before it reaches them.
 *
 * @param findLeft see {@link SkippedTopic#findLeft}
 */
public record AdminQueries(Function<TxnMeta, CompletableFuture<Optional<String>>> findLeft) {

    /** A web thread waits meanwhile. Without the policies, the query goes on as on a stock broker. */
    private static final int TIMEOUT_SECONDS = 2;

    /** Returns the answer to {@code getTxnMeta}, and must be called within it. Only that query gets another answer. */
    public CompletableFuture<TxnMeta> onRead(CompletableFuture<TxnMeta> stored) {
        if (!TransactionReader.isMetadataQuery()) {
            return stored;
        }
        return stored.thenCompose(findLeft)
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .exceptionally(unknown -> Optional.empty())
                .thenCompose(away -> away.isPresent()
                        ? CompletableFuture.failedFuture(
                                new NotAllowedException("Topic " + away.get() + " " + Namespaces.HAS_LEFT))
                        : stored);
    }
}
