package io.ackrecovery.admin.recoveries;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The deprecated paths and fields, which openapi.json does not describe; CHANGELOG.md lists them. Thread-safe. */
public final class LegacyApi {

    private static final Logger LOG = LoggerFactory.getLogger(LegacyApi.class);
    private static final List<String> STORES = List.of("api", "v1", "stores");
    private static final List<String> CLUSTER = List.of("api", "v1", "cluster");

    private final AtomicBoolean warned = new AtomicBoolean();

    /** @param current answers today's paths, and checks access */
    public CompletionStage<Answer> answer(Request request, Function<Request, CompletionStage<Answer>> current) {
        List<String> path = request.path();
        CompletionStage<Answer> answer =
                current.apply(Collections.indexOfSubList(path, STORES) == 0 ? forRecoveries(request) : request);
        return path.equals(STORES) || path.equals(CLUSTER)
                ? answer.thenApply(given -> given.status() == 200 ? Answer.ok(withFormerFields(given.body())) : given)
                : answer;
    }

    /** @param view a page, the cluster or an event with changes */
    public static JsonNode withFormerFields(Object view) {
        JsonNode object = Json.tree(view);
        object.path("nodes").forEach(node -> copy(node, "summary", "fleet"));
        copy(object, "recoveries", "stores");
        copy(object, "summary", "fleet");
        copy(object, "nodes", "members");
        copy(object, "unresponsive", "unanswered");
        return object;
    }

    private Request forRecoveries(Request request) {
        if (warned.compareAndSet(false, true)) {
            LOG.warn(
                    "Deprecated path: /api/v1/stores; use /api/v1/recoveries: client={}",
                    request.caller().name());
        }
        List<String> path = new ArrayList<>(request.path());
        path.set(STORES.size() - 1, "recoveries");
        return new Request(
                request.method(), path, request.parameters(), request.body(), request.caller(), request.forgeable());
    }

    private static void copy(JsonNode object, String current, String former) {
        if (object instanceof ObjectNode fields && fields.has(current)) {
            fields.set(former, fields.get(current));
        }
    }
}
