package io.ackrecovery.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.cli.JsonOutput;
import io.ackrecovery.supervisor.status.Gap;
import java.util.List;
import org.junit.jupiter.api.Test;

class DemoResultTest {

    private static final DemoOptions WITH_OUTAGE = DemoOptionsTest.options(5, 100, 10, null);
    private static final DemoOptions WITHOUT = DemoOptionsTest.options(5, 100, 0, null);

    /** Scripts depend on these fields. Increase the version if a field is removed or changes its meaning. */
    @Test
    void jsonHasStableFields() throws Exception {
        JsonNode document = json(DemoResult.of(WITH_OUTAGE, List.of(partial()), 3, null));

        assertThat(document.fieldNames())
                .toIterable()
                .containsExactlyInAnyOrder(
                        "version",
                        "asWanted",
                        "logCount",
                        "entriesPerLog",
                        "outageSeconds",
                        "skipLostData",
                        "complete",
                        "partial",
                        "stopped",
                        "failedAttempts",
                        "restartedLogs",
                        "complaints",
                        "logs");
        assertThat(document.get("logs").get(0).fieldNames())
                .toIterable()
                .containsExactly(
                        "id",
                        "log",
                        "fault",
                        "outcome",
                        "expected",
                        "attempts",
                        "failedAttempts",
                        "applied",
                        "written",
                        "gaps",
                        "cause",
                        "entryBytes",
                        "next",
                        "complaint");
        assertThat(document.get("logs").get(0).get("gaps").get(0).fieldNames())
                .toIterable()
                .containsExactly("where", "entries");
    }

    @Test
    void jsonContainsVersionAndFigures() throws Exception {
        JsonNode document = json(DemoResult.of(WITH_OUTAGE, List.of(healthy(2, ""), partial()), 3, null));

        assertThat(document.get("version").asInt()).isEqualTo(1);
        assertThat(document.get("asWanted").asBoolean()).isTrue();
        assertThat(document.get("complete").asInt()).isEqualTo(1);
        assertThat(document.get("partial").asInt()).isEqualTo(1);
        assertThat(document.get("stopped").asInt()).isZero();
        assertThat(document.get("restartedLogs").asInt()).isEqualTo(1);
        assertThat(document.get("failedAttempts").asInt()).isEqualTo(3);
        assertThat(document.get("outageSeconds").asInt()).isEqualTo(10);
    }

    @Test
    void oneUnexpectedOutcomeFailsTheDemo() {
        DemoResult result = DemoResult.of(
                WITH_OUTAGE, List.of(healthy(2, ""), healthy(2, "outcome is stopped, expected complete")), 3, null);

        assertThat(result.asWanted()).isFalse();
    }

    @Test
    void outageThatInterruptsNothingFailsTheDemo() {
        DemoResult result = DemoResult.of(WITH_OUTAGE, List.of(healthy(1, "")), 0, null);

        assertThat(result.asWanted()).isFalse();
        assertThat(result.complaints()).singleElement().asString().contains("the outage caused no retry");
    }

    @Test
    void noRestartIsExpectedWithoutAnOutage() {
        assertThat(DemoResult.of(WITHOUT, List.of(healthy(1, "")), 0, null).asWanted())
                .isTrue();
    }

    @Test
    void faultThatCannotBeInjectedFailsTheDemo() {
        DemoResult result = DemoResult.of(WITHOUT, List.of(healthy(1, "")), 0, new IllegalStateException("no open"));

        assertThat(result.asWanted()).isFalse();
        assertThat(result.complaints())
                .containsExactly("a fault could not be injected: IllegalStateException: no open");
    }

    static LogResult healthy(int attempts, String complaint) {
        return new LogResult(
                "log-0004",
                LogNames.of(4),
                "none",
                "complete",
                "complete",
                attempts,
                attempts - 1,
                100,
                100,
                List.of(),
                null,
                null,
                null,
                List.of(),
                complaint);
    }

    static LogResult partial() {
        return new LogResult(
                "log-0000",
                LogNames.of(0),
                "ledger deleted",
                "partial",
                "partial",
                2,
                1,
                80,
                100,
                List.of(new Gap("ledger 12 from entry 0", 20)),
                null,
                null,
                "expect redelivery of the messages that the gap acknowledged",
                List.of("expect redelivery of the messages that the gap acknowledged"),
                "");
    }

    private static JsonNode json(DemoResult result) throws Exception {
        return new ObjectMapper().readTree(JsonOutput.of(result));
    }
}
