package io.ackrecovery.pulsar.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.pulsar.common.policies.data.TransactionCoordinatorStats;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CoordinatorStatsTest {

    private static final long COUNTER = 20;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            no transactions                     | Ready   |  0 | 0 |  7 | true
            the last one assigned               | Ready   |  0 | 0 | 20 | true
            not assigned, or by the next owner  | Ready   |  0 | 0 | 21 | false
            at the mark                         | Ready   |  7 | 1 |  7 | true
            the oldest                          | Ready   |  6 | 1 |  7 | false
            behind an older one                 | Ready   |  3 | 1 |  7 | false
            the very first is open              | Ready   | -1 | 1 |  0 | false
            only the second is open             | Ready   |  0 | 1 |  0 | true
            the second is open                  | Ready   |  0 | 1 |  1 | false
            a count that contradicts the mark   | Ready   |  6 | 0 |  7 | false
            closing                             | Closing |  0 | 0 |  7 | false
            replaying                           | Initializing | 9 | 1 | 7 | false
            """)
    void provesAnEnd(String name, String state, long lowWaterMark, long size, long number, boolean hasEnded) {
        TransactionCoordinatorStats stats = stats(state, lowWaterMark, size);

        assertThat(CoordinatorStats.provesEnd(stats, stats, number)).as(name).isEqualTo(hasEnded);
    }

    @Test
    void oneReadingProvesNothing() {
        TransactionCoordinatorStats empty = stats("Ready", 0, 0);
        TransactionCoordinatorStats reloaded = stats("Ready", 0, 0);
        reloaded.recoverStartTime++;

        assertThat(CoordinatorStats.provesEnd(empty, stats("Closing", 0, 0), 7)).isFalse();
        assertThat(CoordinatorStats.provesEnd(empty, stats("Ready", 0, 2), 7)).isFalse();
        assertThat(CoordinatorStats.provesEnd(empty, reloaded, 7)).isFalse();
    }

    private static TransactionCoordinatorStats stats(String state, long lowWaterMark, long size) {
        TransactionCoordinatorStats stats = new TransactionCoordinatorStats();
        stats.state = state;
        stats.lowWaterMark = lowWaterMark;
        stats.ongoingTxnSize = size;
        stats.leastSigBits = COUNTER;
        return stats;
    }
}
