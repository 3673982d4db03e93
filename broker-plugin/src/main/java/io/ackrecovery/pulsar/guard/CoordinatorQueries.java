package io.ackrecovery.pulsar.guard;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.topics.Namespaces;
import io.ackrecovery.pulsar.transactions.CoordinatorStats;
import io.ackrecovery.pulsar.transactions.LeftoverEnd;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.broker.PulsarServerException;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.admin.PulsarAdminException.NotFoundException;
import org.apache.pulsar.client.admin.Transactions;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.policies.data.TransactionCoordinatorStats;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.TransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.exceptions.CoordinatorException.TransactionNotFoundException;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks coordinators about their transactions. Of the admin API it uses only the statistics:
 * {@code transaction-metadata} and {@code slow-transactions} query each participant, see {@link Namespaces}.
 */
public record CoordinatorQueries(PulsarService broker) {

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorQueries.class);

    /**
     * Whether the coordinator of a transaction no longer has it, and cannot have lost its commit. False if the
     * coordinator cannot be asked, and while a coordinator in another broker has an older transaction.
     */
    CompletableFuture<Boolean> hasEnded(TxnID transaction) {
        return Stages.call(() -> isGone(transaction))
                .thenCompose(isGone -> isGone
                        ? LeftoverEnd.read(broker, transaction).thenApply(LeftoverEnd::releasesAcknowledgements)
                        : CompletableFuture.completedFuture(false))
                .exceptionally(failure -> {
                    LOG.warn("Cannot check whether transaction {} has ended: {}", transaction, Causes.text(failure));
                    return false;
                });
    }

    private CompletableFuture<Boolean> isGone(TxnID transaction) {
        TransactionMetadataStore local = broker.getTransactionMetadataStoreService()
                .getStores()
                .get(TransactionCoordinatorID.get(transaction.getMostSigBits()));
        return local instanceof MLTransactionMetadataStore
                ? isGoneFrom(local, transaction)
                : isGoneElsewhere(transaction);
    }

    private static CompletableFuture<Boolean> isGoneFrom(TransactionMetadataStore local, TxnID transaction) {
        return local.getTxnMeta(transaction).handle((found, failure) -> {
            // Afterwards, because a store that is closed has no transactions.
            TransactionCoordinatorStats stats = local.getCoordinatorStats();
            return failure != null
                    && Causes.unwrap(failure) instanceof TransactionNotFoundException
                    && CoordinatorStats.isReady(stats)
                    && transaction.getLeastSigBits() <= stats.leastSigBits;
        });
    }

    private CompletableFuture<Boolean> isGoneElsewhere(TxnID transaction) {
        long number = transaction.getLeastSigBits();
        return requireStats(transaction)
                .thenCompose(first -> CoordinatorStats.showsEnd(first, number)
                        ? requireStats(transaction)
                                .thenApply(second -> CoordinatorStats.provesEnd(first, second, number))
                        : CompletableFuture.completedFuture(false));
    }

    private CompletableFuture<TransactionCoordinatorStats> requireStats(TxnID transaction) {
        return statsIfOwned(transaction.getMostSigBits())
                .thenApply(
                        stats -> stats.orElseThrow(() -> new IllegalStateException("its coordinator is not loaded")));
    }

    /** Empty if the coordinator is not loaded. */
    public CompletableFuture<Optional<TransactionCoordinatorStats>> statsIfOwned(long coordinator) {
        return Namespaces.ownerOf(
                        broker,
                        SystemTopicNames.TRANSACTION_COORDINATOR_ASSIGN.getPartition(Math.toIntExact(coordinator)))
                .thenCompose(owner ->
                        owner.isPresent() ? stats(coordinator) : CompletableFuture.completedFuture(Optional.empty()));
    }

    /** Like {@link #statsIfOwned}, but gives the coordinator's bundle an owner, as its load needs. */
    public CompletableFuture<Optional<TransactionCoordinatorStats>> stats(long coordinator) {
        return Stages.call(this::transactions)
                .thenCompose(admin -> admin.getCoordinatorStatsByIdAsync(Math.toIntExact(coordinator)))
                .thenApply(Optional::of)
                .exceptionallyCompose(failure -> Causes.unwrap(failure) instanceof NotFoundException
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Transactions> transactions() {
        try {
            return CompletableFuture.completedFuture(broker().getAdminClient().transactions());
        } catch (PulsarServerException unavailable) {
            return CompletableFuture.failedFuture(unavailable);
        }
    }
}
