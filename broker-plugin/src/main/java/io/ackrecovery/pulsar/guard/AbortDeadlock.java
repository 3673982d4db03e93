package io.ackrecovery.pulsar.guard;

import java.util.concurrent.CompletableFuture;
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
        CompletableFuture<Void> appended = next.abort(txn, type);
        return type == AckType.Cumulative
                ? appended
                : SurroundedAnswer.of(appended, subscription::withDispatcherLocked);
    }
}
