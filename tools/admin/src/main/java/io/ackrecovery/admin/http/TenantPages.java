package io.ackrecovery.admin.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.admin.AdminSettings;
import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.brokers.Gathered;
import io.ackrecovery.admin.brokers.GatheredRequests;
import io.ackrecovery.admin.http.TenantSearch.Result;
import io.ackrecovery.admin.internal.OnBehalfOf;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.admin.recoveries.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The rule for pages of recoveries. A page is built from the readable recoveries alone: it has no counts, and names
 * only the brokers of those recoveries. An authorization provider may let a role list a namespace without the
 * statistics of each topic. Such a topic is left out, because a refusal would show which filters match its recoveries.
 */
record TenantPages(AdminSettings settings, Optional<Brokers> brokers) implements TenantRule {

    private static final int DEFAULT_LIMIT = 100;
    private static final String LIMIT = "limit";
    private static final String SCOPE = "scope";
    private static final String RECOVERIES = "recoveries";
    private static final String NEXT = "next";
    private static final String NODE = "node";

    @Override
    public CompletionStage<Answer> answer(Request request, String id, Function<Request, CompletionStage<Answer>> api) {
        return TenantReads.requireFilter(request)
                .thenCompose(namespace -> api.apply(request).thenCompose(first -> {
                    if (first.error().isPresent()) {
                        return CompletableFuture.completedStage(first);
                    }
                    if (GatheredRequests.isRequested(request)) {
                        return searchEachBroker(request, namespace, Json.tree(first.body()));
                    }
                    return new TenantSearch(
                                    request.caller(),
                                    namespace,
                                    limit(request),
                                    after -> api.apply(continued(request, after)))
                            .from(first)
                            .thenApply(result -> result.failure().orElseGet(() -> page(request, result)));
                }));
    }

    /** The API has already refused an invalid limit. */
    private int limit(Request request) {
        String limit = request.parameter(LIMIT);
        return limit.isEmpty() ? Math.min(DEFAULT_LIMIT, settings.maxPageSize()) : Integer.parseInt(limit);
    }

    /** Drops the client's limit, because a small limit would cost a request for each unreadable recovery. */
    private static Request continued(Request request, String after) {
        Map<String, List<String>> parameters = new HashMap<>(request.parameters());
        parameters.remove(SCOPE, List.of("brokers"));
        parameters.remove(LIMIT);
        parameters.put("after", List.of(after));
        return new Request(
                request.method(),
                request.path(),
                parameters,
                request.body(),
                new OnBehalfOf(request.caller()),
                request.forgeable());
    }

    private static Answer page(Request request, Result result) {
        ObjectNode page = JsonNodeFactory.instance.objectNode();
        page.putArray(RECOVERIES).addAll(result.recoveries());
        page.put(NEXT, result.next().orElse(null));
        if (request.parameter(SCOPE).equals("cluster")) {
            putUnresponsive(page, result.isComplete());
        }
        return Answer.ok(page);
    }

    private CompletionStage<Answer> searchEachBroker(Request request, String namespace, JsonNode first) {
        Brokers all = brokers.orElseThrow();
        JsonNode answered = first.get("answered");
        int share = all.link().settings().maxPageSize()
                / (answered.size() + first.get("missing").size());
        int limit = Math.max(1, Math.min(limit(request), share));
        Map<String, List<JsonNode>> byBroker = first.get(RECOVERIES).findParents(NODE).stream()
                .collect(Collectors.groupingBy(recovery -> recovery.get(NODE).asText()));
        Map<String, CompletableFuture<Result>> searches = new TreeMap<>();
        for (JsonNode each : answered) {
            String broker = each.asText();
            TenantSearch search = new TenantSearch(
                    request.caller(),
                    namespace,
                    limit,
                    after -> all.ask(broker, continued(request, after), Duration.ZERO));
            String next = first.get(NEXT).path(broker).textValue();
            searches.put(
                    broker,
                    search.from(byBroker.getOrDefault(broker, List.of()), next).toCompletableFuture());
        }
        return CompletableFuture.allOf(searches.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> gatheredPage(searches, first.get("complete").asBoolean()));
    }

    private static Answer gatheredPage(Map<String, CompletableFuture<Result>> finished, boolean hasAllFirstPages) {
        ObjectNode page = JsonNodeFactory.instance.objectNode();
        ObjectNode next = page.objectNode();
        ArrayNode owners = page.arrayNode();
        List<ObjectNode> recoveries = new ArrayList<>();
        boolean isComplete = hasAllFirstPages;
        for (Map.Entry<String, CompletableFuture<Result>> search : finished.entrySet()) {
            String broker = search.getKey();
            Result result = search.getValue().getNow(null);
            result.recoveries().forEach(recovery -> recoveries.add(recovery.put(NODE, broker)));
            result.next().ifPresent(after -> next.put(broker, after));
            if (!result.recoveries().isEmpty()) {
                owners.add(broker);
            }
            isComplete &= result.isComplete();
        }
        recoveries.sort(Comparator.comparing(recovery -> recovery.get("id").asText()));
        page.putArray(RECOVERIES).addAll(recoveries);
        page.set(NEXT, next.isEmpty() ? page.nullNode() : next);
        putUnresponsive(page, isComplete);
        page.put("complete", isComplete).set("answered", owners);
        ObjectNode missing = page.putObject("missing");
        if (!isComplete) {
            missing.put(Gathered.UNLISTED, "some brokers did not answer; an operator can see which");
        }
        return Answer.ok(page);
    }

    private static void putUnresponsive(ObjectNode page, boolean isComplete) {
        ArrayNode unresponsive = page.putArray("unresponsive");
        if (!isComplete) {
            unresponsive.add(Gathered.UNLISTED);
        }
    }
}
