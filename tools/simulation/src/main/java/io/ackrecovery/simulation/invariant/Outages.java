package io.ackrecovery.simulation.invariant;

import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.simulation.world.Event;
import io.ackrecovery.simulation.world.Trace;
import io.ackrecovery.simulation.world.World;
import io.ackrecovery.supervisor.permit.OutageSettings;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * I1 in an outage: the supervisor detects the outage. Until a retry makes progress, at most one recovery per {@code probe-interval}
 * ends its backoff before {@code backoff.max}. Those that were woken need not wait for their turn. I11: no backoff lasts longer.
 */
final class Outages implements Trace.Watcher {

    private static final class State {
        /** Time of the last failure, for logs without progress since; {@link #succeeding} has the last progress of the other logs. */
        final Map<Integer, Long> failing = new HashMap<>();

        final Map<Integer, Long> succeeding = new HashMap<>();

        /** Recoveries that have failed or stalled since their Recover command. */
        final Set<Integer> retrying = new HashSet<>();

        /** The time at which each current backoff began. */
        final Map<Integer, Long> backingOff = new HashMap<>();

        final Map<Integer, Integer> earlyAttempts = new HashMap<>();
        boolean outage;
        boolean retrySucceeded;
        long retryProgressedAt = Long.MIN_VALUE;
        long since;
        long lastProbe;

        /** The outage breaker is open until the first retry makes progress; then it is half-open. */
        boolean isBreakerOpen(Event event) {
            return outage && !retrySucceeded && event.at() != since;
        }
    }

    private final World world;
    private final FailurePolicy policy;
    private final OutageSettings settings;
    private final long backoffMax;
    private final Map<Integer, State> states = new HashMap<>();

    Outages(World world) {
        this.world = world;
        this.policy = world.scenario().failurePolicy();
        this.settings = world.settings().supervisor().outage();
        this.backoffMax = world.settings().supervisor().pacing().backoff().max().toNanos();
    }

    @Override
    public void on(Event event) {
        State state = states.computeIfAbsent(event.node(), none -> new State());
        if (event instanceof Event.AttemptFailed failed) {
            onFailed(failed, state);
            if (!(failed.cause() instanceof AttemptGivenUp)) {
                state.retrying.add(failed.log());
            }
        } else if (event instanceof Event.Stalled) {
            state.retrying.add(event.log());
        } else if (event instanceof Event.Revived) {
            state.retrying.remove(event.log());
        } else if (isProgress(event)) {
            state.failing.remove(event.log());
            state.succeeding.put(event.log(), event.at());
            if (state.retrying.contains(event.log())) {
                state.retrySucceeded = true;
                state.retryProgressedAt = event.at();
            }
        } else if (event instanceof Event.PhaseEntered entered) {
            onPhase(entered, state);
        } else if (event instanceof Event.Commanded) {
            state.backingOff.remove(event.log());
        } else if (event instanceof Event.OutageBegan) {
            state.outage = true;
            state.retrySucceeded = false;
            state.since = event.at();
            state.lastProbe = event.at() - settings.probeInterval().toNanos();
        } else if (event instanceof Event.OutageEnded) {
            state.outage = false;
            state.failing.clear();
        } else if (event instanceof Event.Woken) {
            state.earlyAttempts.put(event.log(), Paced.EARLY_ATTEMPTS);
        } else if (event instanceof Event.AttemptBegan) {
            state.earlyAttempts.computeIfPresent(event.log(), (same, left) -> left > 1 ? left - 1 : null);
        }
    }

    private static boolean isProgress(Event event) {
        return event instanceof Event.Applied applied && applied.failure() == null || event instanceof Event.Ended;
    }

    private void onPhase(Event.PhaseEntered entered, State state) {
        if (entered.phase() == RecoveryPhase.CLOSING) {
            state.retrying.remove(entered.log());
        }
        if (entered.phase() == RecoveryPhase.BACKING_OFF) {
            state.backingOff.put(entered.log(), entered.at());
            return;
        }
        Long since = state.backingOff.remove(entered.log());
        if (since == null) {
            return;
        }
        long lasted = entered.at() - since;
        if (lasted > backoffMax) {
            world.trace()
                    .broken(
                            "I11",
                            "the backoff of log-%d has lasted %d ms".formatted(entered.log(), lasted / 1_000_000));
        }
        if (lasted < backoffMax
                && entered.phase() == RecoveryPhase.AWAITING_PERMIT
                && !state.earlyAttempts.containsKey(entered.log())
                && state.isBreakerOpen(entered)) {
            if (entered.at() - state.lastProbe < settings.probeInterval().toNanos()) {
                world.trace().broken("I1", "log-" + entered.log() + " retries in an outage before its turn");
            }
            state.lastProbe = entered.at();
        }
    }

    private void onFailed(Event.AttemptFailed failed, State state) {
        if (!(failed.verdict() instanceof Verdict.Restart)
                || !(failed.cause() instanceof LogUnavailable)
                || policy.ruleFor(failed.cause()).kind() != Rule.Kind.RESTART) {
            return;
        }
        long oldest = failed.at() - settings.window().toNanos();
        if (!state.retrying.contains(failed.log()) && state.retryProgressedAt >= oldest) {
            // While retries succeed, the supervisor counts only the failures of retries.
            return;
        }
        state.failing.put(failed.log(), failed.at());
        state.succeeding.remove(failed.log());
        state.failing.values().removeIf(at -> at <= oldest);
        state.succeeding.values().removeIf(at -> at < oldest);
        int failing = state.failing.size();
        boolean isOutage = failing >= settings.minRecoveries()
                && failing >= settings.share() * (failing + state.succeeding.size());
        // The supervisor reports the outage before the failure that triggered it.
        if (!state.outage && isOutage) {
            world.trace().broken("I1", failing + " recoveries are failing, but no outage was detected");
        }
    }
}
