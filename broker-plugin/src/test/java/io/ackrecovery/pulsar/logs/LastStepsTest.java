package io.ackrecovery.pulsar.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LastStepsTest {

    private final List<String> changed = new ArrayList<>();
    private long nanos;
    private final LastSteps steps = new LastSteps(() -> nanos);

    @Test
    void aLogCountsFromItsSecondCheckUntilItsOwnerIsReady() {
        check(Set.of("quick", "stuck"), 1);
        assertThat(steps.stuck()).isEmpty();
        check(Set.of("stuck"), 2);
        check(Set.of("quick", "stuck"), 3);
        assertThat(steps.stuck()).isEqualTo(Map.of("stuck", 1L));
        assertThat(steps.correct(Map.of(RecoveryPhase.RECOVERED, 3)))
                .isEqualTo(Map.of(RecoveryPhase.RECOVERED, 2, RecoveryPhase.RECOVERING, 1));
        check(Set.of(), 4);

        assertThat(steps.stuck()).isEmpty();
        assertThat(changed).containsExactly("stuck", "stuck");
    }

    @ParameterizedTest
    @ValueSource(longs = {-3_600_000, 3_600_000})
    void aStepOfTheWallClockDoesNotChangeForHowLongALogIsStuck(long step) {
        check(Set.of("stuck"), 0);
        nanos += TimeUnit.SECONDS.toNanos(40);

        steps.check(Set.of("stuck"), step + 40_000, changed::add);

        assertThat(steps.stuck()).isEqualTo(Map.of("stuck", step));
    }

    private void check(Set<String> unready, long now) {
        nanos = TimeUnit.MILLISECONDS.toNanos(now);
        steps.check(unready, now, changed::add);
    }
}
