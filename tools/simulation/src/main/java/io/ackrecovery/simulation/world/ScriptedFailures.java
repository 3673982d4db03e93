package io.ackrecovery.simulation.world;

import io.ackrecovery.simulation.Disaster.Step;
import io.ackrecovery.simulation.Disaster.Throws;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Counts the steps of each log, and knows which of them a {@link Throws} makes fail. */
final class ScriptedFailures {

    private record Site(int log, Step step) {}

    private final Map<Site, List<Throws>> script = new HashMap<>();
    private final Map<Site, Long> taken = new HashMap<>();
    private final UnfiredDisasters unfired;

    ScriptedFailures(UnfiredDisasters unfired) {
        this.unfired = unfired;
    }

    void add(Throws fault) {
        script.computeIfAbsent(new Site(fault.log(), fault.step()), none -> new ArrayList<>())
                .add(fault);
    }

    void heal() {
        script.clear();
    }

    /** Returns the fault of the step that follows after {@code ahead} further ones, and counts nothing. */
    Optional<Throws> peek(int log, Step step, int ahead) {
        Site site = new Site(log, step);
        List<Throws> faults = script.get(site);
        if (faults == null) {
            return Optional.empty();
        }
        long nth = taken.getOrDefault(site, 0L) + ahead + 1;
        return faults.stream()
                .filter(fault -> nth >= fault.nth() && nth - fault.nth() < fault.times())
                .findFirst();
    }

    Throwable fire(Throws fault) {
        unfired.onFired(fault);
        return fault.failure();
    }

    void count(int log, Step step, long steps) {
        taken.merge(new Site(log, step), steps, Long::sum);
    }

    /** Counts one step, and returns its failure. */
    Optional<Throwable> take(int log, Step step) {
        Optional<Throwable> failure = peek(log, step, 0).map(this::fire);
        count(log, step, 1);
        return failure;
    }
}
