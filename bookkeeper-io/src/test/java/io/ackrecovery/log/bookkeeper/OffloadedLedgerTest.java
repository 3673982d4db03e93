package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.Answers;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.internal.Priority;
import io.ackrecovery.log.internal.Timing;
import io.ackrecovery.log.internal.budget.Claim;
import io.ackrecovery.log.internal.budget.ReadBudget;
import io.ackrecovery.log.internal.offload.OffloaderCalls;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Offloaded;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OffloadedLedgerTest {
    private static final int ENTRIES = 250;
    private static final int ENTRY_BYTES = 10;
    private static final int PLENTY = 1 << 20;

    private final MemoryOffloader offloader = new MemoryOffloader();
    private final BatchReads batches = new BatchReads(
            new ReadSettings(false, Duration.ofSeconds(1), Duration.ofSeconds(1), 0, PLENTY, 5 * ENTRY_BYTES),
            CompletableFuture::new);
    private final Claim claim = TestReaders.claimIn(batches.budget());

    @ParameterizedTest
    @CsvSource({"1000, 1000000, 100", "7, 1000000, 7", "1000, 35, 3", "1000, 1, 1"})
    void callsAsAStockBrokerWhateverTheCallersLimits(int maxEntries, int maxBytes, int largestBatch) {
        OffloadedLedger ledger = ledger(PLENTY);
        List<Long> read = new ArrayList<>();
        while (read.size() < ENTRIES) {
            List<LogEntry> batch = Answers.of(ledger.read(read.size(), ENTRIES, maxEntries, maxBytes, claim)
                    .entries());
            assertThat(batch).hasSizeBetween(1, largestBatch);
            batch.forEach(entry -> read.add(entry.position().entryId()));
        }

        assertThat(read).isEqualTo(LongStream.range(0, ENTRIES).boxed().toList());
        assertThat(offloader.entriesPerCall()).containsExactly(100L, 100L, 50L);
        assertReleased(1);
    }

    @Test
    void aCallIsBoundedInBytes() {
        ledger(30 * ENTRY_BYTES).read(0, ENTRIES, 1_000, PLENTY, claim);

        assertThat(offloader.entriesPerCall()).containsExactly(30L);
    }

    @ParameterizedTest
    @CsvSource({"false, 3", "true, 26"})
    void aCallIsBoundedEvenWithoutABudget(boolean keepsHeaders, long entries) {
        BatchReads unlimited = new BatchReads(ReadSettings.DEFAULT, CompletableFuture::new);

        ledger(Long.MAX_VALUE, 5_000_000, keepsHeaders)
                .read(0, ENTRIES, 1_000, PLENTY, TestReaders.claimIn(unlimited.budget()));

        assertThat(offloader.entriesPerCall()).containsExactly(entries);
    }

    @Test
    void aRepeatedReadUsesTheSameCallBeforeAndAfterItsAnswer() {
        OffloadedLedger ledger = ledger(PLENTY);
        offloader.answering = new CompletableFuture<>();
        ledger.read(0, ENTRIES, 1_000, PLENTY, claim);
        LedgerRead repeated = ledger.read(0, ENTRIES, 1_000, PLENTY, claim);
        offloader.answering.complete(null);

        assertThat(Answers.of(repeated.entries())).hasSize(100);
        assertThat(Answers.of(ledger.read(0, ENTRIES, 1_000, PLENTY, claim).entries()))
                .hasSize(100);
        assertThat(offloader.entriesPerCall()).hasSize(1);
    }

    @Test
    void callsForSingleEntriesEndWithTheRangeThatHasFailed() {
        OffloadedLedger ledger = ledger(PLENTY);
        offloader.readFailure = new IOException("reset");
        ledger.read(0, 2, 1_000, PLENTY, claim);
        offloader.readFailure = null;
        LongStream.range(0, ENTRIES).forEach(entry -> ledger.read(entry, ENTRIES, 1, PLENTY, claim));

        assertThat(offloader.entriesPerCall()).containsExactly(2L, 1L, 1L, 100L, 100L, 48L);
    }

    @Test
    void aFailedHandleIsReplaced() {
        OffloadedLedger ledger = ledger(PLENTY);
        offloader.readFailure = new IOException("reset");
        assertThat(ledger.read(0, ENTRIES, 1_000, PLENTY, claim).entries()).isCompletedExceptionally();
        offloader.readFailure = null;

        assertThat(Answers.of(ledger.read(0, ENTRIES, 1_000, PLENTY, claim).entries()))
                .hasSize(100);
        ledger.close();
        assertReleased(2);
    }

    @Test
    void aCallThatOutlivesItsReaderReleasesEverything() {
        OffloadedLedger ledger = ledger(PLENTY);
        offloader.answering = new CompletableFuture<>();
        ledger.read(0, ENTRIES, 1_000, PLENTY, claim);
        ledger.close();
        offloader.answering.complete(null);

        assertReleased(1);
    }

    @Test
    void aCallCountsTowardsTheBudgetUntilItsReaderCloses() {
        OffloadedLedger ledger = ledger(PLENTY);
        ledger.read(0, ENTRIES, 1, PLENTY, claim);
        ledger.read(1, ENTRIES, 1, PLENTY, claim);
        assertThat(batches.budget().total()).isEqualTo(100 * (ENTRY_BYTES + ReadBudget.ENTRY_BYTES));

        ledger.close();
        assertThat(batches.budget().total()).isZero();
    }

    @Test
    void callsAreSmallerWhileOthersHaveTheBudget() {
        IntStream.range(0, 100)
                .forEach(other -> batches.budget()
                        .newAccount(new Priority(false, 0, other), () -> {})
                        .reserve(PLENTY));
        OffloadedLedger ledger = ledger(Long.MAX_VALUE, 200_000, false);

        assertThat(Answers.of(ledger.read(0, ENTRIES, 1_000, PLENTY, claim).entries()))
                .hasSize(5);
        assertThat(Answers.of(ledger.read(5, ENTRIES, 1_000, PLENTY, claim).entries()))
                .extracting(entry -> entry.position().entryId())
                .containsExactly(5L, 6L, 7L, 8L, 9L);
    }

    private void assertReleased(int handles) {
        assertThat(offloader.handles).hasSize(handles).allMatch(FakeHandle::isClosed);
        assertThat(offloader.handles.stream().flatMap(handle -> handle.buffers.stream()))
                .isNotEmpty()
                .allMatch(buffer -> buffer.refCnt() == 0);
    }

    private OffloadedLedger ledger(long maxBytes) {
        return ledger(maxBytes, ENTRY_BYTES, false);
    }

    private OffloadedLedger ledger(long maxBytes, long listedEntryBytes, boolean keepsHeaders) {
        Offloaded copy = new Offloaded(UUID.randomUUID(), Map.of(), true);
        Answers.of(offloader.offload(
                new FakeHandle(7, Collections.nCopies(ENTRIES, new byte[ENTRY_BYTES])), copy.id(), Map.of()));
        return new OffloadedLedger(
                new LedgerOpener(
                        null, () -> new ManagedLedgerConfig().setLedgerOffloader(offloader), batches, keepsHeaders),
                "log",
                new Ledger(7, ENTRIES, ENTRIES * listedEntryBytes, 0, Optional.of(copy)),
                copy,
                0,
                new Priority(false, ENTRIES, 1),
                new OffloaderCalls(Timing.SYSTEM, 2, maxBytes));
    }
}
