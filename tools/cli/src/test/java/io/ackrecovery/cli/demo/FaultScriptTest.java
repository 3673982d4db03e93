package io.ackrecovery.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.store.PendingAckEntry;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FaultScriptTest {

    private static final PendingAckRecord ANY = new PendingAckRecord.Commit(new TxnId(1, 1), AckType.INDIVIDUAL);
    private static final Duration SHORT = Duration.ofMillis(1);
    private static final Duration LONG = Duration.ofHours(1);

    private final DemoLog fenced = SampleLogs.create(1, InjectedFault.SECOND_OWNER);
    private final DemoLog healthy = SampleLogs.create(4, InjectedFault.NONE);
    private final DemoLog other = SampleLogs.create(5, InjectedFault.NONE);
    private final Map<String, CompletableFuture<Outcome>> outcomes = new HashMap<>();
    private final List<String> done = Collections.synchronizedList(new ArrayList<>());
    private final List<DemoLog> replays = Collections.synchronizedList(new ArrayList<>());
    private final CompletableFuture<Void> fencedStarted = new CompletableFuture<>();
    private final CompletableFuture<Void> down = new CompletableFuture<>();
    private FaultScript script;
    private volatile FaultScript.Stage stageAtStart;
    private CompletableFuture<Void> run;

    @AfterEach
    void cancel() throws Exception {
        script.cancel();
        run.get(10, TimeUnit.SECONDS);
    }

    @Test
    void opensFromSecondOwnerThenRestartsTheBookies() throws Exception {
        start(SHORT);

        pause(healthy);
        pause(fenced);

        assertFinished();
        assertThat(done).containsExactly("opened " + fenced.written().name(), "stopped", "started");
        assertThat(stageAtStart).isEqualTo(FaultScript.Stage.AFTER);
    }

    @Test
    void startsTheOtherReplaysAfterTheSecondOwner() throws Exception {
        start(Duration.ZERO);
        fencedStarted.get(10, TimeUnit.SECONDS);
        assertThat(replays).containsExactly(fenced);

        pause(fenced);

        assertFinished();
        assertThat(replays).containsExactly(fenced, healthy, other);
    }

    @Test
    void keepsTheBookiesRunningWithoutAnOutage() throws Exception {
        start(Duration.ZERO);

        pause(fenced);

        assertFinished();
        assertThat(done).containsExactly("opened " + fenced.written().name());
    }

    @Test
    void doesNotWaitForAFencedReplayThatHasEnded() throws Exception {
        start(SHORT);

        end(fenced);
        pause(healthy);

        assertFinished();
        assertThat(done).containsExactly("stopped", "started");
    }

    @Test
    void skipsTheOutageIfAllReplaysHaveEnded() throws Exception {
        start(SHORT);

        end(fenced);
        end(healthy);
        end(other);

        assertFinished();
        assertThat(done).isEmpty();
    }

    @Test
    void releasesPausedReplaysAtTheEnd() throws Exception {
        start(Duration.ZERO);
        CompletableFuture<Void> held = pause(healthy);

        end(fenced);

        assertFinished();
        assertThat(held).isCompleted();
    }

    @Test
    void releasesPausedReplaysWhenTheBookiesAreDown() throws Exception {
        start(LONG);
        CompletableFuture<Void> held = pause(healthy);

        end(fenced);

        held.get(10, TimeUnit.SECONDS);
        assertThat(down).isCompleted();
    }

    @Test
    void cancelDoesNotRestartTheBookies() throws Exception {
        start(LONG);
        end(fenced);
        pause(healthy);
        down.get(10, TimeUnit.SECONDS);

        script.cancel();

        assertFinished();
        assertThat(done).containsExactly("stopped");
    }

    @Test
    void reportsAFailedOpenOfTheSecondOwnerAndStartsTheOtherReplays() throws Exception {
        start(SHORT, log -> {
            throw new IllegalStateException("no open");
        });

        pause(fenced);

        run.get(10, TimeUnit.SECONDS);
        assertThat(script.failure()).hasMessage("no open");
        assertThat(replays).containsExactly(fenced, healthy, other);
    }

    private void start(Duration outage) {
        start(outage, log -> done.add("opened " + log));
    }

    private void start(Duration outage, FaultScript.SecondOwner second) {
        List<DemoLog> logs = List.of(fenced, healthy, other);
        logs.forEach(log -> outcomes.put(log.id(), new CompletableFuture<>()));
        script = new FaultScript(new RecordedBookies(), second, logs, this::replay, outcomes, outage);
        run = CompletableFuture.runAsync(script);
    }

    private void replay(DemoLog log) {
        replays.add(log);
        fencedStarted.complete(null);
    }

    /** Applies all entries, which pauses the replay. The future completes when the replay is released. */
    private static CompletableFuture<Void> pause(DemoLog log) {
        List<PendingAckEntry> entries = new ArrayList<>();
        for (int i = 0; i < SampleLogs.ENTRIES; i++) {
            entries.add(new PendingAckEntry(log.written().positionOf(i), List.of(ANY)));
        }
        return log.target().apply(entries).toCompletableFuture();
    }

    private void end(DemoLog log) {
        outcomes.get(log.id()).complete(new Outcome.Complete(log.id(), Progress.NONE));
    }

    private void assertFinished() throws Exception {
        run.get(10, TimeUnit.SECONDS);
        assertThat(script.failure()).isNull();
        assertThat(script.stage()).isEqualTo(FaultScript.Stage.AFTER);
    }

    private final class RecordedBookies implements FaultScript.Bookies {
        @Override
        public void stop() {
            done.add("stopped");
            down.complete(null);
        }

        @Override
        public void start() {
            done.add("started");
            stageAtStart = script.stage();
        }
    }
}
