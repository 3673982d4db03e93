package io.ackrecovery.log.internal.bookie;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.LedgerMetadataBuilder;
import org.apache.bookkeeper.net.BookieId;
import org.junit.jupiter.api.Test;

class FailedRangeTest {

    private static final LogGap REST = new LogGap(new LogPosition(7, 2), new LogPosition(9, 0), 23);
    private static final List<BookieId> BOOKIES =
            Stream.of("a", "b", "c").map(BookieId::parse).toList();

    private static FailedRange failed(int copies, long lastHole, long... fragments) {
        LedgerMetadataBuilder ledger = LedgerMetadataBuilder.create()
                .withId(7)
                .withEnsembleSize(3)
                .withWriteQuorumSize(copies)
                .withAckQuorumSize(2);
        LongStream.of(fragments).forEach(first -> ledger.newEnsembleEntry(first, BOOKIES));
        return new FailedRange(REST, ledger.build(), () -> lastHole);
    }

    @Test
    void aGapEndsWithItsFragment() {
        assertThat(failed(3, -1, 0).unavailable()).isEqualTo(REST);
        assertThat(failed(3, -1, 0, 10).unavailable()).isEqualTo(new LogGap(REST.first(), new LogPosition(7, 10), 8));
    }

    @Test
    void aGapIsOneEntryIfTheNextCanHaveACopy() {
        assertThat(failed(2, -1, 0).unavailable().entries()).as("striped").isOne();
        assertThat(failed(3, 2, 0).unavailable().entries())
                .as("a bookie with the ledger has answered")
                .isOne();
        assertThat(failed(2, -1, 0).narrow(new LedgerLost("lost", REST, null), 5))
                .isInstanceOf(EntryLost.class);
    }

    @Test
    void theSkipOfAFragmentCoversNoOtherButThatOfALedgerCoversAll() {
        ApprovedGaps lastFragment = ApprovedGaps.ofRange(failed(3, -1, 0, 2).unavailable());
        ApprovedGaps firstFragment = ApprovedGaps.ofRange(new LogGap(new LogPosition(7, 0), REST.first(), 2));

        assertThat(lastFragment.covers(firstFragment)).isFalse();
        assertThat(ApprovedGaps.parse("1 7").covers(firstFragment.and(lastFragment)))
                .isTrue();
    }
}
