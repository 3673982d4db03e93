package io.ackrecovery.simulation.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * For the released class {@code Checkpoints}, which no broker uses.
 * Transactions, checkpoints and seeks in random order, and crashes at any point. Run a single seed with {@code -Dsimulation.seed=N}, or more
 * seeds with {@code -Dsimulation.seeds=100000}.
 */
class DeprecatedCheckpointsSimulationTest {

    private static final int SEEDS = Integer.getInteger("simulation.seeds", 500);
    private static final Long SINGLE_SEED = Long.getLong("simulation.seed");

    @Test
    void replayAfterCheckpointHasSameResultAsReplayOfAllRecords() {
        LongStream seeds = SINGLE_SEED == null ? LongStream.range(0, SEEDS) : LongStream.of(SINGLE_SEED);
        long[] shortened = {0};
        seeds.forEach(seed -> {
            SimulatedCheckpoints run = new SimulatedCheckpoints(seed);
            List<String> violations = run.run();
            shortened[0] += run.shortened();
            assertThat(violations).as("seed %d", seed).isEmpty();
        });
        if (SINGLE_SEED == null) {
            assertThat(shortened[0]).as("completed checkpoints").isGreaterThan(SEEDS);
        }
    }
}
