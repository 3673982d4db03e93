package io.ackrecovery.admin.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.ClusterPeers;
import io.ackrecovery.admin.brokers.BrokerLink;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.supervisor.cluster.ClusterAnswers;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Keeps a broker that authorizes reads from answering the reads of a node that lets any role read. */
record AuthorizedPeers(ClusterPeers peers, BrokerLink link) implements ClusterPeers {

    /** A field of each question. Earlier versions ignore the field, and never send it. */
    private static final String AUTHORIZES_READS = "authorizesReads";

    private static final Set<String> COMMANDS = Set.of("retry", "skip", "close", "commit", "abort");

    /** In the format of a reply about one recovery. A node that expects a page counts this broker as unresponsive. */
    private static final String REFUSED = "{\"status\":502,\"body\":{\"error\":\"that broker has"
            + " ackRecoveryAccessReads=authorized, and this node lets any role read; ask that broker directly\"}}";

    static AdminContext addTo(AdminContext node, BrokerLink link) {
        return new AdminContext(
                node.name(),
                node.recoveries(),
                node.feed(),
                node.history(),
                node.subscriptions(),
                node.previews(),
                node.metrics(),
                node.peers().map(peers -> new AuthorizedPeers(peers, link)));
    }

    @Override
    public Optional<Place> place() {
        return peers.place();
    }

    @Override
    public CompletionStage<ClusterAnswers> ask(String node, String question) {
        ObjectNode fields = Json.read(question, ObjectNode.class).orElseThrow();
        return peers.ask(
                node, fields.put(AUTHORIZES_READS, link.authorizesReads()).toString());
    }

    @Override
    public void answer(Function<String, CompletionStage<String>> answers) {
        peers.answer(question -> {
            JsonNode fields = Json.read(question, JsonNode.class).orElseGet(MissingNode::getInstance);
            String type = fields.path("type").asText();
            if (!link.authorizesReads() || fields.path(AUTHORIZES_READS).asBoolean() || COMMANDS.contains(type)) {
                return answers.apply(question);
            }
            // The asking node takes any reply to a find as a sign that this broker has the recovery.
            return type.equals("find")
                    ? CompletableFuture.failedStage(new IllegalStateException("the asking node lets any role read"))
                    : CompletableFuture.completedStage(REFUSED);
        });
    }
}
