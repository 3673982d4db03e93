package io.ackrecovery.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.supervisor.RecoveryCommand;
import io.ackrecovery.supervisor.RecoveryReport;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import io.ackrecovery.supervisor.policy.AttemptTimedOut;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** {@link Scenario#runActors}, and with it the time limit of real actors. */
class OwnActorSimulationTest {
    private static final FailurePolicy POLICY = FailurePolicy.builder()
            .on(IOException.class, Rule.restart(), "passes")
            .build();

    private final Scenario scenario = Scenario.ofSeed(1).failurePolicy(POLICY);

    enum Step {
        SUCCEED,
        FAIL,
        HANG,
        HANG_AND_IGNORE_COMMANDS,
        HANG_IN_THE_TARGET
    }

    /** Takes the number of an attempt. */
    private interface Job extends IntFunction<Step> {}

    @ParameterizedTest
    @EnumSource(names = {"HANG", "HANG_AND_IGNORE_COMMANDS"})
    void sixteenHangingRetriesDoNotStarveAnother(Step hang) {
        Map<String, Outcome> outcomes = scenario.runActors(OwnActorSimulationTest::actor, clock -> {
            Map<String, Job> jobs = new TreeMap<>();
            for (int i = 0; i < 16; i++) {
                jobs.put("hanging-" + i, attempt -> attempt == 1 ? Step.FAIL : hang);
            }
            jobs.put("other", attempt -> clock.nanos() < Duration.ofMinutes(2).toNanos() ? Step.FAIL : Step.SUCCEED);
            return jobs;
        });

        assertThat(outcomes.remove("other")).isInstanceOf(Outcome.Complete.class);
        assertThat(outcomes.values())
                .hasSize(16)
                .allMatch(outcome ->
                        outcome instanceof Outcome.Stopped stopped && stopped.cause() instanceof AttemptTimedOut);
    }

    @ParameterizedTest
    @CsvSource({
        "HANG,                     restart,  Complete",
        "HANG,                     complete, Partial",
        "HANG,                     stop,     Stopped",
        "HANG_AND_IGNORE_COMMANDS, restart,  Complete",
        "HANG_AND_IGNORE_COMMANDS, complete, Partial",
        "HANG_AND_IGNORE_COMMANDS, stop,     Stopped",
        "HANG_IN_THE_TARGET,       restart,  Stopped",
        "HANG_IN_THE_TARGET,       complete, Stopped"
    })
    void aTimeoutGetsTheVerdictOfItsRowUnlessTheTargetIsInDoubt(Step hang, String row, String expected) {
        Rule rule = Map.of("restart", Rule.restart(), "complete", Rule.complete(), "stop", Rule.stop())
                .get(row);
        Job job = attempt -> attempt <= 3 ? hang : Step.SUCCEED;

        Outcome outcome = run(scenario.failurePolicy(POLICY.with(AttemptTimedOut.class, rule, "test")), job)
                .get("job");

        assertThat(outcome.getClass().getSimpleName()).isEqualTo(expected);
    }

    @Test
    void aSeedRepeatsItsRun() {
        assertThat(timesOfAttempts(1)).hasSize(12).isEqualTo(timesOfAttempts(1)).isNotEqualTo(timesOfAttempts(2));
    }

    @Test
    void onlyALimitOfTheUserMayCutARunShort() {
        assertThat(run(scenario.until(Duration.ofHours(2)), attempt -> Step.FAIL))
                .isEmpty();
        assertThatThrownBy(() -> run(scenario, attempt -> Step.FAIL)).hasMessageEndingWith("end sooner: [job]");
    }

    @Test
    void aRestartDoesNotHideAFailedAssertion() {
        Job job = attempt -> {
            assertThat(attempt).as("attempt").isEqualTo(2);
            return Step.SUCCEED;
        };
        assertThatThrownBy(() -> run(scenario, job)).hasMessageStartingWith("the actor of 'job' failed with seed 1");
    }

    @Test
    void refusesDisasters() {
        Scenario withDisaster = scenario.with(new Disaster.NodeDies(0, Duration.ZERO));
        assertThatThrownBy(() -> run(withDisaster, attempt -> Step.SUCCEED))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private static List<String> timesOfAttempts(long seed) {
        List<String> times = new ArrayList<>();
        Scenario.ofSeed(seed).failurePolicy(POLICY).nodes(2).runActors(OwnActorSimulationTest::actor, clock -> {
            Job job = attempt -> {
                times.add(attempt + " at " + clock.nanos());
                return attempt < 4 ? Step.FAIL : Step.SUCCEED;
            };
            return Map.of("a", job, "b", job, "c", job);
        });
        return times;
    }

    private static Map<String, Outcome> run(Scenario scenario, Job job) {
        return scenario.runActors(OwnActorSimulationTest::actor, clock -> Map.of("job", job));
    }

    private static Behavior<RecoveryCommand> actor(String id, Job job, ActorRef<RecoveryReport> supervisor) {
        return new JobActor(id, job, supervisor).behavior();
    }

    private static final class JobActor {
        private final String id;
        private final Job job;
        private final ActorRef<RecoveryReport> supervisor;
        private int attempt;

        JobActor(String id, Job job, ActorRef<RecoveryReport> supervisor) {
            this.id = id;
            this.job = job;
            this.supervisor = supervisor;
        }

        Behavior<RecoveryCommand> behavior() {
            return Behaviors.receive(RecoveryCommand.class)
                    .onMessage(RecoveryCommand.BeginAttempt.class, this::onAttempt)
                    .onMessage(RecoveryCommand.GiveUp.class, giveUp -> fail(new AttemptGivenUp("as told")))
                    .onMessage(RecoveryCommand.AcceptPartial.class, accept -> succeed())
                    .build();
        }

        private Behavior<RecoveryCommand> onAttempt(RecoveryCommand.BeginAttempt begin) {
            attempt = begin.attempt();
            return switch (job.apply(attempt)) {
                case SUCCEED -> succeed();
                case FAIL -> fail(new IOException("down"));
                case HANG -> Behaviors.same();
                case HANG_AND_IGNORE_COMMANDS -> Behaviors.ignore();
                case HANG_IN_THE_TARGET -> {
                    supervisor.tell(new RecoveryReport.Progressed(id, attempt, new Progress(1, 0, 1)));
                    yield Behaviors.ignore();
                }
            };
        }

        private Behavior<RecoveryCommand> fail(Throwable cause) {
            supervisor.tell(RecoveryReport.Failed.of(id, attempt, cause));
            return Behaviors.same();
        }

        private Behavior<RecoveryCommand> succeed() {
            supervisor.tell(new RecoveryReport.Recovered(id, attempt, Progress.NONE, List.of()));
            return Behaviors.stopped();
        }
    }
}
