package io.ackrecovery.log.internal.bookie;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.bookkeeper.LedgerDamage;
import io.ackrecovery.log.internal.Reply;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.apache.bookkeeper.client.LedgerMetadataBuilder;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GapScanTest {

    private static final int ENTRIES = 600;

    private int asked;

    /**
     * One letter for each bookie: it serves all, is wiped, is gone, denies each entry, has a hole at every fifth entry, or
     * fails to read.
     */
    @ParameterizedTest
    @CsvSource({
        // bookies, copies, also unavailable, unreadable, entries asked for
        "wws,  2, false, 200, 3",
        "www,  2, false, 600, 3",
        "wss,  2, false, 0,   3",
        "ggs,  2, true,  200, 3",
        "ggs,  2, false, 0,   3",
        "wwg,  2, false, 200, 3",
        "wwg,  2, true,  600, 3",
        "dds,  2, false, 200, 403",
        "dd,   2, false, 600, 1202",
        "wfs,  2, true,  0,   203",
        "wwh,  3, false, 120, 603",
        "ggh,  3, true,  120, 603",
        "wgh,  3, false, 0,   3",
        "wwhs, 3, false, 30,  304"
    })
    void findsExactlyTheEntriesWithoutACopy(
            String bookies, int copies, boolean orUnavailable, int unreadable, int requests) {
        LedgerMetadata ledger = ledger(copies, bookies);

        BitSet found = new GapScan(ledger, entry -> true, orUnavailable, this::ask)
                .run(0, ENTRIES)
                .join();

        assertThat(found.stream())
                .hasSize(unreadable)
                .allMatch(entry ->
                        LedgerDamage.copiesOf(ledger, entry).noneMatch(bookie -> reply(bookie, entry) == Reply.INTACT));
        assertThat(asked).isEqualTo(requests);
    }

    @Test
    void crossesFragmentsOnlyInAStripedLedgerAndLeavesOutUnneededEntries() {
        assertThat(new GapScan(ledger(2, "wws", "sss", "sww"), entry -> entry != 3, false, this::ask)
                        .run(1, 30).join().stream())
                .containsExactly(6, 9, 22, 25, 28);
        assertThat(new GapScan(ledger(2, "dd", "ww"), entry -> true, false, this::ask).run(8, 20).join().stream())
                .containsExactly(8, 9);
    }

    @Test
    void endsEarlyIfABookieWithCopiesFallsSilent() {
        GapScan.Questions questions = (bookie, entries) ->
                entries.get(0) > 0 ? CompletableFuture.completedFuture(entry -> Reply.NONE) : ask(bookie, entries);

        assertThat(new GapScan(ledger(3, "ggh"), entry -> true, true, questions).run(0, ENTRIES).join().stream())
                .hasSize(20)
                .endsWith(99);
    }

    /** Each fragment but the last has ten entries. */
    private static LedgerMetadata ledger(int copies, String... fragments) {
        LedgerMetadataBuilder ledger = LedgerMetadataBuilder.create()
                .withId(7)
                .withEnsembleSize(fragments[0].length())
                .withWriteQuorumSize(copies)
                .withAckQuorumSize(2);
        for (int fragment = 0; fragment < fragments.length; fragment++) {
            String bookies = fragments[fragment];
            ledger.newEnsembleEntry(
                    10L * fragment,
                    IntStream.range(0, bookies.length())
                            .mapToObj(index -> BookieId.parse(bookies.charAt(index) + "-" + index))
                            .toList());
        }
        return ledger.build();
    }

    private CompletableFuture<LongFunction<Reply>> ask(BookieId bookie, List<Long> entries) {
        asked += entries.size();
        return CompletableFuture.completedFuture(entry -> reply(bookie.getId(), entry));
    }

    private static Reply reply(String bookie, long entry) {
        return switch (bookie.charAt(0)) {
            case 'w' -> Reply.NO_LEDGER;
            case 'g' -> Reply.DISCONNECTED;
            case 'd' -> Reply.NO_ENTRY;
            case 'h' -> entry % 5 == 4 ? Reply.NO_ENTRY : Reply.INTACT;
            case 'f' -> Reply.READ_ERROR;
            default -> Reply.INTACT;
        };
    }
}
