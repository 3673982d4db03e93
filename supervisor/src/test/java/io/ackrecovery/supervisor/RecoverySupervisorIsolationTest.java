package io.ackrecovery.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.supervisor.RecoveryCommand.BeginAttempt;
import io.ackrecovery.supervisor.RecoveryCommand.GiveUp;
import io.ackrecovery.supervisor.TestFailures.Unavailable;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import io.ackrecovery.supervisor.status.OutageState;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import io.ackrecovery.supervisor.status.SupervisorStatus;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** I11: recoveries that have failed never delay one that has not. */
class RecoverySupervisorIsolationTest {
    private static final Duration STALLED_AFTER = Duration.ofSeconds(1);
    /** The lower limit, which applies until opens are known to take longer. */
    private static final Duration OPEN_STALLED_AFTER = STALLED_AFTER.dividedBy(10);

    private final SupervisorHarness supervisor = SupervisorHarness.open(
            "max-permits = 2, max-retry-permits = 1, stalled-after = 1s, backoff { min = 1s, max = 1s }");

    @Test
    void retriesHaveSeparatePermits() {
        IntStream.range(0, 3).forEach(this::recoverAndFail);
        supervisor.advance(Duration.ofSeconds(1));
        assertThat(supervisor.status("", 1).retryPermitsInUse()).isEqualTo(1);
        supervisor.recover("a");
        supervisor.recover("b");
        assertThat(supervisor.commandsTo("a")).containsExactly(new BeginAttempt(1, false));
        assertThat(supervisor.commandsTo("b")).containsExactly(new BeginAttempt(1, false));
        assertThat(supervisor.status("", 1).permitsInUse()).isEqualTo(2);
    }

    @Test
    void outageDoesNotLimitRecoveriesThatHaveNotFailed() {
        IntStream.range(0, 6).forEach(this::recoverAndFail);
        assertThat(supervisor.status("", 1).outage()).isEqualTo(OutageState.OPEN);
        supervisor.recover("a");
        supervisor.recover("b");
        assertThat(supervisor.status("", 1).permitsInUse()).isEqualTo(2);
    }

    @Test
    void firstAttemptsDoNotEndAnOutage() {
        IntStream.range(0, 6).forEach(this::recoverAndFail);
        IntStream.range(0, 9).forEach(i -> {
            supervisor.recover("healthy" + i);
            supervisor.recovered("healthy" + i, 1);
        });
        assertThat(supervisor.status("", 1).outage()).isEqualTo(OutageState.OPEN);
    }

    @Test
    void stalledAttemptLosesItsPermitToAWaitingRecovery() {
        supervisor.recover("hangs");
        supervisor.recover("works");
        supervisor.recover("waits");
        supervisor.commandsTo("hangs");
        supervisor.open("hangs", 1);
        supervisor.open("works", 1);
        supervisor.advance(STALLED_AFTER.minusMillis(1));
        supervisor.progress("works", 1, 1);
        assertThat(supervisor.commandsTo("waits")).isEmpty();
        supervisor.advance(Duration.ofMillis(1));
        assertThat(supervisor.commandsTo("hangs")).containsExactly(new GiveUp(1));
        assertThat(supervisor.commandsTo("works")).doesNotContain(new GiveUp(1));
        assertThat(supervisor.commandsTo("waits")).containsExactly(new BeginAttempt(1, false));
        assertThat(supervisor.observed.of("stalled")).containsExactly("stalled hangs 1");
    }

    @Test
    void anAttemptKeepsItsPermitOnlyWhileItsBookieAnswers() {
        IntStream.range(0, 3).forEach(i -> supervisor.recover("r" + i));
        supervisor.open("r0", 1);
        supervisor.open("r1", 1);

        for (int i = 0; i < 10; i++) {
            supervisor.report(new RecoveryReport.Waiting("r0", 1, "busy", true));
            supervisor.report(new RecoveryReport.Waiting("r1", 1, "hanging", false));
            supervisor.advance(STALLED_AFTER.dividedBy(5));
            supervisor.progress("r2", 1, i + 1);
        }

        assertThat(supervisor.observed.of("stalled")).containsExactly("stalled r1 1");
        assertThat(supervisor.status("r0").waitingFor()).isEqualTo("busy");
        supervisor.progress("r0", 1, 1);
        assertThat(supervisor.status("r0").waitingFor()).isNull();
    }

    @Test
    void aParkedAttemptLendsItsPermitUntilItMakesProgress() {
        IntStream.range(0, 4).forEach(i -> supervisor.recover("r" + i));
        supervisor.open("r0", 1);
        supervisor.report(new RecoveryReport.Parked("r0", 1, "bucket", true));
        assertThat(supervisor.status("r0").waitingFor()).isEqualTo("bucket");
        assertThat(supervisor.commandsTo("r2")).containsExactly(new BeginAttempt(1, false));

        supervisor.progress("r0", 1, 1);
        supervisor.recovered("r2", 1);
        assertThat(supervisor.commandsTo("r3")).isEmpty();
        supervisor.recovered("r0", 1);
        assertThat(supervisor.commandsTo("r3")).containsExactly(new BeginAttempt(1, false));
    }

    @Test
    void anUrgentRecoveryWaitsForNoOther() {
        IntStream.range(0, 3).forEach(i -> supervisor.recover("r" + i));
        supervisor.recoverUrgently("urgent");

        assertThat(supervisor.commandsTo("urgent")).containsExactly(new BeginAttempt(1, false));
        assertThat(supervisor.commandsTo("r2")).isEmpty();
        assertThat(supervisor.observed.of("stalled")).isEmpty();
    }

    @Test
    void manyOpensAtOnceGetMoreTimeUntilTheyAreKnownToHang() {
        SupervisorHarness broker = SupervisorHarness.open("max-permits = 128");
        broker.recover("alone");
        broker.advance(Duration.ofMillis(20));
        broker.open("alone", 1);
        broker.recovered("alone", 1);
        IntStream.range(0, 300).forEach(i -> broker.recover("r" + i));

        broker.advance(STALLED_AFTER.multipliedBy(3));
        assertThat(broker.observed.of("stalled")).isEmpty();

        broker.advance(STALLED_AFTER);
        IntStream.range(0, 128).forEach(i -> broker.fail("r" + i, 1, new AttemptGivenUp("permit revoked")));
        broker.advance(OPEN_STALLED_AFTER);
        assertThat(broker.status("r128").phase()).isEqualTo(RecoveryPhase.OPENING);
        assertThat(broker.commandsTo("r128")).contains(new GiveUp(1));
    }

    @Test
    void anAttemptThatWaitsForOtherRecoveriesIsNoFailure() {
        for (int i = 0; i < 9; i++) {
            supervisor.recover("r" + i);
            supervisor.fail("r" + i, 1, new IllegalStateException("queued", new AttemptGivenUp("queued")));
        }
        assertThat(supervisor.status("", 1).outage()).isEqualTo(OutageState.CLOSED);
        assertThat(supervisor.status("r8").phase()).isEqualTo(RecoveryPhase.BACKING_OFF);

        supervisor.run(new RecoverySupervisor.EndBackoff("r8"));

        assertThat(supervisor.commandsTo("r8")).endsWith(new BeginAttempt(2, false));
        assertThat(supervisor.status("", 1).retryPermitsInUse()).isZero();
    }

    @Test
    void opensStallSoonerThanReads() {
        IntStream.range(0, 3).forEach(i -> supervisor.recover("r" + i));
        supervisor.advance(OPEN_STALLED_AFTER.minusMillis(1));
        assertThat(supervisor.commandsTo("r2")).isEmpty();
        supervisor.advance(Duration.ofMillis(1));
        assertThat(supervisor.commandsTo("r2"))
                .as("its permit is in use until it has ended")
                .isEmpty();
        supervisor.fail("r0", 1, new AttemptGivenUp("permit revoked"));
        assertThat(supervisor.commandsTo("r2")).containsExactly(new BeginAttempt(1, false));
    }

    /** Revoking their permits would start even more opens and slow all of them down. */
    @Test
    void openDoesNotStallIfAllOpensAreSlow() {
        supervisor.recover("slow");
        supervisor.advance(STALLED_AFTER.dividedBy(2));
        supervisor.open("slow", 1);
        supervisor.recovered("slow", 1);
        IntStream.range(0, 3).forEach(i -> supervisor.recover("r" + i));
        supervisor.advance(STALLED_AFTER.minusMillis(1));
        assertThat(supervisor.commandsTo("r2")).isEmpty();
    }

    @Test
    void slowLogDoesNotWaitBehindLogsThatHang() {
        IntStream.range(0, 4).forEach(i -> supervisor.recover("r" + i));
        supervisor.advance(OPEN_STALLED_AFTER);
        IntStream.range(0, 2).forEach(i -> supervisor.fail("r" + i, 1, new AttemptGivenUp("permit revoked")));
        assertThat(supervisor.status("r0").phase())
                .as("has the only retry permit")
                .isEqualTo(RecoveryPhase.OPENING);
        assertThat(supervisor.status("r1").phase()).isEqualTo(RecoveryPhase.AWAITING_PERMIT);
        supervisor.recovered("r2", 1);
        supervisor.report(new RecoveryReport.Answered("r1", 1));
        assertThat(supervisor.status("r1").phase()).isEqualTo(RecoveryPhase.OPENING);
        assertThat(supervisor.observed.of("revived")).containsExactly("revived r1 1");
    }

    @Test
    void logContinuesAsARetryAfterItsReadsStallTwice() {
        SupervisorHarness one =
                SupervisorHarness.open("max-permits = 1, max-retry-permits = 1, stalled-after = 1s, backoff.max = 1s");
        one.recover("sick");
        one.fail("sick", 1, new Unavailable());
        one.advance(Duration.ofSeconds(1));
        one.recover("slow");
        for (int attempt = 1; attempt <= 2; attempt++) {
            one.open("slow", attempt);
            one.recover("other" + attempt);
            one.advance(STALLED_AFTER);
            one.recovered("other" + attempt, 1);
            one.fail("slow", attempt, new AttemptGivenUp("permit revoked"));
            one.report(new RecoveryReport.Answered("slow", attempt));
        }
        assertThat(one.observed.of("revived")).containsExactly("revived slow 1");
        assertThat(one.status("slow").phase()).isEqualTo(RecoveryPhase.AWAITING_PERMIT);
    }

    @Test
    void stalledAttemptContinuesWithoutBackoffAndIsNotPartOfAnOutage() {
        IntStream.range(0, 9).forEach(i -> supervisor.recover("r" + i));
        IntStream.range(0, 4).forEach(i -> {
            supervisor.advance(STALLED_AFTER);
            supervisor.fail("r" + 2 * i, 1, new AttemptGivenUp("permit revoked"));
            supervisor.fail("r" + (2 * i + 1), 1, new AttemptGivenUp("permit revoked"));
        });
        SupervisorStatus status = supervisor.status("", 9);
        assertThat(status.outage()).isEqualTo(OutageState.CLOSED);
        assertThat(status.retryPermitsInUse()).isEqualTo(1);
        assertThat(status.byPhase()).containsEntry(RecoveryPhase.BACKING_OFF, 0);
        assertThat(supervisor.commandsTo("r0")).endsWith(new GiveUp(1), new BeginAttempt(2, false));
    }

    @Test
    void stalledAttemptCanStillSucceed() {
        IntStream.range(0, 3).forEach(i -> supervisor.recover("r" + i));
        supervisor.advance(STALLED_AFTER);
        supervisor.recovered("r0", 1);
        assertThat(supervisor.status("r0").phase()).isEqualTo(RecoveryPhase.RECOVERED);
        assertThat(supervisor.status("", 1).permitsInUse()).isEqualTo(2);
    }

    /** Each may have batches in memory that its target has not accepted yet. */
    @Test
    void atMostMaxPermitsAttemptsEndAtTheSameTime() {
        for (int i = 0; i < 6; i++) {
            supervisor.recover("r" + i);
            supervisor.open("r" + i, 1);
            supervisor.advance(STALLED_AFTER);
        }
        assertThat(supervisor.status("r3").phase()).isEqualTo(RecoveryPhase.RECOVERING);
        assertThat(supervisor.status("r4").phase()).isEqualTo(RecoveryPhase.AWAITING_PERMIT);
        supervisor.fail("r0", 1, new AttemptGivenUp("permit revoked"));
        assertThat(supervisor.status("r4").phase()).isEqualTo(RecoveryPhase.OPENING);
    }

    @Test
    void retryPermitsAreNotRevoked() {
        IntStream.range(0, 2).forEach(this::recoverAndFail);
        supervisor.advance(Duration.ofSeconds(60));
        assertThat(supervisor.commandsTo("r0")).containsExactly(new BeginAttempt(1, false), new BeginAttempt(2, false));
        assertThat(supervisor.commandsTo("r1")).containsExactly(new BeginAttempt(1, false));
    }

    private void recoverAndFail(int i) {
        supervisor.recover("r" + i);
        supervisor.fail("r" + i, 1, new Unavailable());
    }
}
