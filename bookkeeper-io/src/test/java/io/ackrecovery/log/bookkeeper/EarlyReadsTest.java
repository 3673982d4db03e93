package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ackrecovery.log.Answers;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogClosed;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.LedgerHandle;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The logs are read entry by entry, so that the requests show each entry that is read twice. */
class EarlyReadsTest {
    private static final int BYTES = 1 << 20;
    private static final AtomicInteger LOGS = new AtomicInteger();

    @AutoClose
    private static final RealLogs logs = RealLogs.start();

    private final String name = "it/ns/persistent/early-" + LOGS.incrementAndGet();

    @AutoClose
    private GatedClient reader;

    private BatchReads batches;

    @BeforeEach
    void connect() throws Exception {
        reader = new GatedClient(logs.bookKeeper.newClient());
        batches = reader.batches(RealLogs.READS.withoutBatches());
    }

    private EarlyReads start() {
        StoredMetadata stored = new StoredMetadata(logs.factory.getMetaStore(), reader.client, logs.config());
        List<Ledger> listed = Answers.of(stored.ledgers(name));
        LedgerMetadata last = Answers.of(
                logs.client.getLedgerMetadata(listed.get(listed.size() - 1).id()));
        return EarlyReads.start(stored, batches, name, listed, last);
    }

    private EarlyReads readEarly(int entries) {
        EarlyReads early = start();
        awaitAnswers(entries);
        return early;
    }

    private void awaitAnswers(int entries) {
        await().until(() -> reader.requests() >= entries && reader.isIdle());
    }

    private PendingAckLog over(Writer owner, EarlyReads early) {
        return over(owner, early, Losses.NONE);
    }

    private PendingAckLog over(Writer owner, EarlyReads early, Losses losses) {
        LogParts parts = new LogParts(
                owner.managedLedger(), owner.cursor(), logs.factory.getMetaStore(), reader.client, batches, early);
        return ManagedLedgerLog.asOfNow(parts, Set.of(), losses, upTo -> {});
    }

    private List<LogPosition> replay(EarlyReads early) {
        try (Writer owner = logs.writer(name)) {
            return readAndClose(over(owner, early));
        }
    }

    private static List<LogPosition> readAndClose(PendingAckLog log) {
        List<LogPosition> read = Answers.positions(Answers.readAll(log));
        Answers.of(log.close());
        return read;
    }

    private void assertReleased() {
        await().untilAsserted(() -> {
            assertThat(batches.budget().total()).as("budget").isZero();
            assertThat(reader.isIdle()).as("windows are idle").isTrue();
            assertThat(reader.openLedgers()).as("open ledgers").isZero();
        });
    }

    private List<LogPosition> writeCopies(int copies) {
        ManagedLedgerConfig config =
                logs.config().setEnsembleSize(copies).setWriteQuorumSize(copies).setAckQuorumSize(copies);
        return logs.write(name, 1, 20, config);
    }

    private void delete(long ledger) {
        logs.deleteLedger(ledger);
        await().until(() -> Answers.of(reader.client.getLedgerMetadata(ledger).handle((found, gone) -> gone != null)));
    }

    @Test
    void theOpenedLogRequestsNoEntryAgain() {
        List<LogPosition> written = logs.write(name, 3, 70);
        EarlyReads early = readEarly(210);
        assertThat(batches.budget().total()).isPositive();

        assertThat(replay(early)).isEqualTo(written);

        assertThat(reader.requests()).isEqualTo(210);
        assertReleased();
    }

    @Test
    void anOpenReadsWhileItWaitsForPulsar() {
        List<LogPosition> written = logs.write(name, 2, 21);
        ManagedLedgerLogs opener = new ManagedLedgerLogs(
                logs.factory,
                reader.client,
                log -> logs.config(),
                batches,
                () -> CompletableFuture.completedFuture(true));

        PendingAckLog log = Answers.of(opener.open(name, Set.of()));
        awaitAnswers(42);

        assertThat(Answers.positions(Answers.readAll(log))).isEqualTo(written);
        assertThat(reader.requests()).isEqualTo(42);
        Answers.of(log.confirmOwned());
        assertThat(batches.budget().total()).as("after the replay").isZero();
        Answers.of(log.close());
        assertReleased();
    }

    @Test
    void aFailedOpenReleasesThem() {
        logs.write(name, 1, 20);
        ManagedLedgerConfig tooFewBookies = logs.config().setEnsembleSize(9);
        ManagedLedgerLogs opener = new ManagedLedgerLogs(
                logs.factory,
                reader.client,
                log -> tooFewBookies,
                batches,
                () -> CompletableFuture.completedFuture(true));

        Answers.failure(opener.open(name, Set.of()), LogException.class);

        assertReleased();
    }

    @Test
    void aLongLogGoesOnWhereTheyEnd() {
        List<LogPosition> written = logs.write(name, 2, 600);

        assertThat(replay(readEarly(EarlyPlan.MAX_ENTRIES))).isEqualTo(written);

        assertThat(reader.requests()).isEqualTo(1_200);
        assertReleased();
    }

    @Test
    void aReadKeepsItsLimits() {
        List<LogPosition> written = logs.write(name, 1, 120);
        EarlyReads early = readEarly(120);
        try (Writer owner = logs.writer(name)) {
            PendingAckLog log = over(owner, early);

            assertThat(Answers.of(log.read(written.get(0), 99, 1)).entries()).hasSize(1);
            assertThat(Answers.of(log.read(written.get(1), 99, 350)).entries()).hasSize(3);
            assertThat(Answers.positions(
                            Answers.of(log.read(written.get(4), 99, BYTES)).entries()))
                    .isEqualTo(written.subList(4, 103));
            assertThat(reader.requests()).isEqualTo(120);
            Answers.of(log.close());
        }
    }

    @Test
    void trimmedEntriesAreNeitherRequestedNorReturned() throws Exception {
        List<LogPosition> written = logs.write(name, 3, 20);
        try (Writer earlier = logs.writer(name)) {
            earlier.markDelete(written.get(9));
        }
        EarlyReads early = readEarly(50);

        try (Writer owner = logs.writer(name)) {
            owner.markDelete(written.get(29));
            owner.delete(written.get(35));
            List<LogPosition> needed = new ArrayList<>(written.subList(30, 60));
            needed.remove(written.get(35));

            assertThat(readAndClose(over(owner, early))).isEqualTo(needed);
        }
        assertThat(reader.requests()).isEqualTo(50);
        assertReleased();
    }

    @Test
    void entriesThatWereGivenUpStayOut() {
        List<LogPosition> written = new ArrayList<>(logs.write(name, 1, 20));
        EarlyReads early = readEarly(20);
        LogPosition gone = written.remove(5);

        try (Writer owner = logs.writer(name)) {
            PendingAckLog log = over(owner, early);
            log.omit(Set.of(gone));

            assertThat(readAndClose(log)).isEqualTo(written);
        }
    }

    @Test
    void entriesOfAnotherOwnerAreReadToo() {
        List<LogPosition> written = new ArrayList<>(logs.write(name, 1, 20));
        EarlyReads early = readEarly(20);
        written.addAll(logs.write(name, 1, 10));

        assertThat(replay(early)).isEqualTo(written);
        assertReleased();
    }

    @Test
    void anOpenLedgerIsLeftToItsWriter() {
        List<LogPosition> written = new ArrayList<>(logs.write(name, 1, 20));
        try (Writer writer = logs.writer(name)) {
            written.addAll(writer.append(10));
            EarlyReads early = readEarly(20);
            written.addAll(writer.append(10));

            assertThat(readAndClose(over(writer, early))).isEqualTo(written);
            assertThat(reader.requests()).isEqualTo(40);
        }
    }

    enum Deletion {
        BEFORE_THE_EARLY_READS,
        AFTER_THE_EARLY_READS
    }

    @ParameterizedTest
    @EnumSource
    void aDeletedLedgerIsLost(Deletion when) {
        List<LogPosition> written = logs.write(name, 3, 20);
        long lost = written.get(20).ledgerId();
        if (when == Deletion.BEFORE_THE_EARLY_READS) {
            delete(lost);
        }
        EarlyReads early = readEarly(when == Deletion.BEFORE_THE_EARLY_READS ? 40 : 60);
        if (when == Deletion.AFTER_THE_EARLY_READS) {
            delete(lost);
        }

        try (Writer owner = logs.writer(name)) {
            PendingAckLog log = over(owner, early);
            LogBatch first = Answers.of(log.read(log.first(), 100, BYTES));
            LedgerLost failure = Answers.failure(log.read(first.next(), 100, BYTES), LedgerLost.class);

            assertThat(Answers.positions(first.entries())).isEqualTo(written.subList(0, 20));
            assertThat(failure.gap().first()).isEqualTo(written.get(20));
            assertThat(failure.gap().entries()).isEqualTo(20);
            assertThat(Answers.positions(Answers.readAll(log, failure.gap().resumeAt(), 100)))
                    .isEqualTo(written.subList(40, 60));
            Answers.of(log.close());
        }
        assertReleased();
    }

    @Test
    void aReplacedLedgerIsReadAgain() throws Exception {
        long ledger = logs.write(name, 1, 20).get(0).ledgerId();
        EarlyReads early = readEarly(20);
        delete(ledger);
        ManagedLedgerConfig config = logs.config();
        LedgerHandle other = logs.client.createLedgerAdv(
                ledger,
                config.getEnsembleSize(),
                config.getWriteQuorumSize(),
                config.getAckQuorumSize(),
                BookKeeper.DigestType.fromApiDigestType(config.getDigestType()),
                config.getPassword(),
                Map.of());
        for (int entry = 0; entry < 20; entry++) {
            other.addEntry(entry, new byte[] {7});
        }
        other.close();
        await().ignoreExceptions()
                .until(() -> reader.client.getLedgerMetadata(ledger).get().isClosed());

        // The payloads prove nothing: a bookie's read cache can still have those of the deleted ledger.
        assertThat(replay(early)).hasSize(20);
        assertThat(reader.requests()).isEqualTo(40);
        assertReleased();
    }

    @Test
    void aFailureCostsOneReadOfEachCopyAndIsNotReported() {
        List<LogPosition> written = logs.write(name, 3, 20);
        reader.failReads(true);
        EarlyReads early = readEarly(20 * logs.config().getWriteQuorumSize());
        reader.failReads(false);

        assertThat(replay(early)).isEqualTo(written);
        assertReleased();
    }

    /** A new window takes any silence of half a second for a hang, so it does not call this read queued. */
    @Test
    void aSlowReadIsNotSentAgain() {
        // With a second copy, the windows would hedge it.
        List<LogPosition> written = writeCopies(1);
        try (Writer owner = logs.writer(name)) {
            CompletableFuture<Void> slow = reader.holdReads();
            EarlyReads early = start();
            await().until(() -> reader.requests() >= 20);
            PendingAckLog log = over(owner, early);
            CompletionStage<LogBatch> read = readWaiting(log, EarlyReads.PATIENCE.minusMillis(1));
            slow.complete(null);

            assertThat(Answers.positions(Answers.of(read).entries())).isEqualTo(written);
            Answers.of(log.close());
        }
        assertReleased();
        assertThat(reader.requests()).isEqualTo(20);
    }

    @ParameterizedTest
    @CsvSource({"1, PT10S", "2, PT1S"})
    void aHangingReadIsPassed(int copies, Duration after) {
        List<LogPosition> written = writeCopies(copies);
        try (Writer owner = logs.writer(name)) {
            CompletableFuture<Void> hang = reader.holdReads();
            EarlyReads early = start();
            await().until(() -> reader.requests() >= 20);
            reader.passNewReads();
            PendingAckLog log = over(owner, early);

            assertThat(Answers.positions(Answers.of(readWaiting(log, after)).entries()))
                    .isEqualTo(written);
            Answers.of(log.close());
            hang.complete(null);
        }
        assertReleased();
    }

    /** Lets this time pass while the first read of the log waits for an early request. */
    private CompletionStage<LogBatch> readWaiting(PendingAckLog log, Duration time) {
        CompletionStage<LogBatch> read = log.read(log.first(), 100, BYTES);
        await().until(() -> reader.time.hasTimerIn(EarlyReads.PATIENCE));
        reader.time.advance(time);
        return read;
    }

    @Test
    void onlyAFewLogsAreReadEarlyAtOnce() {
        List<LogPosition> written = logs.write(name, 1, 20);
        List<EarlyReads> first =
                Stream.generate(this::start).limit(EarlyReads.MAX_LOGS).toList();

        assertThat(first).doesNotContain(EarlyReads.none());
        assertThat(start()).isSameAs(EarlyReads.none());

        first.forEach(EarlyReads::close);
        EarlyReads next = start();
        assertThat(next).isNotSameAs(EarlyReads.none());
        assertThat(replay(next)).isEqualTo(written);
    }

    @Test
    void nothingIsRequestedWithoutRoomInTheBudget() {
        List<LogPosition> written = logs.write(name, 1, 20);
        batches = reader.batches(
                new ReadSettings(false, Duration.ofSeconds(1), Duration.ofMinutes(1), 1_000, 1 << 20, 1 << 20));
        EarlyReads early = start();
        await().until(() -> reader.openLedgers() == 1);

        assertThat(reader.requests()).isZero();
        assertThat(replay(early)).isEqualTo(written);
        assertThat(reader.requests()).isEqualTo(20);
    }

    @Test
    void entriesThatNoLogTakesExpire() {
        List<LogPosition> written = logs.write(name, 1, 20);
        EarlyReads early = readEarly(20);
        assertThat(batches.budget().total()).isPositive();

        reader.time.advance(ReadPipeline.EXPIRY);

        assertReleased();
        assertThat(replay(early)).isEqualTo(written);
    }

    enum Step {
        READING_THE_CURSOR,
        OPENING_A_LEDGER,
        REQUESTED,
        AWAITED_BY_THE_LOG,
        ARRIVED,
        PARTLY_READ
    }

    @ParameterizedTest
    @EnumSource
    void aCloseReleasesEverything(Step step) {
        logs.write(name, 2, 150);
        try (Writer owner = logs.writer(name)) {
            CompletableFuture<Void> held = step.compareTo(Step.OPENING_A_LEDGER) <= 0
                    ? reader.holdOpens()
                    : step.compareTo(Step.ARRIVED) < 0 ? reader.holdReads() : new CompletableFuture<>();
            PendingAckLog log = over(owner, start());
            CompletionStage<LogBatch> read = null;
            switch (step) {
                case READING_THE_CURSOR -> {}
                case OPENING_A_LEDGER -> await().until(() -> reader.opens() > 0);
                case REQUESTED, AWAITED_BY_THE_LOG -> await().until(() -> reader.requests() > 0);
                case ARRIVED, PARTLY_READ -> awaitAnswers(300);
            }
            if (step == Step.AWAITED_BY_THE_LOG) {
                read = log.read(log.first(), 7, BYTES);
            } else if (step == Step.PARTLY_READ) {
                Answers.of(log.read(log.first(), 7, BYTES));
            }

            Answers.of(log.close());
            held.complete(null);

            if (read != null) {
                Answers.failure(read, LogClosed.class);
            }
            assertReleased();
            if (step.compareTo(Step.OPENING_A_LEDGER) <= 0) {
                assertThat(reader.requests()).isZero();
            } else if (step.compareTo(Step.ARRIVED) < 0) {
                assertThat(reader.highestEntry()).as("after the first request").isLessThan(100);
            }
        }
    }
}
