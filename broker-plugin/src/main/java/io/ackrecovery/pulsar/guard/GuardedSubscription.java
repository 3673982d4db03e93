package io.ackrecovery.pulsar.guard;

import static io.ackrecovery.pulsar.transactions.LowWaterMarks.KEEP_OTHERS;

import io.ackrecovery.pulsar.compat.Compatibility;
import io.ackrecovery.pulsar.compat.Feature;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.topics.Cursors;
import io.ackrecovery.pulsar.transactions.LeftoverEnd;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.Dispatcher;
import org.apache.pulsar.broker.service.persistent.PersistentDispatcherSingleActiveConsumer;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.impl.RecentAborts;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckReplyCallBack;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckOp;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.jspecify.annotations.Nullable;

/**
 * A subscription as its guards see it.
 *
 * @param thread the handle's
 * @param log the name of its pending-ack log
 */
public record GuardedSubscription(
        PersistentSubscription owner, PendingAckHandleImpl handle, Executor thread, String log) {

    private static final boolean CAN_READ_INDIVIDUAL_ACKS =
            Compatibility.ofBroker().supports(Feature.CHECKPOINTS);

    private static final boolean COMMITS_WAIT_FOR_CURSOR = Stream.of(PersistentSubscription.class.getMethods())
            .anyMatch(method -> method.getName().equals("acknowledgeMessageAsync"));

    /** What {@link LateAck} remembers for each handle. */
    private static final Map<PendingAckHandleImpl, RecentAborts> ABORTS =
            Collections.synchronizedMap(new WeakHashMap<>());

    private static final Set<PendingAckHandleImpl> KEEPING =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /** For an aborted id that a coordinator may still assign: the acknowledgements of that transaction are not late. */
    public static void allowReuse(PendingAckHandleImpl handle, TxnID aborted) {
        RecentAborts aborts = ABORTS.get(handle);
        if (aborts != null) {
            aborts.remove(aborted);
        }
    }

    /**
     * Puts the active guards in front of the log. The last guard here sees a request first.
     *
     * @param repairsSeek whether the log has had, or will get, the repair of a seek since its load
     */
    public Appends guard(Appends unguarded, GuardSettings settings, Ticker ticker, BooleanSupplier repairsSeek) {
        PulsarService broker = broker();
        Appends appends = new LeftoverParts(unguarded, this, repairsSeek);
        if (settings.isOn(Guard.COMMIT_BEHIND_CURSOR)) {
            appends = new CommitBehindCursor(appends, this, txn -> true);
        }
        if (settings.isOn(Guard.LOGGED_REFUSAL)) {
            appends = new LoggedRefusal(appends, this);
        }
        if (settings.isOn(Guard.ENDED_HOLDER)) {
            appends = new EndedHolder(
                    appends, this, new CoordinatorQueries(broker)::hasEnded, settings.conflictCheckInterval(), ticker);
        }
        if (settings.isOn(Guard.LATE_ACK)) {
            RecentAborts aborts = RecentAborts.of(broker);
            ABORTS.put(handle, aborts);
            appends = new LateAck(appends, this, aborts, settings.isOn(Guard.ABORT_DEADLOCK));
        }
        if (settings.isOn(Guard.REPEATED_END)) {
            appends = new RepeatedEnd(appends, this, settings.markDeleteTimeout(), ticker);
        }
        appends = keepAcks(appends);
        // Must be last: the handle has to add its callback to this guard's future.
        return settings.isOn(Guard.ABORT_DEADLOCK) ? new AbortDeadlock(appends, this) : appends;
    }

    /**
     * What remains of {@link CommitBehindCursor} if it is off. Pulsar's replay can drop or widen an open cumulative
     * acknowledgement, and its commit then succeeds. Ours restores it exactly, so that commit needs the correction.
     *
     * @param isRestored whether the replay has restored a cumulative acknowledgement of this transaction
     */
    public Appends commitRestored(Appends next, GuardSettings settings, Predicate<TxnID> isRestored) {
        return settings.isOn(Guard.COMMIT_BEHIND_CURSOR) ? next : new CommitBehindCursor(next, this, isRestored);
    }

    /** Also for a broker without guards. It comes before them, so that none takes a withheld abort for an abort. */
    public Appends keepAcks(Appends next) {
        if (!StockInternals.canKeepAcks()) {
            return next;
        }
        KEEPING.add(handle);
        return new KeptAcks(next, this, leftovers -> LeftoverEnd.await((PersistentTopic) owner.getTopic(), leftovers));
    }

    PulsarService broker() {
        return owner.getTopic().getBrokerService().getPulsar();
    }

    /** False if the handle has Pulsar's own store. */
    public static boolean keepsAcks(PendingAckHandleImpl handle) {
        return KEEPING.contains(handle);
    }

    /** The handle's own object, which a callback on BookKeeper's thread can replace at any moment. */
    @Nullable
    Pair<TxnID, Position> cumulativeAck() {
        return StockInternals.cumulativeAck(handle);
    }

    /** The transaction of {@link #cumulativeAck}. */
    @Nullable
    TxnID holder() {
        Pair<TxnID, Position> held = cumulativeAck();
        return held == null ? null : held.getKey();
    }

    boolean isBehindCursor(Position cumulative) {
        ManagedCursor cursor = owner().getCursor();
        return Cursors.markDeleteOf(cursor, cumulative).compareTo(cursor.getMarkDeletedPosition()) < 0;
    }

    /** Before Pulsar 5.0, a commit succeeds although the cursor refuses its acknowledgement. */
    boolean failsCommitBehindCursor() {
        return COMMITS_WAIT_FOR_CURSOR;
    }

    /** Whether the handle has individual acknowledgements of a transaction. True if they cannot be read. */
    boolean mayHold(TxnID txn) {
        synchronized (handle) {
            return !CAN_READ_INDIVIDUAL_ACKS
                    || StockInternals.individualAcks(handle).containsKey(txn);
        }
    }

    /** Whether a redelivery of any message sends all unacknowledged messages again. Locks the subscription. */
    boolean redeliversAll() {
        return owner.getDispatcher() instanceof PersistentDispatcherSingleActiveConsumer;
    }

    /** Locks the subscription and then its dispatcher. The handle may be locked only after these two. */
    void withDispatcherLocked(Runnable action) {
        PersistentSubscription locked = owner();
        synchronized (locked) {
            Dispatcher dispatcher = locked.getDispatcher();
            synchronized (dispatcher == null ? locked : dispatcher) {
                action.run();
            }
        }
    }

    /** Runs a task on the handle's thread. */
    void schedule(Duration delay, Runnable task) {
        CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, thread)
                .execute(task);
    }

    /** Releases the individual acknowledgements of a transaction as a replay does: no write and no redelivery. */
    void forget(TxnID txn) {
        synchronized (handle) {
            replayAbort(txn, AckType.Individual);
        }
    }

    /** Like {@link #forget}, for the {@link #holder}. It takes no lock, like the handle's own end of a holder. */
    void forgetCumulativeAck(TxnID holder) {
        replayAbort(holder, AckType.Cumulative);
    }

    private void replayAbort(TxnID txn, AckType type) {
        new MLPendingAckReplyCallBack(handle)
                .handleMetadataEntry(new PendingAckMetadataEntry()
                        .setTxnidMostBits(txn.getMostSigBits())
                        .setTxnidLeastBits(txn.getLeastSigBits())
                        .setAckType(type)
                        .setPendingAckOp(PendingAckOp.ABORT));
    }

    /** Releases what a transaction holds, after the handle's current task. */
    void abortAgain(TxnID txn) {
        owner.endTxn(txn.getMostSigBits(), txn.getLeastSigBits(), TxnAction.ABORT_VALUE, KEEP_OTHERS);
    }
}
