package io.ackrecovery.admin.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.ClusterPeers;
import io.ackrecovery.admin.brokers.BrokerLink;
import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.brokers.Checks;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.supervisor.cluster.ClusterAnswers;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The other nodes, as a broker may use them. Without the cluster's TLS anyone can join, so a broker with authentication
 * neither answers nor asks on the cluster's port, and uses the web ports instead. So does a broker that has not joined.
 */
final class AuthorizedPeers implements ClusterPeers {

    /** A field of each question. A broker that authorizes answers no read without it. */
    private static final String AUTHORIZES_READS = "authorizesReads";

    private static final Set<String> COMMANDS = Set.of("retry", "skip", "close", "commit", "abort");

    private final ClusterPeers port;
    private final WebPeers web;
    private final BrokerLink link;

    AuthorizedPeers(ClusterPeers port, Brokers brokers) {
        this.port = port;
        this.web = new WebPeers(brokers);
        this.link = brokers.link();
    }

    AdminContext addTo(AdminContext node) {
        return new AdminContext(
                node.name(),
                node.recoveries(),
                node.feed(),
                node.history(),
                node.subscriptions(),
                node.previews(),
                node.metrics(),
                Optional.of(this));
    }

    boolean usesWebPorts() {
        return !trustsPort() || port.place().isEmpty();
    }

    private boolean trustsPort() {
        return link.checks() == Checks.NONE || link.hasClusterTls();
    }

    @Override
    public Optional<Place> place() {
        return port.place();
    }

    @Override
    public CompletionStage<ClusterAnswers> ask(String node, String question) {
        if (usesWebPorts()) {
            return web.ask(node, question);
        }
        ObjectNode fields = Json.read(question, ObjectNode.class).orElseThrow();
        return port.ask(
                node, fields.put(AUTHORIZES_READS, link.authorizesReads()).toString());
    }

    @Override
    public void answer(Function<String, CompletionStage<String>> answers) {
        port.answer(question -> {
            JsonNode fields = Json.read(question, JsonNode.class).orElseGet(MissingNode::getInstance);
            String type = fields.path("type").asText();
            if (!trustsPort()) {
                return refuse(type, "that broker authenticates its clients, and the cluster has no TLS");
            }
            if (link.authorizesReads() && !fields.path(AUTHORIZES_READS).asBoolean() && !COMMANDS.contains(type)) {
                return refuse(type, "that broker authorizes reads, and this node lets any role read");
            }
            return answers.apply(question);
        });
    }

    /** In the format of a reply about one recovery. A node that expects a page counts this broker as unresponsive. */
    private static CompletionStage<String> refuse(String type, String reason) {
        // The asking node takes any reply to a find as a sign that this broker has the recovery.
        if (type.equals("find")) {
            return CompletableFuture.failedStage(new IllegalStateException(reason));
        }
        Map<String, String> body = Map.of("error", reason + "; ask that broker at its web port");
        return CompletableFuture.completedStage(
                Json.tree(Map.of("status", 502, "body", body)).toString());
    }
}
