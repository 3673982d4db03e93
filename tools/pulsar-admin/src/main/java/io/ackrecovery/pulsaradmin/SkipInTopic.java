package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pulsar.client.admin.PulsarAdminException;

/** The command {@code skip} for a topic whose recovery has not stopped, and whose cursors cannot read on. Blocking. */
record SkipInTopic(Recoveries recoveries, Output out, String topic) {

    /** @param nothingStopped is thrown unless a broker finds such a loss */
    void run(boolean confirmed, PulsarAdminException nothingStopped) throws Exception {
        JsonNode found = find(nothingStopped);
        Optional<String> only = recoveries.scope().named();
        List<JsonNode> losses = Output.elements(found.path("losses")).stream()
                .filter(loss ->
                        only.isEmpty() || only.get().equals(loss.path("node").asText()))
                .toList();
        if (losses.isEmpty()) {
            List<String> reasons = new ArrayList<>(found.path("refused").findValuesAsText("reason"));
            if (!reasons.isEmpty()) {
                reasons.add("Nothing was skipped. Diagnose the topic for the next step.");
                throw AckRecoveryCommands.refusal(reasons.toArray(String[]::new));
            }
            if (found.path("missing").isEmpty()) {
                throw nothingStopped;
            }
            reasons.add(
                    "No recovery of this topic has stopped. Whether its cursors stand at lost entries is not known:");
            found.path("missing").forEach(why -> reasons.add("  " + why.asText()));
            throw AckRecoveryCommands.refusal(reasons.toArray(String[]::new));
        }
        if (losses.size() > 1) {
            throw AckRecoveryCommands.refusal(losses.size() + " partitions have lost entries; name one with --topic: "
                    + String.join(", ", found.path("losses").findValuesAsText("topic")));
        }
        JsonNode preview = losses.get(0);
        out.document(preview);
        SkipText text = new SkipText(out, preview, preview);
        if (confirmed) {
            recoveries
                    .api()
                    .post(
                            BrokerApi.at(preview.path("node").asText(), "losses/skip") + "?topic="
                                    + Recoveries.encode(preview.path("topic").asText()),
                            "{\"preview\":" + preview.get("preview") + "}");
            text.printResultInTopic();
        } else {
            text.printPreviewInTopic();
        }
    }

    private JsonNode find(PulsarAdminException nothingStopped) throws Exception {
        try {
            return recoveries.api().get("losses?scope=brokers&topic=" + Recoveries.encode(topic));
        } catch (PulsarAdminException failed) {
            // A tenant may not ask, and a broker of 3.0 has no such path.
            throw failed.getStatusCode() == 403 || failed.getStatusCode() == 404 ? nothingStopped : failed;
        }
    }
}
