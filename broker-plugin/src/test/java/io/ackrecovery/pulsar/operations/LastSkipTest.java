package io.ackrecovery.pulsar.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LastSkipTest {

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private final LastSkip last = new LastSkip(() -> now);

    /** Otherwise a diagnosis would rely on a periodic check that has not seen the skip. */
    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    void aSkipIsAsRecentAfterAStepOfTheWallClock(int hours) {
        assertThat(last.at()).isEqualTo(Long.MIN_VALUE);
        last.skipped("log", null);

        now = now.plus(Duration.ofHours(hours));

        assertThat(Instant.ofEpochMilli(last.at())).isBetween(now.minus(Duration.ofMinutes(5)), now);
    }
}
