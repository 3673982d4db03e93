package io.ackrecovery.simulation.world;

import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Keeps the latest outcome of each log, and counts the decisions of each row of the policy. */
final class OutcomeCollector implements Trace.Watcher {

    private final Map<Integer, Outcome> outcomes = new HashMap<>();
    private final Map<Class<?>, Integer> decisions = new LinkedHashMap<>();

    @Override
    public void on(Event event) {
        if (event instanceof Event.Ended ended) {
            outcomes.put(ended.log(), ended.outcome());
        } else if (event instanceof Event.PhaseEntered entered && entered.phase() == RecoveryPhase.AWAITING_PERMIT) {
            forget(entered.log());
        }
    }

    void forget(int log) {
        outcomes.remove(log);
    }

    void onDecided(Class<?> row) {
        decisions.merge(row, 1, Integer::sum);
    }

    Map<Integer, Outcome> outcomes() {
        return Map.copyOf(outcomes);
    }

    Map<Class<?>, Integer> decisions() {
        return new LinkedHashMap<>(decisions);
    }
}
