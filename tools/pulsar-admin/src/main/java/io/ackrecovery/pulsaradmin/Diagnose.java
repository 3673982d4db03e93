package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.operations.text.CheckResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.pulsar.admin.cli.extensions.ParameterDescriptor;
import org.apache.pulsar.admin.cli.extensions.ParameterType;

/** The command {@code diagnose}: prints what the broker has found out. */
record Diagnose(BrokerApi api, Output out) {

    static final String FAIL_ON_FINDINGS = "--fail-on-findings";

    private static final String TOPIC = "TOPIC";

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
        new DiagnosisText(out).print(diagnosis, topic != null);
        CheckResult result = DiagnosisText.resultOf(diagnosis);
        List<String> failures = new ArrayList<>(result.notExamined());
        if (Boolean.TRUE.equals(options.get(FAIL_ON_FINDINGS)) && result instanceof CheckResult.Finding found) {
            failures.add("Findings: " + found.count());
        }
        if (!failures.isEmpty()) {
            throw AckRecoveryCommands.refusal(failures.toArray(String[]::new));
        }
    }
}
