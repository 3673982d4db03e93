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
    private static final String ROW = "%5s %9s %5s %8s %8s %10s  %s";

    /** Fails after its output if it has refused, or if something may not load after the repair. */
    void run(Map<String, Object> options, boolean isConfirmed) throws Exception {
        if (!(options.get(BOOKIES) instanceof String bookies)) {
            throw AckRecoveryCommands.refusal(
                    "Specify the bookies whose data is gone with --bookies, as diagnose prints it");
        }
        ObjectNode report = await("repairs?bookies=" + Recoveries.encode(bookies)
                + "&namespace=" + Recoveries.encode(Objects.toString(options.get(RecoveryFilter.NAMESPACE), ""))
                // Earlier brokers refuse this parameter.
                + (options.get(COMPACTED) instanceof String choices ? "&compacted=" + Recoveries.encode(choices) : "")
                + "&confirmed=" + isConfirmed);
        String state = report.path("state").asText();
        if (!state.equals("refused")) {
            printPlan(report);
        }
        if (state.equals("repaired") || state.equals("incomplete")) {
            addFindings(report, state.equals("repaired"));
        }
        out.document(report);
        conclude(state, report);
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

    private void printPlan(JsonNode report) {
        boolean isPreview = report.path("state").asText().equals("previewed");
        boolean hasLosses = !report.path("totals").isEmpty();
        String some = isPreview ? " Found without a copy:" : " Given up:";
        String none = isPreview ? " Found no further loss." : " Gave up nothing.";
        out.note("Examined " + report.path("logs") + " logs."
                + (hasLosses ? some : report.path("unrepaired").isEmpty() ? none : ""));
        if (hasLosses) {
            out.note(String.format(
                    ROW,
                    "LOGS",
                    "ENTRIES",
                    "ENDS",
                    "CURSORS",
                    "SCHEMAS",
                    "COMPACTED",
                    isPreview ? "KIND, AND ITS WORST TOPICS" : "KIND, AND ITS TOPICS"));
            report.path("totals")
                    .forEach(total ->
                            printKind(total, report.path("losses"), isPreview ? TOPICS_PER_KIND : Integer.MAX_VALUE));
            out.note("Each kind of log has a row with its totals, followed by its topics."
                    + (isPreview ? " --json lists the other topics." : ""));
            out.note(
                    "ENTRIES are messages or records. ENDS are open ledgers that have lost an unknown number of entries.");
            out.note(
                    "CURSORS store what was acknowledged. SCHEMAS counts versions, and COMPACTED counts compacted ledgers.");
        }
        printList("These topics have a ledger that may have been cut:", report.path("mayBeCut"));
        printList("An earlier repair has given up entries of:", report.path("repairedEarlier"));
        printList("Consequences:", report.path("consequences"));
        printList(isPreview ? "Steps, in this order:" : "Steps that are done:", report.path("steps"));
        if (isPreview) {
            printList("The repair will NOT be complete:", report.path("unrepaired"));
        }
        if (!report.path("next").isEmpty()) {
            out.note("");
            out.note("Left to you:");
            report.path("next").forEach(out::step);
        }
    }

    private void printKind(JsonNode total, JsonNode losses, int topics) {
        String kind = total.path("kind").asText();
        printRow(total, kind.replace('_', ' '));
        StreamSupport.stream(losses.spliterator(), false)
                .filter(loss -> loss.path("kind").asText().equals(kind) && !kind.equals("coordinator"))
                .limit(topics)
                .forEach(loss ->
                        printRow(loss, "  " + loss.path("topic").asText().replaceFirst("^persistent://", "")));
    }

    private void printRow(JsonNode loss, String name) {
        out.note(String.format(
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
            out.note("");
            out.note(heading);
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

    private interface Look {
        void run(Output to) throws Exception;
    }

    /** The transactions that people must end, and whatever else is wrong. Neither keeps a log from loading. */
    private void addFindings(ObjectNode report, boolean isComplete) throws Exception {
        add(report, "hanging", to -> new FindHanging(api, to).run());
        // The diagnosis sees only loaded topics, so its all-clear would contradict the problems below it.
        if (isComplete || out.json()) {
            add(report, "diagnosis", to -> new Diagnose(api, to).run(Map.of()));
        }
    }

    private void add(ObjectNode report, String field, Look look) throws Exception {
        ByteArrayOutputStream document = new ByteArrayOutputStream();
        out.note("");
        try {
            look.run(out.json() ? new Output(new PrintStream(document, true, StandardCharsets.UTF_8), true) : out);
        } catch (PulsarAdminException incomplete) {
            System.err.println(incomplete.getMessage());
        }
        if (document.size() > 0) {
            report.set(field, new ObjectMapper().readTree(document.toByteArray()));
        }
    }

    private void conclude(String state, JsonNode report) throws PulsarAdminException {
        switch (state) {
            case "previewed" -> {
                printList("Before the repair:", report.path("problems"));
                out.note("");
                out.note("Nothing was changed."
                        + (report.path("steps").isEmpty()
                                ? ""
                                : " If the data of these bookies is gone for good, repeat the command with --yes."));
            }
            case "repaired" -> {
                out.note("");
                out.note("The repair is complete. The damaged topics have loaded.");
                out.note("Test readers have read from them, except where a step above says otherwise.");
                out.note("Consuming from your subscriptions and compaction were not tested, because both change data.");
                out.note("Follow the steps above and end the listed transactions before you start the clients.");
            }
            default -> {
                List<String> lines = first(report.path("problems"));
                lines.add(
                        state.equals("refused")
                                ? "Nothing was changed."
                                : "The repair is NOT complete. It is safe to repeat it.");
                throw AckRecoveryCommands.refusal(lines.toArray(String[]::new));
            }
        }
    }
}
