package io.ackrecovery.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.supervisor.TestFailures.Unavailable;
import io.ackrecovery.supervisor.TestFailures.Unlisted;
import io.ackrecovery.supervisor.permit.PermitShare;
import io.ackrecovery.supervisor.status.OutageState;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecoverySupervisorOutageTest {
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(5);
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(60);

    private final SupervisorHarness supervisor = SupervisorHarness.open("max-retry-permits = 8, backoff.min = 1s");

    @Test
    void onlyAProbeRetriesAfterItsBackoff() {
        failAll();
        assertThat(supervisor.status("", 1).outage()).isEqualTo(OutageState.OPEN);
        assertThat(supervisor.observed.of("outage")).containsExactly("outage 5");
        supervisor.advance(Duration.ofSeconds(1));
        assertThat(supervisor.status("", 1).retryPermitsInUse()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 500})
    void noRecoveryWaitsForItsTurnBeyondTheLongestBackoff(int logs) {
        SupervisorHarness wide = SupervisorHarness.open("max-permits = 500, max-retry-permits = 500");
        IntStream.range(0, logs).forEach(i -> wide.recover("r" + i));
        IntStream.range(0, logs).forEach(i -> wide.fail("r" + i, 1, new Unavailable()));

        wide.advance(BACKOFF_MAX.minusMillis(1));
        assertThat(wide.status("", 1).retryPermitsInUse()).as("probes").isEqualTo(12);
        wide.advance(Duration.ofMillis(1));
        assertThat(wide.status("", 1).retryPermitsInUse()).isEqualTo(logs);
    }

    @Test
    void aRetryWhoseTargetAppliesNothingIsNoSuccess() {
        failAll();
        supervisor.advance(Duration.ofSeconds(1));
        supervisor.report(new RecoveryReport.Progressed("r0", 2, new Progress(5, 0, 100)));
        assertThat(supervisor.status("", 1).outage()).isEqualTo(OutageState.OPEN);

        supervisor.progress("r0", 2, 5);
        assertThat(supervisor.status("", 1).outage()).isEqualTo(OutageState.HALF_OPEN);
    }

    @Test
    void theStatusShowsTheLatestRetry() {
        failAll();
        assertThat(supervisor.status("r5").nextRetryIn()).isEqualTo(BACKOFF_MAX);
        supervisor.advance(Duration.ofSeconds(3));
        assertThat(supervisor.status("r5").nextRetryIn()).isEqualTo(BACKOFF_MAX.minusSeconds(3));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUrgentRecoveryRetriesAtLeastEveryFiveSeconds(boolean inOutage) {
        if (inOutage) {
            // Their retries hang, and hold all permits.
            IntStream.range(0, 20).forEach(i -> supervisor.recover("r" + i));
            IntStream.range(0, 20).forEach(i -> supervisor.fail("r" + i, 1, new Unavailable()));
            supervisor.advance(BACKOFF_MAX);
            assertThat(supervisor.status("", 1).retryPermitsInUse()).isEqualTo(8);
        }
        supervisor.recoverUrgently("urgent");

        for (int attempt = 1; attempt < 12; attempt++) {
            supervisor.fail("urgent", attempt, new Unavailable());
            Duration shown = supervisor.status("urgent").nextRetryIn();
            assertThat(shown).isPositive().isLessThanOrEqualTo(Duration.ofSeconds(5));
            supervisor.advance(shown);
            assertThat(supervisor.status("urgent").attempts()).isEqualTo(attempt + 1);
        }
    }

    @Test
    void anUrgentRecoveryNeedsNoLeaseAndUsesNone() {
        PermitShare none = PermitShare.unpaced(0);
        SupervisorHarness leased = SupervisorHarness.inCluster("", none, none);
        leased.recoverUrgently("urgent");
        leased.fail("urgent", 1, new Unavailable());
        leased.advance(Duration.ofSeconds(1));

        assertThat(leased.status("urgent").attempts()).isEqualTo(2);
        assertThat(leased.status("", 1).retryPermitsInUse()).isZero();
    }

    @Test
    void fourSuccessesEndIt() {
        failAll();
        supervisor.advance(Duration.ofSeconds(1));
        supervisor.progress("r0", 2, 1);
        supervisor.advance(Duration.ZERO);
        supervisor.progress("r0", 2, 2);
        supervisor.progress("r1", 2, 1);
        supervisor.recovered("r2", 2);
        assertThat(supervisor.status("", 1).outage()).isEqualTo(OutageState.HALF_OPEN);
        supervisor.recovered("r3", 2);
        assertThat(supervisor.status("", 1).outage()).isEqualTo(OutageState.CLOSED);
        assertThat(supervisor.observed.of("outage")).containsExactly("outage 5", "outage over 1000");
    }

    @Test
    void failureWhileHalfOpenContinuesTheSameOutage() {
        failAll();
        supervisor.advance(Duration.ofSeconds(1));
        supervisor.progress("r0", 2, 1);
        supervisor.advance(Duration.ZERO);
        supervisor.fail("r1", 2, new Unavailable());
        assertThat(supervisor.status("", 1).outage()).isEqualTo(OutageState.OPEN);
        assertThat(supervisor.observed.of("outage")).hasSize(1);
    }

    @Test
    void failingRecoveryDoesNotBlockTheProbesOfOthers() {
        failAll();
        supervisor.advance(Duration.ofSeconds(1));
        supervisor.fail("r0", 2, new Unavailable());
        supervisor.advance(PROBE_INTERVAL);
        assertThat(supervisor.status("r0").phase()).isEqualTo(RecoveryPhase.BACKING_OFF);
        assertThat(supervisor.status("r1").phase()).isEqualTo(RecoveryPhase.OPENING);
    }

    @Test
    void oneRecoveryRetriesPerProbeInterval() {
        failAll();
        supervisor.advance(Duration.ofSeconds(1));
        supervisor.fail("r0", 2, new Unavailable());
        supervisor.advance(PROBE_INTERVAL.minusMillis(501));
        assertThat(supervisor.status("", 1).retryPermitsInUse()).isZero();
        supervisor.advance(Duration.ofMillis(1));
        assertThat(supervisor.status("", 1).retryPermitsInUse()).isEqualTo(1);
    }

    @Test
    void recoveryWithFewestFailuresProbesFirst() {
        failAll();
        supervisor.advance(Duration.ofSeconds(1));
        supervisor.fail("r0", 2, new Unavailable());
        supervisor.advance(PROBE_INTERVAL);
        supervisor.fail("r1", 2, new Unavailable());
        supervisor.recover("new");
        supervisor.fail("new", 1, new Unavailable());
        supervisor.advance(PROBE_INTERVAL.multipliedBy(4));
        IntStream.range(2, 6).forEach(i -> supervisor.fail("r" + i, 2, new Unavailable()));
        assertThat(supervisor.status("new").attempts()).isEqualTo(1);
        supervisor.advance(PROBE_INTERVAL);
        assertThat(supervisor.status("new").attempts()).isEqualTo(2);
    }

    @Test
    void newRecoveryDoesNotWaitForFailedOnes() {
        failAll();
        supervisor.advance(Duration.ofSeconds(1));
        supervisor.fail("r0", 2, new Unavailable());
        supervisor.recover("new");
        assertThat(supervisor.status("new").phase()).isEqualTo(RecoveryPhase.OPENING);
    }

    @Test
    void successfulProbeReleasesAllWaitingRetries() {
        failAll();
        supervisor.advance(Duration.ofSeconds(1));
        supervisor.progress("r0", 2, 1);
        supervisor.advance(Duration.ZERO);
        assertThat(supervisor.status("", 1).byPhase().get(RecoveryPhase.BACKING_OFF))
                .isZero();
    }

    @Test
    void retryCommandDoesNotWaitForAProbe() {
        failAll();
        supervisor.advance(Duration.ofSeconds(1));
        supervisor.fail("r0", 2, new Unavailable());
        supervisor.retry("r1");
        assertThat(supervisor.status("r1").phase()).isEqualTo(RecoveryPhase.OPENING);
        supervisor.fail("r1", 2, new Unavailable());
        supervisor.advance(PROBE_INTERVAL);
        assertThat(supervisor.status("r2").phase()).isEqualTo(RecoveryPhase.OPENING);
    }

    @Test
    void closedRecoveryDoesNotProbe() {
        failAll();
        supervisor.advance(Duration.ofSeconds(1));
        supervisor.fail("r0", 2, new Unavailable());
        supervisor.close("r1");
        supervisor.advance(PROBE_INTERVAL);
        assertThat(supervisor.status("r1").phase()).isEqualTo(RecoveryPhase.CLOSING);
        assertThat(supervisor.status("r2").phase()).isEqualTo(RecoveryPhase.OPENING);
    }

    @Test
    void permanentFailuresAreNotAnOutage() {
        IntStream.range(0, 8).forEach(i -> supervisor.recover("r" + i));
        IntStream.range(0, 8).forEach(i -> supervisor.fail("r" + i, 1, new Unlisted()));
        assertThat(supervisor.status("", 1).outage()).isEqualTo(OutageState.CLOSED);
    }

    private void failAll() {
        IntStream.range(0, 6).forEach(i -> supervisor.recover("r" + i));
        IntStream.range(0, 6).forEach(i -> supervisor.fail("r" + i, 1, new Unavailable()));
    }
}
