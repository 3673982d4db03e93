package io.ackrecovery.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.supervisor.RecoveryCommand.BeginAttempt;
import io.ackrecovery.supervisor.RecoveryCommand.GiveUp;
import io.ackrecovery.supervisor.TestFailures.Unavailable;
import io.ackrecovery.supervisor.permit.PermitLease;
import io.ackrecovery.supervisor.permit.PermitShare;
import io.ackrecovery.supervisor.permit.PermitUse;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A supervisor in a cluster. Its fallback is one attempt and one retry. */
class LeasedPermitsTest {
    private static final double FAST = Double.POSITIVE_INFINITY;
    private static final PermitShare NONE = new PermitShare(0, 0);
    private static final Duration ATTEMPT_LIMIT = Duration.ofSeconds(100);

    private SupervisorHarness supervisor = SupervisorHarness.inCluster(
            "max-permits = 8, stalled-after = 1h, backoff { min = 1s, max = 1s }",
            new PermitShare(1, 1),
            new PermitShare(1, 1));

    @Test
    void fallbackAppliesWithoutALease() {
        recover(10);
        assertThat(use()).isEqualTo(new PermitUse(1, 9, 0, 0, 0, 0));
    }

    @Test
    void leaseRaisesThePermitsUpToMaxPermits() {
        recover(10);
        assertThat(lease(5, FAST, 10)).isEqualTo(new PermitUse(5, 5, 5, 0, 0, 0));
        assertThat(lease(100, FAST, 10)).isEqualTo(new PermitUse(8, 2, 100, 0, 0, 0));
    }

    @Test
    void leasesCanBeLimitedToRetries() {
        supervisor = SupervisorHarness.inCluster(
                "max-permits = 8, stalled-after = 1h, backoff { min = 1s, max = 1s }",
                PermitShare.UNLIMITED,
                new PermitShare(1, 1));
        lease(NONE, NONE, 10);
        recover(10);
        assertThat(use()).isEqualTo(new PermitUse(8, 2, 0, 0, 0, 0));

        fail(3);
        supervisor.advance(Duration.ofSeconds(1));
        assertThat(use()).isEqualTo(new PermitUse(7, 0, 0, 0, 3, 0));
        supervisor.advance(ATTEMPT_LIMIT.multipliedBy(2));
        assertThat(givenUp(10)).isEmpty();
    }

    @Test
    void retriesAreLeasedSeparately() {
        recover(3);
        lease(new PermitShare(3, FAST), NONE, 10);
        fail(3);
        supervisor.advance(Duration.ofSeconds(1));
        assertThat(use()).isEqualTo(new PermitUse(0, 0, 3, 0, 3, 0));
        assertThat(lease(NONE, new PermitShare(2, FAST), 10)).isEqualTo(new PermitUse(0, 0, 0, 2, 1, 2));
        supervisor.recover("new");
        assertThat(use()).isEqualTo(new PermitUse(0, 1, 0, 2, 1, 2));
    }

    @Test
    void fallbackAppliesAfterTheLeaseExpires() {
        lease(0, 0, 10);
        recover(3);
        supervisor.advance(Duration.ofMillis(9_999));
        assertThat(use().inUse()).isZero();
        supervisor.advance(Duration.ofMillis(1));
        assertThat(use()).isEqualTo(new PermitUse(1, 2, 0, 0, 0, 0));
    }

    @Test
    void attemptsContinueAfterTheLeaseExpiresButNoneStart() {
        recover(8);
        lease(4, FAST, 10);
        supervisor.advance(Duration.ofSeconds(60));
        IntStream.range(0, 3).forEach(i -> supervisor.recovered("r" + i, 1));
        assertThat(use().inUse()).isEqualTo(1);
        supervisor.recovered("r3", 1);
        assertThat(supervisor.status("r4").phase()).isEqualTo(RecoveryPhase.OPENING);
        assertThat(supervisor.status("r5").phase()).isEqualTo(RecoveryPhase.AWAITING_PERMIT);
    }

    @Test
    void latestAttemptsBeyondTheFallbackEndAfterTheAttemptLimit() {
        recover(4);
        lease(4, FAST, 10);
        supervisor.recovered("r1", 1);
        supervisor.advance(Duration.ofSeconds(10).plus(ATTEMPT_LIMIT).minusMillis(1));
        assertThat(givenUp(4)).isEmpty();
        supervisor.advance(Duration.ofMillis(1));
        assertThat(givenUp(4)).containsExactly("r2", "r3");
        assertThat(use().inUse())
                .as("permits are held until the attempts have ended")
                .isEqualTo(3);
        supervisor.fail("r2", 1, new AttemptGivenUp("permit revoked"));
        supervisor.fail("r3", 1, new AttemptGivenUp("permit revoked"));
        assertThat(use()).as("they have not failed").isEqualTo(new PermitUse(1, 2, 0, 0, 0, 0));
        supervisor.advance(ATTEMPT_LIMIT);
        assertThat(givenUp(4)).isEmpty();
    }

    @Test
    void newLeaseExtendsTheAttemptLimit() {
        recover(4);
        lease(4, FAST, 10);
        supervisor.advance(Duration.ofSeconds(9));
        lease(2, FAST, 10);
        supervisor.advance(Duration.ofSeconds(9).plus(ATTEMPT_LIMIT));
        assertThat(givenUp(4)).isEmpty();
        supervisor.advance(Duration.ofSeconds(1));
        assertThat(givenUp(4)).hasSize(3);
    }

    @Test
    void leaseLimitsStartsPerSecond() {
        lease(8, 2, 60);
        recover(8);
        assertThat(use().inUse()).isEqualTo(1);
        supervisor.advance(Duration.ofMillis(499));
        assertThat(use().inUse()).isEqualTo(1);
        supervisor.advance(Duration.ofMillis(1));
        assertThat(use().inUse()).isEqualTo(2);
        supervisor.advance(Duration.ofSeconds(2));
        assertThat(use().inUse()).isEqualTo(6);
    }

    @Test
    void unusedStartsDoNotAccumulate() {
        lease(8, 2, 60);
        supervisor.advance(Duration.ofSeconds(30));
        recover(8);
        assertThat(use().inUse()).isEqualTo(1);
    }

    @Test
    void interruptedAttemptResumesWithoutBackoff() {
        supervisor.recover("a");
        supervisor.commandsTo("a");
        supervisor.fail("a", 1, new AttemptGivenUp("permit revoked"));
        supervisor.advance(Duration.ofSeconds(1));
        assertThat(supervisor.commandsTo("a")).containsExactly(new BeginAttempt(2, false));
    }

    @Test
    void theStatusShowsTheLeaseThatApplies() {
        supervisor = SupervisorHarness.inCluster("max-permits = 8", PermitShare.UNLIMITED, PermitShare.unpaced(4));
        assertThat(lease(PermitShare.unpaced(4), PermitShare.unpaced(1), 10))
                .isEqualTo(new PermitUse(0, 0, 0, 0, 0, 1));
        assertThat(supervisor.status("", 1).permitLimit()).isEqualTo(8);
        assertThat(supervisor.status("", 1).retryPermitLimit()).isEqualTo(1);
    }

    @Test
    @Tag("I11")
    void aGrowingLeaseLimitsOnlyRetriesAndOnlyUntilItExpires() {
        supervisor = SupervisorHarness.inCluster(
                "stalled-after = 1h, outage.min-recoveries = 100", PermitShare.UNLIMITED, PermitShare.UNLIMITED);
        long end = supervisor.nanos() + Duration.ofSeconds(10).toNanos();
        PermitLease lease = new PermitLease(NONE, PermitShare.unpaced(1), end, ATTEMPT_LIMIT, true);
        supervisor.<PermitUse>ask(replyTo -> new RecoverySupervisor.Lease(lease, replyTo));
        recover(10);
        assertThat(use().inUse()).isEqualTo(10);
        for (int i = 0; i < 6; i++) {
            supervisor.fail("r" + i, 1, new Unavailable());
            supervisor.advance(Duration.ofMillis(500));
        }
        assertThat(use().retriesInUse()).isEqualTo(1);
        supervisor.recovered("r0", 2);
        assertThat(use().retriesInUse()).isEqualTo(2);
        supervisor.advance(Duration.ofSeconds(7));
        assertThat(use().retriesInUse()).isEqualTo(5);
        supervisor.advance(ATTEMPT_LIMIT);
        assertThat(givenUp(10)).isEmpty();
    }

    @Test
    void aGrownLeaseShrinksWithEachQueuedRead() {
        supervisor = SupervisorHarness.inCluster(
                "stalled-after = 1h, outage.min-recoveries = 100", PermitShare.UNLIMITED, PermitShare.UNLIMITED);
        PermitLease lease = new PermitLease(
                NONE, PermitShare.unpaced(1), supervisor.nanos() + ATTEMPT_LIMIT.toNanos(), ATTEMPT_LIMIT, true);
        supervisor.<PermitUse>ask(replyTo -> new RecoverySupervisor.Lease(lease, replyTo));
        recover(10);
        for (int i = 0; i < 10; i++) {
            supervisor.fail("r" + i, 1, new Unavailable());
            supervisor.advance(Duration.ofMillis(100));
        }
        supervisor.recovered("r0", 2);
        supervisor.recovered("r1", 2);
        supervisor.open("r2", 2);

        for (int limit : List.of(3, 2, 1, 1)) {
            assertThat(supervisor.status("", 1).retryPermitLimit()).isEqualTo(limit);
            supervisor.report(new RecoveryReport.Waiting("r2", 2, "bookie", true));
        }
    }

    @Test
    void aParkedRetryLendsItsPermit() {
        lease(PermitShare.unpaced(2), PermitShare.unpaced(1), 10);
        recover(2);
        for (String id : List.of("r0", "r1")) {
            supervisor.fail(id, 1, new Unavailable());
            supervisor.advance(Duration.ofSeconds(1));
        }
        supervisor.open("r0", 2);
        assertThat(supervisor.status("r1").phase()).isEqualTo(RecoveryPhase.AWAITING_PERMIT);

        supervisor.report(new RecoveryReport.Parked("r0", 2, "bucket", true));

        assertThat(supervisor.status("r1").phase()).isEqualTo(RecoveryPhase.OPENING);
    }

    private void recover(int count) {
        IntStream.range(0, count).forEach(i -> supervisor.recover("r" + i));
    }

    private void fail(int count) {
        IntStream.range(0, count).forEach(i -> supervisor.fail("r" + i, 1, new Unavailable()));
    }

    private List<String> givenUp(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "r" + i)
                .filter(id -> supervisor.commandsTo(id).contains(new GiveUp(1)))
                .toList();
    }

    private PermitUse lease(int count, double startsPerSecond, long seconds) {
        PermitShare share = new PermitShare(count, startsPerSecond);
        return lease(share, NONE, seconds);
    }

    private PermitUse lease(PermitShare share, PermitShare retries, long seconds) {
        long end = supervisor.nanos() + Duration.ofSeconds(seconds).toNanos();
        PermitLease lease = new PermitLease(share, retries, end, ATTEMPT_LIMIT);
        TestInbox<PermitUse> answer = supervisor.ask(replyTo -> new RecoverySupervisor.Lease(lease, replyTo));
        return answer.receiveMessage();
    }

    private PermitUse use() {
        TestInbox<PermitUse> answer = supervisor.ask(RecoverySupervisor.TellUse::new);
        return answer.receiveMessage();
    }
}
