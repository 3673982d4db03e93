package io.ackrecovery.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.simulation.Disaster.BookiesDown;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cost of an outage under each policy. Two of the policies violate invariants, which shows that the checks can fail. */
@Tag("long")
@Tag("weekly")
class PoliciesSimulationTest {

    private static final int LOGS = 1_000;
    private static final int BROKERS = 4;
    /** For first attempts and for retries. */
    private static final int PERMITS = 32 + 16;

    private static final Duration OUTAGE = Duration.ofMinutes(15);
    private static final Duration SOON = Duration.ofSeconds(90);

    private final Scenario outage = Scenario.outage(1, LOGS, BROKERS, OUTAGE);

    @Test
    void supervisedKeepsAllInvariantsWithFewReads() {
        SimulationResult result = outage.run().requireIntact("the test");

        Figures figures = result.figures();
        assertThat(figures.recovered()).isEqualTo(LOGS);
        assertThat(figures.failedReads()).isPositive();
        assertThat(figures.mostFailedOfOneStore()).isLessThan(20);
        assertThat(figures.peakReadsAtATime()).isLessThanOrEqualTo(BROKERS * PERMITS);
        assertThat(figures.lastRecoveredAt()).isBetween(OUTAGE, OUTAGE.plus(SOON));
        assertThat(figures.reappliedEntries()).isZero();
        assertThat(figures.blockedBystanders()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void supervisedRecoversSoonAfterAllBookiesWereDown(boolean hanging) {
        SimulationResult result = outage.withOnly(
                        List.of(new BookiesDown(0, 6, Scenario.OUTAGE_BEGINS, OUTAGE, hanging)))
                .run()
                .requireIntact("the test");

        assertThat(result.figures().mostFailedOfOneStore()).isBetween(1L, 19L);
        assertThat(result.figures().recovered()).isEqualTo(LOGS);
        assertThat(result.figures().lastRecoveredAt()).isBetween(OUTAGE, OUTAGE.plus(SOON));
    }

    /** Real brokers had 1,500 to 59,000 failed reads in 15 minutes. */
    @Test
    void hotLoopRepeatsFailedReadsAndBlocksHealthyLogs() {
        SimulationResult result = outage.under(Policy.HOT_LOOP).measure();

        assertThat(result.figures().failedReads() / BROKERS).isBetween(10_000L, 59_000L);
        assertThat(result.figures().logLines()).isGreaterThan(result.figures().failedReads());
        assertThat(result.figures().blockedBystanders()).isGreaterThan(LOGS / 10);
        assertThat(result.broken()).contains("I1", "I6");
    }

    @Test
    void rewindOnFailureAppliesEntriesTwice() {
        SimulationResult result = outage.under(Policy.REWIND_ON_FAILURE).measure();

        assertThat(result.figures().reappliedEntries()).isPositive();
        assertThat(result.broken()).containsExactly("I2");
    }

    /** Runs with the heap of 1 GiB that all tests have. */
    @Test
    void simulatesAnHourOfTenThousandLogsInASmallHeap() {
        SimulationResult result = Scenario.outage(1, 10_000, BROKERS, OUTAGE)
                .until(Duration.ofHours(1))
                .with(new Disaster.OperatorCommand(0, Command.STATUS, Duration.ofHours(1)))
                .run()
                .requireIntact("the test");

        assertThat(result.ended()).isEqualTo(Duration.ofHours(1));
        assertThat(result.figures().recovered()).isEqualTo(10_000);
        assertThat(Runtime.getRuntime().maxMemory()).isLessThanOrEqualTo(1L << 30);
    }
}
