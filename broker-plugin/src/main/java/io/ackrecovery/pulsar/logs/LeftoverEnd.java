package io.ackrecovery.pulsar.logs;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.supervisor.policy.Backoff;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What is stored about a transaction that a topic or subscription has open, and its coordinator does not have. Pulsar
 * would abort it.
 *
 * @param decision that of an operator
 * @param isKept whether it is one of the {@link io.ackrecovery.store.internal.KeptIds}
 */
public record LeftoverEnd(Optional<Decision> decision, boolean isKept) {

    private static final Logger LOG = LoggerFactory.getLogger(LeftoverEnd.class);

    private static final Backoff PAUSES = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(16));

    /** A malformed decision counts as none. */
    public static CompletableFuture<LeftoverEnd> read(PulsarService broker, TxnID transaction) {
        CompletableFuture<LeftoverEnd> read = Stages.call(() -> StoredDecisions.of(broker)
                .get(transaction)
                .exceptionallyCompose(failure -> failure.getCause() instanceof IllegalArgumentException
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure))
                .thenCombine(
                        StoredKeptIds.of(broker, transaction.getMostSigBits()).read(),
                        (decision, kept) -> new LeftoverEnd(decision, kept.contains(transaction.getLeastSigBits()))));
        Duration timeout = Duration.ofSeconds(broker.getConfiguration().getMetadataStoreOperationTimeoutSeconds());
        return Stages.withTimeout(timeout, read, TimeoutException::new);
    }

    /** Retries while the topic is open. */
    public static CompletableFuture<LeftoverEnd> await(PersistentTopic topic, TxnID transaction) {
        CompletableFuture<LeftoverEnd> stored = new CompletableFuture<>();
        attempt(topic, transaction, 1, stored);
        return stored;
    }

    private static void attempt(
            PersistentTopic topic, TxnID transaction, int attempt, CompletableFuture<LeftoverEnd> stored) {
        PulsarService broker = topic.getBrokerService().getPulsar();
        read(broker, transaction).whenComplete((end, failure) -> {
            if (failure == null) {
                stored.complete(end);
            } else if (topic.isClosingOrDeleting()) {
                stored.completeExceptionally(failure);
            } else {
                if (Integer.bitCount(attempt) == 1) {
                    LOG.warn(
                            "Cannot read how a forgotten transaction must end; its clean-up waits:"
                                    + " transaction={} log={} attempt={} cause={}",
                            transaction,
                            topic.getName(),
                            attempt,
                            Causes.text(failure));
                }
                broker.getExecutor()
                        .schedule(
                                () -> attempt(topic, transaction, attempt + 1, stored),
                                PAUSES.step(attempt).toMillis(),
                                TimeUnit.MILLISECONDS);
            }
        });
    }

    /** Empty if the topic must keep the transaction open. */
    public Optional<Decision> ofMessages() {
        return decision.or(() -> isKept ? Optional.empty() : Optional.of(Decision.ABORT));
    }

    /** A stored commit does not say whether to apply the acknowledgements. Only {@code end-transaction} finds that out. */
    public boolean releasesAcknowledgements() {
        return !isKept || decision.equals(Optional.of(Decision.ABORT));
    }
}
