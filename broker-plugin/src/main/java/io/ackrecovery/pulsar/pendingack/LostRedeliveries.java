package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.topics.Cursors;
import io.ackrecovery.pulsar.topics.GivenUpEntries;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.service.AbstractDispatcherMultipleConsumers;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;

/**
 * After an abort, a shared subscription reads the transaction's messages again by their positions, and before any other.
 * It would repeat the read of one that a repair has given up forever, unless that message is acknowledged.
 */
final class LostRedeliveries {

    private LostRedeliveries() {}

    /** Acknowledges the given-up messages that transactions hold. Call it before an abort. Takes only the cursor's locks. */
    static void acknowledge(PersistentSubscription subscription) {
        if (subscription.getTopic() instanceof PersistentTopic topic
                && topic.getTransactionBuffer() instanceof GivenUpEntries buffer
                && buffer.canMeetLoss()
                && StockInternals.dispatcher(subscription) instanceof AbstractDispatcherMultipleConsumers
                && subscription.getPendingAckHandle() instanceof PendingAckHandleImpl handle
                && handle.getIndividualAckPositions() != null) {
            ManagedCursor cursor = subscription.getCursor();
            Cursors.delete(
                    cursor,
                    handle.getIndividualAckPositions().keySet().stream()
                            // Without the ack set of a batch.
                            .map(held -> PositionFactory.create(held.getLedgerId(), held.getEntryId()))
                            .filter(message -> buffer.passes(cursor, message))
                            .toList());
        }
    }
}
