package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EarlyPlanTest {

    /** A ledger is id:entries:bytes, a span is ledger:first:end. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a short log         | 1:42:4200                | 1 | -1 | 1:0:42
            after the position  | 1:9:90 2:9:90 3:9:90     | 2 | 3  | 2:4:9 3:0:9
            at a ledger's end   | 1:9:90 2:9:90            | 1 | 8  | 2:0:9
            all trimmed         | 1:9:90                   | 1 | 8  | ''
            too many entries    | 1:600:600 2:600:600 3:1:1 | 0 | 0 | 1:0:600 2:0:400
            exactly the entries | 1:1000:1000 2:1:1        | 0 | 0  | 1:0:1000
            too many bytes      | 1:100:1000000 2:1:1      | 0 | 0  | 1:0:26
            a huge entry        | 1:1:5000000 2:1:1        | 0 | 0  | ''
            no size             | 1:5:0                    | 0 | 0  | 1:0:5
            too many ledgers    | 1:1:1 2:1:1 3:1:1 4:1:1 5:1:1 6:1:1 7:1:1 8:1:1 9:1:1 | 0 | 0 | 1:0:1 2:0:1 3:0:1 4:0:1 5:0:1 6:0:1 7:0:1 8:0:1
            """)
    void plans(String what, String ledgers, long trimmedLedger, long trimmedEntry, String spans) {
        List<Ledger> closed = Arrays.stream(ledgers.split(" ", -1))
                .map(ledger -> Arrays.stream(ledger.split(":", -1))
                        .mapToLong(Long::parseLong)
                        .toArray())
                .map(ledger -> new Ledger(ledger[0], ledger[1], ledger[2], 0, Optional.empty()))
                .toList();

        assertThat(EarlyPlan.spans(closed, new LogPosition(trimmedLedger, trimmedEntry)).stream()
                        .map(span -> span.ledger().id() + ":" + span.first() + ":" + span.end())
                        .collect(Collectors.joining(" ")))
                .as(what)
                .isEqualTo(spans);
    }
}
