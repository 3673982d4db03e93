package io.ackrecovery.store.replay;

import static io.ackrecovery.store.replay.StoreDriver.LOG;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.log.memory.Fault;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.store.replay.Message.Awaited;
import io.ackrecovery.supervisor.RecoveryReport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A read gets more time while it waits for its turn or for another copy, and always keeps a deadline. */
class SlowReadTest {

    private final ScriptedLog log = new ScriptedLog();
    private final StoreDriver store = StoreDriver.create(
                    "max-batch-entries = 1", new InMemoryLogs(), ApprovedGaps.NONE, log::around)
            .write(3);

    @Test
    void aReadTimesOutOnceAllCopiesWereAsked() {
        log.failover = Duration.ofSeconds(70);
        store.logs.on(LOG, Call.READ, 1, Fault.stall());

        store.begin().overdue(Awaited.READ);

        assertThat(store.reports(RecoveryReport.Failed.class)).isEmpty();
        assertThat(store.overdue(Awaited.READ).failed().cause()).hasMessageEndingWith("timed out after 70 s");
    }

    @Test
    void aReadTimesOutOnlyAfterItHasLeftTheQueue() {
        log.isQueued = true;
        store.logs.on(LOG, Call.READ, 1, Fault.stall());

        store.begin().overdue(Awaited.READ).overdue(Awaited.READ);
        log.isQueued = false;

        assertThat(store.reports(RecoveryReport.Failed.class)).isEmpty();
        assertThat(store.overdue(Awaited.READ).failed().cause()).isInstanceOf(LogUnavailable.class);
    }

    @ParameterizedTest(name = "while a gap is measured: {0}")
    @ValueSource(booleans = {false, true})
    void aWaitIsReportedAgainAndAgainAndOnlyAQueuedOneGetsANewDeadline(boolean isMeasuring) {
        log.unreadable = new CompletableFuture<>();
        store.logs.loseEntry(LOG, store.written().get(0));
        store.logs.on(LOG, Call.READ, 1, isMeasuring ? Fault.none() : Fault.stall());
        store.begin().deadlines().remove(Awaited.READ);

        assertThat(store.overdue(Awaited.WAIT_REPORT).deadlines()).containsOnly(Awaited.WAIT_REPORT);
        log.isQueued = true;
        assertThat(store.overdue(Awaited.WAIT_REPORT).deadlines()).containsOnly(Awaited.WAIT_REPORT, Awaited.READ);

        assertThat(store.reports(RecoveryReport.Waiting.class))
                .containsExactly(
                        new RecoveryReport.Waiting("id", 1, "bookie", false),
                        new RecoveryReport.Waiting("id", 1, "bookie", true));
    }
}
