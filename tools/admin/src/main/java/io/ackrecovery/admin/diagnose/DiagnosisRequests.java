package io.ackrecovery.admin.diagnose;

import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.messages.MessageKeys;
import io.ackrecovery.admin.recoveries.Addressed;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.admin.recoveries.Request;
import io.ackrecovery.admin.recoveries.TopicLoss;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Endpoints for diagnoses. Both components are empty outside a broker. */
public record DiagnosisRequests(Optional<Diagnoses> diagnoses, Optional<Brokers> brokers) {

    private static final String TOPIC = "topic";
    private static final String SUBSCRIPTION = "subscription";
    private static final String TRANSACTIONS = "transactions";
    private static final String SEARCH = "search";
    private static final String ONLY = "only";
    private static final String COORDINATORS = "coordinators";

    /** The request for {@link #topicFacts}. */
    public static Request aboutTopic(String topic, @Nullable String subscription, Caller caller) {
        return Brokers.request(
                "GET",
                List.of("diagnosis", "topic"),
                Map.of(TOPIC, topic, SUBSCRIPTION, Objects.requireNonNullElse(subscription, "")),
                caller);
    }

    /** The request for {@link #coordinatorFacts}. */
    public static Request aboutCoordinators(List<String> transactions, Caller caller) {
        return Brokers.request(
                "GET",
                List.of("diagnosis", "coordinators"),
                Map.of(TRANSACTIONS, String.join(" ", transactions)),
                caller);
    }

    /** The request for {@link #brokerFacts}. */
    public static Request aboutBroker(boolean onlyCoordinators, Caller caller) {
        return Brokers.request(
                "GET",
                List.of("diagnosis", "broker"),
                onlyCoordinators ? Map.of(ONLY, COORDINATORS) : Map.of(),
                caller);
    }

    public CompletionStage<Answer> diagnoseCluster(Request request) {
        refuseIfAddressed(request);
        request.allowParameters(List.of(SEARCH));
        CompletionStage<?> diagnosis = switch (request.parameter(SEARCH)) {
            case "", "true" -> here().diagnoseCluster(brokers.orElseThrow(), request.caller());
            case "false" -> here().diagnoseClusterWithoutSearch(brokers.orElseThrow(), request.caller());
            default -> throw new Refusal(400, "search must be true or false");
        };
        return diagnosis.thenApply(Answer::ok);
    }

    public CompletionStage<Answer> brokerFacts(Request request) {
        request.allowParameters(List.of(ONLY));
        if (!List.of("", COORDINATORS).contains(request.parameter(ONLY))) {
            throw new Refusal(400, "only must be coordinators");
        }
        return here().brokerFacts(request.parameter(ONLY).equals(COORDINATORS)).thenApply(Answer::ok);
    }

    private static void refuseIfAddressed(Request request) {
        if (request.caller() instanceof Addressed) {
            throw new Refusal(400, "a diagnosis finds the owners itself; name no broker in its path");
        }
    }

    public CompletionStage<Answer> diagnose(Request request) {
        refuseIfAddressed(request);
        return here().diagnose(topic(request), subscription(request), brokers.orElseThrow(), request.caller())
                .thenApply(Answer::ok);
    }

    public CompletionStage<Answer> topicFacts(Request request) {
        return MessageKeys.forCaller(
                request.caller(),
                here().topicFacts(topic(request), subscription(request)).thenApply(Answer::ok));
    }

    public CompletionStage<Answer> coordinatorFacts(Request request) {
        request.allowParameters(List.of(TRANSACTIONS));
        return here().coordinatorFacts(Stream.of(request.parameter(TRANSACTIONS).split(" "))
                        .filter(id -> !id.isEmpty())
                        .toList())
                .thenApply(Answer::ok);
    }

    public CompletionStage<List<TopicLoss>> losses(String topic) {
        return here().losses(topic);
    }

    private Diagnoses here() {
        return diagnoses.orElseThrow(() -> new Refusal(404, "only a broker serves this path"));
    }

    private static String topic(Request request) {
        request.allowParameters(List.of(TOPIC, SUBSCRIPTION));
        return request.parameter(TOPIC);
    }

    private static @Nullable String subscription(Request request) {
        return request.parameter(SUBSCRIPTION).isEmpty() ? null : request.parameter(SUBSCRIPTION);
    }
}
