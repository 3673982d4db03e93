package io.ackrecovery.log.bookkeeper;

import static io.ackrecovery.log.bookkeeper.RealLogs.READS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ackrecovery.log.Answers;
import io.ackrecovery.log.DigestMismatch;
import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogClosed;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogFenced;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogRead;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.ReadState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.commons.lang3.reflect.FieldUtils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Tests that need real bookies. */
class ManagedLedgerLogTest {
    private static final int BYTES = 1 << 20;

    @AutoClose
    private static final RealLogs logs = RealLogs.start();

    private String name;

    @BeforeEach
    void setName(TestInfo test) {
        name = "tenant/ns/persistent/" + test.getTestMethod().orElseThrow().getName();
    }

    @Test
    void readsAnOpenLedgerWithoutFencingItsWriter() {
        try (Writer writer = logs.writer(name)) {
            List<LogPosition> written = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                written.add(writer.append(new byte[10]));
            }
            PendingAckLog log = logs.over(writer);

            List<LogEntry> read = Answers.readAll(log);

            assertThat(log.size()).isEqualTo(20);
            assertThat(Answers.positions(read)).isEqualTo(written);
            assertThat(writer.append(new byte[10])).isEqualTo(written.get(19).next());
            Answers.of(log.confirmOwned());
        }
    }

    @Test
    void aCopyOfTheDeletionsIsReadWhileTheCursorIsLocked() throws Exception {
        try (Writer writer = logs.writer(name)) {
            List<LogPosition> written = writer.append(5);
            writer.delete(written.get(1));
            writer.delete(written.get(2));
            PendingAckLog log = logs.over(writer);
            writer.delete(written.get(4));
            Lock cursorLock = ((ReadWriteLock) FieldUtils.readField(writer.cursor(), "lock", true)).writeLock();

            cursorLock.lock();
            try {
                assertThat(Answers.positions(Answers.of(CompletableFuture.supplyAsync(() -> Answers.readAll(log)))))
                        .containsExactly(written.get(0), written.get(3), written.get(4));
            } finally {
                cursorLock.unlock();
            }
        }
    }

    @Test
    void recognizesAClosedLogWithAtMostOneEntryLeft() throws Exception {
        List<LogPosition> written;
        try (Writer owner = logs.writer(name)) {
            written = owner.append(20);
            owner.markDelete(written.get(18));
            assertThat(isIdle(true, written.get(19))).as("still open").isFalse();
        }
        assertThat(isIdle(true, written.get(19))).isTrue();
        assertThat(isIdle(true, written.get(18))).as("unexpected entry").isFalse();

        try (Writer next = logs.writer(name)) {
            assertThat(next.lastEntry()).isNegative();
        }
        assertThat(isIdle(true, written.get(19))).as("with an empty ledger").isTrue();

        LogPosition last;
        try (Writer next = logs.writer(name)) {
            last = next.append(new byte[1]);
        }
        assertThat(isIdle(true, last)).as("two entries").isFalse();
        assertThat(isIdle(false, last)).as("not needed").isTrue();
        assertThat(isIdle(true, last)).as("trimmed").isTrue();

        logs.deleteLedger(last.ledgerId());
        assertThat(isIdle(false, written.get(19))).as("lost ledger").isFalse();
    }

    @Test
    void trimsAClosedLogThatIsNotNeeded() throws Exception {
        List<LogPosition> written;
        try (Writer owner = logs.writer(name)) {
            written = owner.append(20);
            owner.markDelete(written.get(2));
            owner.markDelete(written.get(3));
            assertThat(isIdle(false, written.get(19))).as("still open").isFalse();
        }
        assertThat(isIdle(true, written.get(19))).as("needed").isFalse();
        assertThat(isIdle(false, written.get(18))).as("unexpected entry").isFalse();

        assertThat(isIdle(false, written.get(19))).isTrue();

        assertThat(isIdle(true, written.get(19))).as("trimmed").isTrue();
        PendingAckLog log = logs.open(name);
        assertThat(Answers.positions(Answers.readAll(log))).containsExactly(written.get(19));
        Cursors.createLedgers(logs.factory, name);
        Answers.of(log.trim(written.get(19)));
        Answers.of(log.close());
    }

    @Test
    void aLateTrimOfAClosedLogDoesNotBringBackEntries() throws Exception {
        List<LogPosition> written;
        try (Writer owner = logs.writer(name)) {
            written = owner.append(20);
            owner.markDelete(written.get(18));
        }

        CompletableFuture<Void> move = StoredMetadata.FORMAT.move(
                logs.factory.getMetaStore(),
                name,
                ManagedLedgerLogs.CURSOR,
                Positions.toManagedLedger(written.get(16)));
        assertThat(Answers.failure(move, CompletionException.class)).hasMessageContaining("is already at");

        PendingAckLog log = logs.open(name);
        assertThat(Answers.positions(Answers.readAll(log))).containsExactly(written.get(19));
        Answers.of(log.close());
    }

    private boolean isIdle(boolean isNeeded, LogPosition harmless) {
        ManagedLedgerLogs opener = new ManagedLedgerLogs(logs.factory, logs.client, log -> logs.config(), READS);
        return Answers.of(
                opener.trimIfIdle(name, isNeeded, entry -> entry.position().equals(harmless)));
    }

    @Test
    void doesNotCloseTheGivenParts() {
        try (Writer writer = logs.writer(name)) {
            PendingAckLog log = logs.over(writer);

            Answers.of(log.close());

            assertThat(writer.cursor().isClosed()).isFalse();
            assertThat(writer.append(new byte[10]).entryId()).isZero();
        }
    }

    @Test
    void readsWithoutBatches() {
        List<LogPosition> written = logs.write(name, 2, 50);
        PendingAckLog log = logs.open(name, logs.config(), new ReadSettings(false, READS.batchTimeout()));

        assertThat(Answers.positions(Answers.readAll(log))).isEqualTo(written);
        Answers.of(log.close());
    }

    @Test
    void readsManyEntriesInOneBatch() throws Exception {
        logs.write(name, 1, 500);
        try (GatedClient reader = new GatedClient(logs.bookKeeper.newClient());
                Writer owner = logs.writer(name)) {
            BatchReads batches = reader.batches(new ReadSettings(true, Duration.ofHours(1)));
            Answers.of(batches.prepare());
            PendingAckLog log = logs.over(owner, reader.client, batches);

            // The window grows with each answer.
            assertThat(Stream.generate(() -> Answers.of(log.read(log.first(), 400, BYTES)))
                            .limit(100))
                    .anyMatch(batch -> batch.entries().size() == 400);

            assertThat(reader.requests()).as("single reads").isZero();
            Answers.of(log.close());
        }
    }

    @Test
    void eachReadKnowsItsOwnRange() {
        List<LogPosition> written = logs.write(name, 2, 10);
        PendingAckLog log = logs.open(name);
        CompletionStage<LogBatch> first = log.read(written.get(3), 2, BYTES);
        Answers.of(first);
        CompletionStage<LogBatch> second = log.read(written.get(12), 2, BYTES);
        Answers.of(second);

        assertThat(LogRead.stateOf(first).unavailableFrom(written.get(3), log).first())
                .isEqualTo(written.get(3));
        assertThat(LogRead.stateOf(second).unavailableFrom(written.get(3), log)).isNull();
        assertThat(ReadState.UNKNOWN.unavailableFrom(written.get(3), log))
                .as("after a wrapper has dropped the state")
                .isNull();
        Answers.of(log.close());
    }

    @Test
    void opensTheNextLedgerInAdvance() {
        logs.write(name, 2, 10);
        try (Writer writer = logs.writer(name)) {
            AtomicInteger opens = new AtomicInteger();
            PendingAckLog log = logs.over(writer, logs.counting(opens));

            Answers.of(log.read(log.first(), 9, BYTES));
            assertThat(opens).hasValue(1);
            LogBatch rest = Answers.of(log.read(log.first(), 10, BYTES));
            assertThat(opens).hasValue(2);
            assertThat(Answers.of(log.read(rest.next(), 9, BYTES)).entries()).hasSize(9);

            assertThat(opens).hasValue(2);
            Answers.of(log.close());
        }
    }

    @Test
    void opensMoreShortLedgersInAdvanceAsItGoes() {
        List<LogPosition> written = logs.write(name, 40, 2);
        try (Writer writer = logs.writer(name)) {
            AtomicInteger opens = new AtomicInteger();
            PendingAckLog log = logs.over(writer, logs.counting(opens));

            LogPosition next = log.first();
            for (int read = 1; read <= 40; read++) {
                LogBatch batch = Answers.of(log.read(next, 10, BYTES));
                assertThat(Answers.positions(batch.entries())).isEqualTo(written.subList(2 * read - 2, 2 * read));
                assertThat(opens).hasValue(Math.min(40, read + Math.min(read, 16)));
                next = batch.next();
            }
            Answers.of(log.close());
        }
    }

    @Test
    void opensNoLedgerInAdvanceWhoseEntriesAreDeleted() throws Exception {
        List<LogPosition> written = logs.write(name, 20, 1);
        try (Writer writer = logs.writer(name)) {
            for (int odd = 1; odd < 20; odd += 2) {
                writer.delete(written.get(odd));
            }
            AtomicInteger opens = new AtomicInteger();
            PendingAckLog log = logs.over(writer, logs.counting(opens));

            assertThat(Answers.readAll(log)).hasSize(10);

            assertThat(opens).hasValue(10);
            Answers.of(log.close());
        }
    }

    @Test
    void respectsTheByteLimit() {
        logs.write(name, 1, 50);
        PendingAckLog log = logs.open(name);

        assertThat(Answers.of(log.read(log.first(), 50, 1_000)).entries()).hasSizeBetween(1, 10);
        Answers.of(log.close());
    }

    @Test
    void readsStripedLedgers() {
        ManagedLedgerConfig striped =
                logs.config().setEnsembleSize(3).setWriteQuorumSize(2).setAckQuorumSize(2);
        List<LogPosition> written = logs.write(name, 2, 20, striped);
        PendingAckLog log = logs.open(name, striped, READS);

        assertThat(Answers.positions(Answers.readAll(log))).isEqualTo(written);
        Answers.of(log.close());
    }

    @Test
    void readsALedgerFromTieredStorage() throws Exception {
        MemoryOffloader offloader = new MemoryOffloader();
        ManagedLedgerConfig offloading = logs.config();
        offloading.setLedgerOffloader(offloader);
        List<LogPosition> written = logs.write(name, 3, 10, offloading);
        try (Writer writer = new Writer(logs.factory, name, offloading)) {
            Position last = Positions.toManagedLedger(written.get(19));
            writer.managedLedger().offloadPrefix(last);
        }
        logs.client.deleteLedger(written.get(0).ledgerId());
        PendingAckLog log = logs.open(name, offloading, READS);

        assertThat(Answers.positions(Answers.readAll(log))).isEqualTo(written);

        assertThat(offloader.reads)
                .isNotEmpty()
                .allSatisfy(metadata -> assertThat(metadata).containsEntry("ManagedLedgerName", name));
        Answers.of(log.close());
    }

    @Test
    void findsASingleLostEntry() {
        ManagedLedgerConfig fragile = LedgerDamage.fragile(logs.config());
        List<LogPosition> written = logs.write(name, 2, 10, fragile);
        LedgerDamage.loseEntry(
                logs.client, written.get(5).ledgerId(), written.get(5).entryId());
        PendingAckLog log = logs.open(name, fragile, READS);

        // The lost entry has its own ensemble, and a read ends where the ensemble changes.
        assertThat(Answers.of(log.read(written.get(0), 10, BYTES)).next()).isEqualTo(written.get(5));
        for (int i = 0; i < 5; i++) {
            assertThat(Answers.of(log.read(written.get(i), 1, BYTES)).next()).isEqualTo(written.get(i + 1));
        }
        EntryLost one = Answers.failure(log.read(written.get(5), 1, BYTES), EntryLost.class);

        assertThat(one.gap()).isEqualTo(new LogGap(written.get(5), written.get(6), 1));
        assertThat(Answers.positions(Answers.readAll(log, written.get(6), 4))).isEqualTo(written.subList(6, 20));
        Answers.of(log.close());
    }

    @Test
    void reportsADigestMismatch() { // A batch read is never answered, see apache/bookkeeper#4789.
        List<LogPosition> written = logs.write(name, 1, 10);
        LedgerDamage.breakDigests(logs.client, written.get(0).ledgerId());
        PendingAckLog log = logs.open(name);

        DigestMismatch range = Answers.failure(log.read(log.first(), 4, BYTES), DigestMismatch.class);
        DigestMismatch one = Answers.failure(log.read(written.get(9), 1, BYTES), DigestMismatch.class);

        assertThat(range.gap().entries()).isEqualTo(4);
        assertThat(one.gap().isSingleEntry()).isTrue();
        assertThat(one.gap().resumeAt()).isGreaterThan(log.end());
        Answers.of(log.close());
    }

    @Test
    void rejectsAWrongPasswordWithoutPrintingIt() {
        ManagedLedgerConfig right = logs.config();
        right.setPassword("right-secret");
        logs.write(name, 1, 10, right);
        ManagedLedgerConfig wrong = logs.config();
        wrong.setPassword("wrong-secret");

        LogException refused = Answers.failure(
                new ManagedLedgerLogs(logs.factory, logs.client, log -> wrong, READS).open(name, Set.of()),
                LogRefused.class);

        assertThat(refused).hasMessageNotContaining("secret").hasMessageContaining(name);
    }

    @Test
    void theLogOfABrokerFollowsATrim() throws Exception {
        long trimmed = logs.write(name, 1, 10).get(0).ledgerId();
        try (Writer owner = logs.writer(name)) {
            List<LogPosition> written = owner.append(10);
            PendingAckLog log = logs.over(owner);

            owner.markDelete(written.get(3));
            await().until(() ->
                    Answers.of(logs.client.getLedgerMetadata(trimmed).handle((found, gone) -> gone != null)));

            assertThat(Answers.positions(Answers.readAll(log))).isEqualTo(written);
            assertThat(log.followsTrims()).isTrue();
            assertThat(log.trimmedBefore()).isEqualTo(LogPosition.EARLIEST);
            Answers.of(log.close());
        }
    }

    @Test
    void aFencedOwnerCannotTrim() throws Exception {
        List<LogPosition> written = logs.write(name, 1, 10);
        PendingAckLog log = logs.open(name);
        ManagedLedgerFactoryImpl other = logs.bookKeeper.newManagedLedgerFactory(logs.client);
        new Writer(other, name, logs.config()).close();

        Answers.failure(log.confirmOwned(), LogFenced.class);
        Answers.failure(log.trim(written.get(3)), LogFenced.class);

        Answers.failure(log.close(), LogFenced.class);
        Answers.failure(log.read(log.first(), 1, BYTES), LogClosed.class);
    }

    @Test
    void failsIfTheCursorOrManagedLedgerIsClosed() throws Exception {
        logs.write(name, 1, 10);
        try (Writer writer = logs.writer(name)) {
            PendingAckLog log = logs.over(writer);
            Answers.of(Callbacks.close(writer.cursor()));

            Answers.failure(log.read(log.first(), 1, BYTES), LogClosed.class);
        }
        Writer writer = logs.writer(name);
        PendingAckLog log = logs.over(writer);
        writer.close();

        Answers.failure(log.read(log.first(), 1, BYTES), LogClosed.class);
        Answers.failure(log.confirmOwned(), LogClosed.class);
    }

    @Test
    void rejectsCallsAfterClose() {
        List<LogPosition> written = logs.write(name, 1, 10);
        PendingAckLog log = logs.open(name);
        Answers.of(log.close());

        Answers.failure(log.read(log.first(), 1, BYTES), LogClosed.class);
        Answers.failure(log.confirmOwned(), LogClosed.class);
        Answers.failure(log.trim(written.get(0)), LogClosed.class);
    }

    @Test
    void rejectsInvalidArguments() {
        List<LogPosition> written = logs.write(name, 1, 10);
        PendingAckLog log = logs.open(name);

        Answers.failure(log.read(log.first(), 0, 1), LogRefused.class);
        Answers.failure(log.read(log.first(), 1, 0), LogRefused.class);
        Answers.failure(log.trim(written.get(9).next()), LogRefused.class);
        Answers.of(log.close());
    }
}
