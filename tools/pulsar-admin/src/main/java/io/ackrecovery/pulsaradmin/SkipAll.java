package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.apache.pulsar.client.admin.PulsarAdminException;

/** The command {@code skip --all-stopped}: one skip in each stopped recovery of a kind. Blocking. */
record SkipAll(Recoveries recoveries, Output out, String kind, boolean confirmed) {

    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final int MAX_POLLS = 240;

    /** The answers about a recovery whose topic is being reloaded. */
    private static final Set<Integer> RELOADING = Set.of(404, 409);

    void run(RecoveryFilter filter) throws Exception {
        Map<String, List<JsonNode>> byTopic = recoveries.find(filter, "stopped").stream()
                .filter(each -> each.path("kind").asText().equals(kind)
                        && each.path("skippable").asBoolean())
                .collect(Collectors.groupingBy(
                        each -> each.path("topic").asText(), LinkedHashMap::new, Collectors.toList()));
        recoveries.requireComplete("Nothing was skipped, because these brokers may have a recovery that matches:");
        List<JsonNode> previews = new CopyOnWriteArrayList<>();
        try {
            recoveries.api().forEach(byTopic.values(), ofTopic -> inOneTopic(ofTopic, previews));
        } catch (Exception failed) {
            out.note("The command has stopped. Diagnose again for the recoveries that are not listed above.");
            throw failed;
        } finally {
            out.document(JsonNodeFactory.instance.arrayNode().addAll(previews));
        }
        out.note((confirmed ? "Recoveries that continue: " : "Recoveries that a skip would continue: ")
                + previews.size());
    }

    /** The skip of a subscription reloads its topic, so each further one must be found again. */
    private List<JsonNode> inOneTopic(List<JsonNode> stopped, List<JsonNode> previews) throws Exception {
        previews.add(skip(stopped.get(0)));
        for (JsonNode recovery : stopped.subList(1, stopped.size())) {
            previews.add(confirmed ? afterReload(recovery) : skip(recovery));
        }
        return previews;
    }

    private JsonNode afterReload(JsonNode recovery) throws Exception {
        RecoveryFilter same = new RecoveryFilter(
                recovery.path("topic").asText(), recovery.path("subscription").textValue(), null);
        for (int poll = 1; ; poll++) {
            Thread.sleep(INTERVAL.toMillis());
            try {
                return skip(recoveries.findStopped(same, Optional.of(kind)).get(0));
            } catch (PulsarAdminException failed) {
                if (poll == MAX_POLLS || !RELOADING.contains(failed.getStatusCode())) {
                    throw failed;
                }
            }
        }
    }

    /** Returns the preview. */
    private JsonNode skip(JsonNode recovery) throws Exception {
        JsonNode preview = recoveries.finishedPreview(recovery);
        if (confirmed) {
            recoveries.skip(recovery, preview);
        }
        SkipResult result = confirmed ? SkipResult.await(recoveries, recovery, preview) : SkipResult.NOT_KNOWN;
        SkipText text = new SkipText(out, recovery, preview);
        synchronized (out) {
            if (confirmed) {
                text.printResult(result);
            } else {
                text.printPreview(recoveries.confirmation());
            }
        }
        return preview;
    }
}
