package io.ackrecovery.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.differential.DifferentialRun.Summary;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Fixed seeds of the differential test for topics and coordinators. */
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("I12")
class TopicDifferentialIT {

    @Test
    void thePluginPassesAndTheAnswersOfStockWouldFail() {
        // Parts of two rounds: all providers with batched writes, and only buffers with segmented snapshots.
        Options options = Options.parse("--subject", "topics", "--seed", "30", "--sequences", "40", "--shrink", "0");

        Summary summary = new DifferentialRun(options, System.out).run();

        assertThat(summary.failures()).isEmpty();
        assertThat(summary.provoked()).isPositive();
        assertThat(summary.demanded()).contains(TopicDefect.LATE_MESSAGE_BLOCKS_TOPIC);
    }
}
