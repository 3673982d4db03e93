package io.ackrecovery.pulsar.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AppendPauseTest {
    private final Queue<Runnable> timeouts = new ArrayDeque<>();
    private final List<String> log = new ArrayList<>();
    private final AppendGate gate = new AppendGate(Runnable::run);
    private final AppendPause pause = new AppendPause(
            Runnable::run, gate, TestSettings.setup((delay, task) -> timeouts.add(task), Runnable::run));
    private final CompletableFuture<Void> slow = new CompletableFuture<>();

    @Test
    void nothingIsWrittenOnceAppendsContinue() {
        CompletableFuture<Boolean> written = write("checkpoint", slow);
        append("ack");

        timeouts.remove().run();
        slow.complete(null);

        assertThat(written).isCompletedWithValue(false);
        assertThat(log).containsExactly("ack");
    }

    @Test
    void aSecondTaskDoesNotEndThePauseOfTheFirst() {
        CompletableFuture<Boolean> first = write("first", slow);
        append("ack");

        assertThat(write("second", done())).isCompletedWithValue(false);
        slow.complete(null);

        assertThat(first).isCompletedWithValue(true);
        assertThat(log).containsExactly("first", "ack");
    }

    @Test
    void thereIsNoPauseUntilTheEntriesOfTheLastAreStored() {
        assertThat(pause.run(AppendPauseTest::done, () -> pause.append(() -> slow)))
                .isCompletedWithValue(true);

        assertThat(write("early", done())).isCompletedWithValue(false);
        slow.complete(null);
        assertThat(write("late", done())).isCompletedWithValue(true);

        assertThat(log).containsExactly("late");
    }

    private CompletableFuture<Boolean> write(String entry, CompletableFuture<Void> prepared) {
        return pause.run(() -> prepared, () -> log.add(entry));
    }

    private void append(String entry) {
        gate.append(() -> done().thenRun(() -> log.add(entry)), () -> {});
    }

    private static CompletableFuture<Void> done() {
        return CompletableFuture.completedFuture(null);
    }
}
