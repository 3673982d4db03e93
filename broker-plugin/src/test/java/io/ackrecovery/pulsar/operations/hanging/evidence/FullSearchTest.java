package io.ackrecovery.pulsar.operations.hanging.evidence;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.hanging.SearchProgress;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.internal.offload.TieredStorage;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.survey.FoundLog;
import io.ackrecovery.operations.survey.StoredLogs;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.operations.hanging.access.UnloadedLogs;
import io.ackrecovery.pulsar.runtime.Clocks;
import io.ackrecovery.store.record.TxnId;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FullSearchTest {

    private static final TxnId ID = new TxnId(0, 1);

    private final UnloadedLogs.Read withMarker = mock(UnloadedLogs.Read.class);

    /** In the order in which they have begun. */
    private final List<CompletableFuture<UnloadedLogs.Read>> reads = new ArrayList<>();

    private long nanos;

    @Test
    void readsABoundedNumberOfLogsAtOnceAndReportsThemInOrder() {
        FullSearch search = start(40, false);
        assertThat(reads).hasSize(16);
        reads.get(15).complete(withMarker);
        assertThat(reads).hasSize(17);

        IntStream.range(1, 40).forEach(index -> reads.get(index).complete(withMarker));
        assertThat(progress(search).facts()).doesNotContain("searched_all");
        reads.get(0).complete(withMarker);

        SearchProgress result = progress(search);
        assertThat(result.facts()).contains("searched_all");
        assertThat(result.searchedLogs()).isEqualTo(40);
        assertThat(result.found()).extracting(Participant::topic).hasSize(40).isSorted();
    }

    @Test
    void eachLogThatFailsOrHangsIsNamedAndMakesTheSearchIncomplete() {
        FullSearch search = start(4, false);
        reads.get(3).completeExceptionally(new IOException("last"));
        reads.get(0).completeExceptionally(new IOException("first"));
        reads.get(2).complete(withMarker);
        assertThat(progress(search).done()).isFalse();

        nanos += Duration.ofMinutes(2).toNanos();

        SearchProgress result = progress(search);
        assertThat(result.done()).isTrue();
        assertThat(result.facts()).contains("commit_marker").doesNotContain("searched_all");
        assertThat(result.unreadable())
                .containsExactly(
                        "persistent://t/n/10: IOException: first",
                        "persistent://t/n/13: IOException: last",
                        "no answer from persistent://t/n/11");
    }

    @Test
    void readsOneLogAtATimeFromTieredStorage() {
        FullSearch search = start(2, true);

        assertThat(reads).hasSize(1);
        reads.get(0).complete(withMarker);
        assertThat(progress(search).done()).isFalse();
        reads.get(1).complete(withMarker);

        assertThat(progress(search).facts()).containsExactlyInAnyOrder("commit_marker", "searched_all");
        assertThat(progress(search).searchedLogs()).isEqualTo(2);
    }

    private static SearchProgress progress(FullSearch search) {
        return search.progress(Set.of(ID), Duration.ZERO).join().of(ID);
    }

    private FullSearch start(int topics, boolean areOffloaded) {
        StoredLogs logs = mock(StoredLogs.class);
        when(logs.participants())
                .thenReturn(completedFuture(IntStream.range(10, 10 + topics)
                        .mapToObj(name ->
                                new FoundLog(LogKind.bufferOf("t/n/persistent/" + name), Optional.empty(), List.of()))
                        .toList()));
        when(logs.mayHaveTransactions(any())).thenReturn(completedFuture(true));
        when(logs.readLast(any(), anyLong(), any(), any()))
                .thenReturn(
                        areOffloaded
                                ? failedFuture(
                                        new LogRefused("no offloader", TieredStorage.cause("tiered-storage", null)))
                                : completedFuture(true));
        StoredLogs withOffloader = mock(StoredLogs.class);
        when(withOffloader.readLast(any(), anyLong(), any(), any())).thenReturn(completedFuture(true));
        when(withMarker.facts(ID)).thenReturn(Set.of(Fact.COMMIT_MARKER));
        UnloadedLogs.Read unfinished = mock(UnloadedLogs.Read.class);
        List.of(withMarker, unfinished).forEach(read -> when(read.seen()).thenReturn(Set.of(ID)));
        when(unfinished.facts(ID)).thenReturn(Set.of(Fact.MESSAGES_OPEN));
        UnloadedLogs unloaded = mock(UnloadedLogs.class);
        when(unloaded.calls()).thenReturn(new PulsarCalls(Runnable::run, Duration.ofSeconds(10)));
        when(unloaded.canDecodeTopics()).thenReturn(true);
        when(unloaded.open()).thenReturn(completedFuture(logs));
        when(unloaded.openWithOffloader(any())).thenReturn(completedFuture(withOffloader));
        when(unloaded.trace(any(), any(), any(), any()))
                .thenAnswer(call -> call.<Function<Predicate<LogEntry>, CompletableFuture<Boolean>>>getArgument(2)
                        .apply(entry -> true)
                        .thenCompose(isComplete -> {
                            if (!isComplete) {
                                return completedFuture(unfinished);
                            }
                            reads.add(new CompletableFuture<>());
                            return reads.get(reads.size() - 1);
                        }));
        return new FullSearch(unloaded, new Clocks(InstantSource.system(), () -> nanos), Set.of(ID)).start();
    }
}
