package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.Answers;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.offload.OffloaderCalls;
import io.ackrecovery.log.internal.offload.TieredStorage;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.LedgerOffloader;
import org.apache.bookkeeper.mledger.impl.NullLedgerOffloader;
import org.apache.pulsar.common.policies.data.OffloadedReadPriority;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An update of policies replaces the configuration of a topic's managed ledger while its log is open. */
class OffloadSettingsTest {
    private static final long ATTEMPTS_PER_DAY = Duration.ofDays(1).dividedBy(Duration.ofSeconds(30));

    @AutoClose
    private static final RealLogs logs = RealLogs.start();

    private final MemoryOffloader offloader = new MemoryOffloader();
    private final CompletableFuture<Void> hang = new CompletableFuture<>();
    private List<LogPosition> written;
    private PendingAckLog log;

    @AutoClose
    private Writer writer;

    @BeforeEach
    void offloadTheFirstLedger() throws Exception {
        String name = "tenant/ns/persistent/" + UUID.randomUUID();
        written = logs.write(name, 2, 3);
        writer = logs.writer(name);
        use(offloader);
        writer.managedLedger().offloadPrefix(Positions.toManagedLedger(written.get(3)));
    }

    @AfterEach
    void close() {
        hang.complete(null);
        Answers.of(log.close());
    }

    /** A broker uses another instance if it cannot create the offloader of a namespace. */
    static Stream<LedgerOffloader> missingOffloaders() {
        return Stream.of(NullLedgerOffloader.INSTANCE, new NullLedgerOffloader());
    }

    @ParameterizedTest
    @MethodSource("missingOffloaders")
    void aTopicWaitsForAMissingOffloader(LedgerOffloader missing) {
        logs.deleteLedger(written.get(0).ledgerId());
        use(missing);
        openTopic();

        LogUnavailable failure = Answers.failure(read(), LogUnavailable.class);
        assertThat(failure).hasMessageContaining("there is no offloader");
        assertThat(TieredStorage.of(failure)).contains("tiered-storage/ledgers");

        use(offloader);
        assertReadsAll();
    }

    @Test
    void anotherLogIsRefusedBecauseItKeepsItsConfiguration() {
        logs.deleteLedger(written.get(0).ledgerId());
        use(NullLedgerOffloader.INSTANCE);
        log = logs.over(writer);

        Answers.failure(read(), LogRefused.class);
    }

    @Test
    void newCredentialsEndADayOfRetriesThatLeavesNothingOpen() {
        offloader.readFailure = new IOException("403 Forbidden");
        openTopic();
        for (long attempt = 0; attempt < ATTEMPTS_PER_DAY; attempt++) {
            Answers.failure(read(), LogUnavailable.class);
        }

        use(offloader.with(settings -> settings.setS3ManagedLedgerOffloadCredentialId("new")));

        assertReadsAll();
        assertThat(offloader.handles).isNotEmpty().allMatch(FakeHandle::isClosed);
        assertThat(OffloaderCalls.OF_PROCESS.use()).isEmpty();
    }

    @Test
    void aNewEndpointDoesNotWaitForTheCallToTheOldOne() {
        hangInARead();

        use(offloader.with(settings -> settings.setManagedLedgerOffloadServiceEndpoint("new")));

        assertReadsAll();
        hang.complete(null);
        assertThat(offloader.handles).singleElement().matches(FakeHandle::isClosed);
        assertThat(OffloaderCalls.OF_PROCESS.use()).isEmpty();
    }

    /** A topic with its own offload policy gets a new offloader at each update of any policy. */
    @Test
    void anOffloaderWithTheSameSettingsWaitsForTheRunningCall() {
        hangInARead();
        MemoryOffloader same = offloader.with(settings -> {});
        use(same);

        CompletionStage<LogBatch> repeated = read();
        hang.complete(null);

        assertThat(Answers.positions(Answers.of(repeated).entries())).isEqualTo(written.subList(0, 3));
        assertThat(same.opens()).isZero();
    }

    @Test
    void priorityForTheBookiesEndsTheWaitForTieredStorage() {
        hangInARead();
        MemoryOffloader second = offloader.with(
                settings -> settings.setManagedLedgerOffloadedReadPriority(OffloadedReadPriority.BOOKKEEPER_FIRST));

        use(second);

        assertReadsAll();
        assertThat(second.opens()).isZero();
    }

    @Test
    void aCopyThatTheOldEndpointLacksIsRequestedFromTheNewOne() {
        offloader.failToOpen(new FileNotFoundException("404"));
        openTopic();
        assertReadsAll();
        MemoryOffloader corrected = offloader.with(settings -> settings.setManagedLedgerOffloadServiceEndpoint("new"));

        use(corrected);

        assertReadsAll();
        assertThat(corrected.opens()).isOne();
    }

    @Test
    void aLateAnswerOfTheOldEndpointIsNoLoss() {
        logs.deleteLedger(written.get(0).ledgerId());
        hangInARead();
        CompletionStage<LogBatch> sent = read();
        use(offloader.with(settings -> settings.setManagedLedgerOffloadServiceEndpoint("new")));

        hang.completeExceptionally(new FileNotFoundException("404"));

        assertThat(Answers.positions(Answers.of(sent).entries())).isEqualTo(written.subList(0, 3));
    }

    private void use(LedgerOffloader next) {
        writer.managedLedger().setConfig(logs.config().setLedgerOffloader(next));
    }

    private void openTopic() {
        BatchReads batches = BatchReads.through(logs.client, RealLogs.READS.withoutBatches());
        LogParts parts = new LogParts(writer.managedLedger(), null, logs.factory.getMetaStore(), logs.client, batches);
        log = Answers.of(ManagedLedgerLog.ofTopic(parts, LogPosition.EARLIEST, Set.of(), Losses.NONE));
    }

    private void hangInARead() {
        offloader.answerAfter(hang);
        openTopic();
        assertThat(read().toCompletableFuture()).isNotDone();
        assertThat(offloader.entriesPerCall()).hasSize(1);
    }

    private CompletionStage<LogBatch> read() {
        return log.read(written.get(0), 10, 1_000);
    }

    private void assertReadsAll() {
        assertThat(Answers.positions(Answers.readAll(log))).isEqualTo(written);
    }
}
