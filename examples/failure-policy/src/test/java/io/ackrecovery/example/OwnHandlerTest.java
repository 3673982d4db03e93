package io.ackrecovery.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ackrecovery.simulation.Disaster;
import io.ackrecovery.simulation.Scenario;
import io.ackrecovery.simulation.SimulationResult;
import io.ackrecovery.store.PendingAckFailurePolicy;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class OwnHandlerTest {
    private final int[] sums = new int[20];

    @Test
    void survivesALockedTableAndAnOutage() {
        FailurePolicy policy = PendingAckFailurePolicy.standard();
        policy = policy.with(SQLException.class, Rule.restart(), "locks pass");
        SimulationResult result = Scenario.ofSeed(42)
                .logs(20, 100, 4) // each has 100 entries in 4 ledgers
                .replaying((log, entry) -> new byte[] {entry.byteValue()}, this::newHandler)
                .failurePolicy(policy)
                .with(new Disaster.Throws(7, Disaster.Step.APPLY, 60, 3, new SQLException("locked")))
                .with(Disaster.BookiesDown.refusing(0, 3, Duration.ofMillis(20), Duration.ofMinutes(15)))
                .run();

        result.verify().requireRecovered();
        assertEquals(3, result.decisionsOf(SQLException.class));
        assertEquals(4950, sums[7]); // 0 + 1 + ... + 99, each once
    }

    private RecordHandler<Byte> newHandler(int log) {
        sums[log] = 0;
        return RecordHandler.of(entry -> entry.payload()[0], amount -> sums[log] += amount);
    }
}
