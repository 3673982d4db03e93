package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.function.Predicate;

/** The sentences of a broker's ruling, as {@code find-hanging} and {@code end-transaction} print them. */
record RulingText(JsonNode ruling) {

    /** Ends each effect, except from a broker of release 1.5.0 or earlier. */
    private static final String MORE = " More: ";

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

    /** A coordinator also lists participants in which the transaction has ended. Only their state shows that. */
    private static boolean isHolding(JsonNode participant) {
        String state = participant.path("state").asText();
        return state.startsWith("holds") && !state.startsWith("holds back nothing");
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

    void printEvidence(Output out) {
        if (ruling.hasNonNull("outcome")) {
            out.wrap(
                    "  ",
                    "Decision: " + ruling.get("outcome").asText() + ". Evidence: "
                            + ruling.path("reason").asText() + ".");
        }
        if (ruling.hasNonNull("unexamined")) {
            out.wrap("  ", ruling.get("unexamined").asText());
        }
    }

    /** When this end is right, and what it costs. */
    String step(String end) {
        return (condition(end) + " " + cost(end)).strip();
    }

    private String condition(String end) {
        if (EndHanging.idMayBeReused(ruling)) {
            return "Both ends may be wrong. Check in the application which client has sent the open messages.";
        }
        if (EndHanging.isConflict(ruling)) {
            return "Its records contradict each other, and only one end is allowed. Check in the application first.";
        }
        return ruling.hasNonNull("decision")
                ? "End it."
                : "If you know that it was " + (end.equals(EndHanging.COMMIT) ? "" : "not ") + "committed, " + end
                        + " it.";
    }

    String cost(String end) {
        return effect(end)[0];
    }

    void printLink(Output out) {
        String[] effect = effect(EndHanging.COMMIT);
        out.wrap("  ", "More: " + (effect.length > 1 ? effect[1] : "docs/hanging.md#find-and-end-them"));
    }

    private String[] effect(String end) {
        return ruling.path(end).path("effect").asText().split(MORE, 2);
    }
}
