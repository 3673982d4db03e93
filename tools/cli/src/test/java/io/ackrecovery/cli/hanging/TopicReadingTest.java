package io.ackrecovery.cli.hanging;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.operations.survey.LedgerFacts;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicReadingTest {

    @ParameterizedTest
    @CsvSource({"3, 7:1", "4, 7:0", "5, 5:9", "20, 3:4", "1000, 3:0"})
    void looksBackOverLedgersButNotIntoTieredStorage(int entries, String start) {
        List<LedgerFacts> ledgers = List.of(
                ledger(1, 10, true),
                ledger(3, 10, false),
                ledger(4, -1, false),
                ledger(5, 10, false),
                ledger(7, 10, false),
                ledger(9, -1, false));

        assertThat(TopicReading.back(new LogPosition(7, 4), entries, ledgers)).hasToString(start);
    }

    private static LedgerFacts ledger(long id, long entries, boolean offloaded) {
        return new LedgerFacts(
                id,
                entries,
                0,
                LedgerFacts.State.CLOSED,
                new TreeMap<>(),
                1,
                Optional.empty(),
                Optional.empty(),
                offloaded);
    }
}
