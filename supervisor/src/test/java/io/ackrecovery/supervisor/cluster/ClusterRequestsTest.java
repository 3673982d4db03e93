package io.ackrecovery.supervisor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How long a node keeps its requests to the cluster. */
@Tag("slow")
class ClusterRequestsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final TestNode host = new TestNode("a", "ack-recovery.cluster.answer-timeout = 1m");
    private final ClusterNode node = host.clusterNode;

    @BeforeEach
    void formACluster() {
        await().atMost(TIMEOUT).until(() -> node.system() != null);
        node.join(List.of(node.address()));
        await().atMost(TIMEOUT).until(() -> !node.members().isEmpty());
    }

    @AfterEach
    void end() {
        TestNode.closeAll(List.of(host));
    }

    @Test
    void keepsOnlyUnansweredRequestsAndFailsThemWhenItLeaves() {
        node.answer(question -> new CompletableFuture<>());
        WeakReference<CompletionStage<ClusterAnswers>> unanswered = new WeakReference<>(node.ask(null, "control"));
        WeakReference<ClusterAnswers> answered = new WeakReference<>(
                node.ask("no member", "any").toCompletableFuture().join());

        await().atMost(TIMEOUT).until(() -> {
            System.gc();
            return answered.refersTo(null);
        });
        CompletionStage<ClusterAnswers> waiting = unanswered.get();
        assertThat(waiting).isNotNull().isNotDone();

        node.system().terminate();
        assertThat(waiting).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining("has left the cluster");
    }
}
