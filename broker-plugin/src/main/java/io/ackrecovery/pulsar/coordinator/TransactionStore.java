package io.ackrecovery.pulsar.coordinator;

import io.ackrecovery.pulsar.guard.GivenUpEnd;
import io.ackrecovery.pulsar.transactions.StoredDecisions;
import io.ackrecovery.pulsar.transactions.TransactionAges;
import io.ackrecovery.pulsar.transactions.TxnIds;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.supervisor.policy.Ticker;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.TransactionTimeoutTracker;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.apache.pulsar.transaction.coordinator.exceptions.CoordinatorException.InvalidTxnStatusException;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionLogImpl;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionSequenceIdGenerator;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;

/**
 * Pulsar's own store of a coordinator's transactions, whose answers pass through {@link GivenUpEnd}, and which
 * aborts none of the {@link StoredCommits}.
 */
final class TransactionStore extends MLTransactionMetadataStore
        implements StoredDecisions.Listener, TransactionAges.Source {

    private final StoredCommits commits;
    private final Optional<GivenUpEnd> givenUp;
    private final TransactionAges ages = new TransactionAges(Ticker.system());

    TransactionStore(
            TransactionCoordinatorID id,
            MLTransactionLogImpl log,
            TransactionTimeoutTracker timeouts,
            MLTransactionSequenceIdGenerator ids,
            long maxActive,
            StoredCommits commits,
            Optional<GivenUpEnd> givenUp) {
        super(id, log, timeouts, ids, maxActive);
        this.commits = commits;
        this.givenUp = givenUp;
    }

    @Override
    public CompletableFuture<TxnID> newTransaction(long timeout, String owner) {
        return super.newTransaction(timeout, owner).thenApply(begun -> {
            ages.onBegun(begun);
            // A very short timeout may have ended it already.
            if (super.getTxnMeta(begun).isCompletedExceptionally()) {
                ages.onEnded(begun);
            }
            return begun;
        });
    }

    @Override
    public TransactionAges ages() {
        return ages;
    }

    @Override
    public CompletableFuture<TxnMeta> getTxnMeta(TxnID transaction) {
        CompletableFuture<TxnMeta> stored = super.getTxnMeta(transaction);
        return givenUp.map(guard -> guard.onRead(transaction, stored)).orElse(stored);
    }

    @Override
    public CompletableFuture<Void> updateTxnStatus(
            TxnID transaction, TxnStatus next, TxnStatus expected, boolean isTimeout) {
        if (next == TxnStatus.ABORTING && commits.contains(TxnIds.fromPulsar(transaction))) {
            return CompletableFuture.failedFuture(new InvalidTxnStatusException(
                    "An operator has committed transaction " + transaction + "; end it as find-hanging says"));
        }
        if (isTimeout) {
            givenUp.ifPresent(guard -> super.getTxnMeta(transaction).thenAccept(guard::onTimeout));
        }
        CompletableFuture<Void> stored = super.updateTxnStatus(transaction, next, expected, isTimeout);
        if (next == TxnStatus.COMMITTED || next == TxnStatus.ABORTED) {
            stored.thenRun(() -> ages.onEnded(transaction));
        }
        return givenUp.map(guard -> guard.onUpdate(transaction, next, stored)).orElse(stored);
    }

    @Override
    public void onStored(TxnID transaction, Decision decision) {
        commits.update(TxnIds.fromPulsar(transaction), decision);
    }

    /** The transactions that have not ended. */
    List<TxnMeta> unfinished() {
        long any = -1;
        return getSlowTransactions(any);
    }
}
