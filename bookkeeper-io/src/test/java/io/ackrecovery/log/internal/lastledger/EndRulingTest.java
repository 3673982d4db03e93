package io.ackrecovery.log.internal.lastledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.log.internal.lastledger.EndRuling.Verdict;
import io.ackrecovery.log.internal.loss.Copy;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.bookkeeper.client.LedgerMetadataBuilder;
import org.apache.bookkeeper.client.api.DigestType;
import org.apache.bookkeeper.net.BookieId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each word is a bookie with its answer. A star marks those that are younger than the ledger. */
class EndRulingTest {

    private static final Map<String, Copy> ANSWERS = Map.of(
            "full",
            new Copy(Reply.INTACT, 9, 8, 100),
            "first",
            new Copy(Reply.INTACT, 0, -1, 10),
            "empty",
            Copy.none(Reply.NO_LEDGER),
            "fenced",
            Copy.none(Reply.NO_ENTRY),
            "behind",
            new Copy(Reply.INTACT, 8, 8, 90),
            "corrupt",
            new Copy(Reply.WRONG_DIGEST, 9, 8, 100),
            "hanging",
            Copy.none(Reply.NONE),
            "unknown",
            Copy.none(Reply.UNKNOWN),
            "faulty",
            Copy.none(Reply.READ_ERROR),
            "away",
            Copy.none(Reply.DISCONNECTED));

    @ParameterizedTest
    @CsvSource({
        "2, 2, full empty, TRUSTED",
        "2, 2, full *full, TRUSTED",
        "2, 2, full *unknown, TRUSTED",
        "2, 2, *unknown *unknown, TRUSTED",
        "2, 2, full *empty, FROM_COPIES",
        "2, 2, empty *empty, FROM_COPIES",
        "2, 2, full *first, TRUSTED",
        "2, 2, full first, TRUSTED",
        "2, 2, full *away, TRUSTED",
        "2, 2, full *hanging, TRUSTED",
        "2, 2, full *faulty, TRUSTED",
        "2, 2, *hanging *away, TRUSTED",
        "2, 2, away *hanging, TRUSTED",
        "2, 2, *hanging *empty, WAIT",
        "2, 2, corrupt *fenced, FROM_COPIES",
        "3, 2, full *behind *behind, TRUSTED",
        "3, 2, full away *hanging, TRUSTED",
        "2, 2, away *empty, WAIT",
        "2, 2, faulty *empty, WAIT",
        "2, 2, *unknown *empty, WAIT",
        "2, 2, *empty *empty, DOUBTFUL",
        "2, 2, full full *empty, FROM_COPIES",
        "2, 2, full away *empty, WAIT",
        "2, 2, empty away *empty, TRUSTED",
        "2, 2, *empty away empty, WAIT",
        "2, 2, full *empty *empty, WAIT",
        "3, 2, full empty *empty, FROM_COPIES",
        "3, 2, full away *empty, DOUBTFUL",
        "3, 2, full *empty *empty, WAIT",
        "3, 3, full *empty *empty, FROM_COPIES",
        "2, 1, full *empty, DOUBTFUL",
        "1, 1, *empty, DOUBTFUL"
    })
    void anOpenLedger(int write, int ack, String bookies, Verdict expected) {
        assertThat(verdict(ledger(write, ack, ids(bookies)), bookies)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"9, full *empty", "8, full *empty", "-1, full *fenced", "-1, away *empty", "9, *empty *empty"})
    void aClosedLedgerIsLeftAlone(long last, String bookies) {
        assertThat(verdict(
                        ledger(2, 2, ids(bookies))
                                .withClosedState()
                                .withLastEntryId(last)
                                .withLength(0),
                        bookies))
                .isEqualTo(Verdict.TRUSTED);
    }

    @ParameterizedTest
    @CsvSource({"full *away, TRUSTED", "full *empty, FROM_COPIES", "away *empty, DOUBTFUL"})
    void aBookieThatJoinedLaterIsNeverWaitedFor(String bookies, Verdict expected) {
        List<BookieId> first = List.of(BookieId.parse("0"), BookieId.parse("replaced"));

        assertThat(verdict(ledger(2, 2, first).newEnsembleEntry(5, ids(bookies)), bookies))
                .isEqualTo(expected);
    }

    private static List<BookieId> ids(String bookies) {
        return IntStream.range(0, bookies.split(" ", -1).length)
                .mapToObj(index -> BookieId.parse(Integer.toString(index)))
                .toList();
    }

    private static LedgerMetadataBuilder ledger(int write, int ack, List<BookieId> ensemble) {
        return LedgerMetadataBuilder.create()
                .withId(1)
                .withEnsembleSize(ensemble.size())
                .withWriteQuorumSize(write)
                .withAckQuorumSize(ack)
                .withDigestType(DigestType.CRC32C)
                .withPassword(new byte[0])
                .newEnsembleEntry(0, ensemble);
    }

    @ParameterizedTest
    @CsvSource({
        "2, 2, *empty *empty, 0",
        "2, 1, full *empty, 10",
        "3, 2, full away *empty, 10",
        "2, 2, full full,",
        "2, 2, empty empty,",
        "2, 2, away away,",
        "2, 2, *full *full,",
        "2, 2, full *empty,",
        "2, 2, away *empty,"
    })
    void theLostEndOfAUsedLedger(int write, int ack, String bookies, Long firstLost) {
        assertThat(ruling(ledger(write, ack, ids(bookies)), bookies).firstLost())
                .isEqualTo(firstLost == null ? OptionalLong.empty() : OptionalLong.of(firstLost));
    }

    @Test
    void aUsedLedgerIsLostIfItWasClosedAsEmpty() {
        String bookies = "full full";
        LedgerMetadataBuilder closed =
                ledger(2, 2, ids(bookies)).withClosedState().withLength(0);

        assertThat(ruling(closed.withLastEntryId(-1), bookies).firstLost()).hasValue(0);
        assertThat(ruling(closed.withLastEntryId(0), bookies).firstLost()).isEmpty();
    }

    @Test
    void aBookieThatJoinedLaterShowsNoLoss() {
        String bookies = "away *empty";
        List<BookieId> first = List.of(BookieId.parse("0"), BookieId.parse("replaced"));

        assertThat(ruling(ledger(2, 2, first).newEnsembleEntry(5, ids(bookies)), bookies)
                        .firstLost())
                .isEmpty();
    }

    private static Verdict verdict(LedgerMetadataBuilder ledger, String bookies) {
        return ruling(ledger, bookies).verdict();
    }

    private static EndRuling ruling(LedgerMetadataBuilder ledger, String bookies) {
        String[] words = bookies.split(" ", -1);
        List<BookieId> ids = ids(bookies);
        return new EndRuling(
                ledger.build(),
                ids.stream()
                        .filter(id -> words[ids.indexOf(id)].startsWith("*"))
                        .toList(),
                ids.stream()
                        .collect(Collectors.toMap(
                                id -> id, id -> ANSWERS.get(words[ids.indexOf(id)].replace("*", "")))));
    }
}
