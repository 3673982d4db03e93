package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In a list of ledgers, {@code 7o} is open. Pulsar gives it a timestamp too when it reads the list. */
class StaleLedgersTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # log                                        | ledgers | confirmed | named | to a reader | to the owner
            new, in a new Pulsar cluster                 | 3o      | 3:-1      | 90    | true        | true
            a stock broker has used it                   | 3 8 9o  | 8:4       | 90    | true        | true
            the next id                                  | 3 9o    | 9:4       | 10    | true        | true
            this load has created the named ledger       | 3 9o    | 3:4       | 9     | false       | true
            new, and begins with the named ledger        | 9o      | 9:-1      | 9     | false       | true
            the open ledger has an entry                 | 3 9o    | 9:0       | 9     | false       | false
            a rollover came after the look at the list   | 3 9o    | 12:-1     | 9     | false       | false
            repaired or skipped, and still listed        | 3 8 9o  | 8:4       | 8     | false       | false
            repaired, and not opened since               | 3 8o    | 8:4       | 8     | false       | false
            a repair has appended an empty ledger        | 8 9o    | 9:-1      | 8     | false       | false
            Pulsar has dropped the lost last ledger      | 3 9o    | 3:4       | 8     | false       | false
            dropped, and the log is terminated           | 3       | 8:4       | 8     | false       | false
            dropped, and so is the next, empty one       | 3       | 3:4       | 8     | false       | false
            the only ledger is dropped                   | ''      | -1:-1     | 8     | false       | false
            the named ledger is trimmed                  | 20 21o  | 20:4      | 8     | false       | false
            an operator has removed its metadata         | 20o     | 20:-1     | 8     | false       | false
            ids beyond 31 bits                           | 3 4294967296o | 3:4 | 2147483646 | false | false
            """)
    void onlyALedgerThatTheLogHasNeverUsedIsStale(
            String log, String ledgers, String confirmed, long named, boolean toReader, boolean toOwner) {
        String[] position = confirmed.split(":", -1);
        LogPosition last = new LogPosition(Long.parseLong(position[0]), Long.parseLong(position[1]));

        assertThat(StaleLedgers.of(listOf(ledgers)).contains(named)).isEqualTo(toReader);
        assertThat(StaleLedgers.ofOwner(listOf(ledgers), last).contains(named)).isEqualTo(toOwner);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # case                                          | of the owner | stored  | is the last
            no other owner                                  | 3 9o         | 3 9o    | true
            its own rollover came after the read            | 3 9 12o      | 3 9o    | true
            a second owner                                  | 3 9o         | 3 9 12o | false
            a second owner has dropped all its own ledgers  | 3 9o         | 3       | false
            the list is empty                               | 3 9o         | ''      | false
            """)
    void onlyTheLastOwnerRemoves(String name, String ofOwner, String stored, boolean isLast) {
        assertThat(StaleLedgers.isLastOwner(listOf(ofOwner), listOf(stored))).isEqualTo(isLast);
    }

    @Test
    void realLossesNextToStaleOnesStay() {
        BitSet entries = BitSet.valueOf(new long[] {6});
        Losses mixed = new Losses(
                Map.of(3L, entries, 10L, entries), Map.of(8L, 2L, 90L, 0L), Map.of(9L, entries, 91L, entries), true);

        assertThat(StaleLedgers.of(listOf("3 9o")).removeFrom(mixed))
                .isEqualTo(new Losses(Map.of(3L, entries), Map.of(8L, 2L), Map.of(9L, entries), true));
        assertThat(StaleLedgers.NONE.removeFrom(mixed)).isEqualTo(mixed);
    }

    private static List<Ledger> listOf(String ledgers) {
        return Pattern.compile("(\\d+)(o?)")
                .matcher(ledgers)
                .results()
                .map(each -> new Ledger(
                        Long.parseLong(each.group(1)), each.group(2).isEmpty() ? 5 : 0, 0, 1, Optional.empty()))
                .toList();
    }
}
