package io.ackrecovery.simulation;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs thousands of random scenarios and checks all invariants except I7, which is about buffers. To run a single seed, use
 * {@code -Dsimulation.seed=N}; to run more seeds, use {@code -Dsimulation.seeds=100000}.
 */
class SeedsSimulationTest {

    private static final int SEEDS =
            Integer.getInteger("simulation.seeds", Boolean.getBoolean("long.tests") ? 2_000 : 300);
    private static final Long SINGLE_SEED = Long.getLong("simulation.seed");

    @Test
    @Tag("I1")
    @Tag("I2")
    @Tag("I3")
    @Tag("I4")
    @Tag("I5")
    @Tag("I6")
    @Tag("I8")
    @Tag("I9")
    @Tag("I10")
    @Tag("I11")
    @Tag("I14")
    void noSeedViolatesAnInvariant() {
        LongStream seeds = SINGLE_SEED == null ? LongStream.range(0, SEEDS) : LongStream.of(SINGLE_SEED);
        seeds.forEach(seed -> Chaos.scenario(seed).run().requireIntact(replay(seed)));
    }

    @Test
    void pacedRetriesViolateNoInvariant() {
        LongStream seeds = SINGLE_SEED == null ? LongStream.range(0, SEEDS / 5) : LongStream.of(SINGLE_SEED);
        seeds.forEach(seed -> Chaos.scenario(seed)
                .settings("ack-recovery.supervisor.pace-retries = true")
                .run()
                .requireIntact(replay(seed)));
    }

    private static String replay(long seed) {
        return "mvn -B -pl tools/simulation -am test -Dtest=SeedsSimulationTest -Dsurefire.failIfNoSpecifiedTests=false"
                + " -Dsimulation.seed=" + seed;
    }
}
