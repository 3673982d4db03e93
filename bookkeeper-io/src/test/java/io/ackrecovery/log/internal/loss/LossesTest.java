package io.ackrecovery.log.internal.loss;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LossesTest {

    private static BitSet entries(int... ids) {
        BitSet entries = new BitSet();
        IntStream.of(ids).forEach(entries::set);
        return entries;
    }

    private static LogGap gap(long ledger, long first, long count) {
        return new LogGap(new LogPosition(ledger, first), new LogPosition(ledger, first + count), count);
    }

    private static Losses read(String text) {
        return LossesFormat.read(text.getBytes(StandardCharsets.US_ASCII));
    }

    @Test
    void readsTheFirstFormat() {
        assertThat(read("1\ngone 7 eJxjBgAABAAE\nend 9 40\nunread 12 eJxjBgAABAAE\nsnapshot-discarded"))
                .isEqualTo(new Losses(Map.of(7L, entries(0, 1)), Map.of(9L, 40L), Map.of(12L, entries(0, 1)), true));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "2", "1\ngone", "1\ngone 7", "1\ngone 7 AAAA", "1\nend 9 x", "1\nother"})
    void refusesOtherText(String text) {
        assertThatThrownBy(() -> read(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void storesAThousandStripedLedgers() {
        BitSet everyThird =
                entries(IntStream.range(0, 50_000 / 3).map(entry -> entry * 3).toArray());
        Losses losses = new Losses(
                LongStream.range(0, 1_000).boxed().collect(Collectors.toMap(id -> id, id -> everyThird)),
                Map.of(),
                Map.of(),
                false);

        assertThat(LossesFormat.read(LossesFormat.write(losses))).isEqualTo(losses);
    }

    @Test
    void aGapCountsOnlyTheEntriesThatAreGoneAndNeeded() {
        Losses losses = Losses.NONE.withGone(7, entries(0, 3, 6)).withEnd(5, 0).withEnd(7, 8);

        assertThat(losses.gaps(7, entry -> entry.entryId() > 0))
                .containsExactly(
                        new LogGap(new LogPosition(7, 3), new LogPosition(7, 7), 2),
                        new LogGap(new LogPosition(7, 8), new LogPosition(8, 0), LogGap.UNKNOWN));
    }

    @Test
    void entriesStayUnreadUntilAReplayHasReadThem() {
        Losses skipped =
                Losses.NONE.afterReplay(LogPosition.EARLIEST, List.of(gap(5, 0, 1), gap(7, 2, 3), gap(9, 0, 1)));

        assertThat(skipped.afterReplay(new LogPosition(7, 3), List.of()).unread())
                .isEqualTo(Map.of(5L, entries(0), 7L, entries(2, 3)));
        assertThat(skipped.afterReplay(new LogPosition(5, -1), List.of())).isEqualTo(Losses.NONE);
        assertThat(skipped.afterReplay(LogPosition.EARLIEST, List.of())).isEqualTo(skipped);
        LogGap wholeLedger = new LogGap(new LogPosition(7, 3), new LogPosition(9, 0), LogGap.UNKNOWN);
        assertThat(skipped.afterReplay(new LogPosition(5, -1), List.of(wholeLedger))
                        .unread())
                .isEqualTo(Map.of(7L, entries(3, 4)));
    }
}
