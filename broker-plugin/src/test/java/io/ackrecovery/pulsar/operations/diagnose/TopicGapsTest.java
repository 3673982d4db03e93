package io.ackrecovery.pulsar.operations.diagnose;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicGapsTest {

    /** Entries 3:2 and 3:3 are given up, 3:3 and 5:0 to 5:1 were skipped, and ledger 7 with two entries is deleted. */
    private static final TopicGaps GAPS = new TopicGaps(
            new Losses(Map.of(3L, bits(2, 4)), Map.of(), Map.of(3L, bits(3, 4), 5L, bits(0, 2)), false),
            List.of(new Ledger(7, 2, 0, 0, Optional.empty())));

    @ParameterizedTest
    @CsvSource({
        "1, 0, false, '',      3:2 5:0 7:0",
        "1, 0, true,  '',      5:0 7:0",
        "3, 3, false, '',      3:3 5:0 7:0",
        "5, 1, true,  '',      5:1 7:0",
        "1, 0, true,  5:0 7:0, 5:1 7:1",
        "1, 0, true,  5:0 5:1, 7:0",
        "7, 2, false, '',      ''"
    })
    void aCursorMeetsTheFirstEntryThatItNeedsInEachLedger(
            long ledger, long entry, boolean passesGone, String acknowledged, String expected) {
        assertThat(GAPS
                        .from(
                                PositionFactory.create(ledger, entry),
                                gone -> passesGone,
                                each -> !acknowledged.contains(each.toString()))
                        .stream()
                        .map(Position::toString)
                        .collect(Collectors.joining(" ")))
                .isEqualTo(expected);
    }

    private static BitSet bits(int from, int to) {
        BitSet bits = new BitSet();
        bits.set(from, to);
        return bits;
    }
}
