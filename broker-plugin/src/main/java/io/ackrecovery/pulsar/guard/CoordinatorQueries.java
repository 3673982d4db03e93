package io.ackrecovery.pulsar.guard;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.logs.LeftoverEnd;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.pulsar.broker.PulsarServerException;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.admin.PulsarAdminException.NotFoundException;
import org.apache.pulsar.client.admin.Transactions;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.policies.data.TransactionCoordinatorStats;
import org.apache.pulsar.common.policies.data.TransactionMetadata;
import org.apache.pulsar.common.util.FutureUtil;
import org.apache.pulsar.transaction.coordinator.exceptions.CoordinatorException.TransactionNotFoundException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks coordinators about their transactions, through the admin API of the brokers. */
public record CoordinatorQueries(PulsarService broker) {

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorQueries.class);

    /**
     * Whether the coordinator of a transaction no longer has it, and cannot have lost its commit. False if the
     * coordinator cannot be asked.
     */
    CompletableFuture<Boolean> hasEnded(TxnID transaction) {
        // A coordinator that is closed has no transactions, and a coordinator that another broker has taken over lacks
        // the newer transactions.
        return ask(
                        transaction,
                        open -> false,
                        coordinator -> coordinator.state.equals("Ready")
                                && transaction.getLeastSigBits() <= coordinator.leastSigBits)
                .thenCompose(isGone -> isGone
                        ? LeftoverEnd.read(broker, transaction).thenApply(LeftoverEnd::releasesAcknowledgements)
                        : CompletableFuture.completedFuture(false))
                .exceptionally(failure -> {
                    LOG.warn("Cannot check whether transaction {} has ended: {}", transaction, Causes.text(failure));
                    return false;
                });
    }

    /**
     * Fails if the coordinator is not loaded. If the coordinator has the transaction, this is expensive: a web thread
     * of its broker waits for all participants, and there is no answer if one of them is not loaded.
     *
     * @param ifAbsent receives statistics that are newer than the answer
     */
    public <T> CompletableFuture<T> ask(
            TxnID transaction,
            Function<TransactionMetadata, T> ifPresent,
            Function<TransactionCoordinatorStats, T> ifAbsent) {
        return Stages.call(this::transactions)
                .thenCompose(admin -> admin.getTransactionMetadataAsync(transaction)
                        .thenApply(ifPresent)
                        .exceptionallyCompose(failure -> isNotFound(transaction, failure)
                                ? admin.getCoordinatorStatsByIdAsync(Math.toIntExact(transaction.getMostSigBits()))
                                        .thenApply(ifAbsent)
                                : CompletableFuture.failedFuture(failure)));
    }

    /**
     * A coordinator or topic that is not loaded has the same status code, so only the reason shows that the transaction
     * itself is missing.
     */
    private static boolean isNotFound(TxnID transaction, Throwable failure) {
        return FutureUtil.unwrapCompletionException(failure) instanceof NotFoundException missing
                && Objects.equals(new TransactionNotFoundException(transaction).getMessage(), missing.getHttpError());
    }

    private CompletableFuture<Transactions> transactions() {
        try {
            return CompletableFuture.completedFuture(broker().getAdminClient().transactions());
        } catch (PulsarServerException unavailable) {
            return CompletableFuture.failedFuture(unavailable);
        }
    }
}
