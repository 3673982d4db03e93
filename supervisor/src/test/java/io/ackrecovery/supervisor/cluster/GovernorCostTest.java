package io.ackrecovery.supervisor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Measures the processor time and messages of a governor under full load, and prints them. The limits are generous, for busy machines. */
@Tag("slow")
class GovernorCostTest {

    @ParameterizedTest
    @CsvSource({"3, 50", "100, 400", "1000, 4000"})
    void governorUsesLittleProcessorTime(int nodes, int cap) {
        GovernorSettings settings =
                TestSettings.governor("max-attempts = " + cap + ", attempt-limit = 10s, lease-term = 5s");
        SimulatedCluster cluster = new SimulatedCluster(settings, nodes, 1);
        cluster.run(Duration.ofSeconds(5));
        long done = cluster.done();
        long messages = cluster.messages;
        cluster.governing = 0;
        cluster.run(Duration.ofSeconds(10));
        double perAttempt = (double) (cluster.messages - messages) / (cluster.done() - done);
        double share = cluster.governing / 10e9;
        System.out.printf(
                "governor: %d nodes, cap %d: %.2f messages per attempt, %.1f messages per second and node, %.2f%% of a core%n",
                nodes, cap, perAttempt, (cluster.messages - messages) / 10.0 / nodes, share * 100);
        assertThat(share).isLessThan(0.5);
        assertThat((cluster.messages - messages) / 10.0 / nodes).isLessThanOrEqualTo(10);
    }
}
