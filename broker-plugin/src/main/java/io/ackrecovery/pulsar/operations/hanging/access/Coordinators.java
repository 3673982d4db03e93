package io.ackrecovery.pulsar.operations.hanging.access;

import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.pulsar.guard.CoordinatorQueries;
import io.ackrecovery.pulsar.logs.TransactionAges;
import io.ackrecovery.store.internal.TransactionCounter;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.admin.PulsarAdminException.NotFoundException;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.policies.data.TransactionCoordinatorStats;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStore;

/** Reads the coordinators of this broker, and asks and loads all with the broker's own credentials. */
public record Coordinators(PulsarService broker, PulsarCalls calls, CoordinatorLoader loader) {

    private static final String READY = "Ready";

    /**
     * The transactions of a coordinator in this broker at one moment.
     *
     * @param ages empty with Pulsar's own provider
     */
    public record Local(
            Map<TxnID, TxnMeta> unfinished, TransactionCoordinatorStats stats, Optional<TransactionAges> ages) {

        public CoordinatorAnswer find(TxnID id) {
            TxnMeta transaction = unfinished.get(id);
            return transaction == null ? absent(id, stats) : here(transaction);
        }

        public Stream<CoordinatorAnswer.Here> all() {
            return unfinished.values().stream().map(this::here);
        }

        private CoordinatorAnswer.Here here(TxnMeta transaction) {
            return CoordinatorAnswer.Here.of(
                    transaction,
                    ages.isPresent() ? OptionalLong.of(ages.get().millis(transaction)) : OptionalLong.empty());
        }

        /** @param now milliseconds since 1970 */
        public long millisSinceLoad(long now) {
            return ages.map(TransactionAges::millisSinceLoad).orElse(now - stats.recoverEndTime);
        }
    }

    /** The coordinators that are ready, by id. */
    public Map<Long, Local> local() {
        return local(broker);
    }

    public static Map<Long, Local> local(PulsarService broker) {
        Map<Long, Local> ready = new HashMap<>();
        broker.getTransactionMetadataStoreService().getStores().forEach((id, store) -> {
            if (store instanceof MLTransactionMetadataStore) {
                Map<TxnID, TxnMeta> unfinished = new HashMap<>();
                store.getSlowTransactions(Long.MIN_VALUE).forEach(each -> unfinished.put(each.id(), each));
                // Afterwards, because a store that is closed has no transactions.
                TransactionCoordinatorStats stats = store.getCoordinatorStats();
                if (READY.equals(stats.state)) {
                    Optional<TransactionAges> ages =
                            store instanceof TransactionAges.Source ours ? Optional.of(ours.ages()) : Optional.empty();
                    ready.put(id.getId(), new Local(unfinished, stats, ages));
                }
            }
        });
        return ready;
    }

    private static CoordinatorAnswer absent(TxnID transaction, TransactionCoordinatorStats stats) {
        if (!READY.equals(stats.state)) {
            return new CoordinatorAnswer.NotKnown("the coordinator is not ready");
        }
        TransactionCounter counter = new TransactionCounter(stats.leastSigBits);
        return new CoordinatorAnswer.Forgotten(Fact.ofAbsent(transaction.getLeastSigBits(), counter), counter);
    }

    /** Clients can send any id, and a broker would create a log for a coordinator that does not exist. */
    public CompletableFuture<Boolean> exists(long id) {
        return count().thenApply(count -> id >= 0 && id < count);
    }

    public CompletableFuture<Integer> count() {
        return calls.make(() -> broker.getBrokerService()
                        .fetchPartitionedTopicMetadataAsync(SystemTopicNames.TRANSACTION_COORDINATOR_ASSIGN))
                .thenApply(coordinators -> coordinators.partitions);
    }

    /** Unlike a query of the coordinator, this assigns no bundle. */
    public CompletableFuture<Boolean> isOwnedElsewhere(long id) {
        return loader.isOwnedElsewhere(id);
    }

    /** Empty if the coordinator is not loaded. */
    public CompletableFuture<Optional<TransactionCoordinatorStats>> stats(long id) {
        return calls.make(
                        () -> broker.getAdminClient().transactions().getCoordinatorStatsByIdAsync(Math.toIntExact(id)))
                .thenApply(Optional::of)
                .exceptionallyCompose(failure -> Causes.unwrap(failure) instanceof NotFoundException
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }

    /** Never fails. Expensive, see {@link CoordinatorQueries#ask}. */
    public CompletableFuture<CoordinatorAnswer> ask(TxnID transaction) {
        return calls.make(() -> new CoordinatorQueries(broker)
                        .ask(
                                transaction,
                                found -> new CoordinatorAnswer.Elsewhere(
                                        found.openTimestamp + found.timeoutAt,
                                        found.producedPartitions.size() + found.ackedPartitions.size(),
                                        Status.valueOf(found.status)),
                                stats -> absent(transaction, stats)))
                .exceptionally(failure -> new CoordinatorAnswer.NotKnown(Causes.text(failure)));
    }

    public static CoordinatorAnswer notLoaded() {
        return new CoordinatorAnswer.NotKnown("the coordinator is not loaded");
    }

    /** Like {@link #ask}, for a coordinator that may be in this broker, not loaded, or not exist. Loads nothing. */
    public CompletableFuture<CoordinatorAnswer> find(TxnID transaction) {
        long id = transaction.getMostSigBits();
        Local coordinator = local().get(id);
        if (coordinator != null) {
            return CompletableFuture.completedFuture(coordinator.find(transaction));
        }
        return exists(id)
                .thenCompose(exists -> exists
                        ? stats(id)
                                .thenCompose(stats -> stats.isPresent()
                                        ? ask(transaction)
                                        : CompletableFuture.completedFuture(notLoaded()))
                        : CompletableFuture.<CoordinatorAnswer>completedFuture(
                                CoordinatorAnswer.Forgotten.NO_COORDINATOR))
                .exceptionally(failure -> new CoordinatorAnswer.NotKnown(Causes.text(failure)));
    }

    /** For the periodic check. The coordinator must exist. */
    public CompletableFuture<Void> load(long id) {
        return loader.loadUnlessInDoubt(id);
    }

    /** For an operator's command. Runs the check only before a load. Fails with a {@link Refusal}. */
    public CompletableFuture<Void> requireLoaded(long id, Supplier<CompletableFuture<Void>> check) {
        return exists(id)
                .thenCompose(exists ->
                        exists ? stats(id).thenApply(Optional::isEmpty) : CompletableFuture.completedFuture(false))
                .thenCompose(isNeeded -> isNeeded
                        ? check.get().thenCompose(passed -> loader.load(id))
                        : CompletableFuture.completedFuture(null))
                .exceptionally(failure -> {
                    throw Causes.unwrap(failure) instanceof Refusal refusal
                            ? refusal
                            : new Refusal(
                                    503,
                                    "transaction coordinator " + id + " does not load; check its recovery: "
                                            + Causes.text(failure));
                });
    }
}
