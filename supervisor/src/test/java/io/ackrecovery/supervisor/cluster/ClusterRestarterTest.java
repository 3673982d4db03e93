package io.ackrecovery.supervisor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class ClusterRestarterTest {

    @Test
    void afterItsOwnFailureItStartsTheClusterSystemAsARestart() {
        ActorTestKit host = ActorTestKit.create();
        try {
            TestProbe<Boolean> starts = host.createTestProbe();
            AtomicReference<ActorSystem<ClusterGuardian.Ask>> current = new AtomicReference<>();
            ClusterRestarter.Starter starter = restart -> {
                starts.ref().tell(restart);
                return ActorSystem.create(Behaviors.empty(), "cluster");
            };
            RandomGenerator broken = () -> {
                throw new IllegalStateException("thrown on purpose");
            };
            host.spawn(ClusterRestarter.create(
                    starter, current, ClusterSettings.create(ConfigFactory.load()), () -> 0, broken));
            assertThat(starts.receiveMessage(Duration.ofMinutes(1))).isFalse();

            Awaitility.await().until(current::get, Objects::nonNull).terminate();

            assertThat(starts.receiveMessage(Duration.ofMinutes(1))).isTrue();
        } finally {
            host.shutdownTestKit();
        }
    }
}
