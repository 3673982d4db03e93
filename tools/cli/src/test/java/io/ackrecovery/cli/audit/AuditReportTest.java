package io.ackrecovery.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ackrecovery.cli.Colors;
import io.ackrecovery.cli.ExitCode;
import io.ackrecovery.cli.ProgressLine;
import io.ackrecovery.cli.audit.LogReport.Kind;
import io.ackrecovery.cli.hanging.HangingComparison;
import io.ackrecovery.cli.internal.ReportText;
import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.MalformedEntry;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.bookies.EmptiedBookies;
import io.ackrecovery.operations.survey.FoundLog;
import io.ackrecovery.operations.survey.LogFilter;
import io.ackrecovery.store.internal.CleanUp;
import io.ackrecovery.supervisor.status.Gap;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuditReportTest {

    private static LogReport log(String name, LogVerdict verdict, Long entries, Long millis) {
        CauseReport cause = verdict == LogVerdict.STOPS
                ? CauseReport.of(
                        new LedgerLost(
                                "log x: cannot open ledger 7",
                                new LogGap(new LogPosition(7, 0), new LogPosition(8, 0), 3),
                                null),
                        LogKind.PENDING_ACKS)
                : null;
        return new LogReport(
                name,
                Kind.subscription,
                "persistent://t/n/" + name,
                "sub",
                verdict,
                cause,
                verdict == LogVerdict.PARTIAL ? List.of(new Gap("ledger 3", Gap.UNKNOWN)) : List.of(),
                entries,
                100,
                200,
                2,
                millis,
                null,
                0,
                null,
                null,
                List.of(),
                null,
                null,
                null,
                null,
                null,
                List.of(),
                false);
    }

    private static AuditReport report(LogReport... logs) {
        return AuditReport.of(
                "zk:x",
                Shard.ALL,
                AuditScope.of(LogFilter.ALL, Set.of()),
                false,
                Instant.EPOCH,
                Duration.ofMillis(1_500),
                List.of(logs),
                HangingComparison.NONE,
                EmptiedBookies.NONE,
                null);
    }

    @Test
    void aFailedListingOfTheBookiesIsNoAllClear() throws InterruptedException {
        List<String> failed = new ArrayList<>();
        BookieStates bookies = Audit.bookies(CompletableFuture.failedFuture(new IOException("no session")), failed);
        AuditReport report = AuditReport.of(
                "zk:x",
                Shard.ALL,
                AuditScope.of(LogFilter.ALL, Set.of()).without(failed),
                false,
                Instant.EPOCH,
                Duration.ZERO,
                List.of(log("a", LogVerdict.LOADS, 1L, 1L)),
                HangingComparison.NONE,
                EmptiedBookies.NONE,
                bookies);

        assertThat(report.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(table(report, false))
                .containsIgnoringWhitespaces(
                        "no session", "Not known: whether enough bookies are writable for a load.");
    }

    @Test
    void anExaminationThatThrowsLeavesNoReportWithoutItsLog() {
        List<FoundLog> found =
                List.of(new FoundLog("a", Optional.empty(), List.of()), new FoundLog("b", Optional.empty(), List.of()));
        AuditProgress progress = new AuditProgress(new ProgressLine(new PrintWriter(new StringWriter())), () -> 0);

        assertThatIllegalStateException()
                .isThrownBy(() -> Audit.examine(
                        found,
                        each -> each.name().equals("a")
                                ? CompletableFuture.failedFuture(new ArithmeticException("broken"))
                                : CompletableFuture.completedFuture(log("b", LogVerdict.LOADS, 1L, 1L)),
                        1,
                        progress))
                .withMessage("no report about log a")
                .withCauseInstanceOf(ArithmeticException.class);
    }

    @Test
    void exitCodeIsThatOfTheWorstVerdict() {
        LogReport loads = log("a", LogVerdict.LOADS, 1L, 1L);
        LogReport unknown = log("b", LogVerdict.UNKNOWN, null, null);

        assertThat(report().exitCode()).isEqualTo(ExitCode.OK);
        assertThat(report(loads).exitCode()).isEqualTo(ExitCode.OK);
        assertThat(report(loads, unknown).exitCode()).isEqualTo(ExitCode.UNREACHABLE);
        assertThat(report(unknown, log("c", LogVerdict.STOPS, 1L, null)).exitCode())
                .isEqualTo(ExitCode.UNHEALTHY);
        assertThat(report(log("c", LogVerdict.PARTIAL, 1L, 1L)).exitCode()).isEqualTo(ExitCode.UNHEALTHY);
        assertThat(report(log("d", LogVerdict.NOT_LOADED, null, null)).exitCode())
                .isEqualTo(ExitCode.OK);
    }

    @Test
    void onlyTheOptionForStockFailsForWhatAStockBrokerDoesWorse() {
        AuditReport worse = report(loading(List.of("A stock broker hangs.")));

        assertThat(worse.exitCodeWithHanging()).isEqualTo(ExitCode.OK);
        assertThat(worse.exitCodeForStock()).isEqualTo(ExitCode.WORSE_ON_STOCK);
        assertThat(table(worse, false)).contains("stock:    A stock broker hangs.", "Do not remove the plug-in yet");
        assertThat(table(worse, false)).contains("would load with the plug-in.");
        assertThat(report(loading(List.of())).exitCodeForStock()).isEqualTo(ExitCode.OK);
        assertThat(report(loading(null)).exitCodeForStock())
                .as("a document of an earlier version")
                .isEqualTo(ExitCode.UNREACHABLE);
    }

    private static LogReport loading(List<String> onStock) {
        return new LogReport(
                "a",
                Kind.subscription,
                "persistent://t/n/a",
                "sub",
                LogVerdict.LOADS,
                null,
                List.of(),
                1L,
                0,
                0,
                1,
                1L,
                null,
                0,
                null,
                null,
                List.of(),
                null,
                null,
                null,
                null,
                null,
                onStock,
                false);
    }

    @Test
    void estimatesIncompleteReplaysFromTheAverageRate() {
        AuditReport report = report(
                log("a", LogVerdict.LOADS, 1_000L, 10L),
                log("b", LogVerdict.LOADS, 3_000L, 30L),
                log("c", LogVerdict.STOPS, 500L, null),
                log("d", LogVerdict.UNKNOWN, null, null));

        assertThat(report.entriesPerSecond()).isEqualTo(100_000);
        assertThat(report.logs()).extracting(LogReport::estimatedReplayMillis).containsExactly(10L, 30L, 5L, null);
        assertThat(report.entries()).isEqualTo(4_500);
    }

    @Test
    void estimatesNothingWithoutAMeasuredRate() {
        AuditReport report = report(log("c", LogVerdict.STOPS, 500L, null));

        assertThat(report.entriesPerSecond()).isNull();
        assertThat(report.logs().get(0).estimatedReplayMillis()).isNull();
    }

    @Test
    void tableListsProblemsFirstWithTheirCause() {
        String table =
                table(report(log("well", LogVerdict.LOADS, 10L, 1L), log("sick", LogVerdict.STOPS, 5L, null)), false);

        assertThat(table.indexOf("persistent://t/n/sick sub")).isLessThan(table.indexOf("persistent://t/n/well sub"));
        assertThat(table)
                .contains(
                        "LedgerLost: log x: cannot open ledger 7",
                        "pulsar-admin ack-recovery skip",
                        "1 load, 0 partial, 1 would stop")
                .contains("Not every log would load.");
    }

    @ParameterizedTest
    @CsvSource({"subscription, PENDING_ACKS", "topic, TRANSACTION_BUFFER", "coordinator, COORDINATOR"})
    void theWarningsOfASkipComeBeforeItsCommand(Kind kind, LogKind logKind) {
        LogGap gap = new LogGap(new LogPosition(7, 0), new LogPosition(8, 0), 3);
        for (Throwable loss : List.of(
                new LedgerLost("lost", gap, null),
                new EntryLost("lost", gap, null),
                new MalformedEntry("malformed", gap, null, null))) {
            AuditReport report = report(new LogReport(
                    LogKind.logOfCoordinator(0),
                    kind,
                    kind == Kind.coordinator ? null : "persistent://t/n/orders",
                    kind == Kind.subscription ? "sub" : null,
                    LogVerdict.STOPS,
                    CauseReport.of(loss, logKind),
                    List.of(),
                    1L,
                    0,
                    0,
                    1,
                    null,
                    null,
                    0,
                    null,
                    null,
                    List.of(),
                    null,
                    null,
                    null,
                    null,
                    null,
                    List.of(),
                    false));
            LogReport log = report.logs().get(0);
            String warnings = String.join(" ", Advice.beforeSkip(logKind, false, CleanUp.UNKNOWN));

            assertThat(table(report, false))
                    .containsSubsequence(warnings, log.skipCommand())
                    .containsOnlyOnce(log.skipCommand());
            assertThat(log.cause().remedy()).contains(warnings);
        }
    }

    @Test
    void givesNoAllClearForWhatWasNotRead() {
        assertThat(table(report(), false)).contains("Nothing was examined").doesNotContain("would load");
        assertThat(table(
                        report(log("a", LogVerdict.PARTIAL, 5L, null), log("b", LogVerdict.UNKNOWN, null, null)),
                        false))
                .contains("Examined: 1 subscription,", "Not every log could be read")
                .doesNotContain("would load");
    }

    @Test
    void aPartialLogLoads() {
        assertThat(table(
                        report(log("well", LogVerdict.LOADS, 10L, 1L), log("gap", LogVerdict.PARTIAL, 5L, null)),
                        false))
                .contains("Every transaction log would load, but 1 with gaps.");
    }

    @Test
    void tableListsAllLogsOnlyWithTheOption() {
        LogReport[] logs = new LogReport[30];
        for (int i = 0; i < logs.length; i++) {
            logs[i] = log("well-" + i, LogVerdict.LOADS, 1L, 1L);
        }

        assertThat(table(report(logs), false))
                .contains("... and 10 more that load")
                .doesNotContain("well-29");
        assertThat(table(report(logs), true)).contains("well-29").doesNotContain("more that load");
    }

    private static String table(AuditReport report, boolean all) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        new AuditTable(ReportText.of(out), Colors.NONE, all).print(report);
        out.flush();
        return text.toString();
    }

    @Test
    void progressShowsTheEstimatedTimeLeft() {
        StringWriter text = new StringWriter();
        AtomicLong now = new AtomicLong();
        AuditProgress progress = new AuditProgress(new ProgressLine(new PrintWriter(text)), now::get);

        progress.show(List.of(), 4);
        now.set(TimeUnit.SECONDS.toNanos(3));
        progress.show(List.of(log("a", LogVerdict.STOPS, 1L, null)), 4);

        assertThat(text.toString())
                .contains("0 of 4 logs, 0 would not load")
                .contains("[######..................] 1 of 4 logs, 1 would not load, about 9 s left");
    }
}
