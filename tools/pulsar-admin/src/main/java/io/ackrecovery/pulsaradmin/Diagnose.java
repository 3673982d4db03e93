package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.pulsar.admin.cli.extensions.ParameterDescriptor;
import org.apache.pulsar.admin.cli.extensions.ParameterType;

/** The command {@code diagnose}: prints what the broker has found out. */
record Diagnose(BrokerApi api, Output out) {

    private static final int WIDTH = 110;

    private static final String TOPIC = "TOPIC";

    static ParameterDescriptor topic() {
        return ParameterDescriptor.builder()
                .names(List.of(TOPIC))
                .description("A topic, partitioned topic or partition")
                .type(ParameterType.STRING)
                .mainParameter(true)
                .required(true)
                .build();
    }

    /** Fails after its output if something was not examined. */
    void run(Map<String, Object> options) throws Exception {
        JsonNode diagnosis = ask(
                Objects.toString(options.get(TOPIC), ""),
                Objects.toString(options.get(RecoveryFilter.SUBSCRIPTION), ""));
        out.document(diagnosis);
        out.note(diagnosis.path("topic").asText() + " at "
                + diagnosis.path("checkedAt").asText());
        diagnosis.path("findings").forEach(this::print);
        if (diagnosis.path("findings").isEmpty()) {
            out.note("");
            out.note("Found nothing that holds back its consumers.");
            diagnosis.path("checked").forEach(line -> wrap("  ", line.asText()));
        }
        List<String> incomplete = new ArrayList<>();
        diagnosis.path("incomplete").forEach(line -> incomplete.add(line.asText()));
        if (!incomplete.isEmpty()) {
            throw AckRecoveryCommands.refusal(incomplete.toArray(String[]::new));
        }
    }

    private JsonNode ask(String topic, String subscription) throws Exception {
        return api.get(
                "diagnosis?topic=" + Recoveries.encode(topic) + "&subscription=" + Recoveries.encode(subscription));
    }

    private void print(JsonNode finding) {
        out.note("");
        out.note(finding.path("summary").asText());
        finding.path("details").forEach(line -> wrap("  ", line.asText()));
        for (JsonNode step : finding.path("steps")) {
            wrap("  - ", step.path("text").asText());
            if (step.hasNonNull("command")) {
                out.note("      " + step.path("command").asText());
            }
        }
    }

    private void wrap(String lead, String text) {
        StringBuilder line = new StringBuilder(lead);
        for (String word : text.split(" ", -1)) {
            if (line.length() > lead.length() && line.length() + word.length() > WIDTH) {
                out.note(line.toString().stripTrailing());
                line = new StringBuilder("    ");
            }
            line.append(word).append(' ');
        }
        out.note(line.toString().stripTrailing());
    }
}
