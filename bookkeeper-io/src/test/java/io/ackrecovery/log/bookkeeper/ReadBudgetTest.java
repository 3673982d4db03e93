package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReadBudgetTest {

    private static final long SHARED = 1_000;
    private static final long GUARANTEED = 10;

    private final ReadBudget budget = new ReadBudget(400, SHARED, GUARANTEED);

    @Test
    void logsThatNeverReleaseLeaveEachOtherLogItsPart() {
        long reserved = LongStream.range(0, 100)
                .map(sick -> budget.newAccount().reserve(Long.MAX_VALUE))
                .sum();

        assertThat(reserved).isBetween(SHARED, SHARED + 100 * GUARANTEED);
        assertThat(budget.newAccount().reserve(SHARED)).isEqualTo(GUARANTEED);
        assertThat(budget.tryTake(1, 0)).isFalse();
    }

    @Test
    void readsInAdvanceHaveTheirOwnLimitAndCountTowardsTheWhole() {
        assertThat(budget.tryTake(201, 0)).isFalse();
        assertThat(budget.tryTake(200, 0)).isTrue();
        assertThat(budget.newAccount().reserve(SHARED)).isEqualTo(400 + GUARANTEED);
    }

    @Test
    void askingForMoreLosesNothing() {
        ReadBudget.Account first = budget.newAccount();
        first.reserve(400);
        budget.newAccount().reserve(SHARED);

        assertThat(first.reserve(SHARED)).isEqualTo(400);
    }

    @Test
    void aClosedAccountHoldsNothing() {
        ReadBudget.Account account = budget.newAccount();
        account.reserve(100);
        assertThat(budget.used()).isPositive();

        account.close();
        assertThat(budget.used()).isZero();
        account.reserve(100);
        assertThat(budget.used()).isZero();
    }

    @Test
    void withoutALimitEverythingIsGranted() {
        assertThat(new ReadBudget(0, Long.MAX_VALUE, Long.MAX_VALUE)
                        .newAccount()
                        .reserve(1L << 40))
                .isEqualTo(1L << 40);
    }
}
