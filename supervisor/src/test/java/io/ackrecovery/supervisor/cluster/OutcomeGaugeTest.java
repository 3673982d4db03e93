package io.ackrecovery.supervisor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class OutcomeGaugeTest {
    private long now;
    private final OutcomeGauge gauge = new OutcomeGauge(
            FailurePolicy.builder()
                    .on(IOException.class, Rule.restart(), "transient")
                    .build(),
            Duration.ofSeconds(10),
            () -> now);

    @Test
    void onlyTheLatestResultOfARecoveryCounts() {
        fail("a", new IOException());
        fail("a", new IOException());
        fail("b", new IOException());
        succeed("b");
        succeed("c");
        assertThat(gauge.read()).isEqualTo(new NodeReport.Outcomes(1));
    }

    @Test
    void permanentFailuresDoNotCount() {
        fail("a", new IllegalStateException());
        assertThat(gauge.read()).isEqualTo(NodeReport.Outcomes.NONE);
    }

    @Test
    void aFailureCountsOnlyWithinTheWindow() {
        fail("a", new IOException());
        fail("b", new IOException());
        now = TimeUnit.SECONDS.toNanos(5);
        fail("a", new IOException());
        now = TimeUnit.SECONDS.toNanos(11);
        assertThat(gauge.read().failing()).isEqualTo(1);
    }

    @Test
    void aBatchThatIsOnlyHandedOverIsNoSuccess() {
        fail("a", new IOException());
        gauge.progressed("a", Progress.NONE, new Progress(5, 0, 9));
        assertThat(gauge.read().failing()).isEqualTo(1);
    }

    @Test
    void recoveryOfAnEmptyLogIsASuccess() {
        fail("a", new IOException());
        gauge.ended("a", new Outcome.Complete("a", Progress.NONE), 2, Duration.ZERO);
        assertThat(gauge.read().failing()).isZero();
    }

    private void succeed(String id) {
        gauge.attemptBegan(id, 2);
        gauge.progressed(id, Progress.NONE, new Progress(1, 1, 9));
    }

    private void fail(String id, Throwable cause) {
        gauge.attemptBegan(id, 2);
        gauge.attemptFailed(id, 2, RecoveryPhase.OPENING, cause, new Verdict.Stop());
    }
}
