package io.ackrecovery.admin.messages;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Json;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Takes the keys of messages out of an answer, unless the caller may consume from their topic. A broker applies this to
 * its own answers, and to those of other brokers, which have seen only its own role.
 */
public final class MessageKeys {

    private static final String FIELD = "firstMessage";

    /** The rights may have to be read from the metadata store. The rest of an answer waits no longer for that. */
    private static final long CHECK_MILLIS = 1000;

    private MessageKeys() {}

    /** Withholds a key if the right cannot be checked. */
    public static CompletableFuture<Answer> forCaller(Caller caller, Answer answer) {
        JsonNode body = answer.body() instanceof JsonNode parsed ? parsed : Json.tree(answer.body());
        Map<String, List<JsonNode>> byTopic = body.findParents(FIELD).stream()
                .filter(parent -> parent.hasNonNull(FIELD))
                .collect(Collectors.groupingBy(
                        parent -> parent.path(FIELD).path("topic").asText()));
        if (byTopic.isEmpty()) {
            return CompletableFuture.completedFuture(answer);
        }
        Map<String, CompletableFuture<Boolean>> rights =
                byTopic.keySet().stream().collect(Collectors.toMap(topic -> topic, topic -> mayConsume(caller, topic)));
        return CompletableFuture.allOf(rights.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> {
                    rights.forEach((topic, right) -> {
                        if (!right.getNow(false)) {
                            byTopic.getOrDefault(topic, List.of()).forEach(MessageKeys::withhold);
                        }
                    });
                    return new Answer(answer.status(), body, answer.headers(), answer.note());
                });
    }

    /** Like the other {@code forCaller}, for an answer that is still to come. */
    public static CompletionStage<Answer> forCaller(Caller caller, CompletionStage<Answer> answer) {
        return answer.thenCompose(found -> forCaller(caller, found));
    }

    private static CompletableFuture<Boolean> mayConsume(Caller caller, String topic) {
        return CompletableFuture.completedFuture(topic)
                .thenCompose(caller::mayConsume)
                .exceptionally(unknown -> false)
                .completeOnTimeout(false, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Also drops the fields of a later release, which may be made from the key. */
    private static void withhold(JsonNode parent) {
        ((ObjectNode) parent)
                .set(
                        FIELD,
                        Json.read(parent.path(FIELD), FirstMessage.class)
                                .map(message -> Json.tree(message.withoutKey()))
                                .orElse(null));
    }
}
