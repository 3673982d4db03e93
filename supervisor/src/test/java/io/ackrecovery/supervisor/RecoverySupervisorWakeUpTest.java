package io.ackrecovery.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("I1")
class RecoverySupervisorWakeUpTest {
    private static final String LONG_BACKOFF = "backoff { min = 1h, max = 1h }, outage.probe-interval = 1h";
    private static final Duration SECOND = Duration.ofSeconds(1);

    private SupervisorHarness supervisor = SupervisorHarness.open(LONG_BACKOFF);

    @Test
    void aBookieWakesThoseThatWaitForItOrForUnknownStorage() {
        start("same", "a", "b");
        start("other", "b", "c");
        start("unknown");

        returns("a");
        assertThat(attempts("same", "other", "unknown")).containsExactly(2, 1, 2);

        returns();
        assertThat(attempts("other")).containsExactly(2);
    }

    @Test
    void progressWakesThoseThatWaitForTheSameBookies() {
        start("first", "a", "b");
        start("same", "a", "b");
        start("other", "b", "c");
        start("unknown");

        supervisor.retry("first");
        supervisor.progress("first", 2, 1);
        supervisor.advance(SECOND);

        assertThat(attempts("same", "other", "unknown")).containsExactly(2, 1, 1);
    }

    @Test
    void aReturnDuringAnAttemptIsNotMissed() {
        start("log", "a");
        supervisor.retry("log");
        returns("a");

        fail("log", "a");
        supervisor.advance(SECOND);

        assertThat(attempts("log")).containsExactly(3);
    }

    @Test
    void theEndOfABackoffMayOvertakeTheFailureOfARetry() {
        start("log");
        supervisor.retry("log");
        supervisor.run(new RecoverySupervisor.EndBackoff("log"));

        fail("log");
        supervisor.advance(SECOND);

        assertThat(attempts("log")).containsExactly(3);
    }

    @Test
    void aWakeUpGivesTwoAttemptsThatDoNotUseUpTheBudget() {
        supervisor = SupervisorHarness.open(LONG_BACKOFF + ", restart-budget = 2");
        start("log", "a");
        returns("a");

        for (int i = 0; i < 10; i++) {
            fail("log", "a");
            supervisor.advance(SECOND);
        }

        assertThat(attempts("log")).containsExactly(3);
        assertThat(supervisor.status("log").phase()).isEqualTo(RecoveryPhase.BACKING_OFF);
    }

    @Test
    void neitherHurriesTheConfirmationOfALossNorRestartsAStoppedRecovery() {
        start("lost", "a");
        start("stopped", "a");
        returns("a");
        supervisor.fail("lost", 2, new TestFailures.UnconfirmedLoss());
        supervisor.fail("stopped", 2, new TestFailures.Lost());

        returns();

        assertThat(attempts("lost", "stopped")).containsExactly(2, 2);
    }

    @Test
    void inAnOutagePermitsStillApply() {
        IntStream.range(0, 40).forEach(log -> start("log-" + log, "a"));

        returns("a");

        assertThat(supervisor.status("", 100).recoveries())
                .extracting(RecoveryStatus::phase)
                .doesNotContain(RecoveryPhase.BACKING_OFF)
                .filteredOn(RecoveryPhase.OPENING::equals)
                .hasSize(16);
    }

    @Test
    void aFlappingBookieWakesEverMoreRarelyAndDelaysNoOther() {
        start("log", "a", "b");
        for (int second = 0; second < 600; second++) {
            returns("a");
            fail("log", "a", "b");
        }
        int before = attempts("log").get(0);
        assertThat(before).as("two attempts for each doubling").isBetween(11, 21);

        returns("b");

        assertThat(attempts("log")).containsExactly(before + 1);
    }

    @Test
    void theLastReturnOfAFlappingBookieIsNotDropped() {
        start("log", "a");
        for (int second = 0; second < 20; second++) {
            returns("a");
            fail("log", "a");
        }
        int before = attempts("log").get(0);

        supervisor.advance(Duration.ofSeconds(20));

        assertThat(attempts("log")).containsExactly(before + 1);
    }

    @Test
    void aDeferredAttemptWaitsUnlessItsBackoffWasEndedInAdvance() {
        supervisor.recover("waiting");
        supervisor.recover("ended");
        supervisor.run(new RecoverySupervisor.EndBackoff("ended"));

        for (String id : List.of("waiting", "ended")) {
            supervisor.fail(id, 1, new IllegalStateException(new AttemptGivenUp("deferred")));
        }
        supervisor.advance(SECOND);

        assertThat(attempts("waiting", "ended")).containsExactly(1, 2);
        assertThat(supervisor.status("waiting").lastCause()).isNotNull();
    }

    @Test
    void progressBehindASkippedGapWakesNoOther() {
        start("other", "a");
        supervisor.recover("skipping");
        supervisor.report(new RecoveryReport.Failed(
                "skipping", 1, new TestFailures.Unavailable(), false, true, false, Set.of("a")));

        supervisor.skip("skipping");
        supervisor.progress("skipping", 2, 1);
        supervisor.advance(SECOND);

        assertThat(attempts("skipping", "other")).containsExactly(2, 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRecoveryThatIsWokenInAnOutageIsNoProbeAfterwards(boolean byItsBookie) {
        supervisor = SupervisorHarness.open("outage.probe-interval = 1m");
        IntStream.range(0, 10).forEach(log -> start("log-" + log, "a"));
        supervisor.advance(SECOND);
        start("woken", "b");
        supervisor.advance(SECOND);
        assertThat(attempts("woken")).containsExactly(1);

        supervisor.run(
                byItsBookie
                        ? new RecoverySupervisor.StorageReturned(Set.of("b"))
                        : new RecoverySupervisor.EndBackoff("woken"));
        supervisor.advance(SECOND.multipliedBy(10));
        supervisor.recovered("woken", 2);
        supervisor.advance(Duration.ofMinutes(20));

        assertThat(supervisor.status("woken").phase()).isEqualTo(RecoveryPhase.RECOVERED);
    }

    private void start(String id, String... storage) {
        supervisor.recover(id);
        fail(id, storage);
    }

    /** Ignored unless an attempt is running. */
    private void fail(String id, String... storage) {
        supervisor.report(new RecoveryReport.Failed(
                id, attempts(id).get(0), new TestFailures.Unavailable(), false, false, false, Set.of(storage)));
    }

    private void returns(String... storage) {
        supervisor.run(new RecoverySupervisor.StorageReturned(Set.of(storage)));
        supervisor.advance(SECOND);
    }

    private List<Integer> attempts(String... ids) {
        return Stream.of(ids).map(id -> supervisor.status(id).attempts()).toList();
    }
}
