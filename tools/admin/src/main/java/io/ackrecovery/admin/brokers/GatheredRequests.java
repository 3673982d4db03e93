package io.ackrecovery.admin.brokers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.admin.AdminSettings;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.ClusterRequests;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.admin.recoveries.NodePages;
import io.ackrecovery.admin.recoveries.NodePages.NodePage;
import io.ackrecovery.admin.recoveries.RecoveryQuery;
import io.ackrecovery.admin.recoveries.RecoveryRequest;
import io.ackrecovery.admin.recoveries.RecoveryRequests;
import io.ackrecovery.admin.recoveries.RecoverySearch;
import io.ackrecovery.admin.recoveries.RecoveryView;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.admin.recoveries.Request;
import io.ackrecovery.admin.recoveries.SummaryView;
import io.ackrecovery.admin.recoveries.TopicSkipRequests;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Endpoints with {@code scope=brokers}. Each broker applies the filter itself and sends its first page. The client asks
 * for further pages broker by broker, so that no recovery is sent twice, and a broker that hangs costs one timeout.
 */
public record GatheredRequests(Brokers brokers, AdminSettings settings) {

    private static final String SCOPE = "scope";

    private static final String LIMIT = "limit";
    private static final String RECOVERIES = "recoveries";

    /** The limit of listed transactions, as in the report of one broker. */
    private static final int MAX_HANGING = 1000;

    public static boolean isRequested(Request request) {
        return List.of("brokers").equals(request.parameters().get(SCOPE));
    }

    public CompletionStage<Answer> page(Request request) {
        return firstPages(request, query(request)).thenApply(found -> {
            NodePages pages = pages(found);
            return paged(
                    found,
                    new RecoverySearch.PageView(
                            RecoverySearch.merge(pages, null), null, pages.summary(), pages.unresponsive()));
        });
    }

    public CompletionStage<Answer> retryAll(Request request) {
        RecoveryRequests.refuseBody(request, RecoveryRequest.Type.retry);
        return firstPages(request, query(request).toRetry()).thenApply(found -> {
            int retried = sum(found, "retried");
            List<JsonNode> refused = items(found, "refused").toList();
            Set<String> missing = found.missing().keySet();
            return paged(found, Map.of("retried", retried, "refused", refused, "unresponsive", missing))
                    .withNote(retried + " retried, " + refused.size() + " refused"
                            + (missing.isEmpty() ? "" : ", without " + missing));
        });
    }

    private RecoveryQuery query(Request request) {
        if (request.parameters().containsKey("after")) {
            throw new Refusal(
                    400, "with scope=brokers, continue for each broker in next at /api/v1/brokers/ID/PATH?after=...");
        }
        return RecoveryQuery.parse(with(request, SCOPE, List.of()), settings.maxPageSize());
    }

    private CompletionStage<Gathered> firstPages(Request request, RecoveryQuery query) {
        return brokers.askAll(count -> share(request, query.limit(), count));
    }

    private static Answer paged(Gathered found, Object merged) {
        ObjectNode page = found.mark((ObjectNode) Json.tree(merged));
        ObjectNode next = page.objectNode();
        found.answers().forEach((broker, answer) -> {
            if (answer.hasNonNull("next")) {
                next.set(broker, answer.get("next"));
            }
        });
        page.set("next", next.isEmpty() ? page.nullNode() : next);
        return Answer.ok(page);
    }

    /** Adds a broker whose answer is no page to the missing ones. */
    private static NodePages pages(Gathered found) {
        Map<String, NodePage> pages = new TreeMap<>();
        found.answers()
                .forEach((broker, answer) -> Json.read(answer, SummaryView.class)
                        .filter(summary -> summary.byPhase() != null && summary.permits() != null)
                        .flatMap(summary -> Json.read(answer.path(RECOVERIES), RecoveryView[].class)
                                .map(recoveries -> new NodePage(
                                        broker, summary, List.of(recoveries), answer.hasNonNull("next"), null)))
                        .ifPresentOrElse(
                                page -> pages.put(broker, page),
                                () -> found.missing().put(broker, "broker " + broker + " sent no page of recoveries")));
        return new NodePages(pages, found.missing().keySet());
    }

    /** The brokers as nodes, whether or not they form a cluster. */
    public CompletionStage<Answer> nodes(Request request) {
        request.allowParameters(List.of(SCOPE));
        Request first = Brokers.request("GET", List.of(RECOVERIES), Map.of(LIMIT, "1"), request.caller());
        return brokers.askAll(count -> first).thenApply(found -> {
            NodePages pages = pages(found);
            List<ClusterRequests.NodeView> nodes = pages.byNode().values().stream()
                    .map(page -> new ClusterRequests.NodeView(
                            page.name(), page.name().equals(brokers.link().self()), page.summary(), null, null))
                    .toList();
            return marked(found, Map.of("nodes", nodes, "unresponsive", pages.unresponsive()));
        });
    }

    /** The events of all brokers, the latest first. */
    public CompletionStage<Answer> history(Request request) {
        request.allowParameters(List.of(SCOPE, LIMIT));
        int limit = RecoveryRequests.historyLimit(request);
        return brokers.askAll(count -> share(request, limit, count)).thenApply(found -> {
            List<JsonNode> events = items(found, "events")
                    .sorted(Comparator.comparing((JsonNode event) ->
                                    Instant.parse(event.path("at").asText()))
                            .reversed())
                    .toList();
            return marked(found, Map.of("events", events));
        });
    }

    /** Only the owners of the topic's partitions have any. */
    public CompletionStage<Answer> losses(Request request) {
        request.allowParameters(List.of(SCOPE, "topic"));
        return brokers.askAll(count -> with(request, SCOPE, List.of()))
                .thenApply(found -> marked(
                        found,
                        Stream.of(TopicSkipRequests.LOSSES, TopicSkipRequests.REFUSED)
                                .collect(Collectors.toMap(
                                        field -> field,
                                        field -> items(found, field).toList()))));
    }

    /** The findings of the last checks, the oldest first. Each has the facts of its broker only. */
    public CompletionStage<Answer> hanging(Request request) {
        request.allowParameters(List.of(SCOPE));
        Request last = Brokers.request("GET", List.of("hanging"), Map.of(), request.caller());
        return brokers.askAll(count -> last).thenApply(found -> {
            Collection<JsonNode> reports = found.answers().values();
            ObjectNode merged = JsonNodeFactory.instance
                    .objectNode()
                    .put("count", sum(found, "count"))
                    .put(
                            "incomplete",
                            reports.stream()
                                    .anyMatch(
                                            report -> report.path("incomplete").asBoolean()));
            items(found, "transactions")
                    .sorted(Comparator.comparingLong(
                            finding -> -finding.path("ageInMillis").asLong()))
                    .limit(MAX_HANGING)
                    .forEach(merged.putArray("transactions")::add);
            items(found, "notKnown").forEach(merged.putArray("notKnown")::add);
            ObjectNode checks = merged.putObject("checks");
            found.answers()
                    .forEach((broker, report) -> checks.set(
                            broker, ((ObjectNode) report).retain("off", "checkedAt", "pending", "notExamined")));
            return Answer.ok(found.mark(merged));
        });
    }

    /** The elements of this array in all answers, each with its broker. */
    private static Stream<JsonNode> items(Gathered found, String field) {
        return found.answers().entrySet().stream()
                .flatMap(answer -> StreamSupport.stream(
                                answer.getValue().path(field).spliterator(), false)
                        .map(item -> Json.with(item, "node", answer.getKey())));
    }

    private static int sum(Gathered found, String field) {
        return found.answers().values().stream()
                .mapToInt(answer -> answer.path(field).asInt())
                .sum();
    }

    private static Answer marked(Gathered found, Object merged) {
        return Answer.ok(found.mark((ObjectNode) Json.tree(merged)));
    }

    /** The request for each of {@code count} brokers, whose limit is that broker's share of the page. */
    private Request share(Request request, int limit, int count) {
        int share = Math.max(1, Math.min(limit, brokers.link().settings().maxPageSize() / count));
        return with(with(request, SCOPE, List.of()), LIMIT, List.of(Integer.toString(share)));
    }

    /** Replaces or removes a parameter. */
    private static Request with(Request request, String name, List<String> values) {
        Map<String, List<String>> parameters = new HashMap<>(request.parameters());
        parameters.compute(name, (same, former) -> values.isEmpty() ? null : values);
        return new Request(
                request.method(), request.path(), parameters, request.body(), request.caller(), request.forgeable());
    }
}
