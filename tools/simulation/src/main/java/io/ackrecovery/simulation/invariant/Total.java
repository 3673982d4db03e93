package io.ackrecovery.simulation.invariant;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.DigestMismatch;
import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogClosed;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogFenced;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.MalformedEntry;
import io.ackrecovery.log.ObjectMissing;
import io.ackrecovery.simulation.world.CrashingRecoveries;
import io.ackrecovery.simulation.world.Event;
import io.ackrecovery.simulation.world.World;
import io.ackrecovery.store.replay.ReplayTargetBusy;
import io.ackrecovery.store.replay.ReplayTargetFailed;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Outcome;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;

/**
 * I8: every failure has the verdict that the policy requires for its class, and every reported failure was caused by an event of
 * the simulation: a healthy log never stops because of our own bug.
 */
final class Total extends LogWatcher<Total.State> {

    /** Repeats the standard table, so that a mistake in that table is a violation. */
    private static final FailurePolicy STANDARD = FailurePolicy.builder()
            .on(LogUnavailable.class, Rule.restart(), "heals")
            .on(LedgerLost.class, Rule.stopOrSkip().withConfirmations(1), "lost")
            .on(ObjectMissing.class, Rule.restartOrSkip().withConfirmations(1), "may return")
            .on(EntryLost.class, Rule.stopOrSkip().withConfirmations(1), "lost")
            .on(DigestMismatch.class, Rule.stop().withConfirmations(2), "corrupt")
            .on(LogFenced.class, Rule.complete(), "moved")
            .on(LogClosed.class, Rule.complete(), "closed")
            .on(ReplayTargetBusy.class, Rule.restart(), "busy")
            .build();

    static final class State {
        final Set<Throwable> failures = Collections.newSetFromMap(new IdentityHashMap<>());
        boolean targetFailed;
        boolean applying;
        boolean evidence;
        boolean progressed;
        long handedOver;
        /** The entry at which the target has failed in this attempt. */
        ApprovedGaps rejected = ApprovedGaps.NONE;

        boolean crashed;
        boolean stalled;
        boolean finishing;
        Class<?> lastClass;
        int inARow;
    }

    private final World world;
    private final FailurePolicy expected;

    Total(World world) {
        super(State::new);
        this.world = world;
        this.expected = world.scenario().ownPolicy().orElse(STANDARD);
    }

    @Override
    void on(Event event, State state) {
        if (event instanceof Event.Answered answered) {
            onAnswered(answered, state);
        } else if (event instanceof Event.Applying applying) {
            state.applying = true;
            state.handedOver += applying.entries().size();
        } else if (event instanceof Event.Applied applied) {
            state.applying = false;
            state.progressed |= applied.failure() == null;
            state.targetFailed |= applied.failure() != null;
            Optional.ofNullable(applied.failure()).ifPresent(state.failures::add);
        } else if (event instanceof Event.Rejected rejected) {
            state.applying = false;
            state.progressed |= rejected.applied() > 0;
            state.handedOver -= rejected.withdrawn();
            state.rejected = new ApprovedGaps(Set.of(), Set.of(rejected.position()));
            state.failures.add(rejected.failure());
        } else if (event instanceof Event.DecodeFailed failed) {
            state.failures.add(Causes.unwrap(failed.failure()));
        } else if (event instanceof Event.Ended ended) {
            state.finishing = !(ended.outcome() instanceof Outcome.Stopped);
        } else if (event instanceof Event.GapSkipped) {
            state.progressed = true;
        } else if (event instanceof Event.AttemptBegan) {
            state.progressed = false;
            state.stalled = false;
            state.rejected = ApprovedGaps.NONE;
            state.failures.clear();
        } else if (event instanceof Event.Stalled) {
            state.stalled = true;
        } else if (event instanceof Event.AttemptFailed failed) {
            onFailed(failed, state);
        }
    }

    private static void onAnswered(Event.Answered answered, State state) {
        if (answered.failure() != null) {
            state.failures.add(Causes.unwrap(answered.failure()));
        } else if (answered.value() instanceof Optional<?> evidence) {
            state.evidence |= evidence.isPresent();
        }
    }

    private void onFailed(Event.AttemptFailed failed, State state) {
        Throwable cause = failed.cause();
        if (cause instanceof AttemptGivenUp) {
            if (!state.stalled || !failed.verdict().equals(new Verdict.Restart(Duration.ZERO))) {
                broken(failed, "cancelled without having stalled, or wrong verdict: " + failed.verdict());
            }
            return;
        }
        boolean same = cause.getClass() == state.lastClass && !state.progressed;
        state.inARow = same ? state.inARow + 1 : 1;
        state.lastClass = cause.getClass();
        if (!isExplained(failed, state)) {
            broken(failed, "failed without a simulated cause: " + Causes.text(cause));
        }
        if (!isExpectedVerdict(failed, state)) {
            broken(
                    failed,
                    "wrong verdict " + failed.verdict() + " after " + state.inARow + " failures in a row as "
                            + Causes.text(cause));
        }
        if (cause instanceof CrashingRecoveries.SimulatedCrash) {
            state.crashed = true;
        }
        state.finishing |= failed.verdict() instanceof Verdict.Complete;
        if (failed.verdict() instanceof Verdict.Stop) {
            state.lastClass = null;
        }
    }

    private boolean isExplained(Event.AttemptFailed failed, State state) {
        Throwable cause = failed.cause();
        if (state.failures.contains(cause) || cause instanceof CrashingRecoveries.SimulatedCrash) {
            return true;
        }
        if (cause instanceof LogUnavailable) {
            return true;
        }
        if (cause instanceof ReplayTargetFailed) {
            return state.targetFailed || state.applying || !state.rejected.isEmpty();
        }
        if (isUnknownPosition(cause, state)
                || state.targetFailed && expected.listedClassOf(cause).isPresent()) {
            return true;
        }
        if (cause instanceof MalformedEntry malformed) {
            return state.failures.contains(malformed.getCause())
                    || world.log(failed.log()).isTruncated(malformed.entry().position());
        }
        return cause instanceof EntryLost && state.evidence || isRejectedSkip(cause, state);
    }

    /** Whether this is a rejected skip, with the loss as its cause. */
    private static boolean isRejectedSkip(Throwable cause, State state) {
        return cause instanceof IllegalStateException
                && !state.failures.contains(cause)
                && (cause.getCause() instanceof LogException
                        || !state.rejected.isEmpty() && state.failures.contains(cause.getCause()));
    }

    /** Whether this must be a stop, because the actor or the target has lost the position. */
    private boolean isUnknownPosition(Throwable cause, State state) {
        if (cause instanceof ReplayTargetFailed target && (state.targetFailed || state.applying)) {
            if (target.isBatchRunning()) {
                return false;
            }
            boolean hasRow = expected.listedClassOf(target).equals(Optional.of(ReplayTargetFailed.class));
            boolean repeats = hasRow && expected.ruleFor(target).kind() == Rule.Kind.RESTART;
            boolean otherRowApplies = !(target.getCause() instanceof ReplayTargetFailed)
                    && expected.listedClassOf(target.getCause())
                            .filter(row -> !(repeats && row.isInstance(target)))
                            .isPresent();
            boolean goesOn = repeats || (hasRow && expected.ruleFor(target).equals(Rule.complete()));
            return !target.isPositionKnown() && (!goesOn || otherRowApplies);
        }
        return cause instanceof IllegalStateException
                && cause.getCause() instanceof CrashingRecoveries.SimulatedCrash
                && state.handedOver > 0;
    }

    private boolean isExpectedVerdict(Event.AttemptFailed failed, State state) {
        Throwable cause = failed.cause();
        Verdict verdict = failed.verdict();
        boolean stops = verdict instanceof Verdict.Stop;
        boolean restarts = verdict instanceof Verdict.Restart;
        if (verdict instanceof Verdict.Skip && isApproved(failed.log(), cause, state)) {
            return true;
        }
        if (isRejectedSkip(cause, state) || isUnknownPosition(cause, state)) {
            return stops;
        }
        if (cause instanceof CrashingRecoveries.SimulatedCrash) {
            if (state.handedOver > 0 || state.finishing) {
                return stops;
            }
            if (expected.listedClassOf(cause).isEmpty()) {
                return stops || restarts && !state.crashed;
            }
        }
        Rule rule = expected.ruleFor(cause);
        if (rule.kind() == Rule.Kind.RESTART_OR_SKIP
                && !restarts
                && state.inARow > rule.confirmations()
                && world.scenario().isSkipAllowed(failed.log())) {
            return stops || verdict instanceof Verdict.Skip;
        }
        if (rule.kind() == Rule.Kind.RESTART
                || rule.kind() == Rule.Kind.RESTART_OR_SKIP
                || state.inARow <= rule.confirmations()) {
            return restarts || stops && world.settings().supervisor().pacing().restartBudget() > 0;
        }
        if (rule.kind() == Rule.Kind.COMPLETE) {
            boolean mayStillTakeEffect = cause instanceof ReplayTargetFailed target && target.isBatchRunning();
            return mayStillTakeEffect ? stops : verdict instanceof Verdict.Complete;
        }
        boolean maySkip =
                rule.kind() == Rule.Kind.STOP_OR_SKIP && world.scenario().isSkipAllowed(failed.log());
        return stops || maySkip && verdict instanceof Verdict.Skip;
    }

    /** Whether this or an earlier recovery of the log skipped the loss. */
    private boolean isApproved(int log, Throwable cause, State state) {
        ApprovedGaps needed =
                state.rejected.isEmpty() && cause instanceof LogException loss ? ApprovedGaps.of(loss) : state.rejected;
        return !needed.isEmpty() && world.logs().approved(world.log(log).name()).covers(needed);
    }

    private void broken(Event event, String what) {
        world.trace().broken("I8", "log-" + event.log() + ": " + what);
    }
}
