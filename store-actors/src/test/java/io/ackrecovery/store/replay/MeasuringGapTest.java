package io.ackrecovery.store.replay;

import static io.ackrecovery.store.replay.StoreDriver.LOG;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.supervisor.RecoveryCommand;
import io.ackrecovery.supervisor.status.Gap;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A log of nine entries, of which 1, 4 and 7 are lost. */
class MeasuringGapTest {

    private final CompletableFuture<Set<LogPosition>> measured = new CompletableFuture<>();
    final StoreDriver store = StoreDriver.create(
            "max-batch-entries = 1",
            new InMemoryLogs(),
            ApprovedGaps.NONE,
            logs -> (name, abandoned) -> logs.open(name, abandoned).thenApply(Striped::new));

    private final class Striped extends ForwardingLog {
        private final Set<LogPosition> omitted = new HashSet<>();

        Striped(PendingAckLog log) {
            super(log);
        }

        @Override
        public CompletionStage<Set<LogPosition>> unreadableFrom(
                LogPosition entry, boolean orUnavailable, Duration patience) {
            return measured.thenApply(all -> new TreeSet<>(all).tailSet(entry));
        }

        @Override
        public void omit(Set<LogPosition> entries) {
            omitted.addAll(entries);
        }

        @Override
        public CompletionStage<LogBatch> read(LogPosition from, int maxEntries, int maxBytes) {
            return super.read(omitted.contains(from) ? from.next() : from, maxEntries, maxBytes);
        }
    }

    @BeforeEach
    void loseEveryThird() {
        store.write(9);
        at(1, 4, 7).forEach(entry -> store.logs.loseEntry(LOG, entry));
    }

    @Test
    void oneSkipPassesAllEvenIfTheLogIsOpenedAgain() {
        store.begin();
        measured.complete(at(1, 4, 7));
        assertThat(store.run().failed().cause()).hasMessageContaining("has lost 3 entries");

        store.command(new RecoveryCommand.Halt()).skip();

        assertThat(store.target.received()).isEqualTo(store.writtenWithout(1, 4, 7));
        assertThat(store.recovered().gaps()).extracting(Gap::entries).containsExactly(3L);
        assertThat(store.logs.approved(LOG)).isEqualTo(new ApprovedGaps(Set.of(), at(1, 4, 7)));
    }

    @Test
    void aStoredSkipTakesNoFurtherLossWithIt() {
        store.logs
                .open(LOG, Set.of())
                .thenCompose(
                        log -> log.approve(new ApprovedGaps(Set.of(), at(1, 7))).thenCompose(stored -> log.close()));
        measured.complete(at(1, 4, 7));

        assertThat(store.begin().failed().approved()).isTrue();
        assertThat(store.skip().failed().approved()).isFalse();
        assertThat(store.logs.approved(LOG).entries()).isEqualTo(at(1, 7));
    }

    @Test
    void withoutAnAnswerTheGapIsOneEntry() {
        store.begin().overdue(Message.Awaited.WAIT_REPORT).overdue(Message.Awaited.READ);
        measured.complete(at(1, 4, 7));

        assertThat(store.run().failed().skippable()).isTrue();
        assertThat(ApprovedGaps.of((LogException) store.failed().cause()).entries())
                .isEqualTo(at(1));
    }

    private Set<LogPosition> at(Integer... indexes) {
        return Stream.of(indexes).map(store.written()::get).collect(Collectors.toSet());
    }
}
