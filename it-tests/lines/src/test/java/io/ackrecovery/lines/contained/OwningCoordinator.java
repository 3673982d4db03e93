package io.ackrecovery.lines.contained;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import java.util.List;
import java.util.Optional;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStore;

/** A coordinator whose log has deleted entries between those of open transactions. */
final class OwningCoordinator extends LogOwner {

    private final Coordinators coordinators = Coordinators.of(broker.broker());

    OwningCoordinator(RunningBroker broker) throws Exception {
        super(broker);
        coordinators.load(id);
        for (int i = 0; i < 3; i++) {
            coordinators.begin(id);
            coordinators.commit(coordinators.begin(id));
        }
        ledgers.add(coordinators.ledgers(id).get(0));
        coordinators.unload(id);
    }

    @Override
    List<String> logs() {
        return List.of(Coordinators.log(id));
    }

    @Override
    void connect() {
        coordinators.connect(id);
    }

    @Override
    Optional<?> ready() {
        return Optional.ofNullable(
                broker.broker().getTransactionMetadataStoreService().getStores().get(TransactionCoordinatorID.get(id)));
    }

    @Override
    void use() throws Exception {
        assertThat(coordinators.unfinished(id)).containsExactly(0L, 2L, 4L);
        coordinators.commit(new TxnID(id, 2));
    }

    @Override
    void useAgainAndRemove() throws Exception {
        assertThat(coordinators.unfinished(id)).containsExactly(0L, 4L);
        assertThat(coordinators.begin(id).getLeastSigBits()).isEqualTo(6);
        coordinators.unload(id);
    }

    /** Waits for the store, because a managed ledger whose close has thrown stays open. */
    @Override
    void unload() throws Exception {
        MLTransactionMetadataStore store = (MLTransactionMetadataStore) ready().orElseThrow();
        broker.broker()
                .getTransactionMetadataStoreService()
                .removeTransactionMetadataStore(TransactionCoordinatorID.get(id))
                .get();
        Pause.until(() -> store.getState() == MLTransactionMetadataStore.State.Close);
    }
}
