package io.ackrecovery.pulsar.operations.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.ackrecovery.admin.history.Account;
import io.ackrecovery.admin.history.HistoryQuery;
import io.ackrecovery.admin.history.HistoryRecord;
import io.ackrecovery.admin.history.StoredHistory.Found;
import io.ackrecovery.log.LogKind;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.metadata.api.GetResult;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.junit.jupiter.api.Test;

/** The store creates no parents, and lists children only below a node that exists. */
class HistoryWriterTest {

    private static final int MAX_OF_KIND = 3;
    private static final String ORDERS = "persistent://shop/live/orders";

    private final Map<String, byte[]> stored = new HashMap<>();
    private final Queue<Runnable> timer = new ArrayDeque<>();
    private final HistoryNodes nodes = new HistoryNodes(
            Reflection.newProxy(MetadataStore.class, (store, method, arguments) -> answer(method.getName(), arguments)),
            MAX_OF_KIND);
    private final HistoryWriter writer = new HistoryWriter(nodes, (delay, task) -> timer.add(task), () -> false);
    private int reads;
    private boolean refuses;
    private int answersToLose;
    private Runnable duringWrite = () -> {};

    @Test
    void aLostAnswerDoublesNothing() {
        answersToLose = 2;

        writer.put(skip(1));

        assertThat(stored).as("the caller does not write").isEmpty();
        assertThat(runRounds()).isEqualTo(3);
        assertThat(read()).isEqualTo(new Found(List.of(skip(1)), List.of(), List.of()));
        assertThat(writer.problem()).isEmpty();
    }

    @Test
    void anAccountThatArrivesDuringTheWriteReplacesTheFirst() {
        HistoryRecord later = skip(1).with("later", Account.NONE);
        duringWrite = () -> {
            duringWrite = () -> {};
            writer.put(later);
        };

        writer.put(skip(1));
        runRounds();

        assertThat(read().records()).containsExactly(later);
    }

    @Test
    void keepsTheLatestOfEachKind() {
        writer.put(skip(1));
        for (int time = 2; time <= 10; time++) {
            writer.put(end(time));
            runRounds();
        }

        assertThat(read().records()).containsExactlyInAnyOrder(skip(1), end(8), end(9), end(10));
    }

    @Test
    void subscriptionsDisplaceNoTopicAndTheAnswerSaysWhatWasDropped() {
        HistoryRecord ofTopic = skip(2, ORDERS, null);
        HistoryRecord ofRelease3 = skip(1, ORDERS, null);
        stored.put(HistoryNodes.ROOT + "/0000000000001-skip-0123456789abcdef", HistoryFormat.write(ofRelease3));
        store(ofTopic);
        assertThat(read().dropped()).isEmpty();

        for (int time = 3; time <= 10; time++) {
            store(skip(time, "persistent://shop/live/input", "s" + time));
        }

        assertThat(read(ORDERS, "", 9).records()).containsExactly(ofTopic, ofRelease3);
        assertThat(read().dropped())
                .singleElement()
                .asString()
                .contains("latest 3 records of skips in subscriptions", "before 1970-01-01T00:00:00.008Z");
    }

    @Test
    void aRequestReadsOnlyTheSkipsThatItReturns() {
        HistoryRecord ofPartition = skip(1, ORDERS + "-partition-3", null);
        HistoryRecord ofOtherNamespace = skip(3, "persistent://shop/test/orders", null);
        store(ofPartition, skip(2, ORDERS + "2", "s"), ofOtherNamespace);

        assertThat(read("", "", 1).records()).containsExactly(ofOtherNamespace);
        assertThat(reads).isOne();
        for (String topic : List.of(ORDERS, ORDERS + "-partition-3")) {
            assertThat(read(topic, "", 9).records()).containsExactly(ofPartition);
            assertThat(reads).isOne();
        }
        assertThat(read("", "shop/live", 9).records()).hasSize(2);
        assertThat(reads).isEqualTo(2);
    }

    @Test
    void aLimitCutsNoEndInHalf() {
        for (int time : List.of(1, 2)) {
            store(HistoryRecord.of(Instant.ofEpochMilli(time), "abort", "b:" + time, "admin", "(0,1)", "")
                    .with(Account.ofParts(List.of(new Account.Part(ORDERS + time, null, null)), null)));
        }

        assertThat(read("", "", 1).records().get(0).account().parts()).hasSize(2);
    }

    @Test
    void theQueueAndTheRetriesAreBounded() {
        refuses = true;
        for (int time = 1; time <= MAX_OF_KIND + 2; time++) {
            writer.put(end(time));
        }
        writer.put(skip(9));
        timer.remove().run();
        assertThat(writer.problem()).get().asString().contains("store: 6", "retries 4");

        assertThat(runRounds()).isEqualTo(HistoryWriter.MAX_ROUNDS - 1);

        assertThat(writer.problem()).get().asString().contains("store: 6", "retries 0");
        refuses = false;
        writer.put(skip(10));
        runRounds();
        assertThat(read().records()).containsExactly(skip(10));
    }

    @Test
    void anUnreadableOrNewerRecordHidesNoOther() {
        writer.put(skip(1));
        stored.put(HistoryNodes.ROOT + "/" + HistoryNames.of(skip(2)), "{\"format\":2}".getBytes(UTF_8));
        stored.put(HistoryNodes.ROOT + "/other", new byte[] {1});
        runRounds();

        assertThat(read().records()).containsExactly(skip(1));
        assertThat(read().problems()).singleElement().asString().contains("later release: 2");
    }

    private int runRounds() {
        int rounds = 0;
        for (; !timer.isEmpty(); rounds++) {
            timer.remove().run();
        }
        return rounds;
    }

    private Found read() {
        return read("", "", Integer.MAX_VALUE);
    }

    private Found read(String topic, String namespace, int limit) {
        reads = 0;
        return new HistoryRead(nodes, new HistoryQuery(topic, namespace, limit), Runnable::run)
                .run()
                .join();
    }

    private void store(HistoryRecord... records) {
        for (HistoryRecord record : records) {
            writer.put(record);
            runRounds();
        }
    }

    private static HistoryRecord skip(int time, String topic, String subscription) {
        String log = topic.replaceFirst("persistent://(\\w+/\\w+)", "$1/persistent");
        return new HistoryRecord(
                Instant.ofEpochMilli(time).toString(),
                "skip",
                "a:1",
                "admin",
                subscription == null ? LogKind.bufferOf(log) : log + "-" + subscription + "__transaction_pending_ack",
                topic,
                subscription,
                null,
                "",
                Account.NONE);
    }

    private CompletableFuture<?> answer(String method, Object[] arguments) {
        String path = (String) arguments[0];
        if (refuses || !(path.equals(HistoryNodes.ROOT) || stored.containsKey(HistoryNodes.ROOT))) {
            return failedFuture(new IOException("refused"));
        }
        reads += method.equals("get") ? 1 : 0;
        return switch (method) {
            case "put" -> put(path, (byte[]) arguments[1]);
            case "get" ->
                completedFuture(Optional.ofNullable(stored.get(path)).map(bytes -> new GetResult(bytes, null)));
            case "delete" -> completedFuture(stored.remove(path)).thenRun(() -> {});
            case "getChildrenFromStore" ->
                completedFuture(stored.keySet().stream()
                        .filter(each -> each.startsWith(path + "/"))
                        .map(each -> each.substring(path.length() + 1))
                        .toList());
            default -> throw new UnsupportedOperationException(method);
        };
    }

    private CompletableFuture<?> put(String path, byte[] content) {
        stored.put(path, content);
        if (path.equals(HistoryNodes.ROOT)) {
            return completedFuture(null);
        }
        duringWrite.run();
        return answersToLose-- > 0 ? failedFuture(new IOException("connection lost")) : completedFuture(null);
    }

    private static HistoryRecord skip(int time) {
        return HistoryRecord.of(Instant.ofEpochMilli(time), "skip", "a:1", "admin", null, "");
    }

    private static HistoryRecord end(int time) {
        return HistoryRecord.of(Instant.ofEpochMilli(time), "abort", "a:1", "admin", "(0," + time + ")", "");
    }
}
