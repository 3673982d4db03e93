package io.ackrecovery.store.replay;

import static io.ackrecovery.store.replay.StoreDriver.LOG;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogRead;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.log.ReadState;
import io.ackrecovery.log.internal.offload.TieredStorage;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.log.memory.Fault;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.store.replay.Message.Awaited;
import io.ackrecovery.supervisor.RecoveryCommand;
import io.ackrecovery.supervisor.RecoveryReport;
import io.ackrecovery.supervisor.status.Gap;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An entry that is unreadable while its bookies work, so that it would block the replay forever. */
class EscalationTest {

    private static final Fault OUT = Fault.fail(new LogUnavailable("out", null));

    private StoreDriver store = create(2, 100);

    private static StoreDriver create(int suspectAfter, int reopenAfter) {
        return StoreDriver.create(
                        "max-batch-entries = 3, suspect-after = " + suspectAfter + ", reopen-after = " + reopenAfter)
                .write(9);
    }

    @AfterEach
    void assertContractKept() {
        assertThat(store.logs.violations()).isEmpty();
    }

    private LogPosition makeUnreadable(int index) {
        LogPosition position = store.written().get(index);
        store.logs.makeUnreadable(LOG, position);
        return position;
    }

    private void begin(int attempts) {
        for (int i = 0; i < attempts; i++) {
            store.begin();
        }
    }

    private int reads() {
        return store.logs.calls(LOG, Call.READ);
    }

    private int gatherings() {
        return store.logs.calls(LOG, Call.EVIDENCE);
    }

    private void assertUnavailable() {
        assertThat(store.failed().cause()).isInstanceOf(LogUnavailable.class);
    }

    @Test
    void reportsASingleUnreadableEntryAsLost() {
        LogPosition bad = makeUnreadable(0);
        begin(2);
        assertUnavailable();
        assertThat(gatherings()).isZero();

        store.begin();

        assertThat(store.failed().skippable()).isTrue();
        assertThat(store.failed().progressed()).isFalse();
        assertThat(store.failed().cause()).isInstanceOfSatisfying(EntryLost.class, lost -> {
            assertThat(lost.gap()).isEqualTo(new LogGap(bad, bad.next(), 1));
            assertThat(lost).hasCauseInstanceOf(LogUnavailable.class);
            assertThat(lost)
                    .hasMessageStartingWith("log log: entry " + bad
                            + " could not be read in 3 attempts in a row without progress, while ")
                    .hasMessageEndingWith("; last failure: " + lost.getCause().getMessage());
        });
    }

    @Test
    void confirmsTheLossWithNewEvidence() {
        makeUnreadable(0);
        begin(4);
        assertThat(gatherings()).isEqualTo(2);
        assertThat(store.failed().cause()).isInstanceOf(EntryLost.class).hasMessageContaining("in 4 attempts");
    }

    @Test
    void doesNotConfirmTheLossWithoutNewEvidence() {
        makeUnreadable(0);
        begin(3);
        makeUnreadable(1);
        begin(1);
        assertUnavailable();
        begin(1);
        assertThat(gatherings()).isEqualTo(2);
    }

    @Test
    void skipsOnlyTheUnreadableEntry() {
        LogPosition bad = makeUnreadable(4);
        begin(4);
        assertThat(store.target.received()).isEqualTo(store.written().subList(0, 4));
        int gatherings = gatherings();

        store.skip();

        assertThat(store.target.received()).isEqualTo(store.writtenWithout(4));
        assertThat(store.recovered().gaps()).containsExactly(new Gap("entry " + bad, 1));
        assertThat(gatherings()).isEqualTo(gatherings);
    }

    @Test
    void skipsTheLastEntry() {
        makeUnreadable(8);
        begin(4);
        store.skip();
        assertThat(store.target.received()).isEqualTo(store.writtenWithout(8));
    }

    @Test
    void gathersEvidenceAgainAfterAStop() {
        makeUnreadable(0);
        begin(4);
        store.command(new RecoveryCommand.Halt());
        store.begin();
        assertThat(gatherings()).isEqualTo(3);
        assertThat(store.failed().cause()).isInstanceOf(EntryLost.class);
    }

    /** For example, an entry larger than the client's frame breaks the connection and fails the whole batch. */
    @Test
    void findsAnEntryThatFailsWholeBatches() {
        Fault.Hold evidence = Fault.hold();
        store.logs.on(LOG, Call.EVIDENCE, 1, evidence);
        makeUnreadable(0);
        begin(3);
        evidence.release();
        store.logs.repair(LOG);
        LogPosition bad = makeUnreadable(2);
        store.run();
        assertUnavailable();
        assertThat(store.target.batchSizes()).containsExactly(1, 1);

        begin(3);

        assertThat(store.failed().cause()).isInstanceOf(EntryLost.class).hasMessageContaining("entry " + bad);
        assertThat(gatherings()).isEqualTo(2);
    }

    @Test
    void searchesTheFailedRangeIfItsFirstEntryIsIntactAndTheRestFailsAgain() {
        store.logs.on(LOG, Call.READ, 1, OUT).on(LOG, Call.READ, 2, OUT).on(LOG, Call.READ, 4, OUT);

        begin(4);

        assertThat(store.target.batchSizes()).containsExactly(1, 1, 1, 3, 3);
    }

    @Test
    void readsWholeBatchesAfterAnOutageThatEndsAtTheCheckOfItsFirstEntry() {
        store.logs.on(LOG, Call.READ, 1, OUT).on(LOG, Call.READ, 2, OUT);

        begin(3);

        assertThat(store.target.batchSizes()).containsExactly(1, 3, 3, 2);
    }

    @Test
    void readsWholeBatchesAfterAnEntryWithEvidenceHasHealed() {
        makeUnreadable(0);
        begin(4);
        store.logs.repair(LOG);

        begin(1);

        assertThat(store.target.batchSizes()).containsExactly(1, 3, 3, 2);
    }

    @Test
    void doesNotSearchAfterAFailureBeyondTheCheckedRange() {
        store.logs.on(LOG, Call.READ, 1, OUT).on(LOG, Call.READ, 2, OUT).on(LOG, Call.READ, 5, OUT);

        begin(4);

        assertThat(store.target.batchSizes()).containsExactly(1, 3, 3, 2);
    }

    @Test
    void readsWholeBatchesAfterAnOutageThatHasOutlastedTheSearch() {
        store.logs.on(LOG, Call.READ, 1, OUT).on(LOG, Call.READ, 2, OUT).on(LOG, Call.READ, 3, OUT);

        begin(4);

        assertThat(store.target.batchSizes()).containsExactly(3, 3, 3);
    }

    @Test
    void gathersAgainAfterSuspectAfterFurtherFailures() {
        makeUnreadable(0);
        makeUnreadable(1);
        begin(3);
        assertUnavailable();
        assertThat(gatherings()).isEqualTo(1);
        assertThat(reads()).isEqualTo(3);
        begin(1);
        assertThat(gatherings()).isEqualTo(1);
        begin(1);
        assertThat(gatherings()).isEqualTo(2);
        assertUnavailable();
    }

    @Test
    void appliesAnEntryThatBecomesReadable() {
        makeUnreadable(0);
        Fault.Hold held = Fault.hold();
        store.logs.on(LOG, Call.READ, 3, held);
        begin(3);
        assertThat(gatherings()).isEqualTo(1);
        store.logs.repair(LOG);
        held.release();
        store.run();
        assertThat(store.target.received()).isEqualTo(store.written());
        assertThat(store.recovered().gaps()).isEmpty();
    }

    @Test
    void countsATimedOutReadAsUnavailable() {
        makeUnreadable(0);
        for (int nth = 1; nth <= 3; nth++) {
            store.logs.on(LOG, Call.READ, nth, Fault.stall());
            store.begin().overdue(Awaited.READ);
        }
        assertThat(store.failed().cause())
                .isInstanceOf(EntryLost.class)
                .hasMessageEndingWith(
                        "last failure: read of log log from " + store.written().get(0) + " timed out after 30 s");
    }

    @Test
    void doesNotCountAReadThatWasNeverSent() {
        store = StoreDriver.create(
                        "suspect-after = 1", new InMemoryLogs(), ApprovedGaps.NONE, EscalationTest::holdingBack)
                .write(9);

        for (int nth = 1; nth <= 4; nth++) {
            store.logs.on(LOG, Call.READ, nth, Fault.stall());
            store.begin().overdue(Awaited.READ);
        }

        assertThat(store.failed().cause())
                .isInstanceOf(LogUnavailable.class)
                .hasMessageEndingWith("before it was sent");
        assertThat(store.failed().skippable()).isFalse();
        assertThat(gatherings()).isZero();
    }

    @Test
    void aSlowReadOfTieredStorageIsParkedAndItsLogStaysOpen() {
        store = StoreDriver.create(
                        "reopen-after = 1", new InMemoryLogs(), ApprovedGaps.NONE, EscalationTest::inTieredStorage)
                .write(9);

        for (int nth = 1; nth <= 3; nth++) {
            store.logs.on(LOG, Call.READ, nth, Fault.stall());
            store.begin().overdue(Awaited.WAIT_REPORT).overdue(Awaited.READ);
        }

        assertThat(store.reports(RecoveryReport.Parked.class)).hasSize(3);
        assertThat(TieredStorage.of(store.failed().cause())).contains("tiered-storage/b");
        assertThat(store.logs.calls(LOG, Call.OPEN)).isOne();
    }

    private static PendingAckLogs inTieredStorage(PendingAckLogs logs) {
        return withState(logs, new ReadState() {
            @Override
            public Optional<String> awaitedStorage() {
                return Optional.of("tiered-storage/b");
            }
        });
    }

    private static PendingAckLogs withState(PendingAckLogs logs, ReadState state) {
        return (name, abandoned) -> logs.open(name, abandoned).thenApply(opened -> new ForwardingLog(opened) {
            @Override
            public CompletionStage<LogBatch> read(LogPosition from, int maxEntries, int maxBytes) {
                return LogRead.of(opened.read(from, maxEntries, maxBytes), state);
            }
        });
    }

    private static PendingAckLogs holdingBack(PendingAckLogs logs) {
        return withState(logs, new ReadState() {
            @Override
            public boolean isHeldBack() {
                return true;
            }
        });
    }

    @Test
    void progressResetsTheCount() {
        store.logs.on(LOG, Call.READ, 1, OUT).on(LOG, Call.READ, 3, OUT).on(LOG, Call.READ, 4, OUT);
        begin(3);
        assertThat(store.target.received()).hasSize(3);
        assertThat(gatherings()).isZero();
        begin(1);
        assertThat(gatherings()).isZero();
        assertThat(store.target.received()).isEqualTo(store.written());
    }

    @Test
    void anotherFailureResetsTheCount() {
        store = create(2, 1);
        makeUnreadable(0);
        store.logs.on(LOG, Call.CONFIRM, 1, OUT);
        begin(4);
        assertThat(gatherings()).isZero();
        begin(1);
        assertThat(gatherings()).isEqualTo(1);
    }

    @Test
    void keepsTheCountAcrossAReopen() {
        store = create(4, 2);
        makeUnreadable(0);
        begin(5);
        assertThat(store.logs.calls(LOG, Call.OPEN)).isEqualTo(3);
        assertThat(gatherings()).isEqualTo(1);
        assertThat(store.failed().cause()).isInstanceOf(EntryLost.class);
    }
}
