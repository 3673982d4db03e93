package io.ackrecovery.admin.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EndRecordsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1   | abort  | (0,1) | admin at 10.0.0.1:6                                   | 1
            1   | abort  | (0,1) | admin at 10.0.0.1:7 forwarded by broker at 10.0.0.2:8 | 1
            1   | abort  | (0,1) | other at 10.0.0.1:5                                   | 2
            1   | abort  | (0,2) | admin at 10.0.0.1:5                                   | 2
            1   | commit | (0,1) | admin at 10.0.0.1:5                                   | 2
            600 | abort  | (0,1) | admin at 10.0.0.1:5                                   | 2
            """)
    void joinsOnlyTheRequestsOfOneCommand(int second, String event, String transaction, String by, int commands) {
        HistoryRecord first = record(0, "abort", "(0,1)", "admin at 10.0.0.1:5", "a");

        List<HistoryRecord> joined = EndRecords.joined(List.of(record(second, event, transaction, by, "b"), first));

        assertThat(joined).hasSize(commands);
        assertThat(joined.get(0).by()).isEqualTo(first.by());
        assertThat(joined.stream().flatMap(each -> each.account().parts().stream()))
                .map(Account.Part::topic)
                .containsExactly("a", "b");
    }

    private static HistoryRecord record(int second, String event, String transaction, String by, String topic) {
        return HistoryRecord.of(Instant.ofEpochSecond(second), event, "broker", by, transaction, transaction)
                .with(Account.ofParts(List.of(new Account.Part(topic, null, null)), null));
    }
}
