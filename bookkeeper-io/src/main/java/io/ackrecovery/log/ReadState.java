package io.ackrecovery.log;

import io.ackrecovery.log.internal.budget.Budgeted;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What one {@link LogRead} waits for, and how far its failure reaches. No method blocks or makes a remote call, and any
 * thread may call them. The defaults are those of a read that says nothing about itself.
 */
public interface ReadState {

    ReadState UNKNOWN = new ReadState() {};

    /**
     * How long the read can take in all until it has asked every copy of its entries; zero if unknown, or if there is
     * only one. A caller that gives up sooner may never reach the copy that answers.
     */
    default Duration failoverTime() {
        return Duration.ZERO;
    }

    /**
     * Whether the read only waits for its turn at a server that keeps answering. That time is no sign of a failure, and
     * should not count towards a timeout.
     */
    default boolean isQueued() {
        return false;
    }

    /**
     * Whether the read still waits in this process to be sent to one of its servers. A timeout of such a read says nothing
     * about its entries.
     */
    default boolean isHeldBack() {
        return false;
    }

    /** The server that the read waits for, such as a bookie; empty if unknown. */
    default Optional<String> awaitedStorage() {
        return Optional.empty();
    }

    /**
     * What a skip would leave out, after the read has found this position of its log unavailable: only entries that are
     * unavailable for the same reason. The gap resumes in the same ledger if its bookies may have other entries. A
     * single such entry is certain only if the read has asked for no other. Null if unknown.
     */
    default @Nullable LogGap unavailableFrom(LogPosition from, PendingAckLog log) {
        // A log with an account is on bookies, and a wrapper has dropped its state. Other bookies may have the rest.
        return Budgeted.accountOf(log).isPresent() ? null : log.restOfLedger(from);
    }
}
