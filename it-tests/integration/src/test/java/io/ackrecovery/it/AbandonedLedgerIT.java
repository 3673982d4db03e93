package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Bookies;
import io.ackrecovery.it.support.Expect;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecordingTarget;
import io.ackrecovery.it.support.TestSupervisor;
import io.ackrecovery.it.support.WrittenEntries;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLogs;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.supervisor.RecoverySupervisor.Accepted;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The only bookie of a middle ledger is gone for good while the others run. BookKeeper never reports the ledger as lost. */
@Tag("slow")
class AbandonedLedgerIT {

    private static final String LOG = "it/ns/persistent/abandoned__transaction_pending_ack";
    private static final int PER_LEDGER = 20;
    private static final int LOST_BOOKIE = 1;

    private static final String[] FAST_RETRIES = {
        "ack-recovery.supervisor.backoff { min = 5ms, max = 200ms }", "ack-recovery.store.suspect-after = 3"
    };

    private Bookies bookies;
    private WrittenEntries written;
    private long middle;

    @BeforeEach
    void writeALogWhoseMiddleLedgerIsOnOneBookie() throws Exception {
        bookies = new Bookies();
        ManagedLedgerFactoryImpl writers = bookies.bookKeeper().newManagedLedgerFactory(bookies.client());
        List<LogPosition> positions = new ArrayList<>();
        for (int bookie : new int[] {0, LOST_BOOKIE, 0}) {
            positions.addAll(writeLedgerOn(bookie, writers, positions.size()));
        }
        written = new WrittenEntries(LOG, positions);
        middle = written.ledgers().get(1);
        bookies.bookKeeper().stopBookie(LOST_BOOKIE);
    }

    private List<LogPosition> writeLedgerOn(int only, ManagedLedgerFactoryImpl writers, int from) throws Exception {
        for (int bookie = 0; bookie < bookies.bookKeeper().bookies(); bookie++) {
            if (bookie != only) {
                bookies.bookKeeper().stopBookie(bookie);
            }
        }
        ManagedLedgerConfig config = bookies.config();
        config.setEnsembleSize(1).setWriteQuorumSize(1).setAckQuorumSize(1);
        ManagedLedger ledger = writers.open(LOG, config);
        ledger.openCursor(ManagedLedgerLogs.CURSOR, InitialPosition.Earliest);
        List<CompletableFuture<LogPosition>> added = new ArrayList<>();
        for (int i = from; i < from + PER_LEDGER; i++) {
            added.add(Bookies.add(ledger, PendingAckRecordFormat.encode(WrittenEntries.record(i))));
        }
        List<LogPosition> positions =
                added.stream().map(CompletableFuture::join).toList();
        ledger.close();
        bookies.bookKeeper().startAllBookies();
        return positions;
    }

    @AfterEach
    void stop() {
        bookies.close();
    }

    @Test
    void anOperatorSkipsTheLedgerAndLaterReplaysSkipItAtOnce() throws Exception {
        Gap gap = new Gap("ledger " + middle + " from entry 0", PER_LEDGER);
        RecordingTarget target = new RecordingTarget();
        try (TestSupervisor supervisor = new TestSupervisor(bookies.broker(), FAST_RETRIES)) {
            CompletableFuture<Outcome> recovery = supervisor.recover(LOG, target, true);
            Pause.until(() -> supervisor.status(LOG).orElseThrow().skippable());
            assertThat(recovery).as("only an operator can skip the ledger").isNotDone();
            assertThat(supervisor.status(LOG).orElseThrow().lastCause())
                    .contains("ledger " + middle + " stays unavailable");

            Pause.until(() -> supervisor.skip(LOG) instanceof Accepted);

            assertThat(Expect.outcome(recovery, Outcome.Partial.class).gaps()).containsExactly(gap);
            Expect.applied(target, written, position -> position.ledgerId() != middle);
        }
        try (TestSupervisor another = new TestSupervisor(bookies.broker(), FAST_RETRIES)) {
            Outcome.Partial partial =
                    Expect.outcome(another.recover(LOG, new RecordingTarget()), Outcome.Partial.class);
            assertThat(partial.gaps()).containsExactly(gap);
            assertThat(another.isIn(LOG, RecoveryPhase.RECOVERED)).isTrue();
        }
        bookies.bookKeeper().startBookie(LOST_BOOKIE);
        RecordingTarget whole = new RecordingTarget();
        try (TestSupervisor healed = new TestSupervisor(bookies.broker(), FAST_RETRIES)) {
            Expect.outcome(healed.recover(LOG, whole), Outcome.Complete.class);
            Expect.applied(whole, written, position -> true);
        }
    }
}
