package io.ackrecovery.pulsar.topics;

import static io.ackrecovery.pulsar.topics.SkipEffect.CORRUPT;
import static io.ackrecovery.pulsar.topics.SkipEffect.LEDGER_DELETED;
import static io.ackrecovery.pulsar.topics.SkipEffect.NOT_PROVEN;
import static io.ackrecovery.pulsar.topics.SkipEffect.NO_COPY;
import static io.ackrecovery.pulsar.topics.SkipEffect.OFFLOADED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.DigestMismatch;
import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.MalformedEntry;
import io.ackrecovery.log.ObjectMissing;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.BKException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class SkipEffectTest {

    private static final LogGap REST = new LogGap(entry(2), new LogPosition(8, 0), 3);
    private static final LogGap FRAGMENT = new LogGap(entry(2), entry(4), 2);
    private static final LogGap ONE = new LogGap(entry(2), entry(3), 1);
    private static final LogGap UNCOUNTED = new LogGap(entry(2), new LogPosition(8, 0), LogGap.UNKNOWN);

    static Stream<Arguments> failures() {
        Exception noMetadata = new BKException.BKNoSuchLedgerExistsOnMetadataServerException();
        Exception noLedger = new BKException.BKNoSuchLedgerExistsException();
        Exception noEntry = new BKException.BKNoSuchEntryException();
        Exception readError = new BKException.BKReadException();
        return Stream.of(
                arguments(new LedgerLost("deleted", REST, noMetadata), LEDGER_DELETED, "{0, 1, 2, 3, 4}"),
                arguments(new LedgerLost("deleted, never closed", UNCOUNTED, noMetadata), LEDGER_DELETED, "{}"),
                arguments(new LedgerLost("empty bookies", REST, noLedger), NO_COPY, "{2, 3, 4}"),
                arguments(new LedgerLost("one fragment", FRAGMENT, noLedger), NO_COPY, "{2, 3}"),
                arguments(new EntryLost("one entry", ONE, noEntry), NO_COPY, "{2}"),
                arguments(
                        new EntryLost("striped", ONE, noLedger).extendedTo(Set.of(entry(2), entry(5))),
                        NO_COPY,
                        "{2, 5}"),
                arguments(new EntryLost("keeps failing", ONE, new LogUnavailable("", readError)), NOT_PROVEN, "{}"),
                arguments(new EntryLost("another answer", ONE, readError), NOT_PROVEN, "{}"),
                arguments(LedgerLost.trimmed("trimmed", REST), NOT_PROVEN, "{}"),
                arguments(new LogUnavailable("one copy is away", REST, Set.of(), noEntry), NOT_PROVEN, "{}"),
                arguments(new DigestMismatch("digest", ONE, new BKException.BKDigestMatchException()), CORRUPT, "{}"),
                arguments(new MalformedEntry("malformed", ONE, null, null), CORRUPT, "{}"),
                arguments(new ObjectMissing("no object", REST, noLedger), OFFLOADED, "{}"));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void onlyEntriesWithoutACopyAreGone(LogException failure, SkipEffect expected, String gone) {
        assertThat(SkipEffect.of(failure, false)).isEqualTo(expected);
        assertThat(expected.gone(failure)).hasToString(gone);
    }

    @ParameterizedTest
    @MethodSource("failures")
    void nothingOfAnOffloadedLedgerIsGone(LogException failure) {
        assertThat(SkipEffect.of(failure, true)).isEqualTo(OFFLOADED);
        assertThat(OFFLOADED.gone(failure)).hasToString("{}");
    }

    @ParameterizedTest
    @CsvSource({
        "LEDGER_DELETED, false, true,  consumers go on",
        "NO_COPY,        false, true,  consumers go on",
        "LEDGER_DELETED, true,  false, replicated topic",
        "NO_COPY,        true,  false, replicated topic",
        "NOT_PROVEN,     false, false, not proven lost",
        "NOT_PROVEN,     true,  false, not proven lost",
        "CORRUPT,        false, false, damaged",
        "OFFLOADED,      false, false, tiered storage"
    })
    void theNoteSaysWhichCaseApplies(SkipEffect effect, boolean isReplicated, boolean goOn, String text) {
        SkipEffect.Note note = effect.note(isReplicated, false);

        assertThat(note.consumersGoOn()).isEqualTo(goOn);
        assertThat(note.text()).contains(text);
        assertThat(note.text().contains("does not move")).isEqualTo(!goOn);
    }

    /** The replay has found that the entries 2, 5 and 8 are lost. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 7:2,5,8 | 1         | {2, 5, 8}
            1 7       | 1         | {2, 5, 8}
            1 7:2,5   | 1         | {2, 5}
            1 7:2     | 1         | {2}
            1 7:2,3,5 | 1         | {2, 5}
            1 7:2,5,8 | 1 7:2     | {5, 8}
            1 7:2,5,8 | 1 7:2,5,8 | {}
            1 7:2,5,8 | 1 7       | {}
            1 6:2,5,8 | 1         | {}
            """)
    void aSkipGivesUpTheLostEntriesThatItAdds(String skips, String stored, String expected) {
        LogException lost = new EntryLost("striped", ONE, new BKException.BKNoSuchLedgerExistsException())
                .extendedTo(Set.of(entry(2), entry(5), entry(8)));

        assertThat(NO_COPY.givenUp(lost, ApprovedGaps.parse(skips), ApprovedGaps.parse(stored)))
                .hasToString(expected);
    }

    @ParameterizedTest
    @MethodSource("failures")
    void onlyANewSkipGivesUpAnything(LogException failure, SkipEffect effect, String gone) {
        ApprovedGaps skip = ApprovedGaps.of(failure);

        assertThat(effect.givenUp(failure, skip, ApprovedGaps.NONE)).hasToString(gone);
        assertThat(effect.givenUp(failure, skip, skip)).hasToString("{}");
        assertThat(effect.givenUp(failure, ApprovedGaps.NONE, ApprovedGaps.NONE))
                .hasToString("{}");
    }

    private static LogPosition entry(long id) {
        return new LogPosition(7, id);
    }
}
