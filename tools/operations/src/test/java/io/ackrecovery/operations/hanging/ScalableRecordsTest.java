package io.ackrecovery.operations.hanging;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.store.record.TxnId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScalableRecordsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"state":"COMMITTED","owner":null} | {"next":8} | [scalable_committed]
            {"state":"ABORTED"}                | {"next":8} | [scalable_aborted]
            {"state":"OPEN"}                   | {"next":8} | [scalable_open]
            {"state":"PREPARED"}               | {"next":8} | [scalable_unknown]
            nonsense                           |            | [scalable_unknown]
                                               | nonsense   | [scalable_unknown]
                                               | {"next":8} | [scalable_unknown]
                                               | {"next":7} | []
                                               |            | []
            """)
    void theCounterTellsAnExpiredRecordFromAnIdThatWasNeverAssigned(
            @Nullable String record, @Nullable String counter, String facts) {
        Map<String, Optional<String>> stored = Map.of(
                "/txn/id/3_7 in 3_7", Optional.ofNullable(record), "/txn/tc-seq/3", Optional.ofNullable(counter));
        ScalableRecords records = new ScalableRecords((path, partitionKey) -> CompletableFuture.completedFuture(
                stored.get(path + partitionKey.map(key -> " in " + key).orElse(""))));

        assertThat(Fact.names(records.facts(new TxnId(3, 7)).join())).hasToString(facts);
    }
}
