package io.ackrecovery.pulsar.pendingack;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.checkpoint.ReplayedCommits;
import io.ackrecovery.pulsar.guard.UnrecordedEnds;
import io.ackrecovery.pulsar.logs.HandleExceptions;
import io.ackrecovery.pulsar.runtime.BrokerSupervision;
import io.ackrecovery.pulsar.transactions.TxnIds;
import io.ackrecovery.store.PendingAckEntry;
import io.ackrecovery.store.checkpoint.Checkpoint;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.broker.service.BrokerServiceException.NotAllowedException;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.broker.transaction.pendingack.PendingAckStore;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckReplyCallBack;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The store of a subscription whose log belongs to another one. It refuses acknowledgements, but finishes the
 * transactions that a stock broker has logged for this subscription.
 *
 * <p>It writes no record, so those transactions look open at each later load. The cursor has what they have committed,
 * and their coordinators know whether they have ended. Thread-safe.
 */
final class RefusingStore implements PendingAckStore {
    private static final Logger LOG = LoggerFactory.getLogger(RefusingStore.class);

    /** How long consumers wait for the coordinators. A later release would deliver messages out of order. */
    private static final Duration FIRST_QUERY_TIMEOUT = Duration.ofSeconds(5);

    private final LiveSubscription live;
    private final BrokerSupervision recovery;
    private final String reason;
    private final UnrecordedEnds ends;

    /** The replayed transactions whose end this store has not seen. */
    private final Set<TxnID> open = ConcurrentHashMap.newKeySet();

    /** Completes with whether all records were read. Fails if the subscription is closed first. */
    private final CompletableFuture<Boolean> replayed = new CompletableFuture<>();

    /** The replay can begin before the subscription's constructor has stored its handle. */
    private final CompletableFuture<PendingAckHandleImpl> attached = new CompletableFuture<>();

    RefusingStore(LiveSubscription live, BrokerSupervision recovery, String reason) {
        this.live = live;
        this.recovery = recovery;
        this.reason = reason;
        ends = new UnrecordedEnds(live.subscription());
    }

    @Override
    public void replayAsync(PendingAckHandleImpl handle, ExecutorService executor) {
        attached.complete(handle);
        MLPendingAckReplyCallBack callBack = new MLPendingAckReplyCallBack(handle);
        ManagedCursor cursor = live.subscription().getCursor();
        ReplayedHandle records = new ReplayedHandle(handle, callBack, cursor, ReplayedCommits.ALL);
        HandleTarget target = new HandleTarget(Ticker.system());
        target.attach(
                records::apply,
                records::acknowledge,
                (entry, count, highest) -> {},
                cursor::getMarkDeletedPosition,
                executor,
                Optional::empty,
                Optional::empty);
        Stages.forward(replay(target, executor), replayed);

        ReplayCall call = new ReplayCall(handle, callBack, executor);
        replayed.whenComplete((isWhole, closed) -> {
            if (closed == null) {
                // A coordinator may not have answered yet, or the previous load may have answered its request.
                call.complete(
                        () -> finish(target, handle), call::fail, () -> ends.releaseWhenEnded(() -> open, this::abort));
            } else {
                call.fail(Causes.unwrap(closed));
            }
        });
    }

    private void abort(TxnID ended) {
        ends.end(ended, TxnAction.ABORT);
    }

    private static void finish(HandleTarget target, PendingAckHandleImpl handle) {
        target.finish();
        // The store must see each abort, also of a transaction whose acknowledgements the handle has refused.
        ReplayedHandle.passAborts(handle);
    }

    private CompletableFuture<Boolean> replay(HandleTarget target, ExecutorService executor) {
        RecordsOfTopic records = new RecordsOfTopic(
                live.topic().getManagedLedger().getLedgersInfo().keySet(),
                id -> cursorCommit().hasParts(TxnIds.toPulsar(id)));
        return new SharedLogReplay(live, recovery, records, target, executor)
                .run()
                .thenApply(end -> true)
                .exceptionallyCompose(this::onUnreadable)
                .thenCompose(isWhole -> {
                    records.open().stream()
                            .filter(id -> id.mostBits() != Checkpoint.TRANSACTION.mostBits())
                            .forEach(id -> open.add(TxnIds.toPulsar(id)));
                    List<TxnID> committed =
                            open.stream().filter(cursorCommit()::hasParts).toList();
                    committed.forEach(open::remove);
                    return ends.among(open)
                            .completeOnTimeout(List.of(), FIRST_QUERY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                            .thenCompose(ended -> replayEnds(committed, ended, target))
                            .thenApply(released -> isWhole);
                });
    }

    /** Most such subscriptions have no record in the log, so its damage must not block their consumers. */
    private CompletableFuture<Boolean> onUnreadable(Throwable failure) {
        Optional<Exception> closed = live.closedReason();
        if (closed.isPresent()) {
            return failedFuture(closed.get());
        }
        LOG.error("Shared log is damaged, so commits wait: {}. Cause: {}", reason, Causes.text(Causes.unwrap(failure)));
        return completedFuture(false);
    }

    /** Supplies the records that the log lacks. An abort takes nothing back that the cursor has. */
    private CompletionStage<Void> replayEnds(List<TxnID> committed, List<TxnID> ended, HandleTarget target) {
        ended.forEach(open::remove);
        List<PendingAckRecord> records = new ArrayList<>();
        committed.forEach(id -> records.add(new PendingAckRecord.Commit(TxnIds.fromPulsar(id), AckType.INDIVIDUAL)));
        ended.forEach(id -> records.add(new PendingAckRecord.Abort(TxnIds.fromPulsar(id), AckType.INDIVIDUAL)));
        return records.isEmpty()
                ? completedFuture(null)
                : target.apply(List.of(new PendingAckEntry(LogPosition.EARLIEST, records)));
    }

    /**
     * After a failed append, the handle holds the messages until the transaction aborts, and then delivers them again.
     * That must not happen to messages that another transaction holds, and an exception prevents it.
     */
    @Override
    public CompletableFuture<Void> appendIndividualAck(TxnID txn, List<MutablePair<Position, Integer>> positions) {
        if (!open.isEmpty()
                && positions.stream().anyMatch(each -> handle().getPositionInPendingAck(each.getLeft()) != null)) {
            throw new CompletionException(new NotAllowedException(reason));
        }
        return failedFuture(new NotAllowedException(reason));
    }

    /** Throws, because a handle that holds a cumulative acknowledgement ignores the commits of other transactions. */
    @Override
    public CompletableFuture<Void> appendCumulativeAck(TxnID txn, Position position) {
        throw new CompletionException(new NotAllowedException(reason));
    }

    /** Coordinators repeat the request after each of these failures. */
    @Override
    public CompletableFuture<Void> appendCommitMark(TxnID txn, CommandAck.AckType type) {
        if (!isReplayed() || !replayed.getNow(false)) {
            return failedFuture(new ServiceUnitNotReadyException("Log was not read to its end: " + reason));
        }
        CursorCommit commit = cursorCommit();
        return (type == CommandAck.AckType.Cumulative ? commit.cumulative() : commit.individual(txn))
                .thenRun(() -> open.remove(txn))
                .exceptionallyCompose(failure -> failedFuture(new ServiceUnitNotReadyException(
                        "Cannot persist the commit in the cursor: " + Causes.text(Causes.unwrap(failure)))));
    }

    @Override
    public CompletableFuture<Void> appendAbortMark(TxnID txn, CommandAck.AckType type) {
        open.remove(txn);
        return completedFuture(null);
    }

    private CursorCommit cursorCommit() {
        return new CursorCommit(handle(), live.subscription().getCursor());
    }

    private boolean isReplayed() {
        return replayed.isDone() && !replayed.isCompletedExceptionally();
    }

    private PendingAckHandleImpl handle() {
        return attached.getNow(live.handle());
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        Exception closed = HandleExceptions.closedUnderReplay(live.log().name());
        replayed.completeExceptionally(closed);
        // Since Pulsar 4.0.14, a handle that is closed before it requests the replay never answers its clients.
        handle().pendingAckHandleFuture().completeExceptionally(closed);
        return completedFuture(null);
    }
}
