package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** Prints what a skip would lose, or what it has skipped. */
record SkipText(Output out, JsonNode recovery, JsonNode preview) {

    /** @param confirmation the options that carry out the skip */
    void printPreview(String confirmation) {
        if (isIncomplete()) {
            out.note(preview.at("/notes/0").asText());
        }
        out.note(
                isCoordinator()
                        ? "No client with transactions can start, and running ones can fail."
                        : "Consumers of " + Output.shortName(recovery) + " are blocked.");
        out.wrap("  ", "Cause: " + preview.path("lastCause").asText());
        out.wrap("  ", "A skip leaves out " + gap() + ", in the log of " + Output.name(recovery) + ".");
        printTransactions();
        Output.texts(preview.path("notes")).stream()
                .skip(isIncomplete() ? 1 : 0)
                .forEach(note -> out.wrap("  ", note));
        printConfirmation(confirmation);
    }

    void printPreviewInTopic() {
        out.note("Consumers of " + Output.shortName(recovery) + " stop at lost entries.");
        out.wrap("  ", "Cause: " + preview.path("lastCause").asText());
        out.wrap("  ", "A skip leaves out " + gap() + ".");
        Output.texts(preview.path("notes")).forEach(note -> out.wrap("  ", note));
        printConfirmation("--yes");
    }

    private void printConfirmation(String confirmation) {
        out.wrap(
                "  ",
                "Nothing was skipped. Repeat the command with " + confirmation
                        + " to continue without this data. That cannot be undone.");
        out.wrap("  ", "More: docs/operations.md#restore-or-skip-lost-data");
    }

    void printResultInTopic() {
        out.note("The topic continues without this data.");
        out.wrap("  ", "Skipped " + gap() + ", in " + Output.shortName(recovery) + ".");
        out.wrap("  ", preview.at("/times/text").asText());
        lastingCautions().forEach(caution -> out.wrap("  ", caution));
        out.wrap("  ", "Diagnose again: each further ledger with a loss needs its own skip.");
        out.wrap("  ", "More: docs/operations.md#3-confirm");
    }

    private List<String> lastingCautions() {
        return Paragraph.of(preview).stream()
                .filter(Paragraph::lasts)
                .map(Paragraph::text)
                .toList();
    }

    void printResult(SkipResult result) {
        if (result == SkipResult.NOT_NEEDED) {
            out.note(
                    "Nothing was skipped: the recovery of " + Output.name(recovery) + " has read this data after all.");
            return;
        }
        out.note("The recovery continues without this data.");
        String where = gap() + ", in the log of " + Output.name(recovery);
        out.wrap(
                "  ",
                result == SkipResult.SKIPPED
                        ? "Skipped " + where + "."
                        : "Its replay skips " + where
                                + ", unless that can be read again. history then has the result.");
        if (preview.hasNonNull("times")) {
            out.wrap("  ", preview.at("/times/text").asText());
        }
        if (isIncomplete()) {
            out.wrap("  ", "The preview was incomplete.");
        }
        if (!preview.path("transactions").isEmpty()) {
            // The printed commands have --yes, and after the skip there is no preview.
            printTransactions();
        }
        List<String> lasting = lastingCautions();
        lasting.forEach(caution -> out.wrap("  ", caution));
        if (isCoordinator() && lasting.isEmpty()) {
            out.wrap("  ", Cautions.NOT_KNOWN);
        }
        out.wrap("  ", "Diagnose again: a second loss stops the recovery once more.");
        out.wrap("  ", "More: docs/operations.md#3-confirm");
    }

    private void printTransactions() {
        out.wrap(
                "  ",
                "Transactions that may be affected: " + preview.path("transactionCount")
                        + (isIncomplete() ? " found so far" : " found") + ", others unknown");
        preview.path("transactions")
                .forEach(each -> out.wrap(
                        "    ",
                        each.path("transaction").asText() + " "
                                + each.path("effect").asText().replace('_', ' ')));
    }

    /** Its first note then says why. */
    private boolean isIncomplete() {
        return !preview.path("complete").asBoolean(true);
    }

    private boolean isCoordinator() {
        return recovery.path("kind").asText().equals("transaction_coordinator");
    }

    private String gap() {
        JsonNode gap = preview.path("gap");
        return gap.isObject() ? gap.path("where").asText() + Output.entries(gap) : "an unknown part";
    }
}
