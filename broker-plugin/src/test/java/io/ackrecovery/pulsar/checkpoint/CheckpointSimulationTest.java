package io.ackrecovery.pulsar.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.simulation.Mutation;
import java.nio.file.Path;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Transactions, checkpoints, trims and seeks in random order, and crashes at any point: see {@link SimulatedBroker}. */
@Tag("slow")
class CheckpointSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("simulation.seeds", Boolean.getBoolean("long.tests") ? 10_000 : 500);
    private static final Long SINGLE_SEED = Long.getLong("simulation.seed");

    @Test
    void aCrashChangesNoMessage() throws Exception {
        long withCheckpoint = 0;
        long[] seeds = SINGLE_SEED == null ? LongStream.range(0, SEEDS).toArray() : new long[] {SINGLE_SEED};
        for (long seed : seeds) {
            try {
                withCheckpoint += new SimulatedBroker(seed).run();
            } catch (AssertionError violation) {
                throw new AssertionError("-Dsimulation.seed=" + seed + ": " + violation.getMessage(), violation);
            }
        }
        assertThat(withCheckpoint).isGreaterThanOrEqualTo(seeds.length - 1L);
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("mutations")
    @Tag("weekly")
    void detects(Mutation mutation) {
        mutation.requireDetected(SimulatedBroker.class, 5_000);
    }

    static Stream<Mutation> mutations() {
        return Stream.of(
                in("AppendGate", "do not hold appends", "if (holding) {", "if (false) {"),
                in("AppendPause", "write after the pause has ended", "current != quiet", "false"),
                in(
                        "CheckpointAttempt",
                        "trim before the checkpoint is stored",
                        "Shortened shortened =",
                        "log.trim(upTo); Shortened shortened ="),
                in(
                        "CheckpointAttempt",
                        "trust a position that is not stored",
                        "new LogSummary(durable,",
                        "new LogSummary(subscription.markDelete(),"),
                in("CheckpointAttempt", "move a mark too far", "stored[entries - 1]", "stored[entries]"),
                in("CheckpointAttempt", "ignore a seek during the write", "seeks.repeatedUpTo(at, seek);", ""),
                in("LogSummary", "drop open transactions", "groups.openGroups().forEach(this::writeOpen);", ""),
                in("LogSummary", "drop a commit that a seek has overtaken", " && !isAppliedLater.test(ack)", ""),
                in(
                        "ReplayHazards",
                        "repeat a cumulative commit while another is open",
                        "endsCumulative && hasOpenCumulative",
                        "false"));
    }

    private static Mutation in(String type, String name, String before, String after) {
        return new Mutation(
                name,
                Path.of("broker-plugin/src/main/java/io/ackrecovery/pulsar/checkpoint", type + ".java"),
                before,
                after);
    }
}
