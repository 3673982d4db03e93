package io.ackrecovery.pulsar.transactions;

import io.ackrecovery.pulsar.compat.Provider;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.store.internal.CleanUp;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.broker.PulsarService;

/** Tells from a broker's settings whose transaction buffers and pending-ack stores it runs. */
public final class CleanUps {

    private CleanUps() {}

    public static CleanUp of(PulsarService broker) {
        boolean runsOnlyOurs = Stream.of(Provider.values()).allMatch(each -> each.isActive(broker.getConfiguration()))
                && StockInternals.canKeepAcks()
                && broker.getManagedLedgerStorage().getStorageClasses().stream()
                        .allMatch(storage -> storage.getManagedLedgerFactory() instanceof ManagedLedgerFactoryImpl);
        return runsOnlyOurs ? CleanUp.KEEPS : CleanUp.ABORTS;
    }
}
