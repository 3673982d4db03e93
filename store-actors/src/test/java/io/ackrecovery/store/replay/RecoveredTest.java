package io.ackrecovery.store.replay;

import static io.ackrecovery.store.replay.StoreDriver.LOG;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogFenced;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.log.memory.Fault;
import io.ackrecovery.store.replay.Message.Awaited;
import io.ackrecovery.supervisor.RecoveryCommand;
import io.ackrecovery.supervisor.RecoveryReport;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RecoveredTest {

    private final StoreDriver store = StoreDriver.create().write(9);

    @AfterEach
    void assertContractKept() {
        assertThat(store.logs.violations()).isEmpty();
    }

    @Test
    void trimsSettledEntriesAfterTheReplay() {
        store.target.settle(4);
        store.begin();
        assertThat(store.logs.markDelete(LOG)).isEqualTo(store.written().get(4));
        assertThat(store.deadlines()).isEmpty();
    }

    /** Pulsar 14974: a log was never trimmed after the last write to it. */
    @Test
    void trimsWithHousekeeping() {
        store.begin();
        assertThat(store.logs.calls(LOG, Call.TRIM)).isZero();
        store.target.settle(8);
        housekeep();
        assertThat(store.logs.markDelete(LOG)).isEqualTo(store.written().get(8));
    }

    @Test
    void doesNotRepeatATrim() {
        store.target.settle(4);
        store.begin();
        housekeep();
        assertThat(store.logs.calls(LOG, Call.TRIM)).isEqualTo(1);
    }

    @Test
    void ignoresALateAnswerToAnEarlierTrim() {
        Fault.Hold abandoned = Fault.hold();
        store.logs.on(LOG, Call.TRIM, 1, abandoned).on(LOG, Call.TRIM, 2, Fault.stall());
        store.target.settle(4);
        store.begin().overdue(Awaited.TRIM);
        housekeep();
        assertThat(store.logs.calls(LOG, Call.TRIM)).isEqualTo(2);

        abandoned.fail(new LogUnavailable("late", null));
        store.run();
        housekeep();

        assertThat(store.deadlines()).containsExactly(Awaited.TRIM);
        assertThat(store.logs.calls(LOG, Call.TRIM)).isEqualTo(2);
    }

    @Test
    void retriesAFailedTrimWithTheNextHousekeeping() {
        store.logs.on(LOG, Call.TRIM, 1, Fault.fail(new LogUnavailable("", null)));
        store.target.settle(4);
        store.begin();
        assertThat(store.logs.calls(LOG, Call.TRIM)).isEqualTo(1);
        housekeep();
        assertThat(store.logs.markDelete(LOG)).isEqualTo(store.written().get(4));
    }

    @Test
    void doesNotTrimWhileATrimIsRunning() {
        store.logs.on(LOG, Call.TRIM, 1, Fault.stall());
        store.target.settle(4);
        store.begin();
        housekeep();
        assertThat(store.logs.calls(LOG, Call.TRIM)).isEqualTo(1);
    }

    @Test
    void trimsAgainAfterATimeout() {
        store.logs.on(LOG, Call.TRIM, 1, Fault.stall());
        store.target.settle(4);
        store.begin().overdue(Awaited.TRIM);
        housekeep();
        assertThat(store.logs.markDelete(LOG)).isEqualTo(store.written().get(4));
    }

    @Test
    void closesAFencedLog() {
        store.logs.on(LOG, Call.TRIM, 1, Fault.fail(new LogFenced("", null)));
        store.target.settle(4);
        store.begin();
        housekeep();
        assertThat(store.logs.openHandles()).isZero();
        assertThat(store.logs.calls(LOG, Call.TRIM)).isEqualTo(1);
    }

    @Test
    void trimsNothingWhenTheTargetThrows() {
        store.target.settledBy(() -> {
            throw new IllegalStateException();
        });
        store.begin();
        assertThat(store.isAlive()).isTrue();
        assertThat(store.logs.markDelete(LOG)).isEqualTo(LogPosition.EARLIEST);
    }

    @Test
    void trimsAppendedEntriesWhenTheyAreSettled() {
        store.target.settle(8);
        store.begin();
        store.write(3);
        store.target.append(store.written().get(11), 11);
        housekeep();
        assertThat(store.logs.markDelete(LOG)).isEqualTo(store.written().get(8));
        store.target.settle(11);
        housekeep();
        assertThat(store.logs.markDelete(LOG)).isEqualTo(store.written().get(11));
        housekeep();
        assertThat(store.logs.calls(LOG, Call.TRIM)).isEqualTo(2);
    }

    @Test
    void keepsAppendedEntriesAfterAnUnsettledOne() {
        store.target.settle(7);
        store.begin();
        store.write(1);
        store.target.append(store.written().get(9), 2);
        housekeep();
        assertThat(store.logs.markDelete(LOG)).isEqualTo(store.written().get(7));
    }

    @Test
    void reportsWhetherAllEntriesAreStillNeeded() {
        store.begin();
        assertThat(store.reports(RecoveryReport.TrimBlocked.class)).isEmpty();

        store.target.settle(-1);
        housekeep();
        housekeep();
        assertThat(blocked()).containsExactly(true);

        store.target.settle(4);
        housekeep();
        assertThat(blocked()).containsExactly(true, false);
    }

    /** A broker has no settled position while a crash could rewind the subscription. */
    @Test
    void reportsThatAlsoWithoutASettledPosition() {
        store.target.markDelete(-1);
        store.begin();
        assertThat(blocked()).containsExactly(true);

        store.target.markDelete(4);
        housekeep();
        assertThat(blocked()).containsExactly(true, false);
        assertThat(store.logs.calls(LOG, Call.TRIM)).isZero();
    }

    private List<Boolean> blocked() {
        return store.reports(RecoveryReport.TrimBlocked.class).stream()
                .map(RecoveryReport.TrimBlocked::blocked)
                .toList();
    }

    private void housekeep() {
        store.command(new RecoveryCommand.Housekeep());
    }
}
