package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ackrecovery.log.Answers;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.bookkeeper.FaultyStore.LostResponse;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The metadata store applies a write, but its response is lost. */
class LostResponseTest {
    private static final int ENTRIES = 10;

    @AutoClose
    private static final RealLogs logs = RealLogs.start();

    private final FaultyStore store = new FaultyStore(logs.bookKeeper.metadataStore());

    /**
     * Leaves a last ledger that is listed but does not exist: its writer assumed that the creation had failed and
     * deleted it.
     */
    private List<LogPosition> writeUntilARolloverResponseIsLost(String name, LostResponse how) throws Exception {
        ManagedLedgerFactoryImpl factory = new ManagedLedgerFactoryImpl(store.proxy(), logs.client);
        try {
            Writer writer = new Writer(factory, name, logs.bookKeeper.config(ENTRIES));
            List<LogPosition> written = new ArrayList<>();
            store.loseResponse("/managed-ledgers/" + name, how);
            for (int entry = 0; entry < ENTRIES; entry++) {
                written.add(writer.append(new byte[100]));
            }
            await().atMost(Duration.ofSeconds(30)).until(() -> {
                long last = lastLedger(name);
                return last != written.get(0).ledgerId()
                        && logs.client
                                .getLedgerMetadata(last)
                                .handle((metadata, failure) -> failure != null)
                                .join();
            });
            return written;
        } finally {
            factory.shutdown();
        }
    }

    private static long lastLedger(String name) {
        List<Ledger> ledgers = Answers.of(StoredMetadata.listed(logs.factory.getMetaStore(), name))
                .ledgers();
        return ledgers.get(ledgers.size() - 1).id();
    }

    private static PendingAckLog openReadOnly(String name) {
        return Answers.of(new ReadOnlyLogs(logs.factory.getMetaStore(), logs.client, logs.config(), RealLogs.READS)
                .open(name, Set.of()));
    }

    @ParameterizedTest
    @EnumSource(LostResponse.class)
    void opensWithoutAnUnusedLastLedgerAndNamesIt(LostResponse how) throws Exception {
        String name = "tenant/ns/persistent/rollover-" + how;
        List<LogPosition> written = writeUntilARolloverResponseIsLost(name, how);

        long unused = lastLedger(name);

        for (PendingAckLog log : List.of(openReadOnly(name), logs.open(name))) {
            assertThat(Answers.positions(Answers.readAll(log))).isEqualTo(written);
            assertThat(log.missingLedgers()).containsExactly(unused);
        }
    }

    @Test
    void namesAMissingLastLedgerThatAFailedOpenHasDroppedUntilAReplayHasEnded() throws Exception {
        String name = "tenant/ns/persistent/failed-open";
        writeUntilARolloverResponseIsLost(name, LostResponse.CONNECTION);
        long missing = lastLedger(name);
        ManagedLedgerFactoryImpl factory = new ManagedLedgerFactoryImpl(store.proxy(), logs.client);
        try {
            Supplier<CompletionStage<PendingAckLog>> open =
                    () -> new ManagedLedgerLogs(factory, logs.client, log -> logs.config(), RealLogs.READS)
                            .open(name, Set.of());
            store.loseResponse("/managed-ledgers/" + name, LostResponse.CONNECTION);
            Answers.failure(open.get(), LogUnavailable.class);
            assertThat(lastLedger(name)).isGreaterThan(missing);

            PendingAckLog second = Answers.of(open.get());
            assertThat(second.missingLedgers()).containsExactly(missing);
            Answers.of(second.confirmOwned());
            Answers.of(second.close());

            assertThat(Answers.of(open.get()).missingLedgers()).isEmpty();
        } finally {
            factory.shutdown();
        }
    }

    @Test
    void isUnavailableIfTooFewBookiesAnswer() throws Exception {
        String name = "tenant/ns/persistent/few-bookies";
        List<LogPosition> written = writeUntilARolloverResponseIsLost(name, LostResponse.CONNECTION);
        ManagedLedgerLogs owner =
                new ManagedLedgerLogs(logs.factory, logs.client, log -> logs.config(), RealLogs.READS);
        logs.bookKeeper.stopBookie(0);
        logs.bookKeeper.stopBookie(1);
        try {
            LogUnavailable unavailable = Answers.failure(owner.open(name, Set.of()), LogUnavailable.class);

            assertThat(unavailable).hasMessageContaining("ledger " + lastLedger(name));
        } finally {
            logs.bookKeeper.startBookie(0);
        }
        try {
            assertThat(Answers.positions(Answers.readAll(openReadOnly(name)))).isEqualTo(written);
        } finally {
            logs.bookKeeper.startBookie(1);
        }
    }

    /** The ZooKeeper client reports the lost response as a bad version, which looks like another owner. */
    @Test
    void canRetryAnOpenThatConflictsWithItsOwnWrite() throws Exception {
        String name = "tenant/ns/persistent/opened";
        List<LogPosition> written = logs.write(name, 1, ENTRIES);
        ManagedLedgerFactoryImpl factory = new ManagedLedgerFactoryImpl(store.proxy(), logs.client);
        try {
            ManagedLedgerLogs owner = new ManagedLedgerLogs(factory, logs.client, log -> logs.config(), RealLogs.READS);
            store.loseResponse("/managed-ledgers/" + name, LostResponse.REPEATED);

            Answers.failure(owner.open(name, Set.of()), LogUnavailable.class);

            assertThat(Answers.positions(Answers.readAll(Answers.of(owner.open(name, Set.of())))))
                    .isEqualTo(written);
        } finally {
            factory.shutdown();
        }
    }
}
