package io.ackrecovery.pulsar.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReloadingRecoveriesTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "unknown target,  STOPPED,     false, false, false, true,  false",
        "actor has ended, STOPPED,     true,  false, false, true,  true",
        "max-gaps,        STOPPED,     true,  true,  false, true,  false",
        "lost snapshot,   BACKING_OFF, false, true,  true,  true,  true",
        "attempt runs,    OPENING,     true,  false, false, false, false"
    })
    void namesTheCommandsOfABrokerWhereTheSupervisorRejectsASkip(
            String name,
            RecoveryPhase phase,
            boolean skippable,
            boolean supervisorRetries,
            boolean awaitsSnapshot,
            boolean canRetry,
            boolean canSkip) {
        RecoveryStatus supervised = new RecoveryStatus(
                "a",
                phase,
                1,
                Progress.NONE,
                List.of(),
                name,
                null,
                null,
                skippable,
                false,
                null,
                supervisorRetries,
                false);

        assertThat(ReloadingRecoveries.withCommands(supervised, supervised.gaps(), awaitsSnapshot))
                .extracting(RecoveryStatus::canRetry, RecoveryStatus::canSkip)
                .containsExactly(canRetry, canSkip);
    }
}
