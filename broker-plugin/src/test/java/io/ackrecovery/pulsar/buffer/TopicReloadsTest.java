package io.ackrecovery.pulsar.buffer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ticker;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TopicReloadsTest {

    private long nanos;
    private final TopicReloads reloads = new TopicReloads(
            new Ticker() {
                @Override
                public long read() {
                    return nanos;
                }
            },
            () -> 0);

    @Test
    void theDelayOfEachTopicDoublesUpToItsLimit() {
        assertThat(Stream.generate(() -> reloads.onFailed("orders").toMillis()).limit(9))
                .containsExactly(0L, 250L, 500L, 1_000L, 2_000L, 4_000L, 8_000L, 15_000L, 15_000L);
        assertThat(reloads.onFailed("payments")).isZero();
    }

    @Test
    void aRecoveryOrAQuietMinuteEndsTheBackoff() {
        reloads.onFailed("orders");
        reloads.onRecovered("orders");
        assertThat(reloads.onFailed("orders")).isZero();

        nanos += TimeUnit.MINUTES.toNanos(1);
        assertThat(reloads.onFailed("orders")).isZero();
    }
}
