package io.ackrecovery.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.simulation.world.CrashingRecoveries.SimulatedCrash;
import io.ackrecovery.store.PendingAckFailurePolicy;
import io.ackrecovery.store.replay.ReplayTargetFailed;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class OwnPolicySimulationTest {
    private static final String REPLAY = "mvn test -Dtest=OwnPolicySimulationTest";
    private static final FailurePolicy STANDARD = PendingAckFailurePolicy.standard();
    private static final FailurePolicy IMPATIENT =
            STANDARD.with(LogUnavailable.class, Rule.stop().withConfirmations(1), "does not wait");
    private static final int SEEDS = 5;

    @Test
    void anAddedRowAppliesAndKeepsTheOthers() {
        Scenario scenario = Scenario.outage(1, 20, 1, Duration.ofMinutes(1))
                .with(new Disaster.Crash(0, 1))
                .failurePolicy(STANDARD.with(SimulatedCrash.class, Rule.stop(), "a bug"));
        assertThat(scenario.run().requireIntact(REPLAY).figures().recovered()).isEqualTo(19);
    }

    @Test
    void aReplacedRowApplies() {
        Scenario scenario = Scenario.ofSeed(1)
                .failurePolicy(IMPATIENT)
                .with(new Disaster.BookiesDown(0, 3, Duration.ZERO, Duration.ofMinutes(10), false));
        assertThat(scenario.run().requireIntact(REPLAY).figures().recovered()).isZero();
    }

    @Test
    void aRowThatRepeatsBatchesViolatesExactlyOnce() {
        Scenario scenario = Scenario.ofSeed(1)
                .failurePolicy(STANDARD.with(ReplayTargetFailed.class, Rule.restart(), "idempotent"))
                .with(new Disaster.StartsLate(0, Duration.ofSeconds(1)))
                .with(new Disaster.BadTarget(0, 1, Disaster.TargetFault.FAILS));
        assertThat(scenario.run().broken()).containsExactly("I2");
    }

    static Stream<Named<FailurePolicy>> policies() {
        return Stream.of(
                Named.of("impatient", IMPATIENT),
                Named.of("skips any loss", PendingAckFailurePolicy.skippingAnyLoss()),
                Named.of("restarts others", STANDARD.with(Throwable.class, Rule.restart(), "may heal")),
                Named.of("completes others", STANDARD.with(Throwable.class, Rule.complete(), "best effort")));
    }

    @ParameterizedTest
    @MethodSource("policies")
    void theInvariantsHold(FailurePolicy policy) {
        for (int seed = 0; seed < SEEDS; seed++) {
            Chaos.scenario(seed).failurePolicy(policy).run().requireIntact(REPLAY);
        }
    }
}
