package io.ackrecovery.pulsaradmin;

import static io.ackrecovery.pulsaradmin.AckRecoveryCommands.refusal;
import static io.ackrecovery.pulsaradmin.RulingText.ABORT;
import static io.ackrecovery.pulsaradmin.RulingText.COMMIT;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Prints the report of {@code end-transaction}: in full for one transaction, and as a table for several.
 *
 * @param decision the end that was asked for
 */
record EndText(Output out, JsonNode report, Optional<String> decision, boolean confirmed) {

    /** Returns the error, if the command has failed. */
    Optional<String> print() {
        if (detail().isObject()) {
            out.document(detail().path("previews"));
            printOne();
        } else {
            out.document(report);
            printTable();
        }
        return report.path("failed").asBoolean() ? Optional.of(summary()) : Optional.empty();
    }

    private JsonNode detail() {
        return report.path("detail");
    }

    private String summary() {
        return report.path("summary").asText();
    }

    /** Prints the evidence with a preview or a refusal. After an end, it prints only the result. */
    private void printOne() {
        String state = report.at("/transactions/0/state").asText();
        switch (state) {
            case "ended" -> out.note(summary());
            case "not_open" -> {
                printFindings();
                new RulingText(detail().path("ruling")).printEvidence(out);
                out.note(summary());
            }
            case "ended_in_part", "failed" -> {}
            case "coordinator_unloaded" -> {
                printFindings();
                out.note("Nothing was ended. " + summary() + " It does that with --yes.");
            }
            default -> {
                printFindings();
                printRuling(state.equals("open"));
            }
        }
        Paragraph.of(report).forEach(paragraph -> out.wrap("  ", paragraph.text()));
    }

    private void printFindings() {
        List<JsonNode> participants = Output.elements(detail().path("participants"));
        String transaction = report.at("/transactions/0/transaction").asText();
        if (!detail().path("previews").isEmpty()) {
            out.note(
                    participants.isEmpty()
                            ? "Transaction " + transaction
                            : RulingText.effectOnUsers(participants, "transaction " + transaction));
        }
        FirstMessageText.of(Stream.of(detail()))
                .ifPresent(first -> out.wrap(
                        "  ", (first.ageInMillis() < 0 ? "" : "Open for " + first.age() + ". ") + first.sentences()));
        participants.forEach(out::participant);
        Output.texts(detail().path("notes")).forEach(note -> out.note("  " + note));
    }

    private void printRuling(boolean isPreview) {
        JsonNode ruling = detail().path("ruling");
        if (!ruling.isObject()) {
            return;
        }
        RulingText text = new RulingText(ruling);
        text.printEvidence(out);
        List<String> offered = text.offered();
        // An operator can be about to force the named end, or to follow a refusal to an offered one.
        text.cautions(Stream.of(COMMIT, ABORT)
                        .filter(end -> offered.isEmpty() || offered.contains(end) || decision.equals(Optional.of(end)))
                        .toList())
                .forEach(paragraph -> out.wrap("  ", paragraph));
        if (isPreview) {
            printEnds(text, offered);
        }
        text.printLink(out);
    }

    private void printEnds(RulingText text, List<String> offered) {
        // A commit that releases is not quite what was asked for, so the operator gets the choice again.
        boolean offersBoth = decision.equals(Optional.of(COMMIT))
                && offered.size() > 1
                && Output.elements(detail().path("choices")).stream()
                        .anyMatch(choice -> choice.path("releases").asBoolean());
        List<String> ends = offersBoth ? offered : decision.map(List::of).orElse(offered);
        for (String end : ends) {
            JsonNode refusal = text.ruling().path(end).path("refusal");
            Step.of(text.action(end) + " " + text.cost(end)
                            + (refusal.isTextual()
                                    ? " The " + end + " would be refused: " + refusal.asText() + "."
                                    : ""))
                    .print(out);
        }
        String next = ends.isEmpty()
                ? RulingText.NO_SAFE_END
                : "Repeat the command with --" + String.join(" or --", ends) + " and --yes. That cannot be undone.";
        out.note("  Nothing was ended. " + (text.idMayBeReused() ? "Read the manual before you go on. " : "") + next);
    }

    /** Transactions with the same reason share a numbered note. */
    private void printTable() {
        List<JsonNode> rows = Output.elements(report.path("transactions"));
        List<String> reasons =
                rows.stream().map(row -> row.path("reason").asText()).distinct().toList();
        if (!rows.isEmpty()) {
            out.columns(
                    "",
                    List.of("TRANSACTION", confirmed ? "RESULT" : "STATE", "NOTE", "PARTICIPANTS"),
                    rows.stream()
                            .map(row -> List.of(
                                    row.path("transaction").asText(),
                                    row.path("label").asText(),
                                    "[" + (reasons.indexOf(row.path("reason").asText()) + 1) + "]",
                                    row.path("holds").asText())));
            out.note("");
        }
        for (int i = 0; i < reasons.size(); i++) {
            out.wrap("[" + (i + 1) + "] ", reasons.get(i));
        }
        Paragraph.of(report).forEach(paragraph -> out.note(paragraph.text()));
        if (!report.path("failed").asBoolean()) {
            out.note(summary());
        }
        if (!confirmed && !rows.isEmpty()) {
            boolean lacksEnd = rows.stream().anyMatch(row -> is(row, "open") && !row.hasNonNull("end"));
            out.note("Nothing was ended. Repeat the command with " + (lacksEnd ? "--commit or --abort and " : "")
                    + "--yes. That cannot be undone.");
        }
        if (rows.stream().anyMatch(row -> is(row, "undecided"))) {
            out.note("find-hanging shows who has sent the undecided ones. When their owners have answered, give"
                    + " --transaction the ids with the same end, separated by commas.");
        }
    }

    private static boolean is(JsonNode row, String state) {
        return row.path("state").asText().equals(state);
    }
}
