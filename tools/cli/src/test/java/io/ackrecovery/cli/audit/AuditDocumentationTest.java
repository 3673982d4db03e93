package io.ackrecovery.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.cli.hanging.HangingComparison;
import io.ackrecovery.cli.hanging.HangingTransaction;
import io.ackrecovery.cli.hanging.ParticipantReport;
import io.ackrecovery.operations.bookies.EmptiedBookies;
import io.ackrecovery.supervisor.status.Gap;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code docs/json.md} describes exactly the fields of the JSON documents. */
class AuditDocumentationTest {

    static Stream<Arguments> documents() throws ClassNotFoundException {
        return Stream.of(
                Arguments.of("audit", AuditReport.class),
                Arguments.of("audit: scope", AuditScope.class),
                Arguments.of("inspect: partitions", of("PartitionsReport")),
                Arguments.of("audit: log", LogReport.class),
                Arguments.of("audit: cause", CauseReport.class),
                Arguments.of("audit: snapshot", SnapshotReport.class),
                Arguments.of("audit: snapshot loss", SnapshotReport.Loss.class),
                Arguments.of("audit: damagedSnapshots", DamagedSnapshots.class),
                Arguments.of("audit: emptiedBookies", EmptiedBookies.class),
                Arguments.of("audit: bookies", BookieStates.class),
                Arguments.of("audit: gap", Gap.class),
                Arguments.of("audit: oldestTransaction", TransactionAge.class),
                Arguments.of("audit: shrinking", Shrinking.class),
                Arguments.of("inspect", of("InspectReport")),
                Arguments.of("inspect: ledger", of("LedgerReport")),
                Arguments.of("inspect: loss", of("Loss")),
                Arguments.of("inspect: openTransaction", of("OpenTransactionReport")),
                Arguments.of("inspect: record", of("InspectReport$EntryRecords")),
                Arguments.of("hanging", HangingComparison.class),
                Arguments.of("hanging: transaction", HangingTransaction.class),
                Arguments.of("hanging: participant", ParticipantReport.class),
                Arguments.of("entry", of("EntryReport")),
                Arguments.of("entry: copy", of("EntryReport$Copy")));
    }

    private static Class<?> of(String name) throws ClassNotFoundException {
        return Class.forName("io.ackrecovery.cli.inspect." + name);
    }

    @ParameterizedTest
    @MethodSource("documents")
    void documentationListsAllFields(String section, Class<?> type) throws IOException {
        assertThat(documented(section))
                .containsExactlyElementsOf(Arrays.stream(type.getRecordComponents())
                        .map(RecordComponent::getName)
                        .toList());
    }

    private static List<String> documented(String section) throws IOException {
        String text = Files.readString(Path.of("../../docs/json.md"));
        String begin = "<!-- fields: " + section + " -->";
        assertThat(text).contains(begin);
        int from = text.indexOf(begin);
        String table = text.substring(from, text.indexOf("<!-- /fields -->", from));
        Matcher row = Pattern.compile("(?m)^\\| `(\\w+)` \\|").matcher(table);
        return row.results().map(found -> found.group(1)).toList();
    }
}
