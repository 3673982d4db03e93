package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Bookies;
import io.ackrecovery.it.support.Expect;
import io.ackrecovery.it.support.RecordingObserver.FailedAttempt;
import io.ackrecovery.it.support.RecordingTarget;
import io.ackrecovery.it.support.TappedLogs;
import io.ackrecovery.it.support.TestSupervisor;
import io.ackrecovery.it.support.WrittenEntries;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.log.memory.Fault;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import io.ackrecovery.supervisor.status.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Logs whose bookies do not answer must not delay the replay of other logs. */
class IsolationIT {

    private static final String FEW_PERMITS =
            "ack-recovery.supervisor { max-permits = 2, max-retry-permits = 1, stalled-after = 100ms }";

    @Test
    @Tag("I11")
    void aHealthyLogIsReplayedWhileAllReadsOfOthersHang() throws Exception {
        try (Bookies bookies = new Bookies()) {
            TappedLogs logs = bookies.broker();
            List<String> hanging = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                String log = bookies.write(10, 10).log();
                for (int nth = 1; nth <= 100; nth++) {
                    logs.on(log, Call.READ, nth, Fault.stall());
                }
                hanging.add(log);
            }
            WrittenEntries healthy = bookies.write(200, 70);
            RecordingTarget target = new RecordingTarget();
            try (TestSupervisor supervisor =
                    new TestSupervisor(logs, FEW_PERMITS, "ack-recovery.store.read-timeout = 10m")) {
                hanging.forEach(log -> supervisor.recover(log, new RecordingTarget()));

                Expect.outcome(supervisor.recover(healthy.log(), target), Outcome.Complete.class);

                Expect.allApplied(target, healthy);
                assertThat(hanging)
                        .as("stalled attempts lose their permit before the read timeout")
                        .flatMap(supervisor.observed()::failed)
                        .extracting(FailedAttempt::cause)
                        .hasOnlyElementsOfType(AttemptGivenUp.class);
            }
        }
    }
}
