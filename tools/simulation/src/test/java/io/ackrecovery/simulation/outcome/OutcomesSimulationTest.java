package io.ackrecovery.simulation.outcome;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.simulation.time.EventLoop;
import io.ackrecovery.simulation.time.VirtualSystem;
import io.ackrecovery.store.RecoverySettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * {@code Complete} means once, in order and nothing left out, for any actor, handler and policy. Each seed draws many
 * {@link Program}s. Run one seed with {@code -Dsimulation.seed=N}, or more with {@code -Dsimulation.seeds=N}.
 */
public class OutcomesSimulationTest {
    private static final int SEEDS = Integer.getInteger("simulation.seeds", Boolean.getBoolean("long.tests") ? 50 : 5);
    private static final @Nullable Long SINGLE_SEED = Long.getLong("simulation.seed");
    private static final int PROGRAMS_PER_SEED = 100;
    private static final Duration TIME_LIMIT = Duration.ofMinutes(30);
    private static final Config CONFIG = ConfigFactory.parseMap(Map.of(
                    "ack-recovery.store.apply-timeout",
                    Table.APPLY_TIMEOUT,
                    "ack-recovery.store.max-batch-entries",
                    3,
                    "ack-recovery.supervisor.restart-budget",
                    4))
            .withFallback(ConfigFactory.load());

    @Test
    @Tag("I2")
    @Tag("I3")
    void eachOutcomeIsTrueOfTheTarget() {
        Map<String, String> firstOfEachKind = new TreeMap<>();
        long completeAfterTimeout = 0;
        LongStream seeds = SINGLE_SEED == null ? LongStream.range(0, SEEDS) : LongStream.of(SINGLE_SEED);
        for (long seed : seeds.toArray()) {
            List<Program> programs = run(seed);
            for (Program program : programs) {
                String where = "-Dsimulation.seed=" + seed + ": " + program + "\n";
                program.violations().forEach(violation -> firstOfEachKind.putIfAbsent(violation, where));
            }
            completeAfterTimeout +=
                    programs.stream().filter(Program::isCompleteAfterTimeout).count();
        }

        assertThat(firstOfEachKind).isEmpty();
        assertThat(completeAfterTimeout)
                .as("recoveries that a slow batch has stopped, and that became complete")
                .isPositive();
    }

    /** The first violation of this seed, or null. For the simulations with injected bugs. */
    public static @Nullable String breachOf(long seed) {
        return run(seed).stream()
                .flatMap(program -> program.violations().stream())
                .findFirst()
                .orElse(null);
    }

    private static List<Program> run(long seed) {
        try (EventLoop loop = new EventLoop(seed);
                VirtualSystem system = new VirtualSystem(loop, CONFIG)) {
            loop.begin();
            SplittableRandom random = new SplittableRandom(seed);
            RecoverySettings settings = RecoverySettings.create(CONFIG);
            List<Program> programs = IntStream.range(0, PROGRAMS_PER_SEED)
                    .mapToObj(number -> new Program("program-" + number, loop, random.split()))
                    .toList();
            programs.forEach(program -> program.start(system, settings));
            do {
                while (loop.runOne()) {}
            } while (!programs.stream().allMatch(Program::hasEnded) && loop.advance(TIME_LIMIT.toNanos()));
            programs.stream()
                    .filter(program -> !program.hasEnded())
                    .forEach(program -> program.violations().add("a command has no answer"));
            return programs;
        }
    }
}
