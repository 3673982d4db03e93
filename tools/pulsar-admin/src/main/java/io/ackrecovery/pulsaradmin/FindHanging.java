package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pulsar.client.admin.PulsarAdminException;

/** The command {@code find-hanging}: what the last check of each broker has found. */
record FindHanging(BrokerApi api, Output out) {

    /** Fails after its output if a broker has no result, because an empty list is then no all-clear. */
    void run() throws Exception {
        Map<String, JsonNode> reports = new TreeMap<>();
        List<String> missing = new ArrayList<>();
        for (String broker : api.brokers()) {
            try {
                JsonNode report = api.get("hanging?broker=" + Recoveries.encode(broker));
                reports.put(broker, report);
                if (!report.hasNonNull("checkedAt")) {
                    missing.add("Broker " + broker + " has not checked: "
                            + report.path("off").asText("it has just started"));
                }
            } catch (PulsarAdminException failed) {
                missing.add("Broker " + broker + " did not answer: " + failed.getMessage());
            }
        }
        out.document(reports);
        reports.forEach(this::print);
        if (reports.values().stream().anyMatch(report -> report.path("count").asInt() > 0)) {
            out.note("Without --yes, end-transaction only shows what it would do.");
        } else if (reports.values().stream().anyMatch(FindHanging::isInconclusive)) {
            missing.add("For some transactions, it is not known whether they hang");
        } else if (missing.isEmpty()) {
            out.note("No hanging transaction was found in the loaded topics and coordinators.");
        }
        if (!missing.isEmpty()) {
            throw AckRecoveryCommands.refusal(missing.toArray(String[]::new));
        }
    }

    private static boolean isInconclusive(JsonNode report) {
        return !report.path("notKnown").isEmpty() || report.path("incomplete").asBoolean();
    }

    private void print(String broker, JsonNode report) {
        for (JsonNode hanging : report.path("transactions")) {
            out.note("Transaction %s on broker %s: %s, open for at least %s s"
                    .formatted(
                            hanging.path("transaction").asText(),
                            broker,
                            hanging.path("kind").asText().replace('_', ' '),
                            hanging.path("ageInMillis").asLong() / 1000));
            hanging.path("participants").forEach(out::participant);
            out.note(
                    hanging.hasNonNull("decision")
                            ? "  To end it:"
                            : "  No decision was found. Check in the application whether it was committed, then run one of:");
            hanging.path("commands").forEach(command -> out.note("    " + command.asText()));
        }
        int omitted = report.path("count").asInt() - report.path("transactions").size();
        if (omitted > 0) {
            out.note("Broker " + broker + " has " + omitted + " more.");
        }
        for (JsonNode each : report.path("notKnown")) {
            out.note("Not known on broker %s: %s old transactions of coordinator %s: %s"
                    .formatted(
                            broker,
                            each.path("transactions"),
                            each.path("coordinator"),
                            each.path("reason").asText()));
        }
        if (report.path("incomplete").asBoolean()) {
            out.note(
                    "Broker " + broker + " has not checked all transactions; raise ackRecoveryHangingMaxTransactions.");
        }
    }
}
