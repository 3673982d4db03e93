package io.ackrecovery.admin.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.admin.AdminContext;
import io.ackrecovery.admin.brokers.GatheredRequests;
import io.ackrecovery.admin.history.HistoryQuery;
import io.ackrecovery.admin.history.StoredHistory;
import io.ackrecovery.admin.history.StoredHistory.Found;
import io.ackrecovery.admin.recoveries.Addressed;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.admin.recoveries.RecoveryQuery;
import io.ackrecovery.admin.recoveries.RecoveryRequests;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.admin.recoveries.Request;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds the {@link StoredHistory} to the events in memory. */
record HistoryRequests(AdminContext node) {

    static final String EVENTS = "events";
    static final String PROBLEMS = "problems";
    static final String DROPPED = "dropped";
    static final String LIMIT = "limit";

    private static final String STORED = "stored";
    private static final String TOPIC = "topic";
    private static final String NAMESPACE = "namespace";

    /** @param inMemory the endpoint for the events of this node or of all brokers */
    CompletionStage<Answer> answer(Request request, Route.Endpoint inMemory) {
        Optional<StoredHistory> stored = node.history().stored();
        if (Stream.of(STORED, TOPIC, NAMESPACE).anyMatch(request.parameters()::containsKey)) {
            return onlyStored(request, stored.orElseThrow(() -> new Refusal(400, "only a broker stores its history")));
        }
        CompletionStage<Answer> events = inMemory.answer(request, "");
        // With scope=brokers, each broker would otherwise read and send the same records.
        if (stored.isEmpty() || request.caller() instanceof Addressed) {
            return events;
        }
        return events.thenCombine(
                stored.get().read(query(request)),
                (answer, found) -> answer.status() == 200
                        ? merged((ObjectNode) Json.tree(answer.body()), found, request)
                        : answer);
    }

    private static CompletionStage<Answer> onlyStored(Request request, StoredHistory stored) {
        request.allowParameters(List.of(STORED, TOPIC, NAMESPACE, LIMIT));
        if (request.parameters().containsKey(STORED)
                && !request.parameter(STORED).equals("true")) {
            throw new Refusal(400, "stored must be true");
        }
        return stored.read(query(request))
                .thenApply(found -> merged(JsonNodeFactory.instance.objectNode(), found, request));
    }

    static HistoryQuery query(Request request) {
        String topic = RecoveryQuery.topic(request.parameter(TOPIC));
        String namespace = request.parameter(NAMESPACE);
        if (!namespace.matches("([^/]+/[^/]+)?")) {
            throw new Refusal(400, "namespace must be TENANT/NAMESPACE");
        }
        return new HistoryQuery(topic, namespace, RecoveryRequests.historyLimit(request));
    }

    /** A stored record replaces the event of the same command. */
    private static Answer merged(ObjectNode body, Found found, Request request) {
        int limit = RecoveryRequests.historyLimit(request);
        List<JsonNode> events =
                found.records().stream().map(Json::tree).collect(Collectors.toCollection(ArrayList::new));
        Set<List<JsonNode>> stored =
                events.stream().map(HistoryRequests::command).collect(Collectors.toSet());
        body.path(EVENTS).forEach(event -> {
            if (!stored.contains(command(event))) {
                events.add(event);
            }
        });
        body.putArray(EVENTS)
                .addAll(events.stream()
                        .sorted(Comparator.comparing((JsonNode event) ->
                                        Instant.parse(event.path("at").asText()))
                                .reversed())
                        // The limit is that of each broker.
                        .limit(GatheredRequests.isRequested(request) ? Integer.MAX_VALUE : limit)
                        .toList());
        body.set(PROBLEMS, Json.tree(found.problems()));
        body.set(DROPPED, Json.tree(found.dropped()));
        return Answer.ok(body);
    }

    private static List<JsonNode> command(JsonNode event) {
        return List.of(event.path("at"), event.path("id"), event.path("event"));
    }
}
