package io.ackrecovery.admin.hanging;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.ackrecovery.admin.messages.MessageKeys;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.admin.recoveries.Request;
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
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Endpoints for hanging transactions. As in Pulsar's own admin API, the parameter {@code broker} redirects a request.
 * A client that cannot reach that broker names it in the path instead.
 *
 * @param transactions empty outside a broker
 */
public record HangingRequests(Optional<HangingTransactions> transactions) {

    private static final String BROKER = "broker";
    private static final String TOPICS = "topics";
    private static final String UNLISTED = "unlisted";
    private static final String GIVE_UP = "giveUp";
    private static final String FACTS = "facts";
    private static final String MESSAGES_ONLY = "messagesOnly";

    public CompletionStage<Answer> list(Request request) {
        if (transactions.isEmpty() && request.parameters().isEmpty()) {
            return CompletableFuture.completedStage(Answer.ok(HangingReport.withoutCheck("this node is not a broker")));
        }
        return onBroker(request, here -> CompletableFuture.completedStage(Answer.ok(here.report())));
    }

    public CompletionStage<Answer> look(Request request) {
        return onBroker(request, here -> here.look().thenApply(Answer::ok));
    }

    public CompletionStage<Answer> rule(Request request) {
        request.allowParameters(List.of(FACTS));
        List<String> facts = Stream.of(request.parameter(FACTS).split(","))
                .filter(name -> !name.isEmpty())
                .toList();
        return CompletableFuture.completedStage(
                Answer.ok(here() instanceof AdvisedRuling.Source source ? source.advise(facts) : here().rule(facts)));
    }

    public CompletionStage<Answer> search(Request request, String transaction) {
        JsonNode incident = request.body().length == 0
                ? MissingNode.getInstance()
                : Json.object(request.body()).path("incident");
        if (!incident.isMissingNode() && !isTexts(incident)) {
            throw new Refusal(400, "incident must be a list of transaction ids");
        }
        return onBroker(
                request, here -> here.search(transaction, texts(incident)).thenApply(Answer::ok));
    }

    public CompletionStage<Answer> loadCoordinator(Request request, String transaction) {
        boolean commit = isCommit(Json.onlyField(request.body(), "decision"));
        return onBroker(
                request, here -> here.loadCoordinator(transaction, commit).thenApply(loaded -> Answer.state("loaded")));
    }

    /** Throws a {@link Refusal} unless the text names one of the two ends. */
    public static boolean isCommit(@Nullable String decision) {
        if (!"commit".equals(decision) && !"abort".equals(decision)) {
            throw new Refusal(400, "decision must be commit or abort");
        }
        return "commit".equals(decision);
    }

    public CompletionStage<Answer> brokers(Request request) {
        request.allowParameters(List.of());
        return here().brokers().thenApply(ids -> Answer.ok(Map.of("brokers", ids, "broker", here().broker())));
    }

    public CompletionStage<Answer> preview(Request request, String transaction) {
        TransactionRequest body = parse(request);
        return onBroker(
                request, here -> here.preview(transaction, body.topics()).thenApply(Answer::ok));
    }

    public CompletionStage<Answer> end(Request request, String transaction, boolean commit) {
        TransactionRequest body = parse(request);
        return onBroker(request, here -> here.end(transaction, body, commit).thenApply(ended -> ended(body, ended)));
    }

    /** With its note for the audit log. */
    public static Answer ended(TransactionRequest body, EndPreview ended) {
        return Answer.ok(ended).withNote((body.facts().isEmpty() ? "" : "facts: " + body.facts() + ", ") + note(ended));
    }

    private static String note(EndPreview ended) {
        return ended.participants().stream()
                .map(each -> "; " + each.topic()
                        + (each.subscription() == null ? "" : " " + each.subscription())
                        + (each.deleted() ? " (deleted)" : ""))
                .collect(Collectors.joining(
                        "", "participants: " + ended.participants().size(), ""));
    }

    public HangingTransactions here() {
        return transactions.orElseThrow(() -> new Refusal(404, "only a broker serves this path"));
    }

    private CompletionStage<Answer> onBroker(
            Request request, Function<HangingTransactions, CompletionStage<Answer>> answer) {
        request.allowParameters(List.of(BROKER));
        String broker = request.parameter(BROKER);
        if (broker.isEmpty() || broker.equals(here().broker())) {
            return MessageKeys.forCaller(request.caller(), answer.apply(here()));
        }
        String path = request.path().stream().map(HangingRequests::encode).collect(Collectors.joining("/"));
        return here().locate(broker, request.caller())
                .thenApply(url -> Answer.error(307, "redirected to broker " + broker)
                        .with("Location", url + "/" + path + "?broker=" + encode(broker)));
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private static TransactionRequest parse(Request request) {
        if (request.body().length == 0) {
            return new TransactionRequest(List.of(), List.of(), false, List.of(), false);
        }
        JsonNode body = Json.object(request.body());
        long valid = Stream.of(
                        body.path(UNLISTED).isArray(),
                        isTexts(body.path(TOPICS)),
                        isTexts(body.path(FACTS)),
                        body.path(GIVE_UP).isBoolean(),
                        body.path(MESSAGES_ONLY).isBoolean())
                .filter(Boolean::booleanValue)
                .count();
        if (!body.isObject() || body.size() != valid) {
            throw new Refusal(
                    400,
                    "the body must be a JSON object with at most topics and facts (strings), unlisted (list),"
                            + " giveUp and messagesOnly (boolean)");
        }
        List<Participant> unlisted = new ArrayList<>();
        body.path(UNLISTED).forEach(each -> unlisted.add(participant(each)));
        return new TransactionRequest(
                texts(body.path(TOPICS)),
                unlisted,
                body.path(GIVE_UP).asBoolean(),
                texts(body.path(FACTS)),
                body.path(MESSAGES_ONLY).asBoolean());
    }

    private static boolean isTexts(JsonNode list) {
        return list.isArray() && texts(list).size() == list.size();
    }

    private static List<String> texts(JsonNode list) {
        return StreamSupport.stream(list.spliterator(), false)
                .filter(JsonNode::isTextual)
                .map(JsonNode::textValue)
                .toList();
    }

    private static Participant participant(JsonNode named) {
        JsonNode subscription = named.path("subscription");
        if (!named.path("topic").isTextual() || (named.hasNonNull("subscription") && !subscription.isTextual())) {
            throw new Refusal(400, "each of unlisted needs the string topic, and may have the string subscription");
        }
        return new Participant(named.path("topic").textValue(), subscription.textValue(), "holds it", false);
    }
}
