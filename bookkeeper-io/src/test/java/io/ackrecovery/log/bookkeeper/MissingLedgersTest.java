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

    @ParameterizedTest
    @CsvSource(textBlock = """
            # case, entries of the snapshot, cursors, lost ledger
            unread entries,                  7:9,      7:4,       7
            one of two cursors is behind,    7:9,      10:-1 7:4, 7
            cursor in an earlier ledger,     7:9,      5:9,       7
            only the marker is ahead,        7:3 7:9,  7:4,       7
            the marker is in a later ledger, 5:9 7:0,  5:9,       7
            all acknowledged,                7:9,      7:9,
            the snapshot is older,           7:3,      7:4,
            cursor moved to the next ledger, 7:9,      10:-1,
            seek to the earliest message,    7:9,      7:-1,
            no cursor,                       7:9,      '',
            a ledger that was empty,         7:-1,     5:9,
            listed,                          10:9,     10:4,
            newer than the list,             31:9,     10:4,
            """)
    void aCursorShowsThatALedgerWasNotTrimmed(String name, String entries, String cursors, Long lost) {
        assertThat(MissingLedgers.aheadOfCursors(
                        positions(entries), positions(cursors).toList(), new TreeSet<>(Set.of(10L, 20L))))
                .as(name)
                .isEqualTo(Stream.ofNullable(lost).toList());
    }

    private static Stream<LogPosition> positions(String text) {
        return Stream.of(text.split(" ", -1))
                .filter(word -> !word.isEmpty())
                .map(word -> word.split(":", -1))
                .map(ids -> new LogPosition(Long.parseLong(ids[0]), Long.parseLong(ids[1])));
    }

    @Test
    void aReplayLeavesOutThoseThatItHasPassedOrReportsOtherwise() {
        assertThat(MissingLedgers.inReplay(
                        List.of(5L, 4L, 3L, 2L, 1L), new LogPosition(2, 7), Set.of(3L), Losses.NONE.withEnd(4, 0)))
                .containsExactly(2L, 5L);
    }
}
