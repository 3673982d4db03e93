package io.ackrecovery.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.supervisor.RecoveryCommand.BeginAttempt;
import io.ackrecovery.supervisor.RecoveryCommand.GiveUp;
import io.ackrecovery.supervisor.TestFailures.Unavailable;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

/** With the default settings, and a policy that has no row for the timeout. */
class AttemptDeadlineTest {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Duration GRACE = Duration.ofSeconds(30);

    private final SupervisorHarness supervisor = SupervisorHarness.open();
    private final TestInbox<Outcome> outcome = supervisor.recover("a");

    @Test
    void retriesThatNeverAnswerDoNotKeepTheirPermits() {
        supervisor.recovered("a", 1);
        for (int i = 0; i < 17; i++) {
            supervisor.recover("r" + i);
            supervisor.fail("r" + i, 1, new Unavailable());
            supervisor.advance(Duration.ofSeconds(11));
        }
        assertThat(supervisor.status("r16").phase()).isEqualTo(RecoveryPhase.AWAITING_PERMIT);

        supervisor.advance(LIMIT);

        assertThat(supervisor.commandsTo("r16")).contains(new BeginAttempt(2, false));
    }

    @Test
    void anActorThatGivesUpGetsTheVerdictAndKeepsItsPosition() {
        supervisor.progress("a", 1, 7);
        supervisor.advance(LIMIT);
        assertThat(supervisor.commandsTo("a")).endsWith(new GiveUp(1));
        assertThat(outcome.hasMessages()).as("an outcome while a call may run").isFalse();

        supervisor.fail("a", 1, new AttemptGivenUp("as told"));

        assertThat(stopped().cause()).isInstanceOf(TimeoutException.class).hasMessageEndingWith("attempt-timeout = 5m");
        assertThat(supervisor.retry("a")).isInstanceOf(RecoverySupervisor.Accepted.class);
        assertThat(supervisor.status("a").progress().applied()).isEqualTo(7);
    }

    @Test
    void aLaterAttemptThatGivesUpHasNotTimedOut() {
        supervisor.advance(LIMIT);
        supervisor.fail("a", 1, new Unavailable());
        supervisor.advance(Duration.ofSeconds(1));

        supervisor.fail("a", 2, new AttemptGivenUp("for a lease"));

        assertThat(supervisor.commandsTo("a")).endsWith(new BeginAttempt(3, false));
    }

    @Test
    void progressExtendsTheLimit() {
        for (int applied = 1; applied <= 20; applied++) {
            supervisor.advance(LIMIT.minusMillis(1));
            supervisor.progress("a", 1, applied);
        }
        assertThat(supervisor.commandsTo("a")).containsExactly(new BeginAttempt(1, false));
    }

    @Test
    void aRepeatedReportIsNoProgress() {
        supervisor.open("a", 1);
        supervisor.progress("a", 1, 1);
        supervisor.advance(LIMIT.minusMillis(1));
        supervisor.open("a", 1);
        supervisor.progress("a", 1, 1);
        supervisor.report(new RecoveryReport.Waiting("a", 1, "database", false));
        supervisor.advance(Duration.ofMillis(1));
        assertThat(supervisor.commandsTo("a")).endsWith(new GiveUp(1));
    }

    @Test
    void aLateActorCanGoOn() {
        supervisor.advance(LIMIT.plus(GRACE).minusMillis(1));
        supervisor.progress("a", 1, 1);
        assertThat(supervisor.status("", 1).permitsInUse()).isEqualTo(1);
        supervisor.advance(LIMIT.minusMillis(1));
        supervisor.recovered("a", 1);

        assertThat(supervisor.isChildStopped("a")).isFalse();
        assertThat(outcome.receiveMessage()).isInstanceOf(Outcome.Complete.class);
    }

    @Test
    void aSilentActorIsStoppedBeforeItsVerdict() {
        supervisor.advance(LIMIT.plus(GRACE));
        assertThat(supervisor.isChildStopped("a")).isTrue();
        assertThat(outcome.hasMessages()).isFalse();

        supervisor.childEnds("a");

        assertThat(stopped().cause()).isInstanceOf(TimeoutException.class).hasMessageContaining("did not answer");
    }

    @Test
    void theLastReportsOfAStoppedActorBeginNoAttempt() {
        supervisor.advance(LIMIT.plus(GRACE));
        supervisor.report(new RecoveryReport.Progressed("a", 1, new Progress(1, 0, 9)));
        supervisor.fail("a", 1, new Unavailable());
        supervisor.advance(Duration.ofMinutes(1));
        supervisor.childEnds("a");

        assertThat(supervisor.status("a").attempts()).isEqualTo(1);
        assertThat(stopped().progress().handedOver()).isEqualTo(1);
    }

    @Test
    void onlyAnAttemptHasALimit() {
        supervisor.recovered("a", 1);
        supervisor.advance(Duration.ofHours(1));

        assertThat(supervisor.commandsTo("a")).doesNotHaveAnyElementsOfTypes(GiveUp.class);
        assertThat(supervisor.isChildStopped("a")).isFalse();
    }

    private Outcome.Stopped stopped() {
        return (Outcome.Stopped) outcome.receiveMessage();
    }
}
