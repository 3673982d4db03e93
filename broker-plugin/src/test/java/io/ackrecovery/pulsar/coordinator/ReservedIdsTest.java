package io.ackrecovery.pulsar.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.CoordinatorTransactions.LastGap;
import io.ackrecovery.store.internal.KeptIds;
import io.ackrecovery.store.internal.TransactionCounter;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReservedIdsTest {

    @ParameterizedTest
    @CsvSource({
        // The counter, what is stored, the ledger after the last gap, the number in its first record, the highest
        // decision.
        "40, 1 0:0, , , 17, 40, 1 0:0",
        "40, 1 0:0, 7, 12, -1, 40, 1 7:0 0-12",
        "40, 1 0:0, 7, , -1, 40, 1 7:0 0-40",
        // The same gap at a later load, an earlier one, and a later one.
        "90, 1 7:0 0-12, 7, 80, -1, 90, 1 7:0 0-12",
        "90, 1 7:0 0-12, 5, , -1, 90, 1 7:0 0-12",
        "90, 1 7:0 0-12, 9, 80, -1, 90, 1 9:0 0-80",
        // A new coordinator with a decision, and a jump that was stored but not made.
        "-1, 1 0:0, , , 2, 199999999999999, 1 0:0 0-199999999999999",
        "5, 1 0:0 6-9, , , -1, 200000000000005, 1 0:0 6-200000000000005"
    })
    void afterAReplay(
            long counter, String stored, Long gapEnd, Long afterGap, long decided, long newCounter, String kept) {
        Optional<LastGap> gap = Optional.ofNullable(gapEnd)
                .map(ledger -> new LastGap(
                        new LogPosition(ledger, 0),
                        afterGap == null ? OptionalLong.empty() : OptionalLong.of(afterGap)));

        ReservedIds reserved = new ReservedIds(new TransactionCounter(counter), KeptIds.parse(stored))
                .keeping(gap)
                .beyond(decided, 0);

        assertThat(reserved).isEqualTo(new ReservedIds(new TransactionCounter(newCounter), KeptIds.parse(kept)));
    }
}
