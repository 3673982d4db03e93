package io.ackrecovery.pulsar.transactions;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.internal.KeptIds;
import io.ackrecovery.store.internal.Leftover;
import io.ackrecovery.supervisor.policy.Backoff;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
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
 * @param isKept whether it is one of the {@link KeptIds}
 */
public record LeftoverEnd(Optional<Decision> decision, boolean isKept) {

    private static final Logger LOG = LoggerFactory.getLogger(LeftoverEnd.class);

    private static final Backoff PAUSES = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(16));

    /** Also bounds the end markers that a clean-up writes at once. */
    static final int MAX_IN_ONE_READ = 256;

    public static CompletableFuture<LeftoverEnd> read(PulsarService broker, TxnID transaction) {
        return read(broker, List.of(transaction)).thenApply(ends -> Objects.requireNonNull(ends.get(transaction)));
    }

    /** The decisions come last, after the sync of the kept ids, because only they can still change. */
    private static CompletableFuture<Map<TxnID, LeftoverEnd>> read(PulsarService broker, List<TxnID> leftovers) {
        CompletableFuture<Map<TxnID, LeftoverEnd>> read = keptIds(broker, leftovers)
                .thenCompose(kept -> decisions(StoredDecisions.of(broker), leftovers)
                        .thenApply(decisions -> Maps.toMap(
                                leftovers,
                                id -> new LeftoverEnd(
                                        decisions.getOrDefault(id, Optional.empty()),
                                        Objects.requireNonNull(kept.get(id.getMostSigBits()))
                                                .contains(id.getLeastSigBits())))));
        Duration timeout = Duration.ofSeconds(broker.getConfiguration().getMetadataStoreOperationTimeoutSeconds());
        return Stages.withTimeout(timeout, read, TimeoutException::new);
    }

    private static CompletableFuture<Map<Long, KeptIds>> keptIds(PulsarService broker, List<TxnID> leftovers) {
        return readEach(
                leftovers.stream().map(TxnID::getMostSigBits).distinct().toList(),
                coordinator -> StoredKeptIds.of(broker, coordinator).read());
    }

    /** A malformed decision counts as none. */
    private static CompletableFuture<Map<TxnID, Optional<Decision>>> decisions(
            StoredDecisions stored, List<TxnID> leftovers) {
        CompletableFuture<List<TxnID>> candidates = leftovers.size() == 1
                ? CompletableFuture.completedFuture(leftovers)
                : stored.decided(Lists.transform(leftovers, TxnIds::fromPulsar))
                        .thenApply(decided -> Lists.transform(decided, TxnIds::toPulsar));
        return candidates.thenCompose(ids -> readEach(
                ids,
                id -> stored.get(id)
                        .exceptionallyCompose(failure -> failure.getCause() instanceof IllegalArgumentException
                                ? CompletableFuture.completedFuture(Optional.empty())
                                : CompletableFuture.failedFuture(failure))));
    }

    private static <K, V> CompletableFuture<Map<K, V>> readEach(List<K> keys, Function<K, CompletableFuture<V>> read) {
        return Stages.forEach(keys, MAX_IN_ONE_READ, key -> read.apply(key).thenApply(value -> Map.entry(key, value)))
                .thenApply(ImmutableMap::copyOf);
    }

    /**
     * Reads for several leftovers at once, and retries while the topic is open. Use the answer at once, and keep none
     * of it: an operator can store a decision at any time.
     *
     * @param leftovers a low-water mark must have passed each already. A coordinator stores its kept ids before it sends
     *     such a mark, so an earlier read could miss them
     * @return in the same order. After a failed read only the first, which must not wait for a node of the others
     */
    public static CompletableFuture<Map<TxnID, LeftoverEnd>> await(PersistentTopic topic, List<TxnID> leftovers) {
        CompletableFuture<Map<TxnID, LeftoverEnd>> stored = new CompletableFuture<>();
        attempt(topic, leftovers, 1, stored);
        return stored;
    }

    private static void attempt(
            PersistentTopic topic,
            List<TxnID> leftovers,
            int attempt,
            CompletableFuture<Map<TxnID, LeftoverEnd>> stored) {
        PulsarService broker = topic.getBrokerService().getPulsar();
        TxnID first = leftovers.get(0);
        read(broker, leftovers).whenComplete((ends, failure) -> {
            if (failure == null) {
                stored.complete(ends);
            } else if (topic.isClosingOrDeleting()) {
                stored.completeExceptionally(failure);
            } else {
                if (Integer.bitCount(attempt) == 1) {
                    LOG.warn(
                            "Cannot read how a forgotten transaction must end; its clean-up waits:"
                                    + " transaction={} log={} attempt={} cause={}",
                            first,
                            topic.getName(),
                            attempt,
                            Causes.text(failure));
                }
                broker.getExecutor()
                        .schedule(
                                () -> attempt(topic, List.of(first), attempt + 1, stored),
                                PAUSES.step(attempt).toMillis(),
                                TimeUnit.MILLISECONDS);
            }
        });
    }

    /** Pulsar logs only the leftover with which its clean-up has begun. */
    public static void log(TxnID transaction, Decision end, String log) {
        LOG.warn(
                "Ending a transaction that a low-water mark has passed: transaction={} end={} log={}",
                transaction,
                end,
                log);
    }

    /** For a topic that does not have the transaction in doubt. Empty if it must keep the transaction open. */
    public Optional<Decision> ofMessages() {
        return new Leftover(decision, isKept, false).ofMessages();
    }

    public boolean releasesAcknowledgements() {
        return new Leftover(decision, isKept, false).releasesAcknowledgements();
    }
}
