package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.Answers;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.bookkeeper.client.api.ReadHandle;
import org.junit.jupiter.api.Test;

class HedgedReadsTest {
    private static final Duration SOON = Duration.ofMillis(1);
    private static final Duration NEVER = Duration.ofHours(1);

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final CompletableFuture<String> regular = new CompletableFuture<>();
    private final CompletableFuture<String> speculative = new CompletableFuture<>();
    private final CompletableFuture<Void> opened = new CompletableFuture<>();

    @Test
    void aTimelyReadOpensNothing() {
        CompletableFuture<String> answer = read(hedge(NEVER, false));
        regular.complete("entries");

        assertThat(answer).isCompletedWithValue("entries");
        assertThat(calls).containsExactly("regular");
    }

    @Test
    void theFasterHandleAnswersAndThenGoesFirst() {
        HedgedReads hedge = hedge(SOON, false);
        opened.complete(null);
        speculative.complete("entries");

        assertThat(Answers.of(read(hedge))).isEqualTo("entries");
        assertThat(Answers.of(read(hedge))).isEqualTo("entries");
        assertThat(calls).containsExactly("regular", "open", "speculative", "overtaken", "speculative");
    }

    @Test
    void aFailureOfTheSpeculativeHandleDoesNotCount() {
        opened.complete(null);
        speculative.completeExceptionally(new IllegalStateException());
        CompletableFuture<String> answer = read(hedge(NEVER, true));
        regular.complete("entries");

        assertThat(answer).isCompletedWithValue("entries");
    }

    @Test
    void aHandleThatOpensLateHoldsUpNothingAndIsClosed() {
        HedgedReads hedge = hedge(SOON, true);
        regular.complete("entries");
        assertThat(Answers.of(read(hedge))).isEqualTo("entries");

        hedge.close();
        opened.complete(null);

        assertThat(calls).containsOnlyOnce("speculative.closeAsync");
    }

    private HedgedReads hedge(Duration slowAfter, boolean speculativeFirst) {
        return new HedgedReads(
                handle("regular"),
                () -> {
                    calls.add("open");
                    return opened.thenApply(none -> handle("speculative"));
                },
                slowAfter,
                speculativeFirst,
                () -> calls.add("overtaken"));
    }

    private CompletableFuture<String> read(HedgedReads hedge) {
        return hedge.read(handle -> {
            calls.add(handle.toString());
            return handle.toString().equals("regular") ? regular : speculative;
        });
    }

    private ReadHandle handle(String name) {
        return (ReadHandle) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ReadHandle.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("toString")) {
                        return name;
                    }
                    calls.add(name + "." + method.getName());
                    return CompletableFuture.completedFuture(null);
                });
    }
}
