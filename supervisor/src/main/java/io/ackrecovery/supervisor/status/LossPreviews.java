package io.ackrecovery.supervisor.status;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Looks up what a skip would lose, and what it has left in doubt, for the admin API. Must not block or throw, and must limit its concurrent work. If the stage fails with
 * an {@link IllegalStateException}, its message explains why no preview is available now.
 */
@FunctionalInterface
public interface LossPreviews {

    LossPreviews NONE = id -> CompletableFuture.completedFuture(Optional.empty());

    /** Returns the gap of the last failure without I/O; empty if it is unknown. */
    default Optional<Gap> gap(String id) {
        return Optional.empty();
    }

    /**
     * Finds out when the data of that gap was sent. Empty if there is no gap, or this node does not look for times. Does
     * not fail.
     */
    default CompletionStage<Optional<GapTimes>> findTimes(String id) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /** What {@link #findTimes} has last found for that gap, without I/O. A skip can remove the evidence. */
    default Optional<GapTimes> times(String id) {
        return Optional.empty();
    }

    /** The transactions that are in doubt after a skip, because the lost data may have ended them. Only {@link #end} ends them. */
    default CompletionStage<List<String>> inDoubt(String id) {
        return CompletableFuture.completedFuture(List.of());
    }

    /** Commits or aborts a transaction that is in doubt. Fails with an {@link IllegalStateException} if it is not. */
    default CompletionStage<Void> end(String id, String transaction, boolean commit) {
        return CompletableFuture.failedFuture(
                new IllegalStateException("transaction " + transaction + " is not in doubt"));
    }

    /** The skip of the last failure is accepted, so no preview of it will be requested again. */
    default void onSkipped(String id) {}

    /** Previews a skip of the recovery's last failure; empty if nothing is known about it. */
    CompletionStage<Optional<LossPreview>> of(String id);
}
