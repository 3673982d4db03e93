package io.ackrecovery.pulsar.operations.hanging.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.admin.hanging.HangingReport;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FirstMessagesTest {

    /** A broker takes any two numbers from a client, also those that no coordinator assigns. */
    @ParameterizedTest
    @CsvSource({"0, 12", "0, 9223372036854775807", "9223372036854775807, 0", "-1, -1"})
    void aReportKeepsATransactionWhateverItsId(long coordinator, long number) {
        TxnID id = new TxnID(coordinator, number);
        HangingReport.Hanging hanging = new HangingReport.Hanging(
                id.toString(),
                "unknown_to_coordinator",
                0,
                null,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                "no log has a decision",
                "undecided",
                List.of(),
                new HangingReport.CommandParts(List.of(), List.of(), false, false, false, List.of()),
                false,
                null);
        HangingReport report = new HangingReport(null, null, 1, List.of(hanging), List.of(), false);

        assertThat(new FirstMessages(Runnable::run, InstantSource.system()).addTo(report, () -> Map.of(id, List.of())))
                .isCompletedWithValue(report);
    }
}
