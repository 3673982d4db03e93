package io.ackrecovery.admin.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.admin.brokers.Gathered;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Json;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.admin.recoveries.Request;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The {@link TenantRule}s. They run in the broker that the client has reached, because the others see only that
 * broker's role. They name the fields that stay in a page or recovery, so a new one is hidden until it is added here.
 */
final class TenantReads {

    private static final String OR_MONITOR = ", or ask an operator to add the role to ackRecoveryAccessMonitoringRoles";
    private static final String TOPIC = "topic";
    private static final String NEXT = "next";
    private static final String ANSWERED = "answered";
    private static final String UNRESPONSIVE = "unresponsive";

    private static final List<String> PAGE = List.of("recoveries", NEXT, UNRESPONSIVE, "complete", ANSWERED);

    /** Without the history, which names operators and their addresses. */
    private static final List<String> RECOVERY = List.of(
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
            "closable",
            "node");

    private TenantReads() {}

    /** The rule of each route that names no other. */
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

    /** An authorization provider may allow a role to list a namespace without the statistics of each of its topics. */
    static CompletionStage<Answer> page(Request request, String id, Function<Request, CompletionStage<Answer>> api) {
        String topic = request.parameter(TOPIC);
        String namespace = request.parameter("namespace");
        Caller caller = request.caller();
        if (topic.isEmpty() && namespace.isEmpty()) {
            throw aboutAllTenants();
        }
        CompletionStage<Void> allowed =
                topic.isEmpty() ? requireNamespace(caller, namespace) : requireTopic(caller, topic);
        return allowed.thenCompose(passed -> api.apply(request)).thenCompose(answer -> {
            if (answer.error().isPresent()) {
                return CompletableFuture.completedStage(answer);
            }
            ObjectNode page = reduced(
                    (ObjectNode) Json.tree(answer.body()), (topic.isEmpty() ? namespace : namespaceOf(topic)) + "/");
            return CompletableFuture.allOf(page.path("recoveries").findValuesAsText(TOPIC).stream()
                            .distinct()
                            .map(each -> requireTopic(caller, each).toCompletableFuture())
                            .toArray(CompletableFuture<?>[]::new))
                    .thenApply(all -> Answer.ok(page));
        });
    }

    /** Drops the counts of all tenants, and the brokers that have nothing of this one. */
    private static ObjectNode reduced(ObjectNode page, String prefix) {
        page.retain(PAGE);
        Set<String> owners = new TreeSet<>(page.path("recoveries").findValuesAsText("node"));
        if (page.path(NEXT).isObject()) {
            ObjectNode next = page.objectNode();
            page.path(NEXT)
                    .properties()
                    .forEach(
                            each -> within(prefix, each.getValue()).ifPresent(after -> next.put(each.getKey(), after)));
            next.fieldNames().forEachRemaining(owners::add);
            page.set(NEXT, next.isEmpty() ? page.nullNode() : next);
        } else {
            page.put(NEXT, within(prefix, page.path(NEXT)).orElse(null));
        }
        boolean isIncomplete = !page.path(UNRESPONSIVE).isEmpty();
        if (isIncomplete) {
            page.putArray(UNRESPONSIVE).add(Gathered.UNLISTED);
        }
        if (page.has(ANSWERED)) {
            owners.forEach(page.putArray(ANSWERED)::add);
            ObjectNode missing = page.putObject("missing");
            if (isIncomplete) {
                missing.put(Gathered.UNLISTED, "some brokers did not answer; an operator can see which");
            }
        }
        return page;
    }

    /**
     * A page continues after the last id that was searched, which can be another tenant's. All ids that match have the
     * prefix, so the search may jump to it, and ends behind it.
     */
    private static Optional<String> within(String prefix, JsonNode next) {
        return Optional.ofNullable(next.textValue())
                .filter(id -> id.startsWith(prefix) || id.compareTo(prefix) < 0)
                .map(id -> id.startsWith(prefix) ? id : prefix);
    }

    /** The name of a log fits several topics, so the recovery must be found before the right can be checked. */
    static CompletionStage<Answer> recovery(
            Request request, String id, Function<Request, CompletionStage<Answer>> api) {
        return api.apply(request).thenCompose(answer -> {
            ObjectNode found = (ObjectNode) Json.tree(answer.body());
            CompletionStage<Void> allowed = found.hasNonNull(TOPIC)
                    ? requireTopic(request.caller(), found.get(TOPIC).asText())
                    : requireNamespace(request.caller(), namespaceOf(id));
            return allowed.thenApply(passed -> answer.error().isPresent() ? answer : Answer.ok(found.retain(RECOVERY)));
        });
    }

    static CompletionStage<Answer> preview(Request request, String id, Function<Request, CompletionStage<Answer>> api) {
        List<String> path = request.path().subList(0, request.path().size() - 1);
        Request find = new Request(
                request.method(), path, request.parameters(), request.body(), request.caller(), request.forgeable());
        return recovery(find, id, api)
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
                            + " grant the role produce or consume" + OR_MONITOR);
        }
    }
}
