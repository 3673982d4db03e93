package io.ackrecovery.store.replay;

import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.supervisor.RecoveryReport;
import io.ackrecovery.supervisor.status.Gap;
import org.apache.pekko.actor.typed.Behavior;

/** Finds the gaps at both ends of {@link Recovering}: those that the log has already, and the one that a skip would add. */
final class Gaps {

    private Gaps() {}

    /**
     * The log leaves these entries out without a failure, so they need no verdict. The handler does not learn of a
     * missing ledger: it may never have been used, and then no transaction must wait for an operator.
     */
    static void reportLeftOut(Setup setup, Replay replay, int attempt) {
        for (LogGap lost : replay.slot().log().givenUp()) {
            if (reportOnce(setup, replay, attempt, LogReplay.describe(lost))) {
                setup.records().onSkipped(lost, false);
            }
        }
        for (long ledger : replay.slot().log().missingLedgers()) {
            reportOnce(setup, replay, attempt, LogReplay.describeMissing(ledger));
        }
    }

    /** Returns false if an earlier attempt has reported this gap. */
    private static boolean reportOnce(Setup setup, Replay replay, int attempt, Gap gap) {
        if (replay.gaps().contains(gap)) {
            return false;
        }
        replay.remember(gap);
        setup.report(new RecoveryReport.Skipped(setup.id(), attempt, gap));
        return true;
    }

    /** Records what the failure says about the next entries, and enters the phase that reports or measures it. */
    static Behavior<Message> afterFailure(
            ReplayPhase phase, Throwable cause, ReadAhead<?> reads, ReadDeadline deadline) {
        Setup setup = phase.setup;
        Replay replay = phase.replay;
        // A read that has timed out before it was sent says nothing about its entries.
        if (deadline.wasHeldBack() && cause instanceof LogUnavailable) {
            replay.suspectEntry().onHeldBack();
            return AwaitingVerdict.enter(setup, replay, phase.attempt, cause);
        }
        Throwable failure = cause instanceof LogUnavailable unavailable
                ? replay.suspectEntry().onUnavailable(setup.logName(), reads.from(), reads.requested(), unavailable)
                : cause;
        if (failure instanceof LogLoss loss) {
            replay.onLossInRead(loss, reads.requested());
        } else if (failure instanceof LogUnavailable unavailable) {
            replay.onUnavailableRead(replay.slot().log(), deadline.read(), unavailable, reads.requested());
            failure = replay.onUnavailable(unavailable);
        }
        // Not for an entry that evidence has found lost: its neighbours are readable.
        if (replay.skippableEntry().isPresent() && (cause instanceof EntryLost || failure instanceof LogUnavailable)) {
            return MeasuringGap.enter(setup, replay, phase.attempt, (LogException) cause);
        }
        return AwaitingVerdict.enter(setup, replay, phase.attempt, failure);
    }
}
