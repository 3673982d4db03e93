package io.ackrecovery.pulsar.guard;

import static io.ackrecovery.pulsar.guard.FakeSubscription.FIRST;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class HandleCallbacksTest {

    /** How a handle adds its callback. */
    interface Way {
        void add(CompletableFuture<Void> answer, Runnable callback, Executor thread);
    }

    private final List<String> events = new ArrayList<>();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Executor thread = tasks::add;
    private final HandleCallbacks callbacks = new HandleCallbacks(thread, () -> events.add("bypassed"));
    private final FakeSubscription log = new FakeSubscription();
    private final Appends store = callbacks.inFrontOf(new RecordingGuard(), log);

    static Stream<Way> knownWays() {
        return Stream.of(
                (answer, callback, thread) -> answer.thenAccept(none -> callback.run()),
                (answer, callback, thread) -> answer.thenAcceptAsync(none -> callback.run(), thread),
                (answer, callback, thread) -> answer.thenRun(callback),
                (answer, callback, thread) -> answer.whenCompleteAsync((none, failure) -> callback.run(), thread),
                (answer, callback, thread) -> answer.thenApply(none -> call(callback)),
                (answer, callback, thread) -> answer.thenComposeAsync(none -> call(callback), thread),
                (answer, callback, thread) -> answer.handle((none, failure) -> call(callback)));
    }

    static Stream<Way> unknownWays() {
        return Stream.of(
                (answer, callback, thread) -> CompletableFuture.allOf(answer).thenRun(callback),
                (answer, callback, thread) -> answer.thenRunAsync(callback, task -> thread.execute(task)));
    }

    @ParameterizedTest
    @MethodSource("knownWays")
    void theCallbackRunsWithinTheGuard(Way way) {
        way.add(store.abort(FIRST, AckType.Individual), this::callback, thread);
        log.stored.complete(null);
        runTasks();

        assertThat(events).containsExactly("before", "callback", "after", "answered");
    }

    @ParameterizedTest
    @MethodSource("knownWays")
    void anAnswerWithoutAWriteIsProcessedInTheTaskOfItsRequest(Way way) {
        way.add(store.commit(FIRST, AckType.Individual), this::callback, thread);

        assertThat(events).containsExactly("callback");
    }

    @Test
    void aHandleThatAsksForItsThreadIsNotCalledOnThatOfTheWrite() {
        store.abort(FIRST, AckType.Individual).thenRunAsync(this::callback, thread);
        runTasks();

        log.stored.complete(null);

        assertThat(events).isEmpty();
        assertThat(tasks).hasSize(1);
    }

    @Test
    void aLaterWriteDoesNotOvertakeAFailedOne() {
        store.abort(FIRST, AckType.Individual).thenRunAsync(this::callback, thread);
        CompletableFuture<Void> earlier = new CompletableFuture<>();
        callbacks.deliver(earlier).whenCompleteAsync((none, failure) -> events.add("failed"), thread);

        earlier.completeExceptionally(new IOException());
        log.stored.complete(null);
        runTasks();

        assertThat(events).containsSubsequence("failed", "callback");
    }

    @ParameterizedTest
    @MethodSource("unknownWays")
    void aBypassIsReportedOnceAndLaterRequestsGoToTheLog(Way way) {
        way.add(store.abort(FIRST, AckType.Individual), this::callback, thread);
        way.add(store.abort(FIRST, AckType.Cumulative), this::callback, thread);
        log.stored.complete(null);
        runTasks();
        way.add(store.commit(FIRST, AckType.Individual), this::callback, thread);
        runTasks();

        assertThat(events)
                .containsOnlyOnce("bypassed")
                .filteredOn("callback"::equals)
                .hasSize(3);
        assertThat(log.written).endsWith("commit 1");
    }

    @Test
    void oneKindOfRequestCanBypassTheGuards() {
        store.commit(FIRST, AckType.Individual).thenRun(this::callback);
        store.abort(FIRST, AckType.Individual).thenRunAsync(this::callback, thread);
        runTasks();

        assertThat(events).contains("bypassed");
    }

    private void callback() {
        events.add("callback");
    }

    private static CompletableFuture<Void> call(Runnable callback) {
        return CompletableFuture.runAsync(callback, Runnable::run);
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    /** Surrounds aborts, and answers commits without a write. */
    private final class RecordingGuard extends AppendGuard {

        RecordingGuard() {
            super(log, log.guarded);
        }

        @Override
        public CompletableFuture<Void> commit(TxnID txn, AckType type) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Void> abort(TxnID txn, AckType type) {
            CompletableFuture<Void> answer = new CompletableFuture<>();
            callbacks.deliver(next.abort(txn, type)).thenRun(() -> {
                answer.complete(null);
                events.add("answered");
            });
            return SurroundedAnswer.of(answer, handle -> {
                events.add("before");
                handle.run();
                events.add("after");
            });
        }
    }
}
