package io.ackrecovery.lines.parity;

import static io.ackrecovery.it.support.DirectSubscription.await;

import io.ackrecovery.it.support.Coordinators;
import java.util.List;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.TransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.TransactionSubscription;

/** A coordinator that no client uses, with open transactions and with ended ones that its cursor has forgotten. */
record ParityCoordinator(PulsarService broker, long id) {

    private static final int TRANSACTIONS = 30;
    private static final int OLDEST_OPEN = 5;

    void write(boolean batched) throws Exception {
        broker.getConfiguration().setTransactionLogBatchedWriteEnabled(batched);
        Coordinators coordinators = Coordinators.of(broker);
        coordinators.load(id);
        coordinators.beginMany(id, TRANSACTIONS);
        for (int number = 0; number < TRANSACTIONS; number++) {
            TxnID transaction = new TxnID(id, number);
            if (number > OLDEST_OPEN && number % 10 == 0) {
                await(store().addProducedPartitionToTxn(transaction, List.of("orders")));
                await(store().addAckedPartitionToTxn(
                                transaction,
                                List.of(TransactionSubscription.builder()
                                        .topic("in")
                                        .subscription("sub")
                                        .build())));
            } else if (number != OLDEST_OPEN) {
                coordinators.commit(transaction);
            }
        }
        ParityTopic.persist(cursor());
        cursor().resetCursor(PositionFactory.EARLIEST);
    }

    void load() throws Exception {
        Coordinators.of(broker).load(id);
    }

    void readInto(Fields fields) {
        ParityTopic.persist(cursor());
        fields.add("coordinator", store()).add("coordinatorLog", log()).add("logCursor", cursor());
    }

    /** Ends the oldest transaction and a new one. */
    void traffic() throws Exception {
        Coordinators coordinators = Coordinators.of(broker);
        coordinators.commit(new TxnID(id, OLDEST_OPEN));
        coordinators.commit(coordinators.begin(id));
    }

    ManagedCursor cursor() {
        return (ManagedCursor) Fields.get(log(), "cursor");
    }

    private Object log() {
        return Fields.get(store(), "transactionLog");
    }

    private TransactionMetadataStore store() {
        return broker.getTransactionMetadataStoreService().getStores().get(TransactionCoordinatorID.get(id));
    }
}
