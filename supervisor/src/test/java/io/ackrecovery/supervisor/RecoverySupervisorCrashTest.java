package io.ackrecovery.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.supervisor.RecoveryCommand.BeginAttempt;
import io.ackrecovery.supervisor.RecoverySupervisor.Accepted;
import io.ackrecovery.supervisor.RecoverySupervisor.Rejected;
import io.ackrecovery.supervisor.TestFailures.Unlisted;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

/** A recovery's actor throws, or stops without a Close. */
class RecoverySupervisorCrashTest {
    private final SupervisorHarness supervisor = SupervisorHarness.open();
    private final Error crash = new AssertionError();

    @Test
    void restartsOnceIfTheTargetIsUntouched() {
        TestInbox<Outcome> answer = supervisor.recover("a");
        supervisor.childThrows("a", crash);
        assertThat(supervisor.spawnedIds).hasSize(2);
        assertThat(supervisor.commandsTo("a")).as("backoff has not passed").isEmpty();
        supervisor.advance(Duration.ofMillis(50));
        assertThat(supervisor.commandsTo("a")).containsExactly(new BeginAttempt(2, false));
        supervisor.childThrows("a", crash);
        assertThat(supervisor.spawnedIds).hasSize(2);
        assertThat(answer.getAllReceived()).containsExactly(new Outcome.Stopped("a", Progress.NONE, List.of(), crash));
    }

    @Test
    void aRuleToRestartCreatesTheNextActorOnlyAfterTheBackoff() {
        supervisor.recover("a");
        supervisor.childThrows("a", new TestFailures.Unavailable());
        assertThat(supervisor.spawnedIds).hasSize(1);
        assertThat(supervisor.retry("a")).isEqualTo(new Accepted("a"));
        assertThat(supervisor.commandsTo("a")).containsExactly(new BeginAttempt(2, false));
    }

    @Test
    void aFactoryThatFailsAfterTheBackoffKeepsNoPermit() {
        TestInbox<Outcome> answer = supervisor.recover("a");
        supervisor.childThrows("a", new TestFailures.Unavailable());
        supervisor.factoryFailure = new IllegalStateException("no more");
        supervisor.advance(Duration.ofMillis(50));
        assertThat(((Outcome.Stopped) answer.receiveMessage()).cause()).isSameAs(supervisor.factoryFailure);
        assertThat(supervisor.status("", 1).permitsInUse()).isZero();
    }

    @Test
    void aRuleToCompleteNeedsNoActor() {
        TestInbox<Outcome> answer = supervisor.recover("a");
        supervisor.childThrows("a", new TestFailures.Fenced());
        assertThat(answer.receiveMessage()).isInstanceOf(Outcome.Partial.class);
        supervisor.advance(Duration.ofMinutes(5));
        assertThat(supervisor.close("a").getAllReceived()).containsExactly(new RecoverySupervisor.Closed("a"));
    }

    @Test
    void stopsIfTheTargetHasReceivedEntries() {
        TestInbox<Outcome> answer = supervisor.recover("a");
        supervisor.report(new RecoveryReport.Progressed("a", 1, new Progress(1, 0, 9)));
        supervisor.childThrows("a", crash);
        assertThat(supervisor.spawnedIds).hasSize(1);
        assertThat(answer.getAllReceived())
                .containsExactly(new Outcome.Stopped("a", new Progress(1, 0, 9), List.of(), crash));
        assertThat(supervisor.status("a").lastCause()).isEqualTo("AssertionError");
        assertThat(supervisor.status("", 1).permitsInUse()).isZero();
    }

    @Test
    void afterACrashOnlyACloseFreesTheId() {
        supervisor.recover("a");
        supervisor.progress("a", 1, 1);
        supervisor.childThrows("a", crash);
        assertThat(supervisor.retry("a")).isInstanceOf(Rejected.class);
        assertThat(supervisor.skip("a")).isInstanceOf(Rejected.class);
        assertThat(supervisor.recover("a").receiveMessage()).isInstanceOf(Outcome.Refused.class);
        supervisor.close("a");
        TestInbox<Outcome> second = supervisor.recover("a");
        supervisor.recovered("a", 1);
        assertThat(second.receiveMessage()).isInstanceOf(Outcome.Complete.class);
    }

    @Test
    void closesImmediatelyAfterACrash() {
        supervisor.recover("a");
        supervisor.progress("a", 1, 1);
        supervisor.childThrows("a", crash);
        assertThat(supervisor.close("a").getAllReceived()).containsExactly(new RecoverySupervisor.Closed("a"));
        assertThat(supervisor.status("", 1).total()).isZero();
    }

    @Test
    void actorThatStopsUnexpectedlyCountsAsCrashed() {
        TestInbox<Outcome> answer = supervisor.recover("a");
        supervisor.progress("a", 1, 1);
        supervisor.childEnds("a");
        Outcome.Stopped stopped = (Outcome.Stopped) answer.receiveMessage();
        assertThat(stopped.cause()).hasMessage("the recovery's actor stopped unexpectedly");
    }

    @Test
    void anActorMayStopAfterItsRecovery() {
        supervisor.recover("a");
        supervisor.recovered("a", 1);
        supervisor.childEnds("a");
        supervisor.advance(Duration.ofMinutes(5));

        assertThat(supervisor.status("a").phase()).isEqualTo(RecoveryPhase.RECOVERED);
        assertThat(supervisor.status("a").lastCause()).isNull();
        assertThat(supervisor.observed.of("ended a")).hasSize(1);
        assertThat(supervisor.close("a").hasMessages()).isTrue();
    }

    @Test
    void crashAfterRecoveryShowsInTheStatusWithoutASecondOutcome() {
        TestInbox<Outcome> answer = supervisor.recover("a");
        supervisor.recovered("a", 1);
        assertThat(answer.getAllReceived()).hasSize(1);
        supervisor.childThrows("a", crash);
        assertThat(answer.hasMessages()).isFalse();
        assertThat(supervisor.status("a").phase()).isEqualTo(RecoveryPhase.STOPPED);
        assertThat(supervisor.observed.of("ended a Stopped")).hasSize(1);
        supervisor.advance(Duration.ofMinutes(5));
    }

    @Test
    void crashAfterAStopCausesNoSecondOutcome() {
        supervisor.recover("a");
        supervisor.fail("a", 1, new Unlisted());
        supervisor.childThrows("a", crash);
        assertThat(supervisor.observed.of("ended")).hasSize(1);
        assertThat(supervisor.retry("a")).isInstanceOf(Rejected.class);
    }

    @Test
    void crashWhileWaitingForAPermitLeavesTheQueue() {
        SupervisorHarness narrow = SupervisorHarness.open("max-permits = 1");
        narrow.recover("busy");
        narrow.recover("a");
        narrow.childThrows("a", crash);
        narrow.recovered("busy", 1);
        assertThat(narrow.status("", 1).permitsInUse()).isZero();
        narrow.advance(Duration.ofMillis(50));
        assertThat(narrow.commandsTo("a")).containsExactly(new BeginAttempt(1, false));
    }

    @Test
    void stopsIfTheFactoryFailsOnTheRestart() {
        TestInbox<Outcome> answer = supervisor.recover("a");
        supervisor.factoryFailure = new IllegalStateException("no more");
        supervisor.childThrows("a", crash);
        assertThat(((Outcome.Stopped) answer.receiveMessage()).cause()).isSameAs(supervisor.factoryFailure);
    }

    @Test
    void retryIsAcceptedDuringTheBackoffAfterACrash() {
        supervisor.recover("a");
        supervisor.childThrows("a", crash);
        assertThat(supervisor.retry("a")).isEqualTo(new Accepted("a"));
        assertThat(supervisor.commandsTo("a")).containsExactly(new BeginAttempt(2, false));
    }
}
