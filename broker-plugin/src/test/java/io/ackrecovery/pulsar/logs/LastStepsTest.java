package io.ackrecovery.pulsar.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LastStepsTest {

    @Test
    void aLogCountsFromItsSecondCheckUntilItsOwnerIsReady() {
        LastSteps steps = new LastSteps();
        List<String> changed = new ArrayList<>();

        steps.check(Set.of("quick", "stuck"), 1, changed::add);
        assertThat(steps.stuck()).isEmpty();
        steps.check(Set.of("stuck"), 2, changed::add);
        steps.check(Set.of("quick", "stuck"), 3, changed::add);
        assertThat(steps.stuck()).isEqualTo(Map.of("stuck", 1L));
        assertThat(steps.correct(Map.of(RecoveryPhase.RECOVERED, 3)))
                .isEqualTo(Map.of(RecoveryPhase.RECOVERED, 2, RecoveryPhase.RECOVERING, 1));
        steps.check(Set.of(), 4, changed::add);

        assertThat(steps.stuck()).isEmpty();
        assertThat(changed).containsExactly("stuck", "stuck");
    }
}
