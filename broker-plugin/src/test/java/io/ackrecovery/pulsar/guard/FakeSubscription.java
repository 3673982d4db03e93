package io.ackrecovery.pulsar.guard;

import static org.mockito.Mockito.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doCallRealMethod;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.buffer.impl.RecentAborts;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;

/** Both sides of a guard: a subscription, and a log whose appends wait for the test. */
final class FakeSubscription implements Appends {

    static final TxnID FIRST = new TxnID(0, 1);
    static final TxnID SECOND = new TxnID(0, 2);

    final GuardedSubscription guarded = mock();
    final ManagedCursor cursor = mock();
    final List<String> written = new CopyOnWriteArrayList<>();
    final CompletableFuture<Void> stored = new CompletableFuture<>();
    final Queue<Runnable> timers = new ArrayDeque<>();
    final List<Duration> pauses = new ArrayList<>();
    volatile Pair<TxnID, Position> held;

    FakeSubscription() {
        PersistentSubscription owner = mock();
        when(owner.getCursor()).thenReturn(cursor);
        when(cursor.getMarkDeletedPosition()).thenReturn(entry(5));
        when(cursor.getReadPosition()).thenReturn(entry(6));
        when(guarded.owner()).thenReturn(owner);
        when(guarded.thread()).thenReturn(Runnable::run);
        when(guarded.cumulativeAck()).thenAnswer(call -> held);
        when(guarded.isBehindCursor(any())).thenCallRealMethod();
        when(guarded.holder()).thenCallRealMethod();
        doCallRealMethod().when(guarded).withDispatcherLocked(any());
        doAnswer(call -> {
                    pauses.add(call.getArgument(0));
                    return timers.add(call.getArgument(1));
                })
                .when(guarded)
                .schedule(any(), any());
    }

    static Position entry(long id) {
        return PositionFactory.create(1, id);
    }

    static RecentAborts noAborts() {
        PulsarService broker = mock();
        when(broker.getConfiguration()).thenReturn(new ServiceConfiguration());
        return RecentAborts.of(broker);
    }

    void hold(TxnID txn, long upTo) {
        held = MutablePair.of(txn, entry(upTo));
    }

    @Override
    public CompletableFuture<Void> individualAck(TxnID txn, List<MutablePair<Position, Integer>> positions) {
        return write("ack", txn);
    }

    @Override
    public CompletableFuture<Void> cumulativeAck(TxnID txn, Position position) {
        return write("ack", txn);
    }

    @Override
    public CompletableFuture<Void> commit(TxnID txn, AckType type) {
        return write("commit", txn);
    }

    @Override
    public CompletableFuture<Void> abort(TxnID txn, AckType type) {
        return write("abort", txn);
    }

    private CompletableFuture<Void> write(String operation, TxnID txn) {
        written.add(operation + " " + txn.getLeastSigBits());
        return stored.copy();
    }
}
