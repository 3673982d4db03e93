package io.ackrecovery.supervisor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.supervisor.SupervisorSettings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * I11 in a cluster with fixed limits, where first attempts are leased too: logs that hang are spread over the nodes, and a healthy log arrives every 30 seconds. Each
 * healthy log must be recovered as fast as without the others.
 */
@Tag("I11")
@Tag("slow")
class ClusterIsolationTest {
    private static final int NODES = 10;
    private static final int HEALTHY = 40;
    private static final Duration EVERY = Duration.ofSeconds(30);

    private final SupervisorSettings supervisor = TestSettings.supervisor("");
    private final SimulatedCluster cluster =
            new SimulatedCluster(TestSettings.governor("fixed-limits = true"), supervisor, NODES, 1);

    @ParameterizedTest
    @ValueSource(ints = {6, 100, 1_000})
    void healthyLogsAreFastWithAGovernor(int sick) {
        hang(sick);
        assertThat(slowestHealthy(() -> {})).isLessThan(limit());
    }

    @ParameterizedTest
    @ValueSource(ints = {6, 100, 1_000})
    void healthyLogsAreFastWithoutAGovernor(int sick) {
        cluster.loss = 1;
        hang(sick);
        assertThat(slowestHealthy(() -> {})).isLessThan(limit());
    }

    @ParameterizedTest
    @ValueSource(ints = {6, 100, 1_000})
    void healthyLogsAreFastWhileTheGovernorChanges(int sick) {
        hang(sick);
        assertThat(slowestHealthy(cluster::handOver)).isLessThan(limit());
    }

    @Test
    void detectsASharedQueue() {
        cluster.mutation = SimulatedCluster.Mutation.ONE_QUEUE;
        hang(1_000);
        assertThat(slowestHealthy(() -> {})).isGreaterThan(limit());
    }

    /** One replay and one {@code stalled-after}. */
    private Duration limit() {
        return Duration.ofNanos(SimulatedNode.REPLAY).plus(supervisor.stalledAfter());
    }

    private void hang(int count) {
        List<SimulatedNode> nodes = List.copyOf(cluster.nodes.values());
        nodes.forEach(node -> node.busy = false);
        for (int i = 0; i < count; i++) {
            nodes.get(i % NODES).recoverHangingLog();
        }
    }

    /** One day if some of them are not recovered. */
    private Duration slowestHealthy(Runnable eachTime) {
        List<SimulatedNode> nodes = List.copyOf(cluster.nodes.values());
        for (int i = 0; i < HEALTHY; i++) {
            cluster.run(EVERY);
            eachTime.run();
            nodes.get(i % NODES).recoverHealthyLog();
        }
        cluster.run(EVERY);
        return cluster.healthy.size() < HEALTHY ? Duration.ofDays(1) : Collections.max(cluster.healthy);
    }
}
