package io.ackrecovery.pulsar.operations.hanging.ending;

import static org.apache.pulsar.transaction.coordinator.impl.MLTransactionSequenceIdGenerator.MAX_LOCAL_TXN_ID;

import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.log.internal.writes.LogProperties;
import io.ackrecovery.pulsar.operations.hanging.access.Coordinators;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.transactions.StoredKeptIds;
import io.ackrecovery.store.internal.KeptIds;
import io.ackrecovery.store.internal.TransactionCounter;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.broker.TransactionMetadataStoreService;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStore;

/**
 * Ids of one coordinator that clients have brought from another Pulsar cluster. A transaction that gets the same id here would commit
 * what is open under it, and a topic that has aborted the id would hide the new messages. Topics and subscriptions may
 * know any id near these, so the coordinator's counter jumps far beyond them.
 *
 * <p>The low-water mark then passes the other ids of that Pulsar cluster, whose own coordinator may have committed them.
 * So the numbers of the jump are first stored as {@link KeptIds}.
 */
record UnassignedIds(Coordinators coordinators, long coordinatorId, List<Long> numbers) {

    UnassignedIds {
        numbers = numbers.stream()
                .filter(number -> !TransactionCounter.isOutOfReach(number))
                .toList();
    }

    /**
     * Makes sure that no future transaction gets these ids, unless their coordinator does not exist. Durable on success.
     * Call it on the thread of {@link PulsarCalls}, which keeps two jumps apart.
     *
     * @param now chooses the length of a jump
     */
    CompletableFuture<Void> retire(long now) {
        return coordinators.exists(coordinatorId).thenCompose(exists -> {
            if (!exists || numbers.isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            return service().getStores().get(coordinator()) instanceof MLTransactionMetadataStore store
                    ? jump(store, now)
                    : requireJumpElsewhere();
        });
    }

    private CompletableFuture<Void> requireJumpElsewhere() {
        return coordinators.stats(coordinatorId).thenAccept(stats -> {
            if (stats.isEmpty() || !new TransactionCounter(stats.get().leastSigBits).hasPassed(highest())) {
                throw new Refusal(
                        409,
                        "the coordinator has not assigned this number, and is on another broker; end it there first,"
                                + " as end-transaction does with --topics and --yes");
            }
        });
    }

    private CompletableFuture<Void> jump(MLTransactionMetadataStore store, long now) {
        TransactionCounter counter = new TransactionCounter(store.getCoordinatorStats().leastSigBits);
        if (numbers.stream().anyMatch(counter::hasAssigned)) {
            throw assignedMeanwhile();
        }
        if (counter.hasPassed(highest())) {
            return persist(store);
        }
        StoredKeptIds stored = StoredKeptIds.of(coordinators.broker(), coordinatorId);
        PulsarCalls calls = coordinators.calls();
        return calls.make(stored::read).thenCompose(kept -> {
            // An interrupted command may have stored a longer jump.
            TransactionCounter after = counter.beyond(Math.max(highest(), kept.highest()), now)
                    .orElseThrow(() -> new Refusal(
                            409,
                            "cannot end transaction " + new TxnID(coordinatorId, highest())
                                    + ": the coordinator would run out of numbers if its counter"
                                    + " passed this one; move the applications to a new topic or subscription"));
            return calls.make(() -> stored.update(earlier -> earlier.withJump(counter, after)))
                    .thenCompose(durable -> moveBy(store, after.last() - counter.last()));
        });
    }

    /** Clients may have begun transactions, and another command may have moved the counter, since the length was chosen. */
    private CompletableFuture<Void> moveBy(MLTransactionMetadataStore store, long length) {
        long last = store.getCoordinatorStats().leastSigBits;
        boolean isAssigned = numbers.stream().anyMatch(new TransactionCounter(last)::hasAssigned);
        // Even then, because new transactions must not get the stored numbers, whose leftovers wait for an operator.
        // Not atomic, but a client that begins meanwhile gets a number below the new counter.
        store.getManagedLedger()
                .getManagedLedgerInterceptor()
                .onManagedLedgerPropertiesInitialize(Map.of(MAX_LOCAL_TXN_ID, String.valueOf(last + length)));
        return persist(store).thenRun(() -> {
            if (isAssigned) {
                throw assignedMeanwhile();
            }
        });
    }

    private CompletableFuture<Void> persist(MLTransactionMetadataStore store) {
        // Pulsar falls back on this property if the last ledger is lost. A counter that went back would lie below the
        // low-water marks of the loaded topics, which would then abort healthy transactions.
        String last = String.valueOf(store.getCoordinatorStats().leastSigBits);
        return storeCounter(store)
                .thenCombine(
                        coordinators
                                .calls()
                                .make(() -> LogProperties.set(store.getManagedLedger(), MAX_LOCAL_TXN_ID, last)),
                        (logged, stored) -> (Void) null)
                .exceptionallyCompose(failure -> reloadIfFenced(store)
                        .exceptionally(repeatedByTheNextClient -> null)
                        .thenCompose(reloaded -> CompletableFuture.failedFuture(failure)));
    }

    /**
     * A lost answer fences the log. Pulsar notices that only at the request of a client, and until then no transaction
     * times out and the command cannot be repeated.
     */
    private CompletableFuture<Void> reloadIfFenced(MLTransactionMetadataStore store) {
        return coordinators.calls().make(() -> {
            boolean isInUse = store.equals(service().getStores().get(coordinator()));
            return isInUse && LogProperties.isFenced(store.getManagedLedger())
                    ? service()
                            .removeTransactionMetadataStore(coordinator())
                            .thenCompose(removed -> service().handleTcClientConnect(coordinator()))
                    : CompletableFuture.completedFuture(null);
        });
    }

    /**
     * Pulsar reads the counter from the last record of the log, so an empty transaction stores it, also after an
     * earlier command has failed to. The write fails if another broker has taken over the coordinator.
     */
    private CompletableFuture<Void> storeCounter(MLTransactionMetadataStore store) {
        PulsarCalls calls = coordinators.calls();
        return calls.make(() -> service()
                .newTransaction(coordinator(), calls.timeout().toMillis(), null)
                .thenCompose(empty -> {
                    // A client that got the id just before the jump has its record before this one.
                    boolean isAssigned = store.getSlowTransactions(Long.MIN_VALUE).stream()
                            .anyMatch(each -> numbers.contains(each.id().getLeastSigBits()));
                    return service()
                            .endTransaction(empty, TxnAction.ABORT_VALUE, false)
                            .thenRun(() -> {
                                if (isAssigned) {
                                    throw assignedMeanwhile();
                                }
                            });
                }));
    }

    private Refusal assignedMeanwhile() {
        return new Refusal(
                409,
                "the coordinator may just have assigned "
                        + (numbers.size() == 1 ? new TxnID(coordinatorId, highest()) : "one of these ids")
                        + " to a client; run find-hanging again");
    }

    private TransactionMetadataStoreService service() {
        return coordinators.broker().getTransactionMetadataStoreService();
    }

    private TransactionCoordinatorID coordinator() {
        return TransactionCoordinatorID.get(coordinatorId);
    }

    private long highest() {
        return Collections.max(numbers);
    }
}
