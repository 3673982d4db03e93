package io.ackrecovery.admin.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.admin.recoveries.Request;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The {@link TenantRule}s other than {@link TenantPages}. The rules run in the broker that the client has reached,
 * because the other brokers see only that broker's role. A new field of a recovery is hidden until it is added here.
 */
final class TenantReads {

    private static final String OR_MONITOR = ", or ask an operator to add the role to ackRecoveryAccessMonitoringRoles";
    private static final String TOPIC = "topic";

    /** The fields of a recovery that a tenant gets. The history is left out: it names operators and their addresses. */
    static final List<String> RECOVERY = List.of(
            "id",
            "kind",
            TOPIC,
            "subscription",
            "phase",
            "attempts",
            "progress",
            "gapCount",
            "gaps",
            "inDoubt",
            "lastCause",
            "nextRetryInMillis",
            "timeLeftInMillis",
            "skippable",
            "skipAllowed",
            "canRetry",
            "canSkip",
            "closable",
            "node");

    private TenantReads() {}

    /** The rule of each route that names no other rule. */
    static CompletionStage<Answer> refuse(Request request, String id, Function<Request, CompletionStage<Answer>> api) {
        return CompletableFuture.failedStage(aboutAllTenants());
    }

    private static Refusal aboutAllTenants() {
        return new Refusal(
                403,
                "this request is about all tenants, and needs a superuser: diagnose or list a topic of your own"
                        + OR_MONITOR);
    }

    /** The diagnosis leaves out the other tenants itself. */
    static CompletionStage<Answer> diagnosis(
            Request request, String id, Function<Request, CompletionStage<Answer>> api) {
        return requireTopic(request.caller(), request.parameter(TOPIC)).thenCompose(allowed -> api.apply(request));
    }

    /** Checks the right to the topic or namespace by which a page is filtered, and returns the namespace. */
    static CompletionStage<String> requireFilter(Request request) {
        String topic = request.parameter(TOPIC);
        String namespace = request.parameter("namespace");
        if (topic.isEmpty() && namespace.isEmpty()) {
            throw aboutAllTenants();
        }
        return topic.isEmpty()
                ? requireNamespace(request.caller(), namespace).thenApply(allowed -> namespace)
                : requireTopic(request.caller(), topic).thenApply(allowed -> namespaceOf(topic));
    }

    /** False for a recovery whose topic is unknown, because the right cannot be checked. */
    static CompletionStage<Boolean> mayRead(Caller caller, JsonNode recovery) {
        return recovery.hasNonNull(TOPIC)
                ? caller.mayReadTopic(recovery.get(TOPIC).asText())
                : CompletableFuture.completedStage(false);
    }

    /** The name of a log fits several topics, so the recovery must be found before the right can be checked. */
    static CompletionStage<Answer> recovery(
            Request request, String id, Function<Request, CompletionStage<Answer>> api) {
        return api.apply(request).thenCompose(answer -> {
            ObjectNode found = (ObjectNode) Json.tree(answer.body());
            return mayRead(request.caller(), found)
                    .thenCompose(isAllowed -> isAllowed
                            ? CompletableFuture.completedStage(Answer.ok(found.retain(RECOVERY)))
                            : requireNamespace(request.caller(), namespaceOf(id))
                                    .thenCompose(allowed -> asMissing(answer, request, api)));
        });
    }

    /** Replaces an answer that shows a recovery on one node or several with the answer for an id that no log has. */
    private static CompletionStage<Answer> asMissing(
            Answer answer, Request request, Function<Request, CompletionStage<Answer>> api) {
        return answer.status() == 200 || answer.status() == 409
                ? api.apply(withPath(request, List.of("api", "v1", "recoveries", "-")))
                : CompletableFuture.completedStage(answer);
    }

    private static Request withPath(Request request, List<String> path) {
        return new Request(
                request.method(), path, request.parameters(), request.body(), request.caller(), request.forgeable());
    }

    static CompletionStage<Answer> preview(Request request, String id, Function<Request, CompletionStage<Answer>> api) {
        List<String> path = request.path().subList(0, request.path().size() - 1);
        return recovery(withPath(request, path), id, api)
                .thenCompose(found ->
                        found.error().isPresent() ? CompletableFuture.completedStage(found) : api.apply(request));
    }

    /** Takes the name of a log, or the short or full name of a topic. */
    private static String namespaceOf(String name) {
        String[] parts = name.replaceFirst("^[a-z-]+://", "").split("/", 3);
        return parts.length < 3 ? "public/default" : parts[0] + "/" + parts[1];
    }

    private static CompletionStage<Void> requireTopic(Caller caller, String topic) {
        return caller.mayReadTopic(topic).thenAccept(TenantReads::require);
    }

    private static CompletionStage<Void> requireNamespace(Caller caller, String namespace) {
        return caller.mayReadNamespace(namespace).thenAccept(TenantReads::require);
    }

    /** Has one text for all cases, so that a refusal does not show whether a recovery exists. */
    private static void require(boolean isAllowed) {
        if (!isAllowed) {
            throw new Refusal(
                    403,
                    "this role may not read the statistics of this topic or namespace: check the name, have its tenant"
                            + " grant the role produce or consume (no grant opens pulsar/system)" + OR_MONITOR);
        }
    }
}
