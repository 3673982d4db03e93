package io.ackrecovery.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ackrecovery.supervisor.RecoverySupervisor.Recover;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.status.Outcome;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Failures that Pekko does not pass to a parent as they were thrown. */
class ThrowingActorsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.parseString(
                    "ack-recovery.supervisor { backoff { min = 1ms, max = 1ms }, restart-budget = 4 }")
            .withFallback(ConfigFactory.load()));

    private final AtomicInteger actors = new AtomicInteger();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void anExceptionAtTheStartGetsItsRule() {
        Throwable cause = stopOf(TestFailures.POLICY, Behaviors.setup(context -> {
            throw new TestFailures.Unavailable();
        }));
        assertThat(cause).isInstanceOf(TestFailures.Unavailable.class);
        assertThat(actors).hasValue(4);
    }

    @Test
    void aFatalErrorGetsItsRule() {
        FailurePolicy policy = TestFailures.POLICY.with(LinkageError.class, Rule.stop(), "wrong class path");
        assertThat(stopOf(policy, lackingAClass())).isInstanceOf(NoClassDefFoundError.class);
        assertThat(actors).hasValue(1);
    }

    @Test
    void aFatalErrorDoesNotGetTheRuleOfItsWrapper() {
        FailurePolicy policy = TestFailures.POLICY.with(RuntimeException.class, Rule.restart(), "heals");
        assertThat(stopOf(policy, lackingAClass())).hasCauseInstanceOf(NoClassDefFoundError.class);
        assertThat(actors).hasValue(2);
    }

    private static Behavior<RecoveryCommand> lackingAClass() {
        return Behaviors.receiveMessage(command -> {
            throw new NoClassDefFoundError("thrown on purpose");
        });
    }

    private Throwable stopOf(FailurePolicy policy, Behavior<RecoveryCommand> actor) {
        RecoveryFactory<String> factory = (id, request, supervisor) -> {
            actors.incrementAndGet();
            return actor;
        };
        TestProbe<Outcome> outcomes = KIT.createTestProbe();
        KIT.spawn(RecoverySupervisor.create(factory, policy)).tell(new Recover<>("a", "", false, outcomes.ref()));
        return outcomes.expectMessageClass(Outcome.Stopped.class, TIMEOUT).cause();
    }
}
