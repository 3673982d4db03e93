package io.ackrecovery.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.memory.Call;
import io.ackrecovery.simulation.Disaster.BadCall;
import io.ackrecovery.simulation.Disaster.CallFault;
import io.ackrecovery.simulation.Disaster.Hangs;
import io.ackrecovery.simulation.Disaster.Slowness;
import io.ackrecovery.simulation.Disaster.StartsLate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Some logs of a node hang during the whole run, and every 30 seconds the node loads a healthy log. */
@Tag("I11")
@Tag("slow")
class IsolationSimulationTest {

    private static final int HEALTHY = 40;
    private static final Duration EVERY = Duration.ofSeconds(30);
    private static final Duration LASTS = EVERY.multipliedBy(HEALTHY + 1);
    /** The longest simulated duration of an open, a read and an ownership check. */
    private static final Duration SLOWEST_REPLAY = Duration.ofMillis(500);
    /** The default of {@code stalled-after}. */
    private static final Duration SCHEDULING_DELAY = Duration.ofSeconds(1);

    @ParameterizedTest
    @ValueSource(ints = {6, 100, 1_000})
    void hangingLogsDoNotDelayHealthyOnes(int hanging) {
        SimulationResult result =
                scenario(hanging, Duration.ofSeconds(20)).run().requireIntact("the test");

        assertThat(result.figures().recovered()).isEqualTo(HEALTHY);
        assertThat(result.figures().slowestHealthy()).isLessThan(SLOWEST_REPLAY.plus(SCHEDULING_DELAY));
    }

    /** Among failed recoveries, the one with the fewest failures retries first: after a probe interval, and the timeout of an attempt. */
    @Test
    void hangingLogsHardlyDelayALogThatFailedOnce() {
        Duration arrival = EVERY.multipliedBy(HEALTHY);
        SimulationResult result = scenario(100, Duration.ofSeconds(20))
                .with(new BadCall(100 + HEALTHY - 1, Call.OPEN, 1, CallFault.FAILS))
                .run()
                .requireIntact("the test");

        assertThat(result.figures().recovered()).isEqualTo(HEALTHY);
        assertThat(result.figures().lastRecoveredAt()).isBetween(arrival, arrival.plusSeconds(5 + 30));
    }

    /** Like a broker that starts while bookies hang: no recovery has failed yet, and all wait for the same permits. */
    @ParameterizedTest
    @ValueSource(ints = {1, 20})
    void logsThatHangFromTheStartHardlyDelayHealthyOnes(int factor) {
        List<Disaster> disasters = new ArrayList<>();
        disasters.add(new Slowness(Duration.ZERO, LASTS, factor));
        for (int log = 0; log < 1_000; log++) {
            disasters.add(new Hangs(log, Duration.ZERO, LASTS, Duration.ofSeconds(20)));
        }
        SimulationResult result = Scenario.ofSeed(factor)
                .logs(1_200, 100, 4)
                .until(LASTS.minusSeconds(1))
                .withOnly(disasters)
                .run()
                .requireIntact("the test");

        assertThat(result.figures().recovered()).isEqualTo(200);
        assertThat(result.figures().slowestHealthy()).isLessThan(Duration.ofSeconds(15));
    }

    private static Scenario scenario(int hanging, Duration each) {
        List<Disaster> disasters = new ArrayList<>();
        for (int log = 0; log < hanging; log++) {
            disasters.add(new Hangs(log, Duration.ZERO, LASTS, each));
        }
        for (int i = 0; i < HEALTHY; i++) {
            disasters.add(new StartsLate(hanging + i, EVERY.multipliedBy(i + 1)));
        }
        return Scenario.ofSeed(hanging)
                .logs(hanging + HEALTHY, 100, 4)
                .until(LASTS.minusSeconds(1))
                .withOnly(disasters);
    }
}
