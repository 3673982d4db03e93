package io.ackrecovery.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.simulation.Disaster.BookiesDown;
import io.ackrecovery.simulation.Disaster.BusyBookies;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Brokers load many healthy logs at once from bookies that are too slow for all of them. */
@Tag("I13")
@Tag("slow")
public class TakeoverSimulationTest {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final String BROKER = "ack-recovery.supervisor.max-permits = 128";

    private static Scenario takeover(long seed, int brokers, int logs, int entries, int bookies, int readsPerSecond) {
        return Scenario.ofSeed(seed)
                .logs(logs, entries, 1)
                .nodes(brokers)
                .bookies(bookies)
                .settings(BROKER)
                .with(new BusyBookies(Duration.ZERO, LONG, readsPerSecond));
    }

    /** Returns what is wrong with the takeover of 3,200 logs by 16 brokers, or null. */
    public static String breachOf(long seed) {
        SimulationResult result = takeover(seed, 16, 3_200, 25, 2, 18_000)
                .settings("ack-recovery.store.read-timeout = 1s, ack-recovery.supervisor.stalled-after = 400ms")
                .run();
        if (!result.isIntact()) {
            return result.breach().invariant() + " " + result.breach().what();
        }
        Figures figures = result.figures();
        boolean readOnce = figures.reads() == 3_200 && figures.failedReads() == 0;
        return readOnce && figures.logLines() == 3_200 ? null : "waiting has caused failures: " + figures;
    }

    @Test
    void waitingForAWindowCausesNoTimeoutNoWarningAndNoSecondRead() {
        for (long seed = 0; seed < 2; seed++) {
            assertThat(breachOf(seed)).as("seed %d", seed).isNull();
        }
    }

    @Test
    void aHundredBrokersThatStartTogetherGetNoRefusal() {
        SimulationResult result = takeover(1, 100, 3_000, 200, 8, 5_000).run();

        result.requireIntact("TakeoverSimulationTest");
        assertThat(result.figures().recovered()).isEqualTo(3_000);
        assertThat(result.figures().failedReads()).isZero();
    }

    @Test
    void aHangingBookieCostsLittleMoreThanItsShareOfTheRate() {
        Scenario healthy = takeover(1, 1, 300, 200, 4, 1_500);
        Figures without = healthy.run().figures();

        SimulationResult result =
                healthy.with(new BookiesDown(0, 1, Duration.ZERO, LONG, true)).run();

        result.requireIntact("TakeoverSimulationTest");
        assertThat(result.figures().failedReads()).isZero();
        assertThat(result.figures().lastRecoveredAt())
                .isLessThan(without.lastRecoveredAt().multipliedBy(3).dividedBy(2));
    }

    static Stream<Mutation> mutations() {
        return Stream.of(
                new Mutation(
                        "send every read at once",
                        Path.of("bookkeeper-io/src/main/java/io/ackrecovery/log/internal/Window.java"),
                        "if (fits(all, ofGroup, limit.get(share), maxBytes)) {",
                        "if (true) {"),
                Mutation.inSupervisor(
                        "SupervisedRecovery",
                        "take waiting for a stall",
                        "waited(id, report.queued())",
                        "waited(id, false)"),
                Mutation.inReplay(
                        "ReadDeadline", "let a waiting read time out", "queued = read.isQueued();", "queued = false;"));
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("mutations")
    @Tag("weekly")
    void detects(Mutation mutation) {
        mutation.requireDetected(TakeoverSimulationTest.class, 1);
    }
}
