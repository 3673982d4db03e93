package io.ackrecovery.operations.survey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.log.memory.InMemoryLogs;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LogHistoryTest {

    private static final String LOG = "log";

    private final InMemoryLogs logs = new InMemoryLogs();
    private final List<LogLoss> losses = new ArrayList<>();

    @Test
    void omitsOnlyTheDamagedEntriesAndNamesEachAsASkipWould() {
        List<LogPosition> entries = appendLedger();
        LogPosition corrupt = entries.remove(7);
        LogPosition lost = entries.remove(3);
        logs.loseEntry(LOG, lost);
        logs.corruptEntry(LOG, corrupt);

        assertThat(read()).isEqualTo(entries);
        assertThat(losses).flatMap(loss -> ApprovedGaps.of(loss).entries()).containsExactly(lost, corrupt);
    }

    @Test
    void aLostLedgerCostsOneRead() {
        long lost = appendLedger().get(0).ledgerId();
        List<LogPosition> rest = appendLedger();
        logs.deleteLedger(LOG, lost);

        assertThat(read()).isEqualTo(rest);
        assertThat(logs.failed(LOG, Call.READ)).isEqualTo(1);
    }

    @Test
    void omitsAnUnavailableLedgerOnlyAfterItsSkip() {
        LogPosition unavailable = appendLedger().get(0);
        List<LogPosition> rest = appendLedger();
        logs.makeUnreadable(LOG, unavailable);

        assertThatThrownBy(this::read).hasCauseInstanceOf(LogUnavailable.class);

        logs.open(LOG, Set.of())
                .thenCompose(log -> log.approve(new ApprovedGaps(Set.of(unavailable.ledgerId()), Set.of())))
                .toCompletableFuture()
                .join();

        assertThat(read()).isEqualTo(rest);
    }

    private List<LogPosition> appendLedger() {
        List<LogPosition> entries = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            entries.add(logs.append(LOG, new byte[] {1}));
        }
        logs.roll(LOG);
        return entries;
    }

    private List<LogPosition> read() {
        PendingAckLog log = logs.open(LOG, Set.of()).toCompletableFuture().join();
        List<LogPosition> read = new ArrayList<>();
        new LogHistory(log, Runnable::run, entry -> read.add(entry.position()), losses::add, false)
                .readFrom(log.first())
                .join();
        return read;
    }
}
