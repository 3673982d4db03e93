package io.ackrecovery.pulsar.coordinator;

import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.store.internal.TransactionCounter;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionSequenceIdGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pulsar's counter of a coordinator, except that it leaves out the numbers that a lost end of the log may have used.
 * A managed ledger forgets a missing or empty last ledger as it opens, and stores this counter in the same write. So no
 * crash can come between the two. The managed ledger makes its calls one after the other.
 */
final class TransactionNumbers extends MLTransactionSequenceIdGenerator {

    private static final Logger LOG = LoggerFactory.getLogger(TransactionNumbers.class);

    private final String log;
    private final StoredLosses losses;
    private volatile long lastLedger = -1;
    private volatile long stored = -1;
    private volatile boolean isOpening;
    private volatile boolean isDistrusted;
    private volatile boolean isEndUnknown;

    TransactionNumbers(String log, StoredLosses losses) {
        this.log = log;
        this.losses = losses;
    }

    /** The log is about to be opened with this last ledger, whose id the managed ledger does not pass on. */
    void expect(long ledger) {
        lastLedger = ledger;
    }

    /** Says whether the last ledger may be closed too early, because its bookies have come back empty. */
    void distrustEnd(boolean mayBeCut) {
        isDistrusted = mayBeCut;
    }

    void beforeOpen() {
        isOpening = true;
    }

    /** A jump beyond a foreign id calls this too. */
    @Override
    public void onManagedLedgerPropertiesInitialize(Map<String, String> properties) {
        super.onManagedLedgerPropertiesInitialize(properties);
        stored = last();
        // Only a new log lacks the property.
        isEndUnknown = isOpening && properties.containsKey(MAX_LOCAL_TXN_ID);
        isOpening = false;
    }

    /** Not called if the last ledger is missing. A repair records a loss before it lets that ledger open. */
    @Override
    public CompletableFuture<Void> onManagedLedgerLastLedgerInitialize(String name, LastEntryHandle last) {
        CompletableFuture<Void> read = super.onManagedLedgerLastLedgerInitialize(name, last);
        return losses.latest(log).thenCompose(givenUp -> {
            isEndUnknown = isDistrusted || givenUp.concerns(lastLedger);
            return isEndUnknown ? read.exceptionally(gone -> null) : read;
        });
    }

    @Override
    public void onUpdateManagedLedgerInfo(Map<String, String> properties) {
        if (isEndUnknown) {
            isEndUnknown = false;
            moveTo(Math.max(stored, last()) + TransactionCounter.NUMBERS_OF_A_GAP);
            LOG.warn(
                    "Moving the transaction counter, because the end of the log may be lost: log={} counter={}",
                    log,
                    last());
        }
        super.onUpdateManagedLedgerInfo(properties);
    }

    /** The number that was assigned last. */
    long last() {
        Map<String, String> current = new HashMap<>();
        super.onUpdateManagedLedgerInfo(current);
        return Long.parseLong(current.get(MAX_LOCAL_TXN_ID));
    }

    /** Only before the first number is assigned. */
    void moveTo(long number) {
        super.onManagedLedgerPropertiesInitialize(Map.of(MAX_LOCAL_TXN_ID, String.valueOf(number)));
    }
}
