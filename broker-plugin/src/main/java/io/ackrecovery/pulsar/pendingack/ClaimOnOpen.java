package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.log.LogNaming;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.intercept.ManagedLedgerInterceptor;

/**
 * Adds the claim of {@link LogClaims} to the metadata that a managed ledger stores as it opens. So the first
 * acknowledgement waits for no write that a stock broker would not make.
 *
 * @param topic that of the subscription
 */
record ClaimOnOpen(String topic) implements ManagedLedgerInterceptor {

    @Override
    public void onUpdateManagedLedgerInfo(Map<String, String> properties) {
        properties.put(LogNaming.OWNER_PROPERTY, topic);
    }

    @Override
    public void onManagedLedgerPropertiesInitialize(Map<String, String> properties) {}

    @Override
    public CompletableFuture<Void> onManagedLedgerLastLedgerInitialize(String name, LastEntryHandle last) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void beforeAddEntry(AddEntryOperation append, int messages) {}
}
