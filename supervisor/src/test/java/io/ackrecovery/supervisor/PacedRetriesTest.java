package io.ackrecovery.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.supervisor.TestFailures.Unavailable;
import io.ackrecovery.supervisor.permit.PermitLease;
import io.ackrecovery.supervisor.permit.PermitShare;
import io.ackrecovery.supervisor.permit.PermitUse;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In each test, ten recoveries have failed, and their backoff has passed. */
class PacedRetriesTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private SupervisorHarness supervisor;

    @Test
    void retriesAreNotPacedByDefault() {
        start("", PermitShare.UNLIMITED);
        assertThat(use().retriesInUse()).isEqualTo(10);
    }

    @Test
    void retriesGrowFromOneWithoutALease() {
        start("pace-retries = true, max-retry-permits = 3", PermitShare.UNLIMITED);
        assertThat(use()).isEqualTo(new PermitUse(0, 0, 0, 1, 9, 0));
        assertThat(IntStream.range(0, 3).map(this::retriesAfterCompleting)).containsExactly(2, 3, 3);
    }

    @Test
    @Tag("I11")
    void firstAttemptsAreNotPaced() {
        start("pace-retries = true", PermitShare.UNLIMITED);
        IntStream.range(0, 20).forEach(i -> supervisor.recover("healthy" + i));
        assertThat(use().inUse()).isEqualTo(20);
    }

    @Test
    void aHangingRetryLetsTheNextOneBegin() {
        start("pace-retries = true, stalled-after = 2s", PermitShare.UNLIMITED);
        supervisor.advance(SECOND.multipliedBy(2));
        assertThat(use().retriesInUse()).isEqualTo(2);
    }

    @Test
    void aGrowingLeaseReplacesTheStartUntilItExpires() {
        start("pace-retries = true", PermitShare.UNLIMITED);
        PermitLease lease = new PermitLease(
                PermitShare.unpaced(0), PermitShare.unpaced(4), supervisor.nanos() + SECOND.toNanos(), SECOND, true);
        supervisor.<PermitUse>ask(replyTo -> new RecoverySupervisor.Lease(lease, replyTo));
        assertThat(use().retriesInUse()).isEqualTo(4);
        supervisor.advance(SECOND);
        assertThat(supervisor.status("", 1).retryPermitLimit()).isOne();
    }

    @Test
    void aFixedLimitStillHolds() {
        start("pace-retries = true", PermitShare.unpaced(2));
        assertThat(use().retriesInUse()).isOne();
        assertThat(IntStream.range(0, 3).map(this::retriesAfterCompleting)).containsExactly(2, 2, 2);
    }

    private void start(String settings, PermitShare retries) {
        supervisor = SupervisorHarness.inCluster(
                "stalled-after = 1h, outage.min-recoveries = 100\n" + settings, PermitShare.UNLIMITED, retries);
        for (int i = 0; i < 10; i++) {
            supervisor.recover("r" + i);
            supervisor.fail("r" + i, 1, new Unavailable());
            supervisor.advance(Duration.ofMillis(100));
        }
    }

    private int retriesAfterCompleting(int recovery) {
        supervisor.recovered("r" + recovery, 2);
        return use().retriesInUse();
    }

    private PermitUse use() {
        return supervisor.<PermitUse>ask(RecoverySupervisor.TellUse::new).receiveMessage();
    }
}
