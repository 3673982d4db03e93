package io.ackrecovery.simulation.invariant;

import io.ackrecovery.simulation.world.Event;
import io.ackrecovery.simulation.world.Trace;
import io.ackrecovery.simulation.world.World;
import io.ackrecovery.supervisor.SupervisorSettings;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * I11: a recovery that has not failed waits for a permit only while other recoveries that have not failed hold all of {@code
 * max-permits}, and none of these has stalled. Checked when time advances, because the supervisor needs several messages to grant
 * a permit.
 */
final class Isolated implements Trace.Watcher {

    private static final class State {
        final Set<Integer> failed = new HashSet<>();
        final Set<Integer> waiting = new HashSet<>();
        /** The time of the last report of each attempt that holds a permit. */
        final Map<Integer, Long> attempting = new HashMap<>();

        final Set<Integer> ending = new HashSet<>();

        void forget(int log) {
            waiting.remove(log);
            attempting.remove(log);
            ending.remove(log);
        }
    }

    private final World world;
    private final int maxPermits;
    private final long stalledAfter;
    private final long openStalledAfter;
    private final Map<Integer, State> states = new HashMap<>();
    private long now;

    Isolated(World world) {
        SupervisorSettings settings = world.settings().supervisor();
        this.world = world;
        this.maxPermits = settings.maxPermits();
        this.stalledAfter = settings.stalledAfter().toNanos();
        this.openStalledAfter = Math.max(stalledAfter, stalledAfter * maxPermits / 32);
    }

    @Override
    public void on(Event event) {
        if (event.at() > now) {
            now = event.at();
            world.nodes().forEach(node -> check(node.number()));
        }
        if (event.log() != Event.NONE) {
            on(event, states.computeIfAbsent(event.node(), none -> new State()));
        }
    }

    private void on(Event event, State state) {
        int log = event.log();
        if (event instanceof Event.PhaseEntered entered) {
            onPhase(entered, state);
        } else if (event instanceof Event.AttemptBegan && !state.failed.contains(log)) {
            state.waiting.remove(log);
            state.attempting.put(log, event.at());
        } else if (event instanceof Event.Stalled) {
            state.forget(log);
            state.failed.add(log);
            state.ending.add(log);
        } else if (event instanceof Event.Revived) {
            state.failed.remove(log);
            if (world.phases().phaseOf(world.log(log)) == RecoveryPhase.AWAITING_PERMIT) {
                state.waiting.add(log);
            }
        } else if (event instanceof Event.AttemptFailed failed) {
            state.forget(log);
            if (!(failed.cause() instanceof AttemptGivenUp)) {
                state.failed.add(log);
            }
        } else if (event instanceof Event.Applying
                || event instanceof Event.Applied applied && applied.failure() == null
                || event instanceof Event.Queued
                || event instanceof Event.GapSkipped) {
            state.attempting.computeIfPresent(log, (same, before) -> event.at());
        }
    }

    private static void onPhase(Event.PhaseEntered entered, State state) {
        int log = entered.log();
        switch (entered.phase()) {
            case OPENING, RECOVERING -> state.attempting.computeIfPresent(log, (same, before) -> entered.at());
            case AWAITING_PERMIT -> {
                state.forget(log);
                if (!state.failed.contains(log)) {
                    state.waiting.add(log);
                }
            }
            default -> {
                state.forget(log);
                if (entered.phase() == RecoveryPhase.CLOSING) {
                    state.failed.remove(log);
                }
            }
        }
    }

    private void check(int node) {
        State state = states.get(node);
        if (state == null || state.waiting.isEmpty()) {
            return;
        }
        if (state.attempting.size() < maxPermits) {
            broken(state, (maxPermits - state.attempting.size()) + " permits are free");
        }
        state.attempting.forEach((log, lastReport) -> {
            boolean opening = world.phases().phaseOf(world.log(log)) == RecoveryPhase.OPENING;
            if (now - lastReport > (opening ? openStalledAfter : stalledAfter) && state.ending.size() < maxPermits) {
                broken(state, "log-" + log + " has stalled and still holds a permit");
            }
        });
    }

    private void broken(State state, String what) {
        world.trace().broken("I11", "recoveries that have not failed wait for permits: " + state.waiting + "; " + what);
    }
}
