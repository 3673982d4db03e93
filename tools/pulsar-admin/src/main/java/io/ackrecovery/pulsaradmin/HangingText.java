package io.ackrecovery.pulsaradmin;

import static io.ackrecovery.pulsaradmin.Output.elements;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.operations.text.EndCommands;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Prints hanging transactions. Those with the same cause and ruling share their explanation. Each then has its own
 * paragraph, so that no block of commands ends several.
 */
record HangingText(Output out) {

    /** With more, a transaction and its explanation would not fit on one screen. */
    private static final int MAX_PARTICIPANTS = 4;

    /** Of one cause whose decision is proven. The others need no look, because one command ends them all. */
    private static final int MAX_PROVEN = 20;

    private record Cause(String kind, JsonNode ruling) {}

    private record Found(String broker, JsonNode hanging) {}

    /**
     * Prints each cause with its transactions.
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
        if (rulings.size() > 1) {
            out.note("One command ends all whose decision the evidence proves, and lists the others:");
            out.line("    " + EndCommands.ALL_DECIDED + " --yes");
        }
    }

    /** Rulings that differ only in what is not printed are one cause. */
    private static JsonNode printed(JsonNode ruling) {
        ObjectNode copy = ruling.deepCopy();
        copy.retain(
                "pending",
                "outcome",
                "decision",
                "reason",
                "unexamined",
                "idMayBeReused",
                "proven",
                "warnings",
                "advice");
        for (String end : List.of(RulingText.COMMIT, RulingText.ABORT)) {
            copy.putObject(end)
                    .put("effect", ruling.path(end).path("effect").asText())
                    .put("withheld", ruling.path(end).path("withheld").asBoolean());
        }
        return copy;
    }

    private void printCause(Cause cause, List<Found> found) {
        Map<String, List<Found>> byTransaction = found.stream()
                .collect(Collectors.groupingBy(
                        each -> each.hanging().path("transaction").asText(), LinkedHashMap::new, Collectors.toList()));
        int count = byTransaction.size();
        out.note(RulingText.effectOnUsers(
                all(found, "participants"), count + (count == 1 ? " hanging transaction" : " hanging transactions")));
        out.wrap("  ", "Cause: " + (count == 1 ? "It " : "Each ") + describe(cause.kind()));
        RulingText ruling = new RulingText(cause.ruling());
        ruling.printEvidence(out);
        ruling.explanation().forEach(paragraph -> out.wrap("  ", paragraph.text()));
        int shown = cause.ruling().path("proven").asBoolean() ? Math.min(count, MAX_PROVEN) : count;
        byTransaction.entrySet().stream()
                .limit(shown)
                .forEach(each -> printTransaction(each.getKey(), each.getValue(), ruling));
        if (shown < count) {
            out.paragraph("  And " + (count - shown) + " more, which the preview of --all-decided lists.");
        }
        if (count > 1) {
            Cautions.remind(out, ruling.explanation());
        }
        ruling.printLink(out);
        out.note("");
    }

    /** @param reports those of all brokers that list the transaction */
    private void printTransaction(String transaction, List<Found> reports, RulingText ruling) {
        long age = reports.stream()
                .mapToLong(each -> each.hanging().path("ageInMillis").asLong())
                .max()
                .orElseThrow();
        Optional<FirstMessageText> first = FirstMessageText.of(reports.stream().map(Found::hanging));
        out.paragraph("  Transaction %s on %s %s, open for %s"
                .formatted(
                        transaction,
                        reports.size() == 1 ? "broker" : "brokers",
                        reports.stream().map(Found::broker).collect(Collectors.joining(", ")),
                        first.filter(message -> message.ageInMillis() > age)
                                .map(FirstMessageText::age)
                                .orElse("at least " + age / 1000 + " s")));
        first.ifPresent(message -> out.wrap("    ", message.sentences()));
        List<String> participants = all(reports, "participants").stream()
                .map(Output::describe)
                .distinct()
                .toList();
        participants.stream().limit(MAX_PARTICIPANTS).forEach(each -> out.wrap("    ", each));
        if (participants.size() > MAX_PARTICIPANTS) {
            out.wrap("    ", "And " + (participants.size() - MAX_PARTICIPANTS) + " more, which the preview lists.");
        }
        List<EndCommands> ends =
                reports.stream().map(each -> CommandParts.of(each.hanging())).toList();
        ends.stream()
                .flatMap(each -> each.decisions().stream())
                .distinct()
                .forEach(end -> Step.of(ruling.action(end), merged(ends, end)).print(out));
    }

    /** Each broker names only its own topics. */
    private static String merged(List<EndCommands> ofBrokers, String end) {
        List<EndCommands> offering = ofBrokers.stream()
                .filter(each -> each.decisions().contains(end))
                .toList();
        EndCommands first = offering.get(0);
        List<String> topics =
                offering.stream().flatMap(each -> each.topics().stream()).toList();
        return new EndCommands(first.transaction(), List.of(end), topics, first.giveUp(), first.confirmed())
                .command(end);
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
