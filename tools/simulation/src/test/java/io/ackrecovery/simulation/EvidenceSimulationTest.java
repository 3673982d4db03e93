package io.ackrecovery.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.memory.Call;
import io.ackrecovery.simulation.Disaster.BadCall;
import io.ackrecovery.simulation.Disaster.BookiesDown;
import io.ackrecovery.simulation.Disaster.CallFault;
import io.ackrecovery.simulation.Disaster.CorruptCopy;
import io.ackrecovery.simulation.Disaster.StartsLate;
import io.ackrecovery.simulation.Disaster.StuckReadThread;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Every entry has an intact copy, which is hard to reach for a while. All logs may skip lost data. */
@Tag("I14")
public class EvidenceSimulationTest {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final Duration ARRIVAL = Duration.ofMinutes(1);
    private static final int LOGS = 80;

    /** The last eight logs arrive when timeouts have shrunk the window. The run ends before the next timeout. */
    private static Scenario stuckThread(long seed) {
        Scenario scenario = Scenario.ofSeed(seed)
                .logs(LOGS, 100, 1)
                .bookies(1)
                .until(ARRIVAL.plusSeconds(3))
                .with(new StuckReadThread(0, 0, Duration.ZERO, LONG));
        for (int log = LOGS - 8; log < LOGS; log++) {
            scenario = scenario.with(new StartsLate(log, ARRIVAL));
        }
        return scenario;
    }

    private static Scenario corruptCopies(long seed) {
        Scenario scenario = Scenario.ofSeed(seed).with(new BookiesDown(0, 1, Duration.ZERO, LONG, seed % 2 == 1));
        for (int log = 0; log < scenario.logs(); log++) {
            scenario = scenario.with(new CorruptCopy(log, log / 10.0, Duration.ZERO));
        }
        return scenario;
    }

    private static Scenario readsThatReachNoBookie(long seed) {
        Scenario scenario = Scenario.ofSeed(seed).logs(1, 10, 1);
        for (int nth = 1; nth <= 15; nth++) {
            scenario = scenario.with(new BadCall(0, Call.READ, nth, CallFault.NEVER_ANSWERS));
        }
        return scenario;
    }

    /** Returns what is wrong in any of the scenarios, or null. */
    public static String breachOf(long seed) {
        return breachOf(corruptCopies(seed), 10)
                .or(() -> breachOf(readsThatReachNoBookie(seed), 1))
                .or(() -> breachOf(stuckThread(seed), LOGS - LOGS / StuckReadThread.THREADS))
                .orElse(null);
    }

    private static Optional<String> breachOf(Scenario scenario, int readableLogs) {
        SimulationResult result = scenario.skipping(1).run();
        if (!result.isIntact()) {
            return Optional.of(
                    result.breach().invariant() + " " + result.breach().what());
        }
        return result.figures().recovered() == readableLogs
                ? Optional.empty()
                : Optional.of("readable logs still wait: " + result.figures());
    }

    @Test
    void everyReadableLogIsRecoveredWithoutAGap() {
        for (long seed = 0; seed < 4; seed++) {
            assertThat(breachOf(seed)).as("seed %d", seed).isNull();
        }
    }

    static Stream<Arguments> mutations() {
        return Stream.of(
                Arguments.of(
                        mutation(
                                "Reply",
                                "let a wrong digest hide a missing answer",
                                "return compareTo(other) > 0;",
                                "return this == INTACT || other != INTACT && other != WRONG_DIGEST;"),
                        "I14 .* stopped at intact data.*"),
                Arguments.of(
                        mutation(
                                "LossCheck",
                                "ask only for the neighbour",
                                "askForEntry.apply(bookie)",
                                "completedFuture(Reply.READ_ERROR)"),
                        "I14 .* skipped the intact entry.*"),
                Arguments.of(
                        mutation("Window", "let hanging reads fill the window", "hanging.add(turn)", "false"),
                        "readable logs still wait.*"));
    }

    private static Mutation mutation(String type, String name, String before, String after) {
        return new Mutation(
                name,
                Path.of("bookkeeper-io/src/main/java/io/ackrecovery/log/internal", type + ".java"),
                before,
                after);
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("mutations")
    @Tag("weekly")
    void detects(Mutation mutation, String breach) {
        assertThat(new Mutant(mutation).breachOf(EvidenceSimulationTest.class, 0))
                .matches(breach);
    }
}
