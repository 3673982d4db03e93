package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.LocalZooKeeper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the demo as a process and checks its output and exit code. */
@Tag("long")
class DemoIT {

    @TempDir
    private Path folder;

    @Test
    void outputToAFileContainsOnlyTheSummary() throws Exception {
        try (JavaProcess demo = demo("first", "--logs", "6", "--entries", "100", "--outage", "2")) {
            assertThat(demo.awaitExit()).isZero();

            assertThat(demo.out()).first().asString().startsWith("LOG ");
            assertThat(demo.out()).last().asString().startsWith("Every log has the expected outcome");
            assertThat(demo.out())
                    .noneMatch(line -> line.contains("\u001b"))
                    .anyMatch(line -> line.matches("log-0000 +ledger deleted +stopped .* yes"))
                    .anyMatch(line -> line.matches("log-0001 +second owner +partial .* yes"))
                    .anyMatch(line -> line.matches("log-0002 +corrupt entry +stopped +50/100 .* yes"))
                    .anyMatch(line -> line.matches("log-0003 +last ledger deleted +stopped +0/100 .* yes"))
                    .anyMatch(line -> line.matches("2 logs +none +complete +200/200 .* yes"));
            assertThat(demo.err())
                    .zipSatisfy(
                            List.of("Starting", "Replaying", "All bookies are down", "The outage is over"),
                            (line, start) -> assertThat(line).startsWith(start));
            assertThat(demo.temporary()).isEmptyDirectory();
        }
    }

    @Test
    void verboseShowsTheRetries() throws Exception {
        try (JavaProcess demo = demo("first", "--logs", "5", "--entries", "20", "--outage", "0", "--verbose")) {
            assertThat(demo.awaitExit()).isZero();
            assertThat(demo.err()).anyMatch(line -> line.contains("Recovery attempt failed"));
        }
    }

    @Test
    void writesJsonAndSkipsLostDataWithAnExternalZooKeeper() throws Exception {
        try (LocalZooKeeper zooKeeper = new LocalZooKeeper()) {
            String[] options = {
                "--logs",
                "5",
                "--entries",
                "100",
                "--outage",
                "1",
                "--skip-lost-data",
                "--output",
                "json",
                "--metadata-url",
                zooKeeper.url("/demo")
            };
            try (JavaProcess demo = demo("first", options)) {
                assertThat(demo.awaitExit()).isZero();

                JsonNode result = new ObjectMapper().readTree(String.join("\n", demo.out()));
                assertThat(result.get("asWanted").asBoolean()).isTrue();
                assertThat(result.get("partial").asInt()).isEqualTo(3);
                JsonNode logs = result.get("logs");
                assertThat(logs).hasSize(5);
                assertThat(logs.get(0).get("gaps")).hasSize(1);
                assertThat(logs.get(2).get("entryBytes").asText()).isEqualTo("6e6f742061207265636f7264");
                assertThat(logs.get(3).get("gaps")).hasSize(1);
            }
            try (JavaProcess again = demo("again", options)) {
                assertThat(again.awaitExit()).isEqualTo(1);

                assertThat(again.out()).isEmpty();
                assertThat(again.err()).hasSize(2).last().asString().contains("--metadata-url", "use a new path");
            }
        }
    }

    @Test
    void unexpectedOutcomesLeadToExitCode2() throws Exception {
        // With a budget of one attempt, the outage stops every recovery.
        try (JavaProcess demo = demo(
                "first",
                "--logs",
                "6",
                "--entries",
                "100",
                "--outage",
                "1",
                "--set",
                "ack-recovery.supervisor.restart-budget=1")) {
            assertThat(demo.awaitExit()).isEqualTo(2);

            assertThat(demo.out())
                    .anyMatch(line -> line.matches("log-0004 +none +stopped .* NO"))
                    .anyMatch(line -> line.contains("ERROR:  outcome is stopped, expected complete"))
                    .endsWith("Not every log has the expected outcome and state.");
        }
    }

    @Test
    void succeedsWithASinglePermit() throws Exception {
        try (JavaProcess demo = demo(
                "first",
                "--logs",
                "6",
                "--entries",
                "20",
                "--outage",
                "1",
                "--set",
                "ack-recovery.supervisor.max-permits=1")) {
            assertThat(demo.awaitExit()).isZero();
        }
    }

    @Test
    void keepsItsDataAndRefusesToReuseIt() throws Exception {
        String data = folder.resolve("data").toString();
        String[] options = {"--logs", "5", "--entries", "20", "--outage", "0", "--data", data};
        try (JavaProcess demo = demo("first", options)) {
            assertThat(demo.awaitExit()).isZero();
            assertThat(Path.of(data, "bookie-0")).isNotEmptyDirectory();
            assertThat(demo.temporary()).isEmptyDirectory();
        }
        try (JavaProcess again = demo("again", options)) {
            assertThat(again.awaitExit()).isEqualTo(1);
            assertThat(again.err())
                    .singleElement()
                    .asString()
                    .startsWith("ack-recovery: --data " + data + ": must be empty or new");
        }
    }

    private JavaProcess demo(String name, String... options) throws Exception {
        return JavaProcess.demo(Files.createDirectory(folder.resolve(name)), options);
    }
}
