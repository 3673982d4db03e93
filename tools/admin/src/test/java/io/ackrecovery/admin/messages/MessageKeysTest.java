package io.ackrecovery.admin.messages;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Json;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class MessageKeysTest {

    private static final List<String> TOPICS = List.of("allowed", "refused", "failing", "throwing", "silent");

    private static final class Consumer implements Caller {

        @Override
        public String name() {
            return "consumer";
        }

        @Override
        public CompletionStage<Void> require(Need need) {
            return CompletableFuture.completedStage(null);
        }

        @Override
        public CompletionStage<Boolean> mayConsume(String topic) {
            return switch (topic) {
                case "failing" -> CompletableFuture.failedStage(new IllegalStateException());
                case "throwing" -> throw new IllegalStateException();
                case "silent" -> new CompletableFuture<>();
                default -> CompletableFuture.completedStage(topic.equals("allowed"));
            };
        }
    }

    @Test
    void onlyAProvenRightKeepsAKey() throws Exception {
        List<Map<String, FirstMessage>> findings = TOPICS.stream()
                .map(topic -> Map.of(
                        "firstMessage",
                        new FirstMessage(topic, "1:0", "p", "", 0, "key-" + topic, "text", "", "key-" + topic, false)))
                .toList();

        Object body = MessageKeys.forCaller(new Consumer(), Answer.ok(Map.of("transactions", findings)))
                .get()
                .body();

        assertThat(Json.tree(body).findValuesAsText("topic")).isEqualTo(TOPICS);
        assertThat(body.toString())
                .contains("key-allowed")
                .doesNotContain("key-refused", "key-failing", "key-throwing", "key-silent");
    }
}
