package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.admin.PulsarAdminException;
import org.apache.pulsar.common.naming.TopicName;

/** The recoveries of a broker and, if the brokers form a cluster, of all others. */
final class Recoveries {

    private final PulsarAdmin admin;
    private final BrokerApi api;
    private Optional<Boolean> clustered = Optional.empty();

    Recoveries(PulsarAdmin admin) throws Exception {
        this.admin = admin;
        api = new BrokerApi(admin);
    }

    BrokerApi api() {
        return api;
    }

    /** Empty unless the topic is partitioned. */
    List<String> partitions(String topic) throws PulsarAdminException {
        try {
            return IntStream.range(0, admin.topics().getPartitionedTopicMetadata(topic).partitions)
                    .mapToObj(index -> TopicName.get(topic).getPartition(index).toString())
                    .toList();
        } catch (PulsarAdminException failed) {
            if (failed.getStatusCode() / 100 != 4) {
                throw failed;
            }
            return List.of();
        }
    }

    /** @param phase null for any */
    List<JsonNode> find(RecoveryFilter filter, String phase) throws Exception {
        String path = "recoveries" + parameters(filter) + (phase == null ? "" : "&phase=" + encode(phase));
        List<JsonNode> found = new ArrayList<>();
        forEachPage(path, api::get, page -> page.path("recoveries").forEach(found::add));
        return found;
    }

    /** See {@link StoppedRecoveries}. */
    List<JsonNode> findStopped(RecoveryFilter filter, Optional<String> kind) throws Exception {
        return new StoppedRecoveries(admin, this, filter, kind).find();
    }

    boolean isClustered() throws Exception {
        if (clustered.isEmpty()) {
            clustered = Optional.of(!api.get("cluster").path("state").asText().equals("none"));
            if (!clustered.get()) {
                System.err.println("Only the broker that answers is examined; select another with --admin-url");
            }
        }
        return clustered.get();
    }

    private String parameters(RecoveryFilter filter) throws Exception {
        return "?scope=" + (isClustered() ? "cluster" : "node") + filter.parameters();
    }

    private interface PageRequest {
        JsonNode send(String path) throws Exception;
    }

    private static void forEachPage(String path, PageRequest request, Consumer<JsonNode> action) throws Exception {
        JsonNode page = request.send(path);
        for (JsonNode node : page.path("unresponsive")) {
            System.err.println("Broker " + node.asText() + " did not answer; its recoveries are missing");
        }
        action.accept(page);
        while (page.hasNonNull("next")) {
            page = request.send(path + "&after=" + encode(page.get("next").asText()));
            action.accept(page);
        }
    }

    /** The recovery with its gaps. */
    JsonNode details(JsonNode recovery) throws Exception {
        return api.get(path(recovery, ""));
    }

    /** Retries stopped recoveries. Returns the result of each request. */
    List<JsonNode> retry(RecoveryFilter filter) throws Exception {
        List<JsonNode> results = new ArrayList<>();
        forEachPage("recoveries/retry" + parameters(filter), path -> api.post(path, ""), results::add);
        return results;
    }

    JsonNode preview(JsonNode recovery) throws Exception {
        return api.get(path(recovery, "/preview"));
    }

    void skip(JsonNode recovery, JsonNode preview) throws Exception {
        api.post(path(recovery, "/skip"), "{\"preview\":" + preview.get("preview") + "}");
    }

    void end(JsonNode recovery, String transaction, boolean commit) throws Exception {
        api.post(path(recovery, commit ? "/commit" : "/abort"), "{\"transaction\":\"" + transaction + "\"}");
    }

    /** Names the broker that has the recovery. */
    private static String path(JsonNode recovery, String command) {
        String node = recovery.path("node").asText();
        return "recoveries/" + encode(recovery.get("id").asText()) + command
                + (node.isEmpty() ? "" : "?node=" + encode(node));
    }

    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
