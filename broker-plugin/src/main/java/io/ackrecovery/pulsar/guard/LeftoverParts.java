package io.ackrecovery.pulsar.guard;

import io.ackrecovery.pulsar.compat.StockInternals;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.impl.AckSetStateUtil;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * Until the next load, the handle refuses parts of batches because of transactions that have ended before a seek. The
 * repair of the seek deletes those transactions from the log, so a replay would accept such a request, with its whole
 * list. This guard does not write the request. The guard belongs to the repair, and has no switch of its own.
 */
final class LeftoverParts extends AppendGuard {
    private final BooleanSupplier repairsSeek;

    LeftoverParts(Appends next, GuardedSubscription subscription, BooleanSupplier repairsSeek) {
        super(next, subscription);
        this.repairsSeek = repairsSeek;
    }

    @Override
    public CompletableFuture<Void> individualAck(TxnID txn, List<MutablePair<Position, Integer>> positions) {
        if (!repairsSeek.getAsBoolean() || !meetsLeftover(positions)) {
            return next.individualAck(txn, positions);
        }
        CompletableFuture<Boolean> refused = new CompletableFuture<>();
        // The handle has added its check by then. Under the same lock, it cannot accept what is not written.
        subscription.thread().execute(() -> {
            synchronized (subscription.handle()) {
                if (meetsLeftover(positions)) {
                    refused.complete(true);
                }
            }
            refused.complete(false);
        });
        return refused.thenCompose(
                isRefused -> isRefused ? CompletableFuture.completedFuture(null) : next.individualAck(txn, positions));
    }

    private boolean meetsLeftover(List<MutablePair<Position, Integer>> positions) {
        PendingAckHandleImpl handle = subscription.handle();
        synchronized (handle) {
            Map<Position, MutablePair<Position, Integer>> pending = handle.getIndividualAckPositions();
            if (pending == null) {
                return false;
            }
            for (MutablePair<Position, Integer> ack : positions) {
                MutablePair<Position, Integer> all = pending.get(ack.left);
                if (all != null && conflicts(ack, all.left) && !isHeldByOpen(ack.left, all.left)) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Like the handle, this sees no overlap beyond the batch size, or beyond the last word with a free message. */
    private static boolean conflicts(MutablePair<Position, Integer> ack, Position held) {
        BitSet free = free(held);
        int checked = Math.min(ack.right, Long.SIZE * free.toLongArray().length);
        free.or(free(ack.left));
        return AckSetStateUtil.getAckSetArrayOrNull(ack.left) == null || free.nextClearBit(0) < checked;
    }

    /** Whether open transactions explain the whole conflict. They may be aborting, and their records are in the log. */
    private boolean isHeldByOpen(Position ack, Position held) {
        List<BitSet> open = StockInternals.individualAcks(subscription.handle()).values().stream()
                .flatMap(positions -> Stream.ofNullable(positions.get(ack)))
                .map(LeftoverParts::free)
                .toList();
        if (open.isEmpty()) {
            return false;
        }
        BitSet leftover = open.get(0);
        open.forEach(leftover::and);
        leftover.andNot(free(held));
        leftover.andNot(free(ack));
        return leftover.isEmpty();
    }

    /** The messages of its batch that a position does not acknowledge. */
    private static BitSet free(Position position) {
        long[] ackSet = AckSetStateUtil.getAckSetArrayOrNull(position);
        return ackSet == null ? new BitSet() : BitSet.valueOf(ackSet);
    }
}
