package io.ackrecovery.cli.audit;

import io.ackrecovery.cli.Colors;
import io.ackrecovery.cli.audit.LogReport.Kind;
import io.ackrecovery.cli.internal.ReportText;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.SkipAdvice;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prints the commands for the logs of the table. Logs with one cause share each step, which stands above its commands. */
record AuditSteps(ReportText text, Colors paint) {

    private static final String LABEL = "    %-9s ";

    /** @param hangingIds the transactions that have their own commands */
    void print(List<LogReport> logs, Set<String> hangingIds) {
        List<LogReport> stopped =
                logs.stream().filter(log -> log.advice().isPresent()).toList();
        List<Advice.Step> skips = stopped.stream()
                .flatMap(log -> log.advice().orElseThrow().steps().stream())
                .filter(Advice.Step::skipsEntries)
                .toList();
        if (!skips.isEmpty()) {
            printForInputs("After a skip, the inputs of lost results can be gone.", SkipAdvice.toKeep(skips), "keep:");
        }
        stopped.stream()
                .collect(Collectors.groupingBy(
                        log -> List.of(log.kind(), log.cause().loss()), LinkedHashMap::new, Collectors.toList()))
                .values()
                .forEach(this::printStopped);
        if (!skips.isEmpty()) {
            printForInputs("Inputs that you keep take up storage.", SkipAdvice.toRelease(skips), "release:");
        }
        printCommands(
                "Logs without a subscription take up storage.",
                "warning:",
                Advice.BEFORE_DELETE,
                "delete:",
                logs.stream().map(LogReport::deleteCommand));
        printCommands(
                "Open transactions keep logs from being trimmed, so their loads take longer.",
                "remedy:",
                Advice.UNLESS_HANGING,
                "diagnose:",
                logs.stream()
                        .filter(log -> log.topic() != null && isHeld(log.shrinking(), hangingIds))
                        .map(log -> Advice.toDiagnose(log.topic()).command()));
    }

    private static boolean isHeld(@Nullable Shrinking log, Set<String> hangingIds) {
        return log != null && log.heldBy() != null && !hangingIds.contains(log.heldBy());
    }

    private void printStopped(List<LogReport> logs) {
        LogReport first = logs.get(0);
        text.sentences("", effect(first, logs.size() - 1), paint::bad);
        detail("cause:", "The replay stops at data that it cannot read; see 'stops' above.");
        List<Advice> advice = logs.stream()
                .flatMap(log -> log.advice(logs.size() == 1).stream())
                .toList();
        for (int step = 0; step < advice.get(0).steps().size(); step++) {
            detail("remedy:", advice.get(0).steps().get(step).text());
            for (Advice each : advice) {
                text.command(
                        LABEL.formatted(step == 0 ? "retry:" : "skip:"),
                        Objects.requireNonNull(each.steps().get(step).command()));
            }
        }
        end(Advice.sectionOf(first.cause().loss().orElseThrow(), false));
    }

    private static String effect(LogReport first, int others) {
        String users = first.kind() == Kind.coordinator
                ? "Clients with transactions"
                : "Consumers of " + Advice.nameOf(first.topic(), first.subscription())
                        + (others == 0 ? "" : " and " + others + " more");
        return users + " are blocked, now or at the next load.";
    }

    private void printCommands(
            String effect, String label, String advice, String verb, Stream<@Nullable String> commands) {
        List<String> distinct = commands.filter(Objects::nonNull).distinct().toList();
        if (!distinct.isEmpty()) {
            text.sentences("", effect);
            detail(label, advice);
            distinct.forEach(command -> text.command(LABEL.formatted(verb), command));
            end("docs/audit.md#printed-commands");
        }
    }

    private void printForInputs(String effect, List<Advice.Step> steps, String label) {
        text.sentences("", effect);
        for (Advice.Step step : steps) {
            detail("remedy:", step.text());
            if (step.command() != null) {
                text.command(LABEL.formatted(label), step.command());
            }
        }
        end("docs/operations.md#2-otherwise-skip-it");
    }

    private void end(String section) {
        detail("more:", section);
        text.out().println();
    }

    private void detail(String label, String sentences) {
        text.sentences(LABEL.formatted(label), sentences);
    }
}
