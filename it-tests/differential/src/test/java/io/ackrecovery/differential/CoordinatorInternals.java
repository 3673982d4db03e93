package io.ackrecovery.differential;

import io.ackrecovery.differential.Operation.Ending;
import io.ackrecovery.it.support.Coordinators;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.TransactionMetadataStoreService;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.TransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;

/** One coordinator, called as a client's connection would call it. A client cannot choose its coordinator. Blocking. */
record CoordinatorInternals(PulsarService broker, TransactionCoordinatorID id) {

    String log() {
        return Coordinators.log(id.getId());
    }

    CompletableFuture<Void> beginLoad() {
        return service().handleTcClientConnect(id);
    }

    TransactionMetadataStore load() throws Exception {
        Wait.get(beginLoad());
        return Objects.requireNonNull(service().getStores().get(id), "the coordinator has closed");
    }

    void unload() throws Exception {
        ManagedLedger open = Coordinators.of(broker).managedLedger(id.getId());
        if (open != null) {
            Internals.awaitIdle(open);
        }
        // Refused for an instant after a load.
        Wait.until(
                "the coordinator is removed",
                () -> !service().removeTransactionMetadataStore(id).isCompletedExceptionally());
        Wait.until("its log is closed", () -> Coordinators.of(broker).managedLedger(id.getId()) == null);
    }

    CompletableFuture<TxnID> begin(TopicName topic) {
        return service()
                .newTransaction(id, Duration.ofHours(1).toMillis(), null)
                .thenCompose(begun -> service()
                        .addProducedPartitionToTxn(begun, List.of(topic.toString()))
                        .thenApply(added -> begun));
    }

    void end(TxnID transaction, Ending ending) throws Exception {
        int action = ending == Ending.COMMIT ? TxnAction.COMMIT_VALUE : TxnAction.ABORT_VALUE;
        Wait.get(
                ending == Ending.ADMIN_ABORT
                        ? broker.getAdminClient().transactions().abortTransactionAsync(transaction)
                        : service().endTransaction(transaction, action, ending == Ending.TIMEOUT));
    }

    void decide(TxnID transaction, boolean commit) throws Exception {
        Wait.get(service()
                .updateTxnStatus(
                        transaction, commit ? TxnStatus.COMMITTING : TxnStatus.ABORTING, TxnStatus.OPEN, false));
    }

    /** Loads the coordinator. */
    List<TxnID> unfinished() throws Exception {
        return load().getSlowTransactions(0).stream().map(TxnMeta::id).toList();
    }

    private TransactionMetadataStoreService service() {
        return broker.getTransactionMetadataStoreService();
    }
}
