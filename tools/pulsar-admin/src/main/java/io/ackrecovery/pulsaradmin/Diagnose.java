package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.pulsar.admin.cli.extensions.ParameterDescriptor;
import org.apache.pulsar.admin.cli.extensions.ParameterType;

/** The command {@code diagnose}: prints what the broker has found out. */
record Diagnose(BrokerApi api, Output out) {

    static final String FAIL_ON_FINDINGS = "--fail-on-findings";

    private static final String TOPIC = "TOPIC";

    /** Brokers send this in place of a command that must not run twice. */
    private static final String REFERENCE = "The steps above for the same cause also apply here.";

    static ParameterDescriptor topic() {
        return ParameterDescriptor.builder()
                .names(List.of(TOPIC))
                .description("A topic, partitioned topic or partition; without it, the whole Pulsar cluster")
                .type(ParameterType.STRING)
                .mainParameter(true)
                .build();
    }

    /** Fails after its output if something was not examined or, on request, found. */
    void run(Map<String, Object> options) throws Exception {
        Object topic = options.get(TOPIC);
        String subscription = Objects.toString(options.get(RecoveryFilter.SUBSCRIPTION), "");
        if (topic == null && !subscription.isEmpty()) {
            throw AckRecoveryCommands.refusal("Specify the topic of the subscription");
        }
        JsonNode diagnosis = api.get(
                topic == null
                        ? "diagnosis/cluster"
                        : "diagnosis?topic=" + Recoveries.encode(topic.toString()) + "&subscription="
                                + Recoveries.encode(subscription));
        out.document(diagnosis);
        out.note(diagnosis.path("topic").asText("Pulsar cluster") + " at "
                + diagnosis.path("checkedAt").asText());
        JsonNode findings = diagnosis.path("findings");
        if (findings.isEmpty()) {
            out.paragraph(
                    topic == null
                            ? "Found nothing wrong in what was examined:"
                            : "Found nothing that holds back its consumers in what was examined:");
            diagnosis.path("checked").forEach(line -> out.wrap("  ", line.asText()));
        }
        print(findings, topic != null);
        List<String> failures = new ArrayList<>();
        diagnosis.path("incomplete").forEach(line -> failures.add(line.asText()));
        if (Boolean.TRUE.equals(options.get(FAIL_ON_FINDINGS)) && !findings.isEmpty()) {
            failures.add("Findings: " + findings.size());
        }
        if (!failures.isEmpty()) {
            throw AckRecoveryCommands.refusal(failures.toArray(String[]::new));
        }
    }

    /** A step that findings share gets a number. Later findings refer to it in its place, because the order matters. */
    private void print(JsonNode findings, boolean isOfTopic) {
        List<JsonNode> steps = findings.findParents("text");
        List<JsonNode> numbered = new ArrayList<>();
        boolean needsHeading = isOfTopic;
        for (JsonNode finding : findings) {
            if (needsHeading && finding.path("scope").asText().equals("cluster")) {
                needsHeading = false;
                out.paragraph("The Pulsar cluster is NOT healthy, which can affect this topic and its clients:");
            }
            out.paragraph(finding.path("summary").asText());
            finding.path("details").forEach(line -> out.wrap("  ", line.asText()));
            for (JsonNode step : finding.path("steps")) {
                if (numbered.contains(step)) {
                    out.note("  - Step [" + (numbered.indexOf(step) + 1) + "] above.");
                } else if (Collections.frequency(steps, step) > 1
                        && !step.path("text").asText().equals(REFERENCE)) {
                    numbered.add(step);
                    out.step("[" + numbered.size() + "] ", step);
                } else {
                    out.step(step);
                }
            }
        }
    }
}
