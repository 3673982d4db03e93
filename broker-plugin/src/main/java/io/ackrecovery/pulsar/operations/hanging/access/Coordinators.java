package io.ackrecovery.pulsar.operations.hanging.access;

import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.pulsar.guard.CoordinatorQueries;
import io.ackrecovery.pulsar.topics.Namespaces;
import io.ackrecovery.pulsar.transactions.CoordinatorStats;
import io.ackrecovery.pulsar.transactions.TransactionAges;
import io.ackrecovery.store.internal.TransactionCounter;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.admin.PulsarAdminException.NotFoundException;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.policies.data.TransactionCoordinatorStats;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.apache.pulsar.transaction.coordinator.exceptions.CoordinatorException.TransactionNotFoundException;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStore;

/** Reads the coordinators of this broker, and asks and loads all with the broker's own credentials. */
public record Coordinators(PulsarService broker, PulsarCalls calls, CoordinatorLoader loader) {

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
                if (CoordinatorStats.isReady(stats)) {
                    Optional<TransactionAges> ages =
                            store instanceof TransactionAges.Source ours ? Optional.of(ours.ages()) : Optional.empty();
                    ready.put(id.getId(), new Local(unfinished, stats, ages));
                }
            }
        });
        return ready;
    }

    /** The answer about a transaction that the coordinator does not have. */
    public static CoordinatorAnswer absent(TxnID transaction, TransactionCoordinatorStats stats) {
        if (!CoordinatorStats.isReady(stats)) {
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

    /** Empty if the coordinator is not loaded. Gives its bundle an owner, as a load needs. */
    public CompletableFuture<Optional<TransactionCoordinatorStats>> stats(long id) {
        return calls.make(() -> new CoordinatorQueries(broker).stats(id));
    }

    /** Like {@link #stats}, but assigns no bundle. */
    public CompletableFuture<Optional<TransactionCoordinatorStats>> statsIfOwned(long id) {
        return calls.make(() -> new CoordinatorQueries(broker).statsIfOwned(id));
    }

    /** The transactions that have not ended, by number. Reads the coordinator's log from the bookies, and asks no broker. */
    public CompletableFuture<Map<Long, Status>> inLog(long id) {
        return new UnloadedLogs(broker, calls).unfinished(id);
    }

    /**
     * Never fails. If the coordinator has the transaction, it queries each participant, so that brokers acquire their
     * bundles, also in a namespace that has left: see {@link Namespaces}.
     */
    public CompletableFuture<CoordinatorAnswer> ask(TxnID transaction) {
        return calls.make(() -> broker.getAdminClient().transactions().getTransactionMetadataAsync(transaction))
                .<CoordinatorAnswer>thenApply(found -> new CoordinatorAnswer.Elsewhere(Status.valueOf(found.status)))
                .exceptionallyCompose(failure -> isNotFound(transaction, failure)
                        // These statistics are newer than the answer.
                        ? statsIfOwned(transaction.getMostSigBits())
                                .thenApply(stats -> stats.map(now -> absent(transaction, now))
                                        .orElseGet(Coordinators::notLoaded))
                        : CompletableFuture.failedFuture(failure))
                .exceptionally(Coordinators::notKnown);
    }

    /**
     * A coordinator or topic that is not loaded has the same status code, so only the reason shows that the transaction
     * itself is missing.
     */
    private static boolean isNotFound(TxnID transaction, Throwable failure) {
        return Causes.unwrap(failure) instanceof NotFoundException missing
                && Objects.equals(new TransactionNotFoundException(transaction).getMessage(), missing.getHttpError());
    }

    public static CoordinatorAnswer notKnown(Throwable failure) {
        return new CoordinatorAnswer.NotKnown(Causes.text(failure));
    }

    public static CoordinatorAnswer notLoaded() {
        return new CoordinatorAnswer.NotKnown("the coordinator is not loaded");
    }

    /**
     * For an operator's command. The coordinator may be in this broker, not be loaded, or not exist. If a namespace can
     * have left, this asks only about a transaction that the coordinator's log does not have. Never fails.
     */
    public CompletableFuture<CoordinatorAnswer> find(TxnID transaction) {
        return find(
                transaction,
                stats -> CoordinatorStats.excludes(stats, transaction.getLeastSigBits())
                        ? ask(transaction)
                        : calls.make(() -> Namespaces.canLeave(broker))
                                .thenCompose(canLeave ->
                                        canLeave ? findInLog(transaction, () -> ask(transaction)) : ask(transaction)));
    }

    /** Like {@link #find}, but never {@linkplain #ask asks}. Only for a transaction that was found absent before. */
    public CompletableFuture<CoordinatorAnswer> findAgain(TxnID transaction) {
        return find(transaction, stats -> {
            CompletableFuture<CoordinatorAnswer> absent = CompletableFuture.completedFuture(absent(transaction, stats));
            return CoordinatorStats.excludes(stats, transaction.getLeastSigBits())
                    ? absent
                    : findInLog(transaction, () -> absent);
        });
    }

    private CompletableFuture<CoordinatorAnswer> findInLog(
            TxnID transaction, Supplier<CompletableFuture<CoordinatorAnswer>> ifAbsent) {
        return inLog(transaction.getMostSigBits()).thenCompose(unfinished -> {
            Status status = unfinished.get(transaction.getLeastSigBits());
            return status == null
                    ? ifAbsent.get()
                    : CompletableFuture.completedFuture(new CoordinatorAnswer.Elsewhere(status));
        });
    }

    private CompletableFuture<CoordinatorAnswer> find(
            TxnID transaction,
            Function<TransactionCoordinatorStats, CompletableFuture<CoordinatorAnswer>> ifElsewhere) {
        long id = transaction.getMostSigBits();
        Local coordinator = local().get(id);
        if (coordinator != null) {
            return CompletableFuture.completedFuture(coordinator.find(transaction));
        }
        return exists(id)
                .thenCompose(exists -> exists
                        ? statsIfOwned(id)
                                .thenCompose(stats -> stats.isPresent()
                                        ? ifElsewhere.apply(stats.get())
                                        : CompletableFuture.completedFuture(notLoaded()))
                        : CompletableFuture.<CoordinatorAnswer>completedFuture(
                                CoordinatorAnswer.Forgotten.NO_COORDINATOR))
                .exceptionally(Coordinators::notKnown);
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
