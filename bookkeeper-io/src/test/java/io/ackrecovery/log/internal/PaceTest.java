package io.ackrecovery.log.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.internal.Pace.Speed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PaceTest {
    private static final long MILLI = 1_000_000;

    private final Pace pace = new Pace(0);

    @ParameterizedTest(name = "{0} ms")
    @CsvSource({
        "39, PROMPT",
        "40, LATE",
        "160, SLOW",
        "640, VERY_SLOW",
        "5 900, PROMPT",
        "5 900 200, SLOW",
        "900 5, PROMPT"
    })
    void theFasterOfTheLastTwoAnswersCounts(String answers, Speed expected) {
        for (String millis : answers.split(" ", -1)) {
            pace.onAnswered(Long.parseLong(millis) * MILLI, 0);
        }

        assertThat(pace.speed()).isEqualTo(expected);
    }

    @Test
    void probesComeAtIntervalsThatDoubleUpToEightSeconds() {
        long now = 0;
        for (int millis : new int[] {500, 1_000, 2_000, 4_000, 8_000, 8_000}) {
            now += millis * MILLI;
            assertThat(pace.isProbeDue(0, now - 1)).isFalse();
            assertThat(pace.isProbeDue(0, now)).isTrue();
            pace.onProbed(300 * MILLI, now);
        }
    }

    @Test
    void aProbeThatWasFasterThanTheNextReadIsNotRepeatedSoon() {
        pace.onProbed(MILLI, 0);
        assertThat(pace.speed()).isEqualTo(Speed.PROMPT);

        pace.onAnswered(100 * MILLI, 0);

        assertThat(pace.speed()).isEqualTo(Speed.LATE);
        assertThat(pace.isProbeDue(0, 7_999 * MILLI)).isFalse();
    }
}
