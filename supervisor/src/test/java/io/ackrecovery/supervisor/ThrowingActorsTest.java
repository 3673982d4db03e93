package io.ackrecovery.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ackrecovery.supervisor.RecoverySupervisor.Recover;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Failures that Pekko does not pass to a parent as they were thrown, and those of the factory. */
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

    static Stream<Arguments> failuresOfAFactory() {
        return Stream.of(
                Arguments.of(new TestFailures.VeryUnavailable(), 3, Outcome.Complete.class, 4),
                Arguments.of(new InterruptedException(), 1, Outcome.Complete.class, 2),
                Arguments.of(new TestFailures.Unavailable(), 9, Outcome.Stopped.class, 4),
                Arguments.of(new TestFailures.Fenced(), 9, Outcome.Partial.class, 1),
                Arguments.of(new TestFailures.Corrupt(), 9, Outcome.Stopped.class, 3),
                Arguments.of(new TestFailures.Lost(), 9, Outcome.Stopped.class, 1),
                Arguments.of(new TestFailures.Unlisted(), 1, Outcome.Stopped.class, 1),
                Arguments.of(new NoClassDefFoundError(), 1, Outcome.Stopped.class, 1));
    }

    @ParameterizedTest
    @MethodSource("failuresOfAFactory")
    void anExceptionOfTheFactoryGetsItsRule(Throwable failure, int times, Class<?> expected, int calls) {
        RecoveryFactory<String> factory = (id, request, supervisor) -> {
            if (actors.incrementAndGet() <= times) {
                throwUndeclared(failure);
            }
            return Behaviors.receiveMessage(command -> {
                if (command instanceof RecoveryCommand.BeginAttempt begin) {
                    supervisor.tell(new RecoveryReport.Recovered(id, begin.attempt(), Progress.NONE, List.of()));
                }
                return Behaviors.same();
            });
        };
        FailurePolicy policy = TestFailures.POLICY.with(InterruptedException.class, Rule.restart(), "fatal for Pekko");
        TestProbe<Outcome> outcomes = KIT.createTestProbe();
        KIT.spawn(RecoverySupervisor.create(factory, policy))
                .tell(Recover.of("a", "", outcomes.ref()).allowingSkips());

        Outcome outcome = outcomes.receiveMessage(TIMEOUT);
        assertThat(outcome).isInstanceOf(expected);
        assertThat(actors).hasValue(calls);
        if (outcome instanceof Outcome.Stopped stopped) {
            assertThat(stopped.cause()).isSameAs(failure);
        }
    }

    @SuppressWarnings("unchecked")
    private static <X extends Throwable> void throwUndeclared(Throwable failure) throws X {
        throw (X) failure;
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
