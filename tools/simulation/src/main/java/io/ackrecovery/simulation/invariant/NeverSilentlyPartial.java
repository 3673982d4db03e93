package io.ackrecovery.simulation.invariant;

import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.MalformedEntry;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.simulation.world.CrashingRecoveries;
import io.ackrecovery.simulation.world.Event;
import io.ackrecovery.simulation.world.SimulatedLog;
import io.ackrecovery.simulation.world.World;
import io.ackrecovery.store.PendingAckEntry;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * I3: every entry that is not applied is reported as a gap, every gap was reported as lost by the log, and Complete means that
 * the replay reached the end of a log that this node still owned.
 */
final class NeverSilentlyPartial extends LogWatcher<NeverSilentlyPartial.State> {

    /** The state of one recovery, from its first permit to its close. */
    static final class State {
        int next = -1;
        LogPosition end = LogPosition.EARLIEST;
        final BitSet skipped = new BitSet();
        final BitSet reportedLost = new BitSet();
        boolean gaps;
        boolean confirmed;
        LogPosition suspect;

        /** Entries that were passed over and not reported yet. The report may arrive after the next entries were applied. */
        final BitSet unreported = new BitSet();

        long unreportedSince;
    }

    private final World world;

    NeverSilentlyPartial(World world) {
        super(State::new);
        this.world = world;
    }

    @Override
    void on(Event event, State state) {
        SimulatedLog log = world.log(event.log());
        if (!state.unreported.isEmpty() && event.at() > state.unreportedSince) {
            broken(log, "entry " + log.position(state.unreported.nextSetBit(0)) + " is missing and not reported");
        }
        if (event instanceof Event.Called called && called.call() == Call.EVIDENCE) {
            state.suspect = called.from();
        } else if (event instanceof Event.Answered answered) {
            onAnswered(answered, state, log);
        } else if (event instanceof Event.AttemptFailed failed) {
            onFailed(failed, state, log);
        } else if (event instanceof Event.GapSkipped skipped) {
            onSkipped(skipped.gap(), state, log);
        } else if (event instanceof Event.Applying applying) {
            applying.entries().forEach(entry -> onApplying(applying.at(), entry, state, log));
        } else if (event instanceof Event.Rejected rejected) {
            state.next = log.firstAtOrAfter(rejected.position());
            reportLost(state, log, rejected.position());
        } else if (event instanceof Event.AttemptBegan) {
            state.confirmed = false;
        } else if (event instanceof Event.Ended ended) {
            onEnded(ended.outcome(), state, log);
        }
    }

    private void onAnswered(Event.Answered answered, State state, SimulatedLog log) {
        if (answered.call() == Call.OPEN && answered.value() instanceof PendingAckLog opened) {
            state.next = state.next < 0 ? log.firstAtOrAfter(opened.first()) : state.next;
            state.end = opened.end().isAfter(state.end) ? opened.end() : state.end;
        } else if (answered.failure() instanceof LogLoss loss && loss.gap() != null) {
            if (loss instanceof LedgerLost) {
                state.reportedLost.or(ledger(loss.gap(), log));
            } else if (loss.gap().isSingleEntry()) {
                reportLost(state, log, loss.gap().first());
            }
        } else if (answered.call() == Call.EVIDENCE && answered.value() instanceof Optional<?> found) {
            if (found.isPresent()) {
                reportLost(state, log, state.suspect);
            }
        } else if (answered.call() == Call.CONFIRM && answered.failure() == null) {
            state.confirmed = true;
        }
    }

    private void onFailed(Event.AttemptFailed failed, State state, SimulatedLog log) {
        if (failed.cause() instanceof MalformedEntry malformed) {
            reportLost(state, log, malformed.entry().position());
        } else if (failed.cause() instanceof LogUnavailable unavailable && unavailable.gap() != null) {
            state.reportedLost.or(ledger(unavailable.gap(), log));
        } else if (failed.cause() instanceof CrashingRecoveries.SimulatedCrash
                && failed.verdict() instanceof Verdict.Restart) {
            // The recovery starts from the beginning and reads skipped entries again.
            forget(failed);
        }
    }

    private static BitSet ledger(LogGap gap, SimulatedLog log) {
        return GapText.entriesOf(new Gap("ledger " + gap.first().ledgerId() + " from entry 0", Gap.UNKNOWN), log);
    }

    private static void reportLost(State state, SimulatedLog log, LogPosition position) {
        state.reportedLost.or(GapText.entriesOf(new Gap("entry " + position, 1), log));
    }

    private void onSkipped(Gap gap, State state, SimulatedLog log) {
        BitSet entries = GapText.entriesOf(gap, log);
        state.gaps = true;
        state.skipped.or(entries);
        state.unreported.andNot(entries);
        if (GapText.isTail(gap)) {
            return;
        }
        BitSet neverLost = (BitSet) entries.clone();
        neverLost.andNot(state.reportedLost);
        if (!neverLost.isEmpty()) {
            broken(
                    log,
                    gap + " was skipped, but the log never reported entry " + log.position(neverLost.nextSetBit(0))
                            + " as lost");
        }
    }

    private static void onApplying(long at, PendingAckEntry entry, State state, SimulatedLog log) {
        int index = log.firstAtOrAfter(entry.position());
        if (index > state.next) {
            BitSet passed = new BitSet();
            passed.set(Math.max(0, state.next), index);
            passed.andNot(state.skipped);
            state.unreported.or(passed);
            state.unreportedSince = at;
        }
        state.next = Math.max(state.next, index + 1);
    }

    /** The first entry before {@code until} that was neither applied nor reported as skipped. */
    private static Optional<Integer> firstMissing(State state, int until) {
        int missing = state.skipped.nextClearBit(Math.max(0, state.next));
        return missing < until ? Optional.of(missing) : Optional.empty();
    }

    private void onEnded(Outcome outcome, State state, SimulatedLog log) {
        boolean complete = outcome instanceof Outcome.Complete;
        boolean reachedEnd = complete || outcome instanceof Outcome.Partial partial && partial.cause() == null;
        if (!reachedEnd) {
            return;
        }
        state.unreported.stream()
                .findFirst()
                .ifPresent(missing -> broken(
                        log,
                        outcome.getClass().getSimpleName() + ", although entry " + log.position(missing)
                                + " is not reported"));
        int end = log.firstAtOrAfter(state.end.next());
        firstMissing(state, end)
                .ifPresent(missing -> broken(
                        log,
                        outcome.getClass().getSimpleName() + ", although entry " + log.position(missing)
                                + " is missing"));
        if (complete && state.gaps) {
            broken(log, "Complete, although a gap was skipped");
        }
        if (outcome instanceof Outcome.Partial partial && !state.gaps) {
            broken(log, "Partial without a reason: " + partial);
        }
        if (!state.confirmed) {
            broken(log, "ended without an ownership check");
        }
        Set<Gap> reported = new HashSet<>(outcome instanceof Outcome.Partial partial ? partial.gaps() : Set.of());
        BitSet unreported = (BitSet) state.skipped.clone();
        reported.forEach(gap -> unreported.andNot(GapText.entriesOf(gap, log)));
        if (!complete && !unreported.isEmpty()) {
            broken(
                    log,
                    "Partial, but the outcome does not report that entry " + log.position(unreported.nextSetBit(0))
                            + " was skipped");
        }
    }

    private void broken(SimulatedLog log, String what) {
        world.trace().broken("I3", log.name() + ": " + what);
    }
}
