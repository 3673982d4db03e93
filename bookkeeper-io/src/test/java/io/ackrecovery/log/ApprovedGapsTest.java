package io.ackrecovery.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ackrecovery.log.internal.BitSetText;
import java.util.BitSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ApprovedGapsTest {

    private static final ApprovedGaps GAPS = new ApprovedGaps(Set.of(7L), Set.of(at(9, 3), at(9, 0), at(12, 5)));

    @Test
    void aLedgerIsCoveredWhereverItsGapStarts() {
        ApprovedGaps approved = ApprovedGaps.of(new LedgerLost("", new LogGap(at(7, 3), at(8, 0), 1), null));

        assertThat(approved.covers(ApprovedGaps.of(new LedgerLost("", new LogGap(at(7, 0), at(8, 0), 4), null))))
                .isTrue();
        assertThat(approved.covers(ApprovedGaps.of(new LogUnavailable("", new LogGap(at(7, 0), at(8, 0), 4), null))))
                .isTrue();
        assertThat(approved.covers(ApprovedGaps.of(new EntryLost("", new LogGap(at(7, 0), at(7, 1), 1), null))))
                .isTrue();
        assertThat(approved.covers(ApprovedGaps.of(new LedgerLost("", new LogGap(at(8, 0), at(9, 0), 4), null))))
                .isFalse();
    }

    @Test
    void anEntryCoversNeitherAnotherEntryNorItsLedger() {
        ApprovedGaps approved = ApprovedGaps.of(new EntryLost("", new LogGap(at(7, 3), at(7, 4), 1), null));

        assertThat(approved.covers(approved)).isTrue();
        assertThat(approved.covers(ApprovedGaps.of(new EntryLost("", new LogGap(at(7, 4), at(7, 5), 1), null))))
                .isFalse();
        assertThat(approved.covers(ApprovedGaps.of(new LedgerLost("", new LogGap(at(7, 3), at(8, 0), 1), null))))
                .isFalse();
    }

    @Test
    void ignoresARangeThatContainsTheBadEntry() {
        assertThat(ApprovedGaps.of(new EntryLost("", new LogGap(at(7, 3), at(7, 9), 6), null)))
                .isEqualTo(ApprovedGaps.NONE);
    }

    @Test
    void parsesItsOwnText() {
        assertThat(GAPS.toText()).isEqualTo("1 7 9:0,3 12:5");
        assertThat(ApprovedGaps.parse(GAPS.toText())).isEqualTo(GAPS);
        assertThat(ApprovedGaps.parse(ApprovedGaps.NONE.toText())).isEqualTo(ApprovedGaps.NONE);
    }

    @Test
    void limitsTheStoredText() {
        Set<LogPosition> many = LongStream.rangeClosed(0, ApprovedGaps.MAX_STORED)
                .mapToObj(ledger -> at(ledger, 1))
                .collect(Collectors.toSet());

        assertThat(ApprovedGaps.parse(new ApprovedGaps(Set.of(), many).toText()).entries())
                .hasSize(ApprovedGaps.MAX_STORED)
                .doesNotContain(at(ApprovedGaps.MAX_STORED, 1));
    }

    @Test
    void packsTheEntriesOfAStripedLedgerAndCoversNoOthers() {
        ApprovedGaps approved = GAPS.and(everyThird(50_000));
        ApprovedGaps stored = ApprovedGaps.parse(approved.toText());

        assertThat(approved.toText()).startsWith("2 7 9:0,3 12:5 20=").hasSizeLessThan(100);
        assertThat(stored).isEqualTo(approved);
        assertThat(stored.covers(everyThird(50_000).after(at(20, 100)))).isTrue();
        assertThat(stored.covers(new ApprovedGaps(Set.of(), Set.of(at(20, 0), at(20, 1)))))
                .isFalse();
        assertThat(ApprovedGaps.parse("2 7 9=eJzjBAAACgAK 12:5")).isEqualTo(GAPS);
    }

    @Test
    void keepsVersionOneWhileEarlierReleasesCanPassTheEntries() {
        assertThat(everyThird(3_000).toText()).startsWith("1 20:0,3,6,");
    }

    @Test
    void refusesAShortTextThatUnpacksToTooManyEntries() {
        BitSet ids = new BitSet();
        ids.set(0, 5_000_000);
        String packed = BitSetText.encode(ids, 1 << 20);

        assertThatIllegalArgumentException().isThrownBy(() -> ApprovedGaps.parse("2 1=" + packed + " 2=" + packed));
    }

    private static ApprovedGaps everyThird(int entries) {
        return ApprovedGaps.of(new EntryLost("", new LogGap(at(20, 0), at(20, 1), 1), null)
                .extendedTo(LongStream.iterate(0, id -> id < entries, id -> id + 3)
                        .mapToObj(id -> at(20, id))
                        .collect(Collectors.toSet())));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "2 7", "1 x", "1 7:", "1 7:1,,2", "1  7", "2 7=", "2 7=!", "1 9=eJzjBAAACgAK"})
    void rejectsMalformedText(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> ApprovedGaps.parse(text));
    }

    private static LogPosition at(long ledger, long entry) {
        return new LogPosition(ledger, entry);
    }
}
