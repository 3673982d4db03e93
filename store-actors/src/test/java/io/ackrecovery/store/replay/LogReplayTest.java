package io.ackrecovery.store.replay;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.MalformedEntry;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.log.memory.Fault;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.supervisor.RecoveryCommand;
import io.ackrecovery.supervisor.RecoveryReport;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Progress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Replays a log that has no pending acks: one with begins and ends of transactions, like the log of the transaction coordinator. */
class LogReplayTest {

    private static final String LOG = "coordinator";

    /** An entry such as {@code "begin 7"} or {@code "end 7"}. */
    private record Step(LogPosition at, boolean begins, long transaction) {}

    /** Tracks open transactions. The log can be trimmed up to the first entry that an open transaction needs. */
    private static final class Coordinator implements RecordHandler<Step> {

        final List<Step> applied = new ArrayList<>();
        final TreeMap<Long, LogPosition> open = new TreeMap<>();
        LogPosition trimmed;
        boolean released;

        @Override
        public Decoder<Step> decoder() {
            return Coordinator::decode;
        }

        private static Step decode(LogEntry entry) throws MalformedRecord {
            String[] words = new String(entry.payload(), StandardCharsets.UTF_8).split(" ");
            if (words.length != 2) {
                throw new MalformedRecord("not a step", 0);
            }
            return new Step(entry.position(), words[0].equals("begin"), Long.parseLong(words[1]));
        }

        @Override
        public CompletionStage<Void> apply(List<Step> steps) {
            for (Step step : steps) {
                if (step.begins()) {
                    open.put(step.transaction(), step.at());
                } else {
                    open.remove(step.transaction());
                }
            }
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void onApplied(List<Step> steps) {
            applied.addAll(steps);
        }

        @Override
        public Optional<LogPosition> trimmable() {
            Optional<LogPosition> firstNeeded = open.values().stream().min(LogPosition::compareTo);
            return applied.stream()
                    .map(Step::at)
                    .filter(at -> trimmed == null || at.isAfter(trimmed))
                    .filter(at -> firstNeeded.isEmpty() || firstNeeded.get().isAfter(at))
                    .reduce((first, second) -> second);
        }

        @Override
        public void onTrimmed(LogPosition upTo) {
            trimmed = upTo;
        }

        @Override
        public void onLogReleased() {
            released = true;
        }
    }

    private final InMemoryLogs logs = new InMemoryLogs();
    private final Coordinator coordinator = new Coordinator();
    private final TestInbox<RecoveryReport> supervisor = TestInbox.create();
    private final BehaviorTestKit<Message> replay = BehaviorTestKit.create(StoreDriver.inside(LogReplay.create(
            "id",
            LOG,
            ApprovedGaps.NONE,
            ApprovedGaps.NONE,
            skip -> {},
            coordinator,
            logs,
            StoreSettings.create(ConfigFactory.parseString("ack-recovery.store.max-batch-entries = 2")
                    .withFallback(ConfigFactory.load())),
            supervisor.getRef())));

    @AfterEach
    void assertContractKept() {
        assertThat(logs.violations()).isEmpty();
    }

    @Test
    void resumesAfterAFailureWithoutApplyingEntriesTwice() {
        write("begin 1", "begin 2", "end 1", "begin 3", "end 3");
        logs.on(LOG, Call.READ, 2, Fault.fail(new LogUnavailable("out", null)));

        assertThat(begin(1, false)).isInstanceOf(RecoveryReport.Failed.class);
        assertThat(coordinator.applied).hasSize(2);

        assertThat(begin(2, false))
                .isEqualTo(new RecoveryReport.Recovered("id", 2, new Progress(5, 5, 5), List.of(), Optional.of("1:4")));
        assertThat(coordinator.applied).extracting(Step::transaction).containsExactly(1L, 2L, 1L, 3L, 3L);
        assertThat(coordinator.open).containsOnlyKeys(2L);
    }

    @Test
    void skipsAMalformedEntryIfAllowed() {
        List<LogPosition> written = write("begin 1", "nonsense", "end 1");

        assertThat(begin(1, false)).isInstanceOfSatisfying(RecoveryReport.Failed.class, failed -> {
            assertThat(failed.cause())
                    .isInstanceOf(MalformedEntry.class)
                    .hasMessageContaining(
                            "entry " + written.get(1) + " of log coordinator: not a step at byte 0; 8 bytes: ");
            assertThat(failed.skippable()).isTrue();
        });

        assertThat(begin(2, true))
                .isEqualTo(new RecoveryReport.Recovered(
                        "id",
                        2,
                        new Progress(2, 2, 3),
                        List.of(new Gap("entry " + written.get(1), 1)),
                        Optional.of("1:2")));
        assertThat(coordinator.open).isEmpty();
    }

    @Test
    void trimsEntriesThatAreNoLongerNeeded() {
        List<LogPosition> written = write("begin 1", "end 1", "begin 2", "begin 3", "end 3");
        begin(1, false);
        assertThat(logs.markDelete(LOG)).isEqualTo(written.get(1));

        coordinator.open.clear();
        run(new RecoveryCommand.Housekeep());
        assertThat(logs.markDelete(LOG)).isEqualTo(written.get(4));

        run(new RecoveryCommand.Housekeep());
        assertThat(logs.calls(LOG, Call.TRIM)).isEqualTo(2);
    }

    @Test
    void notifiesTheHandlerWhenTheLogIsReleased() {
        write("begin 1", "end 1");
        logs.on(LOG, Call.CONFIRM, 1, Fault.fail(new LogUnavailable("out", null)));
        begin(1, false);
        assertThat(coordinator.released).isFalse();

        run(new RecoveryCommand.AcceptPartial());

        assertThat(coordinator.released).isTrue();
        assertThat(logs.openHandles()).isZero();
        assertThat(logs.calls(LOG, Call.TRIM)).isZero();
    }

    private List<LogPosition> write(String... steps) {
        List<LogPosition> written = new ArrayList<>();
        for (String step : steps) {
            written.add(logs.append(LOG, step.getBytes(StandardCharsets.UTF_8)));
        }
        return written;
    }

    /** The last report of the attempt. */
    private RecoveryReport begin(int attempt, boolean skipLoss) {
        run(new RecoveryCommand.BeginAttempt(attempt, skipLoss));
        List<RecoveryReport> reports = supervisor.getAllReceived();
        return reports.get(reports.size() - 1);
    }

    private void run(RecoveryCommand command) {
        replay.run(new Message.FromSupervisor(command));
        while (replay.selfInbox().hasMessages()) {
            replay.runOne();
        }
    }
}
