package io.ackrecovery.admin.recoveries;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.admin.hanging.EndPreview;
import io.ackrecovery.admin.hanging.HangingReport;
import io.ackrecovery.admin.hanging.HangingTransactions;
import io.ackrecovery.admin.hanging.Participant;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Endpoints for hanging transactions. As in Pulsar's own admin API, a request for another broker is redirected, so that
 * this needs no cluster, and each broker checks and logs the real client.
 *
 * @param transactions empty outside a broker
 */
public record HangingRequests(Optional<HangingTransactions> transactions) {

    private static final String BROKER = "broker";
    private static final String TOPICS = "topics";
    private static final String UNLISTED = "unlisted";
    private static final String GIVE_UP = "giveUp";

    private record Body(List<String> topics, List<Participant> unlisted, boolean giveUp) {}

    public CompletionStage<Answer> list(Request request) {
        if (transactions.isEmpty() && request.parameters().isEmpty()) {
            return CompletableFuture.completedStage(Answer.ok(HangingReport.withoutCheck("this node is not a broker")));
        }
        return onBroker(request, here -> CompletableFuture.completedStage(Answer.ok(here.report())));
    }

    public CompletionStage<Answer> brokers(Request request) {
        request.allowParameters(List.of());
        return here().brokers().thenApply(ids -> Answer.ok(Map.of("brokers", ids)));
    }

    public CompletionStage<Answer> preview(Request request, String transaction) {
        Body body = parse(request);
        return onBroker(
                request, here -> here.preview(transaction, body.topics()).thenApply(Answer::ok));
    }

    public CompletionStage<Answer> end(Request request, String transaction, boolean commit) {
        Body body = parse(request);
        return onBroker(
                request,
                here -> here.end(transaction, body.topics(), body.unlisted(), commit, body.giveUp())
                        .thenApply(ended -> Answer.ok(ended).withNote(note(ended))));
    }

    private static String note(EndPreview ended) {
        return ended.participants().stream()
                .map(each -> "; " + each.topic()
                        + (each.subscription() == null ? "" : " " + each.subscription())
                        + (each.deleted() ? " (deleted)" : ""))
                .collect(Collectors.joining(
                        "", "participants: " + ended.participants().size(), ""));
    }

    private HangingTransactions here() {
        return transactions.orElseThrow(() -> new Refusal(404, "only a broker serves this path"));
    }

    private CompletionStage<Answer> onBroker(
            Request request, Function<HangingTransactions, CompletionStage<Answer>> answer) {
        request.allowParameters(List.of(BROKER));
        String broker = request.parameter(BROKER);
        if (broker.isEmpty() || broker.equals(here().broker())) {
            return answer.apply(here());
        }
        String path = request.path().stream().map(HangingRequests::encode).collect(Collectors.joining("/"));
        return here().locate(broker, request.caller())
                .thenApply(url -> Answer.error(307, "redirected to broker " + broker)
                        .with("Location", url + "/" + path + "?broker=" + encode(broker)));
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private static Body parse(Request request) {
        if (request.body().length == 0) {
            return new Body(List.of(), List.of(), false);
        }
        JsonNode body = Json.object(request.body());
        List<JsonNode> topics = new ArrayList<>();
        body.path(TOPICS).forEach(topics::add);
        int valid = (body.path(UNLISTED).isArray() ? 1 : 0)
                + (body.path(TOPICS).isArray() ? 1 : 0)
                + (body.path(GIVE_UP).isBoolean() ? 1 : 0);
        if (!body.isObject() || body.size() != valid || !topics.stream().allMatch(JsonNode::isTextual)) {
            throw new Refusal(
                    400,
                    "the body must be a JSON object with at most topics (strings), unlisted (list) and giveUp (boolean)");
        }
        List<Participant> unlisted = new ArrayList<>();
        body.path(UNLISTED).forEach(each -> unlisted.add(participant(each)));
        return new Body(
                topics.stream().map(JsonNode::textValue).toList(),
                unlisted,
                body.path(GIVE_UP).asBoolean());
    }

    private static Participant participant(JsonNode named) {
        JsonNode subscription = named.path("subscription");
        if (!named.path("topic").isTextual() || (named.hasNonNull("subscription") && !subscription.isTextual())) {
            throw new Refusal(400, "each of unlisted needs the string topic, and may have the string subscription");
        }
        return new Participant(named.path("topic").textValue(), subscription.textValue(), "holds it", false);
    }
}
