package io.ackrecovery.pulsar.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class LazyToolTest {

    private final AtomicInteger checks = new AtomicInteger();
    private final AtomicInteger starts = new AtomicInteger();

    @Test
    void theFirstUseChecksAndStartsTheTool() {
        LazyTool<String> tool = tool(Set.of(), () -> "on");
        assertThat(checks).hasValue(0);

        assertThat(List.of(use(tool), use(tool))).containsOnly("on");
        assertThat(checks).hasValue(1);
        assertThat(starts).hasValue(1);
    }

    @Test
    void aToolThatLacksAMemberIsNotStarted() {
        assertThat(use(tool(Set.of("Topic.method"), () -> "on")))
                .matches("this broker runs without repair, because Pulsar .* lacks Topic.method; upgrade Ack Recovery");
        assertThat(starts).hasValue(0);
    }

    @Test
    void aChangeThatTheCheckMissesTurnsTheToolOffToo() {
        LazyTool<String> tool = tool(Set.of(), () -> {
            throw new IncompatibleClassChangeError();
        });

        assertThat(List.of(use(tool), use(tool))).allMatch(answer -> answer.contains("without repair"));
        assertThat(starts).hasValue(1);
    }

    @Test
    void anyOtherFailureIsRepeated() {
        LazyTool<String> tool = tool(
                Set.of(), () -> Optional.of("on").filter(on -> starts.get() > 1).orElseThrow());

        assertThat(List.of(use(tool), use(tool))).containsExactly("failed", "on");
    }

    private LazyTool<String> tool(Set<String> missing, Supplier<String> start) {
        Tools tools = new Tools((roots, optional) -> {
            checks.incrementAndGet();
            return missing;
        });
        return new LazyTool<>(tools, Tool.REPAIR, () -> {
            starts.incrementAndGet();
            return start.get();
        });
    }

    private static String use(LazyTool<String> tool) {
        return tool.<String>call(CompletableFuture::completedFuture)
                .exceptionally(failure -> Causes.unwrap(failure) instanceof Refusal refusal
                        ? refusal.answer().error().orElseThrow()
                        : "failed")
                .toCompletableFuture()
                .join();
    }
}
