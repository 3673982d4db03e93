package io.ackrecovery.pulsar.pendingack;

import com.google.common.base.Suppliers;
import com.google.common.collect.Sets;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.guard.UnrecordedEnds;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.pendingack.PendingAckStore;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckReplyCallBack;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckOp;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.apache.pulsar.common.api.proto.TxnAction;

/** The subscription that has a shared log. It replays acknowledgements whose {@link UnrecordedEnds} never reach it. */
record SharedLogOwner(LiveSubscription live) {

    /** Releases the transactions of the other subscriptions. Returns the store. */
    static CompletableFuture<PendingAckStore> ofClaimed(
            PersistentSubscription subscription, CompletableFuture<PendingAckStore> store) {
        SharedLogOwner owner = new SharedLogOwner(new LiveSubscription(subscription));
        Set<Long> ledgers =
                owner.live().topic().getManagedLedger().getLedgersInfo().keySet();
        return owner.watching(store, () -> owner.held().outside(ledgers));
    }

    /**
     * Also releases the owner's own replayed transactions. Whichever subscription loads first gets a log without a
     * claim, so this one may have been refused when they ended. Returns the store.
     */
    static CompletableFuture<PendingAckStore> ofUnclaimed(
            PersistentSubscription subscription, CompletableFuture<PendingAckStore> store) {
        SharedLogOwner owner = new SharedLogOwner(new LiveSubscription(subscription));
        Supplier<Set<TxnID>> atFirst = Suppliers.memoize(() -> owner.held().all());
        return owner.watching(
                store, () -> Sets.intersection(atFirst.get(), owner.held().all()));
    }

    private CompletableFuture<PendingAckStore> watching(
            CompletableFuture<PendingAckStore> store, Supplier<Set<TxnID>> held) {
        Future<?> unused = store.thenRun(() -> ends().releaseWhenEnded(held, this::release));
        return store;
    }

    private void release(TxnID ended) {
        PendingAckHandleImpl handle = live.handle();
        boolean commits = new CursorCommit(handle, live.subscription().getCursor()).hasParts(ended);
        Pair<TxnID, Position> cumulative = StockInternals.cumulativeAck(handle);
        if (cumulative == null || cumulative.getKey().equals(ended)) {
            ends().end(ended, commits ? TxnAction.COMMIT : TxnAction.ABORT);
            return;
        }
        // The handle would release nothing, and would record an abort that Pulsar's replay takes for the end of the
        // other transaction's cumulative acknowledgement. So this end gets no record.
        synchronized (handle) {
            new MLPendingAckReplyCallBack(handle)
                    .handleMetadataEntry(new PendingAckMetadataEntry()
                            .setTxnidMostBits(ended.getMostSigBits())
                            .setTxnidLeastBits(ended.getLeastSigBits())
                            .setAckType(AckType.Individual)
                            .setPendingAckOp(commits ? PendingAckOp.COMMIT : PendingAckOp.ABORT));
        }
    }

    private HeldTransactions held() {
        return new HeldTransactions(live.handle());
    }

    private UnrecordedEnds ends() {
        return new UnrecordedEnds(live.subscription());
    }
}
