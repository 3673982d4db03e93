package io.ackrecovery.pulsaradmin;

import static io.ackrecovery.pulsaradmin.Output.texts;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The sentences of a broker's ruling, as {@code find-hanging} and {@code end-transaction} print them.
 *
 * @param ruling if {@code find-hanging} has got none, the finding of one broker. That has only an explanation and actions
 */
record RulingText(JsonNode ruling) {

    static final String COMMIT = "commit";
    static final String ABORT = "abort";
    static final String NO_SAFE_END =
            "No end is safe now. Without --yes, end-transaction shows what --commit or --abort needs.";

    /**
     * The first line of a finding.
     *
     * @param transactions their number or id, with the noun
     */
    static String effectOnUsers(List<JsonNode> participants, String transactions) {
        List<String> blocked = names(participants, each -> !each.hasNonNull("subscription") && isHolding(each));
        if (!blocked.isEmpty()) {
            return "Consumers of " + first(blocked) + " are blocked by " + transactions + ".";
        }
        List<String> pending = names(participants, RulingText::isHolding);
        return pending.isEmpty()
                ? "Clients can be waiting for the end of " + transactions + "."
                : "Acknowledgements of " + first(pending) + " stay pending in " + transactions + ".";
    }

    /** A coordinator also lists participants in which the transaction has ended. */
    private static boolean isHolding(JsonNode participant) {
        return participant.path("holds").asBoolean();
    }

    private static List<String> names(List<JsonNode> participants, Predicate<JsonNode> filter) {
        return participants.stream()
                .filter(filter)
                .map(Output::shortName)
                .distinct()
                .toList();
    }

    private static String first(List<String> names) {
        return names.get(0) + (names.size() > 1 ? " and " + (names.size() - 1) + " more" : "");
    }

    /** The ends that may be right. */
    List<String> offered() {
        return ruling.hasNonNull("decision")
                ? List.of(ruling.get("decision").asText())
                : Stream.of(COMMIT, ABORT)
                        .filter(end -> !ruling.path(end).path("withheld").asBoolean())
                        .toList();
    }

    boolean idMayBeReused() {
        return ruling.path("idMayBeReused").asBoolean();
    }

    void printEvidence(Output out) {
        if (ruling.hasNonNull("outcome")) {
            out.wrap(
                    "  ",
                    "Decision: " + ruling.get("outcome").asText() + ". Evidence: "
                            + ruling.path("reason").asText() + ".");
        }
    }

    /** The paragraphs to read before the printed commands. */
    List<Paragraph> explanation() {
        if (ruling.path("pending").asBoolean()) {
            return List.of(
                    new Paragraph(Paragraph.NOTE, "End nothing yet. Repeat the command to continue the search."));
        }
        if (hasAdvice()) {
            return Paragraph.of(ruling.get("advice"));
        }
        String last = offered().isEmpty() ? NO_SAFE_END : "An end cannot be undone.";
        return Stream.concat(
                        texts(ruling.path("warnings")).stream()
                                .map(warning -> new Paragraph(Paragraph.CAUTION, warning)),
                        Stream.of(new Paragraph(Paragraph.NOTE, last)))
                .toList();
    }

    /** What was not examined, and the cautions of these ends. */
    List<String> cautions(List<String> ends) {
        return Stream.concat(
                        texts(ruling.at("/advice/notes")).stream(),
                        ends.stream().flatMap(end -> texts(advice(end).path("cautions")).stream()))
                .distinct()
                .toList();
    }

    /** The cautions that still hold after this end. */
    List<String> lasting(String end) {
        return texts(advice(end).path("lastingCautions"));
    }

    /** When this end is right. */
    String action(String end) {
        if (hasAdvice()) {
            return advice(end).path("action").asText();
        }
        boolean isClear = ruling.hasNonNull("decision")
                && !ruling.path("outcome").asText().equals("conflict")
                && !idMayBeReused();
        return isClear ? "End it." : "Only if the application shows that this end is right, " + end + " it.";
    }

    String cost(String end) {
        return advice(end).path("effect").asText();
    }

    void printLink(Output out) {
        out.wrap("  ", "More: " + ruling.at("/advice/section").asText("docs/hanging.md#find-and-end-them"));
    }

    private boolean hasAdvice() {
        return ruling.has("advice");
    }

    private JsonNode advice(String end) {
        return ruling.path("advice").path(end);
    }
}
