package io.ackrecovery.pulsar.guard;

import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cumulative acknowledgement keeps out the acknowledgements of all other transactions for good if its end is missing
 * or came first. When a conflict lasts, this guard asks the coordinator, and aborts a holder that has ended.
 */
final class EndedHolder extends AppendGuard {

    private static final Logger LOG = LoggerFactory.getLogger(EndedHolder.class);

    private final Function<TxnID, CompletableFuture<Boolean>> hasEnded;
    private final Duration interval;
    private final Ticker ticker;
    private final AtomicBoolean isAsking = new AtomicBoolean();

    /** The last transaction that has kept out another. This field and the next belong to the handle's thread. */
    private @Nullable TxnID conflicting;

    private long checkedAt;

    EndedHolder(
            Appends next,
            GuardedSubscription subscription,
            Function<TxnID, CompletableFuture<Boolean>> hasEnded,
            Duration interval,
            Ticker ticker) {
        super(next, subscription);
        this.hasEnded = hasEnded;
        this.interval = interval;
        this.ticker = ticker;
    }

    @Override
    public CompletableFuture<Void> cumulativeAck(TxnID txn, Position position) {
        TxnID holder = subscription.holder();
        if (holder != null && !holder.equals(txn) && isCheckDue(holder) && isAsking.compareAndSet(false, true)) {
            hasEnded.apply(holder)
                    .thenAcceptAsync(ended -> onAnswer(holder, ended), subscription.thread())
                    .whenComplete((none, failure) -> isAsking.set(false));
        }
        return next.cumulativeAck(txn, position);
    }

    private void onAnswer(TxnID holder, boolean ended) {
        if (ended && holder.equals(subscription.holder())) {
            LOG.info("Releasing what ended transaction {} has acknowledged: log={}", holder, subscription.log());
            subscription.abortAgain(holder);
        }
    }

    /** Most conflicts end within moments, and a check can be a request to another broker. */
    private boolean isCheckDue(TxnID holder) {
        boolean known = holder.equals(conflicting);
        if (known && ticker.nanos() - checkedAt < interval.toNanos()) {
            return false;
        }
        conflicting = holder;
        checkedAt = ticker.nanos();
        return known;
    }
}
