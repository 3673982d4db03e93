package io.ackrecovery.it.support;

import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.AckSetStateUtil;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.pendingack.PendingAckStore;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;

/** Requests to a subscription as its broker makes them, without a client or a coordinator. */
public final class SubscriptionRequests {

    private SubscriptionRequests() {}

    /** Acknowledges cumulatively. */
    public static CompletableFuture<Void> acknowledge(
            PersistentSubscription subscription, TxnID transaction, Message<Integer> upTo) {
        return subscription.transactionCumulativeAcknowledge(transaction, List.of(position(upTo)));
    }

    public static CompletableFuture<Void> end(
            PersistentSubscription subscription, TxnID transaction, TxnAction action) {
        return subscription.endTxn(transaction.getMostSigBits(), transaction.getLeastSigBits(), action.getValue(), 0);
    }

    /** Routes the calls of the subscription's handle to its store through {@code around}. The log must be loaded. */
    public static void interceptStore(PersistentSubscription subscription, Interception.Around around)
            throws ReflectiveOperationException {
        String field = "pendingAckStoreFuture";
        Object handle = subscription.getPendingAckHandle();
        CompletableFuture<?> store =
                (CompletableFuture<?>) Interception.field(PendingAckHandleImpl.class, field, handle);
        Interception.setField(
                PendingAckHandleImpl.class,
                field,
                handle,
                store.thenApply(loaded -> Interception.wrap(PendingAckStore.class, loaded, around)));
    }

    /** Some messages of a batch, as a position with an ack set. */
    public static Position part(Position entry, int batchSize, int first, int count) {
        BitSet left = new BitSet();
        left.set(0, batchSize);
        left.clear(first, first + count);
        return AckSetStateUtil.createPositionWithAckSet(
                entry.getLedgerId(), entry.getEntryId(), left.isEmpty() ? null : left.toLongArray());
    }

    /** The entry of the message. */
    public static Position position(Message<Integer> message) {
        MessageIdAdv id = (MessageIdAdv) message.getMessageId();
        return PositionFactory.create(id.getLedgerId(), id.getEntryId());
    }
}
