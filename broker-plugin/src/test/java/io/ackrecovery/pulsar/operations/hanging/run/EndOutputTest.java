package io.ackrecovery.pulsar.operations.hanging.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.admin.hanging.EndCommand;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.pulsaradmin.Printed;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;

/** The whole output of {@code end-transaction}. */
class EndOutputTest {

    private static final String ID = "(0,900)";
    private static final String ONE = "{'transactions': ['" + ID + "'], 'giveUp': true";

    private final ScriptedBrokers brokers = new ScriptedBrokers();

    @ParameterizedTest
    @CsvFileSource(files = "../tools/operations/src/test/resources/cautions/ends.csv")
    void anEndFollowsItsCautionsAndRepeatsThoseThatLast(String end, String facts, String before, String after) {
        brokers.has("a", ID, facts);
        brokers.searchFinds = List.of();
        String preview = print(ONE + ", 'decision': '" + end + "'}");

        assertThat(Printed.cautions(preview)).isEqualTo(before);
        assertThat(Printed.rows(preview)).isLessThanOrEqualTo(Printed.ROWS);

        brokers.searchFinds = List.of("searched_all");

        assertThat(Printed.cautions(print(ONE + ", 'decision': '" + end + "', 'confirmed': true}")))
                .isEqualTo(after);
    }

    @ParameterizedTest
    @CsvSource({
        "foreign, never_assigned messages_open, commit",
        "late-acknowledgement, forgotten commit_marker acks_late, commit",
        "without-id, timed_out messages_open messages_without_id, abort"
    })
    void anEndPrintsItsPreviewOrItsResult(String name, String facts, String end) throws IOException {
        brokers.has("a", ID, facts);

        Printed.assertIsAsInFile("end-" + name + "-preview", print(ONE + "}"));
        Printed.assertIsAsInFile(
                "end-" + name + "-result", print(ONE + ", 'decision': '" + end + "', 'confirmed': true}"));
    }

    @Test
    void manyHaveOneTableAndEachCautionOnce() throws IOException {
        List<String> facts = List.of(
                "in_doubt commit_marker messages_open",
                "in_doubt commit_marker messages_open",
                "in_doubt messages_open");
        IntStream.range(0, 6).forEach(index -> brokers.has("a", "(0,90" + index + ")", facts.get(index % 3)));

        Printed.assertIsAsInFile("end-all-preview", print("{'allDecided': true}"));
        Printed.assertIsAsInFile("end-all-result", print("{'allDecided': true, 'confirmed': true}"));
    }

    private String print(String json) {
        EndCommand command = ScriptedBrokers.command(json);
        return Printed.end(Json.tree(brokers.run(json)), Optional.ofNullable(command.decision()), command.confirmed());
    }
}
