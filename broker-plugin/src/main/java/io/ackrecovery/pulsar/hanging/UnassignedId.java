package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.log.bookkeeper.Stages;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.TransactionMetadataStoreService;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionSequenceIdGenerator;

/**
 * An id that a client has brought from another Pulsar cluster. After its abort, a topic would hide the messages of the
 * transaction that gets the same id here. So the coordinator must pass the number first.
 */
record UnassignedId(PulsarService broker, Calls calls, TxnID id) {

    /** Setting the counter is not atomic, so it is safe only while clients cannot reach the number meanwhile. */
    private static final int MIN_DISTANCE = 10_000;

    private static final int AT_ONCE = 100;

    /** Durable on success. Fails if another broker has taken over the coordinator, and may have assigned the id. */
    CompletableFuture<?> retire() {
        TransactionCoordinatorID coordinator = TransactionCoordinatorID.get(id.getMostSigBits());
        if (!(broker.getTransactionMetadataStoreService().getStores().get(coordinator)
                instanceof MLTransactionMetadataStore store)) {
            throw new Refusal(
                    409, "the coordinator has not assigned this number, and is on another broker; end it there first");
        }
        long distance = id.getLeastSigBits() - store.getCoordinatorStats().leastSigBits;
        if (distance > MIN_DISTANCE) {
            store.getManagedLedger()
                    .getManagedLedgerInterceptor()
                    .onManagedLedgerPropertiesInitialize(Map.of(
                            MLTransactionSequenceIdGenerator.MAX_LOCAL_TXN_ID, String.valueOf(id.getLeastSigBits())));
        }
        // One more than needed: its record stores the counter, and follows that of a client that has got the id.
        int count = distance > MIN_DISTANCE ? 1 : (int) Math.max(0, distance) + 1;
        return Stages.forEach(Collections.nCopies(count, coordinator), AT_ONCE, this::useNextNumber)
                .thenRun(() -> {
                    if (store.getSlowTransactions(Long.MIN_VALUE).stream()
                            .anyMatch(each -> each.id().equals(id))) {
                        throw new Refusal(
                                409,
                                "the coordinator has just assigned " + id + " to a client; look again after its end");
                    }
                });
    }

    private CompletableFuture<Void> useNextNumber(TransactionCoordinatorID coordinator) {
        TransactionMetadataStoreService service = broker.getTransactionMetadataStoreService();
        return calls.make(
                () -> service.newTransaction(coordinator, calls.timeout().toMillis(), null)
                        .thenCompose(empty -> service.endTransaction(empty, TxnAction.ABORT_VALUE, false)));
    }
}
