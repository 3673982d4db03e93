package io.ackrecovery.it.support;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.transaction.TxnID;

/** A broker's handle that counts the individual acknowledgements in its replay, and can pause the replay. */
public final class CountingHandle extends PendingAckHandleImpl {

    /** By topic, because the superclass starts the replay in its constructor, before a field of this class is set. */
    private static final Map<String, Replayed> REPLAYED = new ConcurrentHashMap<>();

    /** The progress of a replay. */
    public static final class Replayed {
        private final AtomicInteger records = new AtomicInteger();
        private final int holdAt;
        private final CompletableFuture<Void> held = new CompletableFuture<>();
        private final CompletableFuture<Void> resume = new CompletableFuture<>();

        private Replayed(int holdAt) {
            this.holdAt = holdAt;
        }

        public int records() {
            return records.get();
        }

        /** Completes when the replay pauses. It then blocks its thread until {@link #resume}. */
        public CompletableFuture<Void> held() {
            return held;
        }

        public void resume() {
            resume.complete(null);
        }

        private void onRecord() {
            if (records.incrementAndGet() == holdAt) {
                held.complete(null);
                resume.join();
            }
        }
    }

    private CountingHandle(PersistentSubscription subscription) {
        super(subscription);
    }

    /** Replaces the handle of a subscription, which must not have a log open, and starts a replay. */
    public static Replayed replay(PersistentSubscription subscription, int holdAt) throws ReflectiveOperationException {
        Replayed replayed = new Replayed(holdAt);
        REPLAYED.put(subscription.getTopicName(), replayed);
        Interception.setField(
                PersistentSubscription.class, "pendingAckHandle", subscription, new CountingHandle(subscription));
        return replayed;
    }

    @Override
    protected void handleIndividualAckRecover(TxnID txn, List<MutablePair<Position, Integer>> positions) {
        REPLAYED.get(getTopicName()).onRecord();
        super.handleIndividualAckRecover(txn, positions);
    }
}
