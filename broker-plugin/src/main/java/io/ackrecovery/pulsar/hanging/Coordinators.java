package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.pulsar.compat.Provider;
import io.ackrecovery.pulsar.guard.CoordinatorQueries;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.admin.PulsarAdminException.NotFoundException;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.policies.data.TransactionCoordinatorStats;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStore;

/** Reads the coordinators of this broker, and asks and loads all with the broker's own credentials. */
record Coordinators(PulsarService broker, Calls calls, CoordinatorLoader loader) {

    private static final String READY = "Ready";

    /** The transactions of a coordinator in this broker at one moment. */
    record Local(Map<TxnID, TxnMeta> unfinished, TransactionCoordinatorStats stats) {

        Presence find(TxnID id) {
            TxnMeta transaction = unfinished.get(id);
            return transaction == null ? absent(id, stats) : Presence.Here.of(transaction);
        }
    }

    /** Those that are ready, by id. Does not call {@code getTxnMeta}, which a guard takes for an attempt to end. */
    Map<Long, Local> local() {
        Map<Long, Local> ready = new HashMap<>();
        broker.getTransactionMetadataStoreService().getStores().forEach((id, store) -> {
            if (store instanceof MLTransactionMetadataStore) {
                Map<TxnID, TxnMeta> unfinished = new HashMap<>();
                store.getSlowTransactions(Long.MIN_VALUE).forEach(each -> unfinished.put(each.id(), each));
                // Afterwards, because a store that is closed has no transactions.
                TransactionCoordinatorStats stats = store.getCoordinatorStats();
                if (READY.equals(stats.state)) {
                    ready.put(id.getId(), new Local(unfinished, stats));
                }
            }
        });
        return ready;
    }

    /** A coordinator that another broker has taken over lacks the newer transactions. */
    private static Presence absent(TxnID transaction, TransactionCoordinatorStats stats) {
        if (!READY.equals(stats.state)) {
            return new Presence.NotKnown("the coordinator is not ready");
        }
        return transaction.getLeastSigBits() <= stats.leastSigBits
                ? new Presence.Forgotten()
                : new Presence.NotKnown("the coordinator has not assigned this transaction number");
    }

    /** Clients can send any id, and a broker would create a log for a coordinator that does not exist. */
    CompletableFuture<Boolean> exists(long id) {
        return calls.make(() -> broker.getBrokerService()
                        .fetchPartitionedTopicMetadataAsync(SystemTopicNames.TRANSACTION_COORDINATOR_ASSIGN))
                .thenApply(coordinators -> id >= 0 && id < coordinators.partitions);
    }

    /** Empty if the coordinator is not loaded. */
    CompletableFuture<Optional<TransactionCoordinatorStats>> stats(long id) {
        return calls.make(
                        () -> broker.getAdminClient().transactions().getCoordinatorStatsByIdAsync(Math.toIntExact(id)))
                .thenApply(Optional::of)
                .exceptionallyCompose(failure -> Causes.unwrap(failure) instanceof NotFoundException
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }

    /**
     * Never fails. If the coordinator has the transaction, this is expensive: a web thread of its broker waits for all
     * participants, and there is no answer if one of them is not loaded.
     */
    CompletableFuture<Presence> ask(TxnID transaction) {
        return calls.make(() -> broker.getAdminClient().transactions().getTransactionMetadataAsync(transaction))
                .<Presence>thenApply(found -> new Presence.Elsewhere(
                        found.openTimestamp + found.timeoutAt,
                        found.producedPartitions.size() + found.ackedPartitions.size()))
                .exceptionallyCompose(failure -> CoordinatorQueries.isNotFound(transaction, failure)
                        ? stats(transaction.getMostSigBits())
                                .thenApply(stats -> stats.map(loaded -> absent(transaction, loaded))
                                        .orElseGet(Coordinators::notLoaded))
                        : CompletableFuture.failedFuture(failure))
                .exceptionally(failure -> new Presence.NotKnown(Causes.text(failure)));
    }

    static Presence notLoaded() {
        return new Presence.NotKnown("the coordinator is not loaded");
    }

    /** Like {@link #ask}, for a coordinator that may be in this broker. */
    CompletableFuture<Presence> find(TxnID transaction) {
        Local coordinator = local().get(transaction.getMostSigBits());
        return coordinator == null
                ? ask(transaction)
                : CompletableFuture.completedFuture(coordinator.find(transaction));
    }

    /** Pulsar's own replay of a damaged log never ends, so only a supervised one may start without a client. */
    boolean mayLoad() {
        return Provider.COORDINATORS.isActive(broker.getConfiguration());
    }

    /** It must exist. */
    CompletableFuture<Void> load(long id) {
        return loader.load(id);
    }
}
