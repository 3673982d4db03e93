package io.ackrecovery.store.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransactionCounterTest {

    private static final long SKIP = 1L << 32;
    private static final long FAR = 100_000_000_000_000L;

    @ParameterizedTest
    @CsvSource({"-1, 0", "500, 501", "500, 1000000", "500, 100000000000499", "3700000000000017, 5200000000000003"})
    void aJumpEndsFarBeyondTheNumber(long last, long number) {
        for (long arbitrary = -70; arbitrary < 70; arbitrary++) {
            assertThat(jump(last, number, arbitrary).last() - number).isGreaterThanOrEqualTo(FAR);
        }
    }

    @Test
    void aJumpIsNotTakenForASkip() {
        TransactionCounter counter = jump(500, 1_000_000, 7);

        assertAssignedWithoutASkip(counter, 0);
        assertAssignedWithoutASkip(counter, 500);
        assertAssignedWithoutASkip(counter, counter.last());
        assertThat(counter.hasAssigned(501)).isFalse();
        assertThat(counter.hasAssigned(1_000_003)).isFalse();
        assertThat(counter.hasAssigned(counter.last() + 1)).isFalse();
    }

    @Test
    void aSkipStillShowsBeforeAndAfterAJump() {
        TransactionCounter skippedFirst = jump(500 + SKIP, 2 * SKIP, 0);
        TransactionCounter jumpedFirst =
                new TransactionCounter(jump(500, 900, 0).last() + SKIP);

        assertThat(skippedFirst.hasSkippedSince(400)).isTrue();
        assertAssignedWithoutASkip(skippedFirst, 400 + SKIP);
        assertThat(jumpedFirst.hasSkippedSince(400)).isTrue();
    }

    @Test
    void anAssignedNumberStaysAssignedWhenTheLowerDigitsOverflow() {
        assertAssignedWithoutASkip(new TransactionCounter(FAR + 3), FAR - 3);
    }

    @Test
    void twoPulsarClustersRarelyJumpToTheSameNumbers() {
        assertThat(LongStream.range(0, 64).map(now -> jump(500, 900, now).last()))
                .doesNotHaveDuplicates()
                .allMatch(last -> last < 1L << 53);
    }

    @Test
    void noJumpLeavesTheNumbersThatCanBeStored() {
        assertThat(new TransactionCounter(5).beyond(999_999_999_999_999_999L, 0))
                .isEmpty();
        assertThat(new TransactionCounter(-1).beyond(Long.MAX_VALUE, 0)).isEmpty();
    }

    @Test
    void onlyNumbersFarBeyondTheLastJumpAreOutOfReach() {
        long highest = jump(FAR - 1, 9_997 * FAR - 1, 0).last();

        assertThat(new TransactionCounter(FAR - 1).beyond(9_997 * FAR - 1, 1)).isEmpty();
        assertThat(TransactionCounter.isOutOfReach(highest + FAR)).isFalse();
        assertThat(TransactionCounter.isOutOfReach(highest + FAR + 1)).isTrue();
    }

    private static void assertAssignedWithoutASkip(TransactionCounter counter, long number) {
        assertThat(counter.hasAssigned(number)).isTrue();
        assertThat(counter.hasSkippedSince(number)).isFalse();
    }

    private static TransactionCounter jump(long last, long number, long arbitrary) {
        return new TransactionCounter(last).beyond(number, arbitrary).orElseThrow();
    }
}
