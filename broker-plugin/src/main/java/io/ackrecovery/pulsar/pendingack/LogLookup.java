package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.logs.HandleExceptions;
import io.ackrecovery.pulsar.pendingack.LogClaims.Claim;
import io.ackrecovery.pulsar.runtime.BrokerSupervision;
import io.ackrecovery.pulsar.subscriptions.FoundLogs.Found;
import io.ackrecovery.pulsar.subscriptions.TopicLog;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.EnumSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleState.State;

/** Finds out whether a subscription has a log to load, and whose log it is. Every lookup has a timeout. */
final class LogLookup {

    private LogLookup() {}

    static CompletableFuture<Boolean> mustLoad(LiveSubscription live, BrokerSupervision recovery) {
        TopicLog log = live.log();
        boolean mayStayClosed = recovery.brokerSettings().keepIdleLogsClosed() && live.isFirstLoad();
        boolean hasAsked = hasAskedForStore(live);
        return Stages.withTimeout(
                        recovery.settings().store().openTimeout(),
                        find(log),
                        () -> HandleExceptions.transientFailure(
                                "Could not check whether log " + log.name() + " exists: timed out", null))
                .thenCompose(found -> found.isEmpty() || hasAsked
                        ? CompletableFuture.completedFuture(found.map(existing -> new Found(existing, false)))
                        : ifNeeded(found.get(), live, recovery, mayStayClosed))
                .thenApply(found -> recovery.found().keep(live, found, () -> hasBegunToLoad(live)) || hasAsked)
                .exceptionallyCompose(failure -> failUnlessLoading(live, Causes.unwrap(failure)));
    }

    /**
     * A handle that got no store starts over with this lookup. The requests of transactions stay in its queue until it
     * has replayed a log, so it needs one even if none exists yet, or if the log is idle.
     */
    private static boolean hasAskedForStore(LiveSubscription live) {
        PendingAckHandleImpl handle = live.handle();
        return handle != null && handle.checkIfPendingAckStoreInit();
    }

    /** False for a closed handle, which is answered only if its log is kept. */
    private static boolean hasBegunToLoad(LiveSubscription live) {
        PendingAckHandleImpl handle = live.handle();
        return handle != null && EnumSet.of(State.Initializing, State.Ready).contains(handle.getState());
    }

    /** Pulsar reports a failed lookup of policies with an exception that a handle would never retry. */
    private static CompletableFuture<Optional<TopicLog>> find(TopicLog log) {
        return Stages.call(log::find)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        Causes.unwrap(failure) instanceof ServiceUnitNotReadyException notReady
                                ? HandleExceptions.transientFailure(
                                        "Could not look up the policies of log " + log.name(), notReady)
                                : failure));
    }

    /**
     * The request of a transaction makes a handle load its log without waiting for the lookup. A failed lookup would
     * then reset the handle, which would refuse the replay and stay failed, or replay its log twice. The state must be
     * checked and the failure reported in one task of the handle, so the returned future, whose failure would arrive in
     * a later one, is left incomplete.
     */
    private static CompletableFuture<Boolean> failUnlessLoading(LiveSubscription live, Throwable failure) {
        PendingAckHandleImpl handle = live.handle();
        if (handle == null) {
            return CompletableFuture.failedFuture(failure);
        }
        handle.getInternalPinnedExecutor().execute(() -> {
            if (!live.answerIfClosed() && handle.getState() == State.None) {
                handle.exceptionHandleFuture(failure);
            }
        });
        return new CompletableFuture<>();
    }

    /**
     * A handle without a log is ready at once, and asks for its store with the first request of a transaction. This
     * also suits an idle log, and saves its opening, which creates a ledger. And it keeps a subscription without
     * transactions from taking the log of its namesake.
     */
    private static CompletableFuture<Optional<Found>> ifNeeded(
            TopicLog log, LiveSubscription live, BrokerSupervision recovery, boolean mayStayClosed) {
        boolean hasStoredAll = mayStayClosed && live.hasStoredAll();
        CompletableFuture<Claim> claimed = findClaim(live, log, recovery);
        TopicLog listed = mayStayClosed || claimed.isDone() ? log : log.listAhead();
        return claimed.thenCompose(claim -> {
            CompletableFuture<Boolean> needed;
            if (claim.isShared()) {
                needed = OwnRecords.mayExist(live, log, recovery);
            } else if (mayStayClosed && claim.isExclusive()) {
                needed = log.trimIfIdle(recovery.settings(), recovery.batches(), !hasStoredAll)
                        .thenApply(isIdle -> !isIdle);
            } else {
                needed = CompletableFuture.completedFuture(true);
            }
            Found found = new Found(listed, claim instanceof LogClaims.NoNamesake);
            return needed.thenApply(isNeeded -> isNeeded ? Optional.of(found) : Optional.empty());
        });
    }

    /** If the subscription was closed meanwhile, fails in a way that its handle does not retry. */
    static CompletableFuture<Claim> findClaim(LiveSubscription live, TopicLog log, BrokerSupervision recovery) {
        CompletableFuture<Claim> found = Stages.withTimeout(
                recovery.settings().store().openTimeout(),
                Stages.call(() -> claims(live, recovery).find(live.subscription())),
                () -> HandleExceptions.transientFailure(
                        "Could not check which subscription uses log " + log.name() + ": timed out", null));
        return found.handle((claim, failure) -> live.closedReason())
                .thenCompose(closed ->
                        closed.map(CompletableFuture::<Claim>failedFuture).orElse(found));
    }

    static LogClaims claims(LiveSubscription live, BrokerSupervision recovery) {
        return new LogClaims(live.broker(), recovery);
    }
}
