package io.ackrecovery.pulsar.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ackrecovery.pulsar.cluster.ClusterRegistry.ClusterRecord;
import io.ackrecovery.pulsar.cluster.ClusterRegistry.ClusterView;
import io.ackrecovery.pulsar.cluster.ClusterRegistry.NodeEntry;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DiscoveryTest {
    private static final NodeEntry OTHER = new NodeEntry("b2", "h2:1", "t", true);

    private final ActorTestKit kit = ActorTestKit.create();
    private final TestProbe<List<String>> joins = kit.createTestProbe();
    private final AtomicInteger reads = new AtomicInteger();
    private volatile CompletableFuture<Optional<ClusterRecord>> record =
            CompletableFuture.completedFuture(Optional.of(new ClusterRecord("t", 0)));

    /** Of a cluster whose only member is b2. */
    private final ClusterRegistry registry = new ClusterRegistry() {
        @Override
        public CompletionStage<Optional<ClusterRecord>> readRecord() {
            reads.incrementAndGet();
            return record;
        }

        @Override
        public CompletionStage<Boolean> claim(String cluster, long version) {
            throw new AssertionError("a cluster is registered");
        }

        @Override
        public CompletionStage<ClusterView> readView(Optional<ClusterRecord> founding) {
            return CompletableFuture.completedFuture(new ClusterView(founding, List.of(OTHER), true));
        }

        @Override
        public CompletionStage<Void> register(NodeEntry entry) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<Void> unregister() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<Set<String>> brokersOutside(Set<String> members) {
            throw new AssertionError("only for the admin API");
        }
    };

    private final JoiningNode own = new JoiningNode() {
        @Override
        public String address() {
            return "h1:1";
        }

        @Override
        public boolean isMember() {
            return false;
        }

        @Override
        public void join(List<String> addresses) {
            joins.ref().tell(addresses);
        }

        @Override
        public void end() {
            throw new AssertionError("no reason to leave");
        }
    };

    @AfterEach
    void end() {
        kit.shutdownTestKit();
    }

    @Test
    void joinsTheRegisteredCluster() {
        start();

        assertThat(joins.receiveMessage()).containsExactly("h2:1");
    }

    @Test
    void sendsAtMostThreeRequestsToAStoreThatDoesNotAnswerAndJoinsWhenItIsBack() {
        CompletableFuture<Optional<ClusterRecord>> unanswered = new CompletableFuture<>();
        record = unanswered;
        start();
        awaitReads(3);
        joins.expectNoMessage(Duration.ofSeconds(1));
        assertThat(reads).hasValue(3);

        record = CompletableFuture.completedFuture(Optional.of(new ClusterRecord("t", 0)));
        unanswered.completeExceptionally(new IllegalStateException("connection lost"));

        assertThat(joins.receiveMessage(Duration.ofSeconds(10))).containsExactly("h2:1");
    }

    @Test
    void retriesAfterAFailure() {
        record = CompletableFuture.failedFuture(new IllegalStateException("connection lost"));
        start();
        awaitReads(4);
        joins.expectNoMessage(Duration.ZERO);

        record = CompletableFuture.completedFuture(Optional.of(new ClusterRecord("t", 0)));

        assertThat(joins.receiveMessage(Duration.ofSeconds(10))).containsExactly("h2:1");
    }

    @Test
    void foundAfterMustBeLongEnoughForOthersToRegisterAgain() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new DiscoverySettings(
                        Duration.ofSeconds(2), Duration.ofSeconds(5), Duration.ofSeconds(5), Duration.ofSeconds(9)))
                .withMessageContaining("ack-recovery.broker.discovery.found-after must be from 10s");
    }

    private void awaitReads(int count) {
        joins.awaitAssert(Duration.ofSeconds(10), () -> assertThat(reads).hasValueGreaterThanOrEqualTo(count));
    }

    private void start() {
        DiscoverySettings settings = new DiscoverySettings(
                Duration.ofMillis(100), Duration.ofMillis(200), Duration.ofMillis(200), Duration.ofSeconds(60));
        kit.spawn(Discovery.create(new Discovery.Setup(
                registry,
                () -> Optional.of(own),
                new JoinDecider("b1", settings.foundAfter(), new SplittableRandom(1)),
                settings,
                Ticker.system(),
                new SplittableRandom(2))));
    }
}
