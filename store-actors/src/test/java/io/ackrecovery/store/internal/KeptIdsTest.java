package io.ackrecovery.store.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ackrecovery.log.LogPosition;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeptIdsTest {

    @Test
    void formatOneKeepsItsMeaning() {
        KeptIds kept = KeptIds.parse("1 12:0 0-5 100-199");

        assertThat(kept.gapsEnd()).isEqualTo(new LogPosition(12, 0));
        assertThat(kept.highest()).isEqualTo(199);
        assertThat(LongStream.of(-1, 0, 5, 6, 99, 100, 199, 200).filter(kept::contains))
                .containsExactly(0L, 5L, 100L, 199L);
    }

    @Test
    void theGapsOfADeletedPulsarClusterHideNoNewOne() {
        KeptIds stale = KeptIds.parse("1 900:0 0-5");

        assertThat(stale.upTo(900)).isEqualTo(stale);
        assertThat(stale.upTo(8)
                        .withGap(new LogPosition(7, 0), 20)
                        .withNumbersOf(stale)
                        .text())
                .isEqualTo("1 7:0 0-20");
    }

    @Test
    void whatIsWrittenIsRead() {
        SplittableRandom random = new SplittableRandom(1);
        for (int run = 0; run < 200; run++) {
            KeptIds kept = KeptIds.NONE;
            for (int step = random.nextInt(6); step > 0; step--) {
                long number = random.nextLong(-1, 1L << random.nextInt(1, 58));
                kept = random.nextBoolean()
                        ? kept.withGap(new LogPosition(random.nextLong(Long.MAX_VALUE), random.nextLong(-1, 9)), number)
                        : kept.withJump(
                                new TransactionCounter(number),
                                new TransactionCounter(number + random.nextLong(1L << 50)));
            }
            assertThat(KeptIds.parse(kept.text())).isEqualTo(kept);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "2 1:0 0-5", "1", "1 1:0 0-", "1 1:0 0-5 x", "1 1:0 0-5555555555555555555"})
    void anythingElseIsRefused(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> KeptIds.parse(text));
    }
}
