package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.log.LogNaming;
import io.ackrecovery.log.bookkeeper.Stages;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.intercept.ManagedLedgerInterceptor;

/**
 * Adds the claim of {@link LogClaims} to the metadata that a managed ledger stores as it opens. So the first
 * acknowledgement waits for no write that a stock broker would not make.
 *
 * @param topic that of the subscription; empty if no other can have the log's name
 * @param mayWrite asked after the recovery of the last ledger. Its failure ends the open before it creates a ledger
 */
record ClaimOnOpen(Optional<String> topic, Supplier<CompletableFuture<Void>> mayWrite)
        implements ManagedLedgerInterceptor {

    @Override
    public void onUpdateManagedLedgerInfo(Map<String, String> properties) {
        topic.ifPresent(owner -> properties.put(LogNaming.OWNER_PROPERTY, owner));
    }

    @Override
    public void onManagedLedgerPropertiesInitialize(Map<String, String> properties) {}

    @Override
    public CompletableFuture<Void> onManagedLedgerLastLedgerInitialize(String name, LastEntryHandle last) {
        return Stages.call(mayWrite);
    }

    @Override
    public void beforeAddEntry(AddEntryOperation append, int messages) {}
}
