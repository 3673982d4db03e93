package io.ackrecovery.admin.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.admin.ClusterPeers;
import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.admin.recoveries.RecoveryRequest;
import io.ackrecovery.admin.recoveries.Request;
import io.ackrecovery.supervisor.cluster.ClusterAnswers;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Carries the requests between the nodes of a cluster over the web ports of their brokers, which check the sender's
 * role. The rights of the client must have been checked before. Thread-safe; no method blocks.
 */
final class WebPeers {

    private final Brokers brokers;

    /** The broker ids by node, as of the last request to all brokers. */
    private volatile Map<String, String> brokerOfNode = Map.of();

    private record CheckedCaller(String name) implements Caller {
        @Override
        public CompletionStage<Void> require(Need need) {
            return CompletableFuture.completedStage(null);
        }
    }

    WebPeers(Brokers brokers) {
        this.brokers = brokers;
    }

    /** See {@link ClusterPeers#ask}. A broker that has not joined has no address, and answers itself under its id. */
    CompletionStage<ClusterAnswers> ask(@Nullable String node, String question) {
        if (node == null) {
            return askAll(Map.of("question", question));
        }
        RecoveryRequest request = Json.read(question, RecoveryRequest.class).orElseThrow();
        return brokerOfNode.containsKey(node)
                ? askOne(node, request)
                : askAll(Map.of()).thenCompose(listed -> askOne(node, request));
    }

    private CompletionStage<ClusterAnswers> askAll(Map<String, String> parameters) {
        String self = brokers.link().self();
        Request request = Brokers.request("GET", List.of("cluster", "node"), parameters, new CheckedCaller(self));
        return brokers.askAll(count -> request).thenApply(gathered -> {
            Map<String, String> ids = new HashMap<>();
            Map<String, String> answers = new HashMap<>();
            Set<String> silent = new TreeSet<>(gathered.missing().keySet());
            for (Map.Entry<String, JsonNode> each : gathered.answers().entrySet()) {
                String broker = each.getKey();
                JsonNode reply = each.getValue();
                String node = reply.path("address").asText(broker.equals(self) ? self : "");
                // Brokers on different hosts can have the same loopback address, each in a cluster of its own.
                if (node.isEmpty() || ids.putIfAbsent(node, broker) != null) {
                    silent.add(broker);
                } else if (reply.hasNonNull("answer")) {
                    answers.put(node, reply.get("answer").asText());
                }
            }
            brokerOfNode = Map.copyOf(ids);
            return new ClusterAnswers(answers, silent);
        });
    }

    private CompletionStage<ClusterAnswers> askOne(String node, RecoveryRequest request) {
        String broker = brokerOfNode.get(node);
        if (broker == null) {
            return CompletableFuture.completedStage(new ClusterAnswers(Map.of(), Set.of(node)));
        }
        return brokers.ask(broker, overHttp(request), Duration.ZERO).thenApply(answer -> {
            if (answer.status() == 404 || answer.status() == 502) {
                // Another broker may have taken this address.
                brokerOfNode = Map.of();
            }
            JsonNode reply = Json.tree(Map.of("status", answer.status(), "body", answer.body()));
            return new ClusterAnswers(Map.of(node, reply.toString()), Set.of());
        });
    }

    /** The request that a client would send to that broker, so that it is checked and logged like any other. */
    private static Request overHttp(RecoveryRequest request) {
        RecoveryRequest.Type type = request.type();
        List<String> path = type == RecoveryRequest.Type.find
                ? List.of("api", "v1", "recoveries", request.id())
                : List.of("api", "v1", "recoveries", request.id(), type.name());
        byte[] body = switch (type) {
            case skip -> Json.bytes(Map.of("preview", request.subject()));
            case commit, abort -> Json.bytes(Map.of("transaction", request.subject()));
            case page, find, preview, retry, close -> new byte[0];
        };
        Caller caller = new CheckedCaller(request.from() == null ? "" : request.from());
        boolean isRead = type == RecoveryRequest.Type.find || type == RecoveryRequest.Type.preview;
        return new Request(isRead ? "GET" : "POST", path, Map.of(), body, caller, false);
    }
}
