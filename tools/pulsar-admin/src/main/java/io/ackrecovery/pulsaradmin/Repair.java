package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.apache.pulsar.client.admin.PulsarAdminException;

/** The command {@code repair}: lets one broker do the work, and prints its report. Blocking. */
record Repair(BrokerApi api, Output out) {

    static final String BOOKIES = "--bookies";
    static final String COMPACTED = "--compacted";

    private static final int MAX_LISTED = 10;
    private static final int TOPICS_PER_KIND = 3;
    private static final String TOOL = "pulsar-admin ack-recovery ";
    private static final String INCOMPLETE = "The repair is not complete. It is safe to repeat it.";
    private static final String ROW = "%5s %9s %5s %8s %8s %10s  %s";

    /** Fails after its output if it has refused, or if something may not load after the repair. */
    void run(Map<String, Object> options, boolean isConfirmed) throws Exception {
        if (!(options.get(BOOKIES) instanceof String bookies)) {
            throw AckRecoveryCommands.refusal(
                    "Specify the bookies whose data is gone with --bookies, as diagnose prints it");
        }
        ObjectNode report = await("repairs?bookies=" + Recoveries.encode(bookies)
                + "&namespace=" + Recoveries.encode(Objects.toString(options.get(RecoveryFilter.NAMESPACE), ""))
                + (options.get(COMPACTED) instanceof String choices ? "&compacted=" + Recoveries.encode(choices) : "")
                + "&confirmed=" + isConfirmed);
        switch (report.path("state").asText()) {
            case "previewed" -> printPreview(report);
            case "refused" -> {
                out.document(report);
                printSkips();
                throw failure(report, "Nothing was changed.");
            }
            default -> printResult(report);
        }
    }

    /** Prints the progress to the standard error, so that JSON stays valid. */
    private ObjectNode await(String start) throws Exception {
        String broker = Collections.min(api.brokers());
        JsonNode report = api.post(BrokerApi.at(broker, start), "");
        String printed = "Starting";
        while (report.path("state").asText().equals("running")) {
            if (!report.path("progress").asText().equals(printed)) {
                printed = report.path("progress").asText();
                System.err.println(Output.escaped(printed));
            }
            try {
                report = api.get(
                        BrokerApi.at(broker, "repairs/" + report.path("id").asText()));
            } catch (PulsarAdminException failed) {
                throw AckRecoveryCommands.refusal(
                        String.valueOf(failed.getMessage()), "The command was interrupted. It is safe to repeat it.");
            }
        }
        return (ObjectNode) report;
    }

    /** A skip gives up the entries of one log, whatever keeps the repair from examining all others. */
    private void printSkips() throws Exception {
        if (out.json()) {
            return;
        }
        JsonNode diagnosis;
        try {
            diagnosis = api.get("diagnosis/cluster?search=false");
        } catch (PulsarAdminException failed) {
            out.note("Whether a skip can help is not known. Run diagnose.");
            return;
        }
        for (JsonNode finding : diagnosis.path("findings")) {
            List<JsonNode> steps = Output.elements(finding.path("steps"));
            if (steps.stream().anyMatch(step -> step.hasNonNull("skips"))) {
                out.paragraph("The repair has refused, but these steps let recoveries go on without it:");
                steps.stream()
                        .filter(step -> !step.path("command").asText().contains(TOOL + "repair "))
                        .forEach(step -> Step.of(step).print(out));
            }
        }
    }

    private void printPreview(JsonNode report) {
        out.document(report);
        if (!report.path("steps").isEmpty()) {
            out.note("This is a preview of --yes. If a bookie still has its data, take none of these steps:"
                    + " interrupt any decommissionbookie for it, and start it.");
        }
        printLosses(report, true);
        new Candidates(out).print(report.path("candidates"));
        printList("Steps, in this order:", report.path("steps"));
        printList("The repair will not be complete:", report.path("unrepaired"));
        if (!report.path("next").isEmpty()) {
            out.paragraph("Left to you:");
            report.path("next").forEach(step -> Step.of(step).print(out));
        }
        printList("Before the repair:", report.path("problems"));
        out.paragraph("Nothing was changed."
                + (report.path("steps").isEmpty()
                        ? ""
                        : " If the data of these bookies is gone for good, repeat the command with --yes."));
    }

    private void printResult(ObjectNode report) throws Exception {
        boolean isComplete = report.path("state").asText().equals("repaired");
        List<Step> left = new ArrayList<>();
        report.path("next").forEach(step -> left.add(Step.of(step)));
        addHanging(report, left);
        // The findings of an incomplete repair would only repeat its problems.
        if (isComplete || out.json()) {
            addDiagnosis(report, left);
        }
        out.document(report);
        if (!isComplete) {
            out.note(INCOMPLETE);
            printList("Problems:", report.path("problems"));
        } else if (report.path("steps").isEmpty()) {
            out.note("The repair is complete. No log needed a change.");
        } else {
            out.note("The repair is complete. The damaged topics have loaded.");
            out.note(
                    "Test readers have read them, unless a step says otherwise. Your consumers and compaction were not tested.");
        }
        if (!left.isEmpty()) {
            out.paragraph("Left to you, before you start the clients:");
            left.forEach(step -> step.print(out));
        }
        new Candidates(out).print(report.path("candidates"));
        out.note("");
        printLosses(report, false);
        if (!isComplete) {
            printList("Steps that are done:", report.path("steps"));
            throw out.json() ? failure(report, INCOMPLETE) : AckRecoveryCommands.refusal(INCOMPLETE);
        }
    }

    private void printLosses(JsonNode report, boolean isPreview) {
        JsonNode totals = report.path("totals");
        String examined = "Examined " + report.path("logs") + " logs.";
        if (totals.isEmpty()) {
            String none = isPreview ? " Found no further loss." : " Gave up nothing.";
            out.note(examined + (report.path("unrepaired").isEmpty() ? none : ""));
        } else {
            String found = report.path("candidates").findValuesAsText("choice").contains("give_up")
                    ? " Found without a copy, or given up by your choice:"
                    : " Found without a copy:";
            out.note(examined + (isPreview ? found : " Given up:"));
            out.line(ROW.formatted("LOGS", "ENTRIES", "ENDS", "CURSORS", "SCHEMAS", "COMPACTED", "KIND AND TOPICS"));
            totals.forEach(
                    total -> printKind(total, report.path("losses"), isPreview ? TOPICS_PER_KIND : Integer.MAX_VALUE));
            out.note(
                    "ENTRIES are messages or records. ENDS are open ledgers that have lost an unknown number of entries.");
            if (isPreview) {
                out.note(
                        "CURSORS store what was acknowledged. SCHEMAS counts versions, and COMPACTED counts compacted ledgers.");
                out.note("Each kind of log has its totals, followed by its worst topics. --json lists all topics.");
            }
        }
        printList("These topics have a ledger that may have been cut:", report.path("mayBeCut"));
        printList("An earlier repair has given up entries of:", report.path("repairedEarlier"));
        if (!report.path("consequences").isEmpty()) {
            // Never cut off, because --yes accepts each of them.
            out.paragraph("Consequences:");
            report.path("consequences").forEach(each -> out.wrap("  - ", each.asText()));
        }
    }

    private void printKind(JsonNode total, JsonNode losses, int limit) {
        String kind = total.path("kind").asText();
        List<JsonNode> topics = StreamSupport.stream(losses.spliterator(), false)
                .filter(loss -> loss.path("kind").asText().equals(kind) && !kind.equals("coordinator"))
                .limit(limit)
                .toList();
        if (topics.size() != 1) {
            printRow(total, kind.replace('_', ' '));
        }
        String lead = topics.size() == 1 ? kind.replace('_', ' ') + ": " : "  ";
        topics.forEach(loss -> printRow(loss, lead + loss.path("topic").asText().replaceFirst("^persistent://", "")));
    }

    private void printRow(JsonNode loss, String name) {
        out.line(String.format(
                ROW,
                loss.path("logs"),
                loss.path("entries"),
                loss.path("ends"),
                loss.path("cursors"),
                loss.path("schemas"),
                loss.path("compacted"),
                name));
    }

    private void printList(String heading, JsonNode lines) {
        if (!lines.isEmpty()) {
            out.paragraph(heading);
            first(lines).forEach(line -> out.wrap("  - ", line));
        }
    }

    private static List<String> first(JsonNode lines) {
        List<String> first = StreamSupport.stream(lines.spliterator(), false)
                .limit(MAX_LISTED)
                .map(JsonNode::asText)
                .collect(Collectors.toCollection(ArrayList::new));
        if (lines.size() > MAX_LISTED) {
            first.add("And " + (lines.size() - MAX_LISTED) + " more, which --json lists.");
        }
        return first;
    }

    private static PulsarAdminException failure(JsonNode report, String conclusion) {
        List<String> lines = first(report.path("problems"));
        lines.add(0, conclusion);
        return AckRecoveryCommands.refusal(lines.toArray(String[]::new));
    }

    private void addHanging(ObjectNode report, List<Step> left) throws Exception {
        boolean hasFailed =
                !add(report, "hanging", to -> new FindHanging(api, to).run()).isEmpty();
        boolean hangs = StreamSupport.stream(report.path("hanging").spliterator(), false)
                .anyMatch(broker -> broker.path("count").asInt() > 0);
        if (hangs || hasFailed) {
            String text = hangs ? "End the hanging transactions." : "It is not known whether transactions hang.";
            left.add(Step.of(text + " This command lists them.", TOOL + "find-hanging"));
        }
    }

    /** Takes only the summaries, because the steps of a diagnosis would start or repair the same bookies again. */
    private void addDiagnosis(ObjectNode report, List<Step> left) throws Exception {
        List<String> errors = add(report, "diagnosis", to -> new Diagnose(api, to).run(Map.of()));
        List<String> others = new ArrayList<>();
        for (JsonNode finding : report.at("/diagnosis/findings")) {
            String cause = finding.path("cause").asText();
            String summary = finding.path("reason").asText();
            if (cause.equals("bookies_down")) {
                left.add(Step.of(summary
                        + " Leave the lost ones down, and start any other: docs/repair.md#4-decide-and-go-on."));
            } else if (cause.equals("bookies_emptied")) {
                String warning =
                        " An emptied bookie can cut open ledgers. Run diagnose now, and restart none before that.";
                left.add(0, Step.of(summary + warning));
            } else if (!cause.equals("transaction_hanging")) {
                others.add(summary);
            }
        }
        others.addAll(errors);
        if (!others.isEmpty()) {
            left.add(Step.of("Diagnose what remains. " + String.join(" ", others), TOOL + "diagnose"));
        }
    }

    private interface Command {
        void run(Output to) throws Exception;
    }

    /** Adds the JSON of another command to the report. Returns the lines of its error, which does not fail the repair. */
    private List<String> add(ObjectNode report, String field, Command command) throws Exception {
        ByteArrayOutputStream document = new ByteArrayOutputStream();
        List<String> errors = List.of();
        try {
            command.run(new Output(new PrintStream(document, true, StandardCharsets.UTF_8), true));
        } catch (PulsarAdminException incomplete) {
            errors = List.of(String.valueOf(incomplete.getMessage()).split("\n", -1));
        }
        if (out.json()) {
            errors.forEach(System.err::println);
        }
        if (document.size() > 0) {
            report.set(field, new ObjectMapper().readTree(document.toByteArray()));
        }
        return errors;
    }
}
