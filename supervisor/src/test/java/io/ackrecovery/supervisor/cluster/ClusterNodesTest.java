package io.ackrecovery.supervisor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three nodes in one JVM with real remoting. */
@Tag("slow")
class ClusterNodesTest {
    private static final int CAP = 12;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** Heartbeats are late on a busy machine, and in this test a removed node does not rejoin by itself. */
    private static final String TOLERANT_FAILURE_DETECTOR =
            "pekko.cluster.failure-detector.acceptable-heartbeat-pause = 10s";

    private final TestNode.Bookies bookies = new TestNode.Bookies();
    private final List<TestNode> nodes = new ArrayList<>();

    @BeforeEach
    void formACluster() {
        for (String name : List.of("a", "b", "c")) {
            TestNode node = new TestNode(name, TOLERANT_FAILURE_DETECTOR);
            nodes.add(node);
            await().atMost(TIMEOUT).until(() -> node.clusterNode.system() != null);
            join(node);
        }
        await().atMost(TIMEOUT).until(() -> nodes.stream().allMatch(node -> up(node) == 3));
    }

    @AfterEach
    void end() {
        TestNode.closeAll(nodes);
    }

    @Test
    void aLogWhoseCauseHasEndedDoesNotWaitForThoseThatStillFail() {
        bookies.out = true;
        int logs = 300;
        TestNode.Bookies mended = new TestNode.Bookies();
        mended.out = true;
        nodes.get(1).recover(bookies, "failing", logs);
        nodes.get(1).recover(mended, "mended", 1);
        await().atMost(TIMEOUT).until(() -> mended.failed.get() >= 2);

        int before = bookies.failed.get();
        mended.out = false;
        await().atMost(TIMEOUT).until(() -> mended.recovered.get() == 1);

        assertThat(bookies.failed.get() - before).as("attempts of the others").isLessThan(3 * logs);
        assertThat(nodes.get(1).outages).hasValue(1);
    }

    @Test
    void theLimitHoldsDuringAndAfterAnOutage() {
        bookies.out = true;
        int logs = 60;
        for (int i = 0; i < nodes.size(); i++) {
            nodes.get(i).recover(bookies, "n" + i, logs);
        }
        await().atMost(TIMEOUT).until(() -> bookies.failed.get() >= 3 * 3 * logs);
        bookies.out = false;
        await().atMost(TIMEOUT).until(() -> bookies.recovered.get() == 3 * logs);
        // Nodes that each use the whole cap would reach three times the cap. The simulation checks the exact cap.
        assertThat(bookies.peak.get()).isLessThan(2 * CAP);
    }

    @Test
    void logsThatWaitForRetriesWhichSucceedAreNoOutage() {
        bookies.failsFirstAttempts = true;
        int logs = 150;
        for (int i = 0; i < nodes.size(); i++) {
            nodes.get(i).recover(bookies, "n" + i, logs);
        }
        await().atMost(TIMEOUT).until(() -> bookies.recovered.get() == 3 * logs);

        // A node suspects an outage until its first retry has succeeded.
        assertThat(nodes).extracting(node -> node.outages.get()).allMatch(outages -> outages <= 1);
    }

    @Test
    void nodesAnswerQuestionsOfOtherNodes() throws Exception {
        for (int i : List.of(0, 1)) {
            nodes.get(i).clusterNode.answer(question -> CompletableFuture.completedFuture(i + " answers " + question));
        }
        awaitPeerDiscovery();
        String first = nodes.get(0).clusterNode.address();
        String second = nodes.get(1).clusterNode.address();
        assertThat(ask(2, null, "all"))
                .isEqualTo(new ClusterAnswers(Map.of(first, "0 answers all", second, "1 answers all"), Set.of()));
        assertThat(ask(2, second, "one")).isEqualTo(new ClusterAnswers(Map.of(second, "1 answers one"), Set.of()));
        assertThat(ask(0, first, "itself")).isEqualTo(new ClusterAnswers(Map.of(first, "0 answers itself"), Set.of()));
        assertThat(ask(0, "127.0.0.1:1", "unknown node"))
                .isEqualTo(new ClusterAnswers(Map.of(), Set.of("127.0.0.1:1")));
        nodes.get(1).clusterNode.answer(question -> new CompletableFuture<>());
        assertThat(ask(2, second, "one")).isEqualTo(new ClusterAnswers(Map.of(), Set.of(second)));
    }

    @Test
    void allNodesAgreeOnTheGovernor() {
        assertThat(nodes)
                .extracting(node -> node.clusterNode.governor())
                .containsOnly(nodes.get(0).clusterNode.address());
        String ended = nodes.get(0).clusterNode.address();
        nodes.get(0).clusterNode.system().terminate();
        // Null while the node knows no governor.
        await().atMost(TIMEOUT).until(() -> {
            String next = nodes.get(1).clusterNode.governor();
            return next != null
                    && !next.equals(ended)
                    && next.equals(nodes.get(2).clusterNode.governor());
        });
    }

    private ClusterAnswers ask(int from, String node, String question) throws Exception {
        return nodes.get(from)
                .clusterNode
                .ask(node, question)
                .toCompletableFuture()
                .get(10, TimeUnit.SECONDS);
    }

    @Test
    void nodeRecoversWithoutItsClusterAndRejoins() {
        TestNode node = nodes.get(2);
        Object before = node.clusterNode.system();
        node.clusterNode.system().terminate();
        await().atMost(TIMEOUT).until(() -> node.clusterNode.system() != null && node.clusterNode.system() != before);
        node.recover(bookies, "alone", 5);
        await().atMost(TIMEOUT).until(() -> bookies.recovered.get() == 5);
        join(node);
        await().atMost(TIMEOUT).until(() -> up(node) == 3);
    }

    private void join(TestNode node) {
        node.clusterNode.join(List.of(nodes.get(0).clusterNode.address()));
    }

    /** The receptionist distributes addresses some time after the nodes have joined. */
    private void awaitPeerDiscovery() {
        for (int i = 0; i < nodes.size(); i++) {
            int node = i;
            await().atMost(TIMEOUT).until(() -> ask(node, null, "").silent().isEmpty());
        }
    }

    private static long up(TestNode node) {
        long up = 0;
        for (var member : Cluster.get(node.clusterNode.system()).state().getMembers()) {
            up += member.status() == MemberStatus.up() ? 1 : 0;
        }
        return up;
    }
}
