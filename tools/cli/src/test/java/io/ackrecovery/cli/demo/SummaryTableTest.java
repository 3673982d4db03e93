package io.ackrecovery.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.cli.Colors;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.operations.advice.OfflineAdvice;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class SummaryTableTest {

    private static final String ESCAPE = "\u001b";

    @Test
    void showsGapsAndTheNextStep() {
        assertThat(lines(Colors.NONE, DemoResultTest.partial()))
                .contains("          gap:    ledger 12 from entry 0, 20 entries")
                .contains("          remedy: expect redelivery of the messages that the gap acknowledged");
    }

    @Test
    void eachStepBeginsALine() {
        List<String> remedy = OfflineAdvice.steps(
                new LedgerLost("lost", new LogGap(new LogPosition(11, 0), new LogPosition(12, 0), 4), null),
                LogKind.PENDING_ACKS);

        assertThat(lines(Colors.NONE, corrupt("00", remedy)))
                .filteredOn(line -> line.contains(" - "))
                .satisfiesExactly(
                        first -> assertThat(first)
                                .startsWith("          remedy: - If you can restore ledger 11, do that and retry"),
                        second -> assertThat(second).startsWith("                  - If no retry can help, skip"));
        assertThat(OfflineAdvice.text(remedy)).containsPattern("^If [^.]*\\. If no retry can help, ");
    }

    @Test
    void theWordsOfAStepDoNotDivideIt() {
        assertThat(lines(Colors.NONE, corrupt("00", List.of("Fix it and retry. Otherwise wait.", "Call for help."))))
                .containsSequence(
                        "          remedy: - Fix it and retry. Otherwise wait.", "                  - Call for help.");
    }

    @Test
    void showsACorruptEntryAsHexAndText() {
        assertThat(lines(Colors.NONE, corrupt("74686973000a20e4")))
                .contains("          bytes:  74686973000a20e4  'this.. .'");
    }

    @Test
    void truncatesALongEntry() {
        assertThat(lines(Colors.NONE, corrupt("41".repeat(40))))
                .containsSequence(
                        "          bytes:  " + "41".repeat(32) + "...", " ".repeat(18) + "'" + "A".repeat(32) + "'");
    }

    @Test
    void stripsTheLogNameFromTheCause() {
        assertThat(lines(Colors.NONE, corrupt("00")))
                .contains("          cause:  MalformedEntry: entry 8:498: the end of a group");
    }

    @Test
    void showsAnUnexpectedOutcome() {
        List<String> lines = lines(Colors.NONE, DemoResultTest.healthy(2, "outcome is stopped, expected complete"));

        assertThat(lines)
                .anyMatch(line -> line.startsWith("log-0004") && line.endsWith("NO"))
                .contains("          ERROR:  outcome is stopped, expected complete")
                .endsWith("Not every log has the expected outcome and state.");
    }

    @Test
    void lastLineConfirmsTheExpectedOutcomes() {
        assertThat(lines(Colors.NONE, DemoResultTest.healthy(2, "")))
                .last()
                .asString()
                .startsWith("Every log has the expected outcome");
    }

    @Test
    void healthyLogsShareOneLine() {
        assertThat(lines(Colors.NONE, DemoResultTest.healthy(1, ""), DemoResultTest.healthy(3, "")))
                .filteredOn(line -> line.contains(" none "))
                .singleElement()
                .asString()
                .matches("2 logs +none +complete +200/200 +1-3  yes");
    }

    @Test
    void wrapsDetailsAt120Columns() {
        String complaint = "a b c ".repeat(60) + "end";
        List<String> lines = lines(Colors.NONE, DemoResultTest.healthy(2, complaint));

        assertThat(lines).allMatch(line -> line.length() <= 120);
        assertThat(String.join(" ", lines).replaceAll(" +", " ")).contains(complaint);
    }

    @Test
    void fitsAnEightyColumnTerminal() {
        assertThat(lines(Colors.NONE, DemoResultTest.partial(), DemoResultTest.healthy(2, "")))
                .allMatch(line -> line.length() <= 80);
    }

    @Test
    void usesColoursOnlyIfEnabled() {
        LogResult wrong = DemoResultTest.healthy(2, "outcome is stopped, expected complete");

        assertThat(String.join("", lines(Colors.NONE, wrong))).doesNotContain(ESCAPE);
        assertThat(String.join("", lines(Colors.COLOURS, wrong))).contains(ESCAPE);
    }

    private static LogResult corrupt(String bytes) {
        return corrupt(bytes, List.of());
    }

    private static LogResult corrupt(String bytes, List<String> remedy) {
        return new LogResult(
                "log-0002",
                LogNames.of(2),
                "corrupt entry",
                "stopped",
                "stopped",
                1,
                1,
                50,
                100,
                List.of(),
                "MalformedEntry: entry 8:498 of log " + LogNames.of(2) + ": the end of a group",
                bytes,
                OfflineAdvice.text(remedy),
                remedy,
                "");
    }

    private static List<String> lines(Colors paint, LogResult... logs) {
        StringWriter out = new StringWriter();
        new SummaryTable(new PrintWriter(out), paint)
                .print(DemoResult.of(DemoOptionsTest.options(5, 100, 10, null), List.of(logs), 3, null));
        return out.toString().lines().toList();
    }
}
