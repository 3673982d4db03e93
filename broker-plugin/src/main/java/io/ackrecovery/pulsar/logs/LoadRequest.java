package io.ackrecovery.pulsar.logs;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.store.LogRecovery;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.status.Gap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A request to load a log, by its owner: a pending-ack handle, a transaction coordinator or a transaction buffer. The log's actor uses it to query the broker and
 * to answer the owner, which may make another request after a failure.
 *
 * <p>Any method may throw. Those that only answer a question take no lock, and the actor calls them itself. Those that
 * open, answer, end or reload can wait for a lock of Pulsar, and must be called through {@link #calls}.
 */
public interface LoadRequest {

    OwnerCalls calls();

    /** Why the owner is no longer in use; empty while it is. Reads only local state. */
    Optional<Exception> closedReason();

    /** Whether the broker now uses another owner of the same name. */
    boolean isReplaced();

    /**
     * Looks up how the broker stores the log. Read-only. Called once, and may use what the broker has looked up for this request.
     *
     * @return empty if the log is not in BookKeeper, or has moved to a storage that this request cannot use
     */
    CompletionStage<Optional<LogOpener>> prepare();

    /** Like {@link #prepare}, after a failure. Must find the policies and settings that a new load of a stock broker would find. */
    default CompletionStage<Optional<LogOpener>> prepareAgain() {
        return prepare();
    }

    /** Completes if this broker owns the topic or coordinator. Fails if it does not, or if the ownership cannot be checked. */
    CompletionStage<Void> confirmOwner();

    /** The recovery that replays the log into the owner. It must not start to read before the owner has requested the replay. */
    LogRecovery recovery(ApprovedGaps approved);

    /** Whether the broker's {@code autoSkipNonRecoverableData} applies now. It can change at run time. */
    default boolean isAutoSkipEnabled() {
        return false;
    }

    /** Whether the replay cannot begin, because the snapshot of a transaction buffer has not been read. */
    default boolean awaitsSnapshot() {
        return false;
    }

    /** Replays the whole topic instead. Called only if {@link #awaitsSnapshot}. */
    default void skipSnapshot() {}

    /** Whether the log no longer has the gap that stopped its recovery. Only a topic is trimmed during a stop. */
    default boolean isTrimmed(LogGap gap) {
        return false;
    }

    /** Whether the owner has received no record yet, so that it can start over. */
    boolean isUntouched();

    /** Gives the owner a store that Pulsar's own provider creates. */
    void useStockStore();

    /** The replay has succeeded; the owner becomes ready. */
    void recovered();

    /** After the replay, whether the owner has neither become ready nor failed. Calls nothing of Pulsar. */
    default boolean isInLastStep() {
        return false;
    }

    /** The recovery has stopped; the owner fails and does not retry. */
    void stopped(Throwable cause);

    /**
     * The load has failed.
     *
     * @param failure its class decides whether a handle retries, see {@link HandleExceptions}
     */
    void failed(Throwable failure);

    /**
     * After a stop, the transactions that a skip would put in doubt, because the skipped records may have ended them; after the replay,
     * those that are in doubt. Nothing but an operator ends them.
     */
    default List<TxnId> doubtful() {
        return List.of();
    }

    /** After the replay, the gaps that the log still has before the replay's beginning. */
    default List<Gap> earlierGaps() {
        return List.of();
    }

    /** During the replay, the transactions that a skip would put in doubt; empty if unknown. */
    default Optional<List<TxnId>> openSoFar() {
        return Optional.empty();
    }

    /** An operator ends a transaction that is in doubt. Fails with the reason if that is not possible. */
    default CompletionStage<Void> end(TxnId transaction, boolean commit) {
        return CompletableFuture.failedFuture(new IllegalStateException("the transaction is not in doubt"));
    }

    /** Called periodically while the log is loaded. Ends what the broker has left undone. Returns at once. */
    default void endGivenUp() {}

    /** Loads the owner again: closes the topic first, so that its subscriptions get new handles, or unloads the coordinator. */
    void reload();

    /** Gets the log a new actor after its own has ended. The owner may have been unloaded or replaced since. */
    default void reloadAfterCrash() {
        if (closedReason().isEmpty()) {
            reload();
        }
    }

    /** Opens the log for this broker, which fences an earlier owner. */
    @FunctionalInterface
    interface LogOpener {

        /** @param abandoned ledgers to skip if they cannot be opened */
        CompletionStage<OpenLog> open(Set<Long> abandoned);
    }

    /** An open log and the store that appends to it. */
    interface OpenLog {

        /** Creates the store of the owner, which then requests the replay. May throw. */
        void provideStore();

        /**
         * Whether both use the same managed ledger, which the factory may return if a log is opened twice. Closing one then closes the
         * other.
         */
        boolean isSameAs(OpenLog other);

        /** Returns the log as the replay reads it. */
        CompletionStage<PendingAckLog> read(Set<Long> abandoned);

        /** Whether the managed ledger was fenced, and so rejects all writes. */
        boolean isFenced();

        /** Closes the log and its store. Idempotent, never blocks or fails, and completes within a bounded time. */
        CompletionStage<Void> close();
    }
}
