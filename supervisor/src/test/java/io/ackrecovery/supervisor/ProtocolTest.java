package io.ackrecovery.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.supervisor.RecoveryCommand.AcceptPartial;
import io.ackrecovery.supervisor.RecoveryCommand.BeginAttempt;
import io.ackrecovery.supervisor.RecoveryCommand.CloseRecovery;
import io.ackrecovery.supervisor.RecoveryCommand.GiveUp;
import io.ackrecovery.supervisor.RecoveryCommand.Halt;
import io.ackrecovery.supervisor.RecoveryCommand.Housekeep;
import io.ackrecovery.supervisor.RecoveryReport.Failed;
import io.ackrecovery.supervisor.RecoverySupervisor.Command;
import io.ackrecovery.supervisor.RecoverySupervisor.Recover;
import io.ackrecovery.supervisor.TestFailures.Fenced;
import io.ackrecovery.supervisor.TestFailures.Unlisted;
import io.ackrecovery.supervisor.permit.PermitLease;
import io.ackrecovery.supervisor.permit.PermitShare;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

/** Checks that every message type is handled. Java 17 does not check switches over sealed types. */
class ProtocolTest {
    private final SupervisorHarness supervisor = SupervisorHarness.open("max-permits = 1");

    @Test
    void everyReportHasAnEffect() {
        Progress some = new Progress(1, 1, 1);
        List<RecoveryReport> reports = List.of(
                new RecoveryReport.PhaseEntered("a", 1, RecoveryPhase.RECOVERING),
                new RecoveryReport.Progressed("a", 1, some),
                new RecoveryReport.Skipped("a", 1, new Gap("g", 1)),
                new RecoveryReport.Failed("a", 1, new Unlisted(), false, false),
                new RecoveryReport.Recovered("a", 1, some, List.of()),
                new RecoveryReport.Waiting("a", 1, "bookie", true),
                new RecoveryReport.Parked("a", 1, "bucket", true),
                new RecoveryReport.Answered("a", 1),
                new RecoveryReport.TrimBlocked("a", 1, true));
        assertThat(reports.stream().map(Object::getClass)).containsExactlyInAnyOrder(permitted(RecoveryReport.class));
        // Waiting and Parked have a visible effect only during a replay, Answered after its attempt has stalled, and
        // TrimBlocked only for observers of a recovered log.
        for (RecoveryReport report : reports.subList(0, reports.size() - 4)) {
            SupervisorHarness fresh = SupervisorHarness.open();
            fresh.recover("a");
            RecoveryStatus before = fresh.status("a");
            fresh.report(report);
            assertThat(fresh.status("a")).as("after " + report).isNotEqualTo(before);
        }
    }

    @Test
    void everyRecoveryCommandIsSent() {
        supervisor.recover("complete");
        supervisor.recovered("complete", 1);
        supervisor.advance(Duration.ofMinutes(1));
        supervisor.recover("partial");
        supervisor.fail("partial", 1, new Fenced());
        supervisor.recover("stopped");
        supervisor.fail("stopped", 1, new Unlisted());
        supervisor.close("stopped");
        supervisor.recover("given up");
        supervisor.recover("waits");
        supervisor.advance(Duration.ofSeconds(1));
        List<RecoveryCommand> commands = new ArrayList<>();
        Stream.of("complete", "partial", "stopped", "given up")
                .forEach(id -> commands.addAll(supervisor.commandsTo(id)));
        assertThat(commands.stream().<Class<?>>map(Object::getClass).distinct())
                .containsExactlyInAnyOrder(
                        BeginAttempt.class,
                        AcceptPartial.class,
                        Halt.class,
                        Housekeep.class,
                        CloseRecovery.class,
                        GiveUp.class)
                .containsExactlyInAnyOrder(permitted(RecoveryCommand.class));
    }

    @Test
    void everyCommandIsHandledForAnUnknownRecovery() {
        TestInbox<Object> replies = TestInbox.create();
        List<Command> messages = List.of(
                new RecoverySupervisor.Recover<>(
                        "new", "request", false, replies.getRef().narrow()),
                new RecoverySupervisor.Close("x", replies.getRef().narrow()),
                new RecoverySupervisor.Status("", 1, replies.getRef().narrow()),
                new RecoverySupervisor.Find("x", replies.getRef().narrow()),
                new RecoverySupervisor.Retry("x", replies.getRef().narrow()),
                new RecoverySupervisor.Skip("x", replies.getRef().narrow()),
                new RecoverySupervisor.Resume(
                        new Outcome.Stopped("x", Progress.NONE, List.of(), new Unlisted()),
                        true,
                        replies.getRef().narrow()),
                new RecoverySupervisor.Lease(
                        new PermitLease(PermitShare.UNLIMITED, PermitShare.UNLIMITED, 0, Duration.ofSeconds(1)),
                        replies.getRef().narrow()),
                new RecoverySupervisor.TellUse(replies.getRef().narrow()),
                new RecoverySupervisor.EndBackoff("x"),
                new RecoverySupervisor.AllowSkips("x"),
                new RecoverySupervisor.StorageReturned(Set.of("x")),
                new RecoverySupervisor.WakeUpDue(new WakeUps.Evidence(Set.of("x"), true)),
                new RecoverySupervisor.PermitsDue(),
                new RecoverySupervisor.LeaseExceeded(),
                new RecoverySupervisor.Reported(new RecoveryReport.Failed("x", 1, null, false, false)),
                new RecoverySupervisor.BackoffPassed("x", 1),
                new RecoverySupervisor.ProbesDue(),
                new RecoverySupervisor.AttemptOverdue("x"),
                new RecoverySupervisor.CloseOverdue("x"),
                new RecoverySupervisor.HousekeepingDue(),
                new RecoverySupervisor.CloseAll(replies.getRef().narrow()));
        assertThat(messages.stream().<Class<?>>map(Object::getClass))
                .containsExactlyInAnyOrder(permitted(Command.class));
        messages.forEach(supervisor::run);
        assertThat(replies.getAllReceived())
                .as("Close, Status, Find, Retry, Skip, Resume, Lease, TellUse, then the closed Recover")
                .hasSize(9);
        assertThat(supervisor.spawnedIds).containsExactly("new");
    }

    private static Class<?>[] permitted(Class<?> sealed) {
        return sealed.getPermittedSubclasses();
    }

    @Test
    void eachNamedCallSetsOnlyItsFlag() {
        ActorRef<Outcome> replyTo = TestInbox.<Outcome>create().getRef();
        Recover<String> recover = Recover.of("a", "", replyTo);
        assertThat(recover.allowingSkips()).isEqualTo(new Recover<>("a", "", true, false, replyTo));

        Failed failed = Failed.of("a", 1, new TestFailures.Lost());
        assertThat(failed.afterProgress()).isEqualTo(new Failed("a", 1, failed.cause(), true, false));
        assertThat(failed.asSkippable()).isEqualTo(new Failed("a", 1, failed.cause(), false, true));
    }
}
