package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.client.admin.PulsarAdminException;

/** Prints the stored records of skips, losses, repairs and ended transactions, the latest first. */
record History(BrokerApi api, Output out) {

    private static final String UNKNOWN = "an unknown time";

    /** Behind a balancer, another request can reach a broker that is upgraded. */
    private static final int ATTEMPTS = 8;

    void run(Map<String, Object> options) throws Exception {
        RecoveryFilter filter = RecoveryFilter.of(options);
        JsonNode history = read("history?stored=true" + filter.parameters());
        out.document(history);
        List<JsonNode> records = Output.elements(history.path("events"));
        records.forEach(this::print);
        List<String> dropped = Output.texts(history.path("dropped"));
        dropped.forEach(out::note);
        List<String> problems = Output.texts(history.path("problems"));
        if (!problems.isEmpty()) {
            throw AckRecoveryCommands.refusal(Stream.concat(Stream.of("The history is incomplete."), problems.stream())
                    .toArray(String[]::new));
        }
        if (records.isEmpty()) {
            out.note("No skip, loss, repair or ended transaction is "
                    + (dropped.isEmpty() ? "on record" : "among the records that are kept")
                    + (filter.isEmpty() ? "." : " for this name."));
        }
    }

    private JsonNode read(String path) throws Exception {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            try {
                return api.get(path);
            } catch (PulsarAdminException failed) {
                if (failed.getStatusCode() != 400
                        || !String.valueOf(failed.getMessage()).startsWith("unknown parameter")) {
                    throw failed;
                }
            }
        }
        throw AckRecoveryCommands.refusal("This broker's release stores no history; upgrade it, or ask another broker");
    }

    private void print(JsonNode record) {
        JsonNode account = record.path("account");
        out.line(record.path("at").asText() + "  " + headline(record));
        out.wrap(
                "  ",
                (record.has("by") ? "by " + record.get("by").asText() + ", " : "") + "on broker "
                        + record.path("node").asText());
        if (!record.has("transaction")
                && (!record.has("by") || account.path("gaps").isEmpty())) {
            out.wrap("  ", record.path("detail").asText());
        }
        account.path("gaps").forEach(gap -> out.wrap("  gap: ", gap(gap)));
        Output.elements(account.path("transactions")).stream()
                .collect(Collectors.groupingBy(
                        each -> each.path("effect").asText().replace('_', ' '),
                        TreeMap::new,
                        Collectors.mapping(each -> each.path("transaction").asText(), Collectors.joining(" "))))
                .forEach((effect, transactions) ->
                        out.wrap("  transactions, " + Output.escaped(effect) + ": ", transactions));
        if (account.has("origin")) {
            out.wrap("  first message: ", origin(account.get("origin")));
        }
        account.path("parts")
                .forEach(part -> out.wrap(
                        "  ",
                        (part.has("subscription") ? "subscription " : "topic ")
                                + Output.shortName(part)
                                + (part.has("detail")
                                        ? ": " + part.get("detail").asText()
                                        : "")));
        if (account.path("omitted").asInt() > 0) {
            out.wrap("  ", "and " + account.get("omitted") + " more, which the record does not list");
        }
        if (account.has("note")) {
            out.wrap("  ", account.get("note").asText());
        }
        out.line("");
    }

    private static String headline(JsonNode record) {
        return record.path("event").asText()
                + (record.has("transaction")
                        ? " of transaction " + record.get("transaction").asText()
                        : "")
                + (record.has("id") ? " in " + Output.shortName(record) : "");
    }

    private static String gap(JsonNode gap) {
        String times = gap.has("from") || gap.has("to")
                ? "between " + gap.path("from").asText(UNKNOWN) + " and "
                        + gap.path("to").asText(UNKNOWN)
                : "at " + UNKNOWN;
        return gap.path("where").asText() + Output.entries(gap) + ", sent " + times;
    }

    private static String origin(JsonNode message) {
        return message.path("position").asText() + " in " + Output.shortName(message) + ", sent by producer "
                + message.path("producer").asText() + " at "
                + message.path("sentAt").asText();
    }
}
