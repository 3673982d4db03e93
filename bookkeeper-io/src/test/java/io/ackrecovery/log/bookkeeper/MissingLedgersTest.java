package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.internal.loss.Losses;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MissingLedgersTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            # case, ledger and entry of the snapshot, ledger of the marker, lost ledger
            all listed,               20,  3, 10,
            trimmed,                   7,  3,  5,
            a ledger that was empty,  15, -1, 10,
            newer than the list,      31,  0, 31,
            position lost,            15,  0, 10, 15
            marker lost,              10,  3, 25, 25
            both lost,                15,  4, 15, 15
            """)
    void aSnapshotShowsOnlyLedgersThatHadEntriesAndWereNotTrimmed(
            String name, long ledger, long entry, long marker, Long lost) {
        assertThat(MissingLedgers.ofSnapshot(
                        new LogPosition(ledger, entry), Stream.of(marker), new TreeSet<>(Set.of(10L, 20L, 30L))))
                .as(name)
                .isEqualTo(Stream.ofNullable(lost).toList());
    }

    @Test
    void aReplayLeavesOutThoseThatItHasPassedOrReportsOtherwise() {
        assertThat(MissingLedgers.inReplay(
                        List.of(5L, 4L, 3L, 2L, 1L), new LogPosition(2, 7), Set.of(3L), Losses.NONE.withEnd(4, 0)))
                .containsExactly(2L, 5L);
    }
}
