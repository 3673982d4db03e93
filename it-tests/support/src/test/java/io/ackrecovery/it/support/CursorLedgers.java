package io.ackrecovery.it.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.impl.ManagedCursorImpl;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.metadata.api.MetadataStore;

/** Controls where the cursor of {@link TransactionClient#SUBSCRIPTION} is stored. Blocking. */
public final class CursorLedgers {
    private CursorLedgers() {}

    /** Loads the topic with the metadata of a crash. They name a cursor ledger that the unload has deleted. */
    public static List<Integer> deliveredAfterRewind(RunningBroker broker, String topic) throws Exception {
        MetadataStore metadata = broker.broker().getLocalMetadataStore();
        ManagedCursorImpl cursor =
                (ManagedCursorImpl) broker.subscription(topic).getCursor();
        awaitPersisted(cursor);
        String path = "/managed-ledgers/" + cursor.getManagedLedger().getName() + "/" + cursor.getName();
        byte[] open = metadata.get(path).get(15, TimeUnit.SECONDS).orElseThrow().getValue();
        long ledger = cursor.getCursorLedger();
        assertThat(ledger).as("cursor ledger").isNotNegative();
        broker.unload(topic);
        // The unload does not wait for the deletion.
        Pause.until(() -> broker.broker()
                .getBookKeeperClient()
                .getLedgerMetadata(ledger)
                .handle((found, missing) -> found == null)
                .get(15, TimeUnit.SECONDS));
        metadata.put(path, open, Optional.empty()).get(15, TimeUnit.SECONDS);
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            return broker.client().deliveredBeforeNext(consumer);
        }
    }

    /** A cursor moves before it has created its ledger. An unload in between fails, or stores the old position. */
    public static void awaitPersisted(ManagedCursor moved) {
        Pause.until(() -> moved.getMarkDeletedPosition().equals(moved.getPersistentMarkDeletedPosition())
                && !((ManagedCursorImpl) moved).getState().equals("SwitchingLedger"));
    }

    /** Starts a new cursor ledger if the current one is a second old. This updates the metadata store. */
    public static void rollOver(RunningBroker broker, String topic) {
        ManagedCursor cursor = broker.subscription(topic).getCursor();
        cursor.getManagedLedger().getConfig().setLedgerRolloverTimeout(1);
        cursor.periodicRollover();
    }
}
