package io.ackrecovery.differential;

import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.SubscriptionLogs;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.ManagedCursorImpl;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl.State;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.common.naming.TopicName;

/**
 * What a driver needs of a partition's subscription inside the broker, mostly to wait for a condition that no client
 * can see. Uses only classes of Pulsar.
 */
record Internals(PulsarService broker, String topic) {

    boolean isLoaded() {
        return broker.getBrokerService().getTopicReference(topic).isPresent();
    }

    Position markDeletePosition() {
        return cursor().getMarkDeletedPosition();
    }

    /** A dispatcher starts its next read after it has sent the entries of the last one. */
    void awaitDispatched() throws Exception {
        ManagedCursorImpl cursor = cursor();
        Wait.until("all is dispatched", () -> !cursor.hasMoreEntries() && cursor.hasPendingReadRequest());
    }

    /** The broker answers before it writes the cursor, so the next step would race with that write. */
    void awaitCursorWrites() throws Exception {
        if (isLoaded()) {
            awaitWrites(cursor());
        }
    }

    /** In Pulsar, a close races with the writes of cursors and with the creation of the next ledger. */
    static void awaitIdle(ManagedLedger log) throws Exception {
        for (ManagedCursor cursor : log.getCursors()) {
            awaitWrites((ManagedCursorImpl) cursor);
        }
        Set<State> rolling = Set.of(State.ClosingLedger, State.CreatingLedger);
        Wait.until("the next ledger is created", () -> {
            synchronized (log) {
                return !rolling.contains(((ManagedLedgerImpl) log).getState());
            }
        });
    }

    private static void awaitWrites(ManagedCursorImpl cursor) throws Exception {
        Collection<?> queued = (Collection<?>) field(cursor, "pendingMarkDeleteOps");
        Wait.until("the cursor is written", () -> {
            synchronized (queued) {
                return queued.isEmpty()
                        && field(cursor, "pendingMarkDeletedSubmittedCount").equals(0);
            }
        });
    }

    /** Does what the periodic flush does. Lifts the rate limit, so only a kill may follow. */
    void writeCursor() throws Exception {
        if (isLoaded()) {
            ManagedCursorImpl cursor = cursor();
            cursor.setThrottleMarkDelete(0);
            Position position = cursor.getMarkDeletedPosition();
            cursor.markDelete(
                    PositionFactory.create(position.getLedgerId(), position.getEntryId()), cursor.getProperties());
        }
    }

    /** From the metadata store. Negative if the cursor was closed or never written. */
    long cursorLedger() throws Exception {
        return broker.getDefaultManagedLedgerFactory()
                .getManagedLedgerInfo(TopicName.get(topic).getPersistenceNamingEncoding())
                .cursors
                .get(Partition.SUBSCRIPTION)
                .cursorsLedgerId;
    }

    /** The topic must not be loaded. */
    void deleteCursorLedger() throws Exception {
        long ledger = cursorLedger();
        try {
            if (ledger >= 0) {
                broker.getBookKeeperClient().deleteLedger(ledger);
            }
        } catch (BKException.BKNoSuchLedgerExistsOnMetadataServerException deleted) {
            // The last kill has lost it, and the topic was not loaded since.
        }
    }

    /** Empty if the pending-ack log is not open. */
    Optional<ManagedLedger> log() {
        return Optional.ofNullable(broker.getDefaultManagedLedgerFactory()
                .getManagedLedgers()
                .get(SubscriptionLogs.name(topic, Partition.SUBSCRIPTION)));
    }

    boolean isLogTrimmedBeyond(Position position) {
        return log().map(ManagedLedger::getSlowestConsumer)
                .filter(cursor -> cursor.getMarkDeletedPosition().compareTo(position) > 0)
                .isPresent();
    }

    private ManagedCursorImpl cursor() {
        PersistentTopic loaded = (PersistentTopic)
                broker.getBrokerService().getTopicReference(topic).orElseThrow();
        return (ManagedCursorImpl)
                loaded.getSubscription(Partition.SUBSCRIPTION).getCursor();
    }

    private static Object field(ManagedCursorImpl cursor, String name) throws ReflectiveOperationException {
        return Interception.field(ManagedCursorImpl.class, name, cursor);
    }
}
