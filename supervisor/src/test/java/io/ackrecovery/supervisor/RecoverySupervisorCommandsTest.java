package io.ackrecovery.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.supervisor.RecoveryCommand.BeginAttempt;
import io.ackrecovery.supervisor.RecoverySupervisor.Accepted;
import io.ackrecovery.supervisor.RecoverySupervisor.CommandReply;
import io.ackrecovery.supervisor.RecoverySupervisor.Rejected;
import io.ackrecovery.supervisor.TestFailures.Lost;
import io.ackrecovery.supervisor.TestFailures.TargetBroken;
import io.ackrecovery.supervisor.TestFailures.Unavailable;
import io.ackrecovery.supervisor.TestFailures.UnconfirmedLoss;
import io.ackrecovery.supervisor.TestFailures.Unlisted;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

class RecoverySupervisorCommandsTest {
    private final SupervisorHarness supervisor =
            SupervisorHarness.open("max-permits = 1, max-retry-permits = 1, max-gaps = 1");

    @Test
    void retryEndsABackoff() {
        supervisor.recover("a");
        supervisor.commandsTo("a");
        supervisor.fail("a", 1, new Unavailable());
        assertThat(supervisor.retry("a")).isEqualTo(new Accepted("a"));
        assertThat(supervisor.commandsTo("a")).containsExactly(new BeginAttempt(2, false));
        assertThat(supervisor.isBackoffTimerSet("a")).isFalse();
        supervisor.advance(Duration.ofSeconds(1));
        assertThat(supervisor.commandsTo("a")).isEmpty();
    }

    @Test
    void endBackoffAffectsOnlyARecoveryThatBacksOff() {
        RecoverySupervisor.EndBackoff end = new RecoverySupervisor.EndBackoff("a");
        supervisor.recover("a");
        supervisor.run(end);
        assertThat(supervisor.commandsTo("a")).containsExactly(new BeginAttempt(1, false));

        supervisor.fail("a", 1, new Unavailable());
        supervisor.run(end);
        assertThat(supervisor.commandsTo("a")).containsExactly(new BeginAttempt(2, false));

        supervisor.fail("a", 2, new Unlisted());
        supervisor.run(end);
        assertThat(supervisor.status("a").phase()).isEqualTo(RecoveryPhase.STOPPED);
    }

    @Test
    void retryStillWaitsForAPermit() {
        supervisor.recover("a");
        supervisor.commandsTo("a");
        supervisor.fail("a", 1, new Unavailable());
        supervisor.recover("b");
        supervisor.fail("b", 1, new Unavailable());
        supervisor.retry("b");
        assertThat(supervisor.retry("a")).isEqualTo(new Accepted("a"));
        assertThat(supervisor.commandsTo("a")).isEmpty();
        assertThat(supervisor.status("a").phase()).isEqualTo(RecoveryPhase.AWAITING_PERMIT);
        supervisor.recovered("b", 2);
        assertThat(supervisor.commandsTo("a")).containsExactly(new BeginAttempt(2, false));
    }

    @Test
    void retryAfterAStopResetsTheBackoffWithoutASecondOutcome() {
        TestInbox<Outcome> answer = supervisor.recover("a");
        supervisor.fail("a", 1, new Unavailable());
        supervisor.advance(Duration.ofSeconds(1));
        supervisor.fail("a", 2, new Unlisted());
        supervisor.commandsTo("a");
        assertThat(answer.getAllReceived()).hasSize(1);
        assertThat(supervisor.retry("a")).isEqualTo(new Accepted("a"));
        assertThat(supervisor.commandsTo("a")).containsExactly(new BeginAttempt(3, false));
        supervisor.fail("a", 3, new Unavailable());
        assertThat(supervisor.status("a").nextRetryIn())
                .as("the history was reset")
                .isEqualTo(Duration.ofMillis(50));
        supervisor.advance(Duration.ofMillis(50));
        supervisor.recovered("a", 4);
        assertThat(answer.hasMessages()).isFalse();
        assertThat(supervisor.observed.of("ended")).containsExactly("ended a Stopped 2 1000", "ended a Complete 4 50");
    }

    @Test
    void retryIsRejectedIfTheTargetStateIsUnknown() {
        supervisor.recover("a");
        supervisor.fail("a", 1, new TargetBroken());
        assertRejected(supervisor.retry("a"), "state of the target is unknown");
        assertRejected(supervisor.skip("a"), "state of the target is unknown");
    }

    @Test
    void retryIsRejectedInOtherPhases() {
        assertRejected(supervisor.retry("a"), "no such recovery");
        supervisor.recover("a");
        assertRejected(supervisor.retry("a"), "OPENING");
        supervisor.recover("b");
        assertRejected(supervisor.retry("b"), "AWAITING_PERMIT");
        supervisor.recovered("a", 1);
        assertRejected(supervisor.retry("a"), "RECOVERED");
        supervisor.close("a");
        assertRejected(supervisor.retry("a"), "closing");
    }

    @Test
    void skipAfterAStopContinuesWithoutTheLostData() {
        supervisor.recover("a");
        supervisor.failSkippable("a", 1, new Lost());
        supervisor.commandsTo("a");
        assertThat(supervisor.status("a").skippable()).isTrue();
        assertThat(supervisor.skip("a")).isEqualTo(new Accepted("a"));
        assertThat(supervisor.commandsTo("a")).containsExactly(new BeginAttempt(2, true));
        supervisor.recovered("a", 2, new Gap("ledger 5", 3));
        assertThat(supervisor.status("a").gaps()).hasSize(1);
        assertThat(supervisor.observed.of("ended a Partial")).hasSize(1);
    }

    @Test
    void skipDuringABackoffNeedsNoConfirmation() {
        supervisor.recover("a");
        supervisor.failSkippable("a", 1, new UnconfirmedLoss());
        supervisor.commandsTo("a");
        assertThat(supervisor.skip("a")).isEqualTo(new Accepted("a"));
        assertThat(supervisor.commandsTo("a")).containsExactly(new BeginAttempt(2, true));
    }

    @Test
    void skipIsRejectedIfTheFailureIsNotSkippable() {
        supervisor.recover("a");
        supervisor.fail("a", 1, new Unavailable());
        assertRejected(supervisor.skip("a"), "cannot be skipped: Unavailable: bookies unavailable");
        assertThat(supervisor.isBackoffTimerSet("a")).isTrue();
    }

    @Test
    void skipIsRejectedIfTheLastFailureHasChanged() {
        supervisor.recover("a");
        supervisor.failSkippable("a", 1, new Lost());
        assertRejected(skipNamed("LedgerLost: ledger 7"), "changed to: Lost");
        assertThat(supervisor.status("a").phase()).isEqualTo(RecoveryPhase.STOPPED);
        assertThat(skipNamed(supervisor.status("a").lastCause())).isEqualTo(new Accepted("a"));
    }

    @Test
    void skipIsRejectedAtMaxGaps() {
        supervisor.recover("a", true);
        supervisor.failSkippable("a", 1, new Lost());
        supervisor.report(new RecoveryReport.Skipped("a", 2, new Gap("entry 1", 1)));
        supervisor.failSkippable("a", 2, new Lost());
        assertRejected(supervisor.skip("a"), "ack-recovery.supervisor.max-gaps = 1");
    }

    @Test
    void skipIsRejectedInOtherPhases() {
        assertRejected(supervisor.skip("a"), "no such recovery");
        supervisor.recover("a");
        assertRejected(supervisor.skip("a"), "OPENING");
    }

    private CommandReply skipNamed(String lastCause) {
        TestInbox<CommandReply> reply = supervisor.ask(replyTo -> new RecoverySupervisor.Skip("a", lastCause, replyTo));
        return reply.receiveMessage();
    }

    private static void assertRejected(CommandReply reply, String reason) {
        assertThat(reply)
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.reason()).contains(reason));
    }
}
