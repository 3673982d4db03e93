package io.ackrecovery.pulsar.guard;

import io.ackrecovery.log.bookkeeper.Stages;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pulsar.broker.service.Dispatcher;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;

/**
 * After an abort, the handle locks itself, then the subscription, and then the dispatcher. A new consumer and the close
 * of a topic lock the handle last, so both can wait for each other forever. This takes the other two locks first.
 */
final class AbortDeadlock extends AppendGuard {

    AbortDeadlock(Appends next, GuardedSubscription subscription) {
        super(next, subscription);
    }

    @Override
    public CompletableFuture<Void> abort(TxnID txn, AckType type) {
        return type == AckType.Cumulative ? next.abort(txn, type) : handleLast(next.abort(txn, type));
    }

    /** The locks must surround the handle's callback rather than the completion, which may come before it is added. */
    private CompletableFuture<Void> handleLast(CompletableFuture<Void> appended) {
        PersistentSubscription owner = subscription.owner();
        CompletableFuture<Void> answer = new CompletableFuture<>() {
            @Override
            public CompletableFuture<Void> thenAccept(Consumer<? super Void> callback) {
                return super.thenAccept(none -> {
                    synchronized (owner) {
                        Dispatcher dispatcher = owner.getDispatcher();
                        synchronized (dispatcher == null ? owner : dispatcher) {
                            callback.accept(null);
                        }
                    }
                });
            }
        };
        Stages.forward(appended, answer);
        return answer;
    }
}
