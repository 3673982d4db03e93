package io.ackrecovery.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("I1")
class WakeUpSimulationTest {
    private static final Duration OUTAGE = Duration.ofSeconds(130);

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 40, 200})
    void logsAreRecoveredRightAfterTheBookiesReturn(int logs) {
        assertRecoveredSoon(logs, new Disaster.BookiesDown(0, 3, Scenario.OUTAGE_BEGINS, OUTAGE, false));
    }

    @Test
    void logsAreRecoveredRightAfterTheMetadataSessionReturns() {
        assertRecoveredSoon(3, new Disaster.MetadataLost(Duration.ZERO, OUTAGE));
    }

    private static void assertRecoveredSoon(int logs, Disaster outage) {
        Figures figures = Scenario.ofSeed(logs)
                .logs(logs, 100, 4)
                .with(outage)
                .run()
                .requireIntact("the test")
                .figures();

        assertThat(figures.recovered()).isEqualTo(logs);
        assertThat(figures.lastRecoveredAt()).isBetween(OUTAGE, OUTAGE.plusSeconds(2));
    }

    /** The only bookie returns 3,000 times in ten minutes, each time for a microsecond. */
    @ParameterizedTest
    @ValueSource(ints = {1, 40})
    void aFlappingBookieCausesNoHotLoop(int logs) {
        Duration period = Duration.ofMillis(200);
        List<Disaster> flaps = IntStream.range(0, 3_000)
                .<Disaster>mapToObj(
                        i -> new Disaster.BookiesDown(0, 1, period.multipliedBy(i), period.minusNanos(1_000), false))
                .toList();

        Figures figures = Scenario.ofSeed(logs)
                .logs(logs, 100, 50)
                .bookies(1)
                .withOnly(flaps)
                .run()
                .requireIntact("the test")
                .figures();

        assertThat(figures.recovered()).isEqualTo(logs);
        assertThat(figures.mostFailedOfOneStore())
                .as("16 wake-ups of two attempts, and the backoffs")
                .isBetween(20L, 80L);
    }
}
