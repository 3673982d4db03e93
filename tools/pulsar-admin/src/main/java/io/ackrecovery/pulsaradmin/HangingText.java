package io.ackrecovery.pulsaradmin;

import static io.ackrecovery.pulsaradmin.Output.elements;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Prints hanging transactions. Those with the same cause and ruling share their explanation. */
record HangingText(Output out) {

    private record Cause(String kind, JsonNode ruling) {}

    private record Found(String broker, JsonNode hanging) {}

    /**
     * Prints each cause as a paragraph.
     *
     * @param reports by broker
     * @param rulings by transaction. Without one, a transaction has only the decision of its own broker
     */
    void print(Map<String, JsonNode> reports, Map<String, JsonNode> rulings) {
        Map<Cause, List<Found>> byCause = new LinkedHashMap<>();
        reports.forEach((broker, report) -> {
            for (JsonNode hanging : report.path("transactions")) {
                Cause cause = new Cause(
                        hanging.path("kind").asText(),
                        printed(rulings.getOrDefault(hanging.path("transaction").asText(), hanging)));
                byCause.computeIfAbsent(cause, first -> new ArrayList<>()).add(new Found(broker, hanging));
            }
        });
        byCause.forEach(this::printCause);
    }

    /** Rulings that differ only in what is not printed are one cause. */
    private static JsonNode printed(JsonNode ruling) {
        ObjectNode copy = ruling.deepCopy();
        copy.retain("outcome", "decision", "reason", "unexamined", "idMayBeReused", "warnings");
        for (String end : List.of(EndHanging.COMMIT, EndHanging.ABORT)) {
            copy.putObject(end).put("effect", ruling.path(end).path("effect").asText());
        }
        return copy;
    }

    private void printCause(Cause cause, List<Found> found) {
        long count = found.stream()
                .map(each -> each.hanging().path("transaction"))
                .distinct()
                .count();
        out.note(RulingText.effectOnUsers(
                all(found, "participants"), count + (count == 1 ? " hanging transaction" : " hanging transactions")));
        found.forEach(this::printTransaction);
        out.wrap("  ", "Cause: " + (count == 1 ? "It " : "Each ") + describe(cause.kind()));
        RulingText ruling = new RulingText(cause.ruling());
        ruling.printEvidence(out);
        cause.ruling().path("warnings").forEach(warning -> out.wrap("  ", warning.asText()));
        Map<String, List<String>> byEnd = all(found, "commands").stream()
                .map(JsonNode::asText)
                .distinct()
                .collect(Collectors.groupingBy(
                        command -> command.contains(" --commit") ? EndHanging.COMMIT : EndHanging.ABORT,
                        LinkedHashMap::new,
                        Collectors.toList()));
        byEnd.forEach((end, commands) -> out.step(ruling.step(end), commands));
        if (byEnd.isEmpty()) {
            out.step(EndHanging.NO_SAFE_END, List.of());
        }
        ruling.printLink(out);
        out.note("");
    }

    private void printTransaction(Found found) {
        out.wrap(
                "  ",
                "Transaction %s on broker %s, open for at least %s s"
                        .formatted(
                                found.hanging().path("transaction").asText(),
                                found.broker(),
                                found.hanging().path("ageInMillis").asLong() / 1000));
        found.hanging().path("participants").forEach(each -> out.wrap("    ", Output.describe(each)));
    }

    private static List<JsonNode> all(List<Found> found, String field) {
        return found.stream()
                .flatMap(each -> elements(each.hanging().path(field)).stream())
                .toList();
    }

    private static String describe(String kind) {
        return switch (kind) {
            case "unknown_to_coordinator" -> "is unknown to its coordinator.";
            case "overdue" -> "is overdue: still open after its timeout.";
            case "in_doubt" -> "is in doubt after a skip. If its client is still running it, let the client end it.";
            default -> "is " + kind.replace('_', ' ') + ".";
        };
    }
}
