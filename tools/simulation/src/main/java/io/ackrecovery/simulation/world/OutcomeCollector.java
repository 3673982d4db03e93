package io.ackrecovery.simulation.world;

import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Keeps the latest outcome and the first failed assertion of each log, and counts the decisions of each row of the policy. */
final class OutcomeCollector implements Trace.Watcher {

    /** A chain of causes can be a cycle. */
    private static final int MOST_CAUSES = 16;

    private final Map<Integer, Outcome> outcomes = new HashMap<>();
    private final Map<Class<?>, Integer> decisions = new LinkedHashMap<>();
    private final Map<Integer, AssertionError> failedAssertions = new HashMap<>();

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

    void onHandlerFailed(int log, Throwable failure) {
        assertionIn(failure).ifPresent(error -> failedAssertions.putIfAbsent(log, error));
    }

    static Optional<AssertionError> assertionIn(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MOST_CAUSES)
                .filter(AssertionError.class::isInstance)
                .map(AssertionError.class::cast)
                .findFirst();
    }

    Map<Integer, AssertionError> failedAssertions() {
        return Map.copyOf(failedAssertions);
    }

    Map<Integer, Outcome> outcomes() {
        return Map.copyOf(outcomes);
    }

    Map<Class<?>, Integer> decisions() {
        return new LinkedHashMap<>(decisions);
    }
}
