package io.ackrecovery.simulation.invariant;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.simulation.Command;
import io.ackrecovery.simulation.world.Event;
import io.ackrecovery.simulation.world.World;
import io.ackrecovery.supervisor.SupervisorSettings;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import io.ackrecovery.supervisor.policy.Backoff;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * I1: after a failed read, a log is not read before its backoff has passed and it holds a permit, and backoffs match
 * the settings. A wake-up shortens the backoff before the next two attempts.
 */
public final class Paced extends LogWatcher<Paced.State> {

    static final int EARLY_ATTEMPTS = 2;
    private static final Duration EARLY_BACKOFF = Duration.ofMillis(250);

    static final class State {
        boolean attempting;
        boolean failed;
        int attempt;
        boolean readFailed;
        int lastRead;
        int lastReadAttempt;
        long notBefore;
        long failedAt;
        int earlyAttempts;
        boolean beganEarly;
        boolean commanded;
        LogPosition furthest = LogPosition.EARLIEST;
        LogPosition applying = LogPosition.EARLIEST;
        boolean progressed;
        int withoutProgress;
    }

    private final World world;
    private final Backoff backoff;
    private final FailurePolicy policy;
    private final SupervisorSettings settings;
    private final Map<Integer, Permits> permits = new HashMap<>();

    /** The logs of a node that hold a permit, by kind of permit, and those that are ending without one. */
    private record Permits(Set<Integer> first, Set<Integer> retries, Set<Integer> ending) {
        Permits() {
            this(new HashSet<>(), new HashSet<>(), new HashSet<>());
        }

        void release(int log) {
            first.remove(log);
            retries.remove(log);
            ending.remove(log);
        }
    }

    Paced(World world) {
        super(State::new);
        this.world = world;
        this.policy = world.scenario().failurePolicy();
        this.settings = world.settings().supervisor();
        this.backoff = settings.pacing().backoff();
    }

    @Override
    void on(Event event, State state) {
        if (event instanceof Event.Called called) {
            onCalled(called, state);
        } else if (event instanceof Event.Answered answered) {
            onAnswered(answered, state);
        } else if (event instanceof Event.AttemptBegan began) {
            onBegan(began, state);
        } else if (event instanceof Event.Stalled) {
            onStalled(event, state);
        } else if (event instanceof Event.Woken) {
            state.earlyAttempts = EARLY_ATTEMPTS;
            state.notBefore = Math.min(state.notBefore, state.failedAt + EARLY_BACKOFF.toNanos());
        } else if (event instanceof Event.Revived) {
            state.failed = false;
        } else if (event instanceof Event.AttemptFailed failed) {
            onFailed(failed, state);
        } else if (event instanceof Event.Commanded commanded) {
            state.commanded |= commanded.command() == Command.RETRY || commanded.command() == Command.SKIP;
        } else if (event instanceof Event.Applying applying) {
            state.applying =
                    applying.entries().get(applying.entries().size() - 1).position();
        } else if (event instanceof Event.Applied applied && applied.failure() == null) {
            onApplied(state);
        } else if (event instanceof Event.Rejected rejected && rejected.applied() > 0) {
            state.applying = rejected.resumeAfter();
            onApplied(state);
        } else if (event instanceof Event.GapSkipped) {
            state.earlyAttempts = 0;
            state.progressed = true;
        } else if (event instanceof Event.Ended) {
            state.earlyAttempts = 0;
            end(event, state);
        } else if (event instanceof Event.PhaseEntered entered && entered.phase() == RecoveryPhase.CLOSING) {
            end(event, state);
        }
    }

    private void onCalled(Event.Called called, State state) {
        boolean reads = called.call() == Call.READ || called.call() == Call.EVIDENCE;
        if (reads && state.readFailed) {
            broken("log-" + called.log() + " is read after a failed read in the same attempt");
        }
        if (!state.attempting && (reads || called.call() == Call.OPEN) && !isClosing(called)) {
            broken("log-" + called.log() + ": " + called.call() + " outside an attempt");
        }
        if (reads) {
            state.lastRead = called.nth();
            state.lastReadAttempt = state.attempt;
        }
    }

    /** {@link CloseWins} checks recoveries that are closing. */
    private boolean isClosing(Event event) {
        return world.phases().phaseOf(world.log(event.log())) == RecoveryPhase.CLOSING;
    }

    private void onAnswered(Event.Answered answered, State state) {
        boolean read = answered.call() == Call.READ || answered.call() == Call.EVIDENCE;
        if (read
                && answered.failure() != null
                && answered.nth() == state.lastRead
                && state.lastReadAttempt == state.attempt) {
            state.readFailed = true;
        }
    }

    /** Entries that were applied before do not count as progress. */
    private static void onApplied(State state) {
        if (state.applying.isAfter(state.furthest)) {
            state.furthest = state.applying;
            state.progressed = true;
        }
    }

    private void onBegan(Event.AttemptBegan began, State state) {
        if (began.at() < state.notBefore && !state.commanded) {
            broken("attempt %d of log-%d begins %d ms before its backoff has passed"
                    .formatted(began.attempt(), began.log(), (state.notBefore - began.at()) / 1_000_000));
        }
        Permits held = permitsOf(began);
        if (state.failed) {
            held.retries().add(began.log());
            atMost(settings.maxRetryPermits(), held.retries(), "retries");
        } else {
            held.first().add(began.log());
            atMost(settings.maxPermits(), held.first(), "attempts");
        }
        state.beganEarly = state.earlyAttempts > 0;
        state.earlyAttempts = Math.max(0, state.earlyAttempts - 1);
        state.attempting = true;
        state.attempt = began.attempt();
        state.readFailed = false;
        state.commanded = false;
        state.progressed = false;
    }

    private void onStalled(Event event, State state) {
        Permits held = permitsOf(event);
        held.release(event.log());
        held.ending().add(event.log());
        atMost(settings.maxPermits(), held.ending(), "ending attempts");
        state.failed = true;
    }

    private void atMost(int limit, Set<Integer> logs, String what) {
        if (logs.size() > limit) {
            broken(logs.size() + " " + what + " run concurrently with " + limit + " permits");
        }
    }

    private void onFailed(Event.AttemptFailed failed, State state) {
        end(failed, state);
        if (failed.cause() instanceof AttemptGivenUp) {
            state.notBefore = 0;
            return;
        }
        state.failed = true;
        state.failedAt = failed.at();
        boolean isTransient = policy.ruleFor(failed.cause()).kind() == Rule.Kind.RESTART;
        int counted = isTransient && state.beganEarly ? 0 : 1;
        state.withoutProgress = state.progressed ? 1 : state.withoutProgress + counted;
        state.earlyAttempts = isTransient ? state.earlyAttempts : 0;
        if (failed.verdict() instanceof Verdict.Restart restart) {
            state.notBefore = failed.at() + restart.after().toNanos();
            if (state.earlyAttempts > 0 && restart.after().equals(EARLY_BACKOFF)) {
                return;
            }
            Duration least = backoff.delay(1, 0);
            for (int i = 1;
                    i < state.withoutProgress && least.compareTo(backoff.max().dividedBy(2)) < 0;
                    i++) {
                least = least.multipliedBy(2);
            }
            Duration half = backoff.max().dividedBy(2);
            least = least.compareTo(half) > 0 ? half : least;
            if (restart.after().compareTo(least) < 0 || restart.after().compareTo(least.multipliedBy(2)) > 0) {
                broken("the backoff of log-%d is %d ms after %d failures without progress"
                        .formatted(failed.log(), restart.after().toMillis(), state.withoutProgress));
            }
        } else {
            state.notBefore = 0;
            // A retry after a stop resets the count.
            state.withoutProgress = failed.verdict() instanceof Verdict.Stop ? 0 : state.withoutProgress;
        }
    }

    private void end(Event event, State state) {
        state.attempting = false;
        permitsOf(event).release(event.log());
    }

    private Permits permitsOf(Event event) {
        return permits.computeIfAbsent(event.node(), none -> new Permits());
    }

    private void broken(String what) {
        world.trace().broken("I1", what);
    }
}
