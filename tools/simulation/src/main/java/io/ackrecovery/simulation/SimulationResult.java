package io.ackrecovery.simulation;

import java.time.Duration;
import java.util.Set;

/**
 * The result of a run.
 *
 * @param breach the first violation of an invariant, or null
 * @param broken all violated invariants, such as I1
 * @param finished whether all recoveries and disasters ended before the time limit
 * @param ended virtual time at the end of the run
 * @param steps number of tasks that ran
 * @param events number of events that were checked
 * @param traceHash hash of all events; empty unless requested
 */
public record SimulationResult(
        Scenario scenario,
        Breach breach,
        Set<String> broken,
        Figures figures,
        boolean finished,
        Duration ended,
        long steps,
        long events,
        String traceHash) {

    public boolean isIntact() {
        return breach == null;
    }

    /**
     * Fails if the run violated an invariant.
     *
     * @param replay the command that repeats this scenario
     * @throws BrokenInvariant with the details, and only the disasters that are needed for the violation
     */
    public SimulationResult requireIntact(String replay) {
        if (breach != null) {
            throw new BrokenInvariant(new Shrinker(this).shrink(), replay);
        }
        return this;
    }

    /** @deprecated use {@link #finished} */
    @Deprecated
    public boolean atRest() {
        return finished;
    }
}
