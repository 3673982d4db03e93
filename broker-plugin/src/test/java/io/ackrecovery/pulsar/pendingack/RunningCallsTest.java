package io.ackrecovery.pulsar.pendingack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RunningCallsTest {

    private final RunningCalls calls = new RunningCalls();
    private final List<CompletableFuture<Void>> waits = new ArrayList<>();

    @Test
    void waitsForEachCallIntoTheTopicAndForNoOther() {
        calls.into("orders", Runnable::run).execute(() -> {
            calls.into("orders", Runnable::run).execute(() -> waits.add(calls.whenReturned("orders")));

            assertThat(waits.get(0)).isNotDone();
            assertThat(calls.whenReturned("payments")).isCompleted();
        });

        assertThat(waits.get(0)).isCompleted();
    }

    @Test
    void aCallThatIsQueuedBehindAnotherTopicDoesNotCount() {
        List<Runnable> queue = new ArrayList<>();
        calls.into("orders", queue::add).execute(() -> {});

        assertThat(queue).hasSize(1);
        assertThat(calls.whenReturned("orders")).isCompleted();
    }

    @Test
    void aCallThatThrowsHasReturned() {
        assertThatThrownBy(() -> calls.into("orders", Runnable::run).execute(() -> {
                    waits.add(calls.whenReturned("orders"));
                    throw new IllegalStateException("of Pulsar");
                }))
                .hasMessage("of Pulsar");

        assertThat(waits.get(0)).isCompleted();
    }
}
