package io.ackrecovery.log.internal.writes;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.AsyncCallbacks.UpdatePropertiesCallback;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;

/** The properties of a managed ledger. They lie in the metadata store, so they outlast the loss of a ledger. */
public final class LogProperties {

    private LogProperties() {}

    /**
     * Durable when completed. If another broker has opened the log, or the answer is lost, this fails and Pulsar fences
     * the log. The caller must then see that its owner is closed, because Pulsar may not notice.
     */
    public static CompletableFuture<Void> set(ManagedLedger log, String key, String value) {
        CompletableFuture<Void> stored = new CompletableFuture<>();
        UpdatePropertiesCallback callback = new UpdatePropertiesCallback() {
            @Override
            public void updatePropertiesComplete(Map<String, String> properties, Object context) {
                stored.complete(null);
            }

            @Override
            public void updatePropertiesFailed(ManagedLedgerException failure, Object context) {
                stored.completeExceptionally(failure);
            }
        };
        log.asyncSetProperty(key, value, callback, null);
        return stored;
    }

    /** A fenced log refuses all reads and writes until it is opened again. Takes no lock. */
    public static boolean isFenced(ManagedLedger log) {
        return log instanceof ManagedLedgerImpl implementation
                && implementation.getState().isFenced();
    }
}
