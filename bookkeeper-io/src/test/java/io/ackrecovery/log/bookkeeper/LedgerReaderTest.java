package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.Answers;
import io.ackrecovery.log.LogEntry;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.LedgerMetadataBuilder;
import org.apache.bookkeeper.client.api.LedgerEntries;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;
import org.junit.jupiter.api.Test;

class LedgerReaderTest {
    private static final long LEDGER = 7;
    private static final ReadSettings BATCHES = new ReadSettings(true, Duration.ofMillis(100));
    private static final List<byte[]> PAYLOADS =
            IntStream.range(0, 20).mapToObj(i -> new byte[] {(byte) i, 0, 0, 0}).toList();

    private final BatchHandle handle = new BatchHandle();
    private final LedgerReader reader = new LedgerReader(handle, 4, BATCHES);

    /** Returns {@link #batch} for a batch read, if set. */
    private static class BatchHandle extends FakeHandle {
        CompletableFuture<LedgerEntries> batch;
        long confirmed = 19;

        BatchHandle() {
            super(LEDGER, PAYLOADS);
        }

        @Override
        public CompletableFuture<LedgerEntries> batchReadAsync(long first, int count, long bytes) {
            calls.add("batch " + first + "+" + count + " of " + bytes);
            return batch != null ? batch : entries(first, first + count - 1);
        }

        @Override
        public long getLastAddConfirmed() {
            return confirmed;
        }
    }

    private void assertBuffersReleased() {
        assertThat(handle.buffers)
                .isNotEmpty()
                .allSatisfy(buffer -> assertThat(buffer.refCnt()).isZero());
    }

    @Test
    void readsABatchAndReleasesItsBuffers() {
        List<LogEntry> read = Answers.of(reader.read(3, 5, 1_000));

        assertThat(handle.calls).containsExactly("batch 3+5 of 1000");
        assertThat(read).extracting(entry -> entry.position().entryId()).containsExactly(3L, 4L, 5L, 6L, 7L);
        assertThat(read.get(4).payload()).isEqualTo(PAYLOADS.get(7));
        assertBuffersReleased();
    }

    @Test
    void repeatsASlowBatchEntryByEntry() {
        handle.batch = new CompletableFuture<>();
        BatchHandle speculative = new BatchHandle();
        HedgedReads hedge = new HedgedReads(
                handle, () -> CompletableFuture.completedFuture(speculative), Duration.ofMillis(1), false, () -> {});
        LedgerReader hedged = new LedgerReader(
                handle,
                4,
                new ReadSettings(true, Duration.ofMinutes(1)),
                ByteBuf::readableBytes,
                Optional.of(hedge),
                new ReadBudget(0));

        assertThat(Answers.of(hedged.read(3, 5, 1_000))).hasSize(5);
        handle.batch.complete(handle.entries(List.of(3L)));

        assertThat(speculative.calls).containsExactly("read 3-7");
        assertBuffersReleased();
    }

    @Test
    void aBatchMayReturnFewerEntries() {
        handle.batch = handle.entries(3, 4);

        assertThat(Answers.of(reader.read(3, 5, 1_000))).hasSize(2);
        assertBuffersReleased();
    }

    @Test
    void doesNotRetryUnsupportedBatches() {
        handle.batch = CompletableFuture.failedFuture(new UnsupportedOperationException());

        assertThat(Answers.of(reader.read(0, 5, 1_000))).hasSize(5);
        assertThat(Answers.of(reader.read(5, 5, 1_000))).hasSize(5);

        assertThat(handle.calls).containsExactly("batch 0+5 of 1000", "read 0-4", "read 5-9");
        assertBuffersReleased();
    }

    @Test
    void readsEntryByEntryIfBatchesAreDisabled() {
        LedgerReader plain = new LedgerReader(handle, 4, new ReadSettings(false, BATCHES.batchTimeout()));

        assertThat(Answers.of(plain.read(0, 5, 1_000))).hasSize(5);

        assertThat(handle.calls).containsExactly("read 0-4");
        assertBuffersReleased();
    }

    @Test
    void readsAStripedLedgerEntryByEntry() {
        BatchHandle striped = new BatchHandle() {
            @Override
            public LedgerMetadata getLedgerMetadata() {
                return metadata(3, 2);
            }
        };

        Answers.of(new LedgerReader(striped, 4, BATCHES).read(0, 5, 1_000));

        assertThat(striped.calls).containsExactly("read 0-4");
    }

    private static LedgerMetadata metadata(int ensemble, int writeQuorum) {
        return LedgerMetadataBuilder.create()
                .withId(LEDGER)
                .withEnsembleSize(ensemble)
                .withWriteQuorumSize(writeQuorum)
                .withAckQuorumSize(1)
                .newEnsembleEntry(
                        0,
                        IntStream.range(0, ensemble)
                                .mapToObj(i -> BookieId.parse("bookie-" + i))
                                .toList())
                .build();
    }

    @Test
    void readsUnconfirmedEntries() {
        handle.confirmed = 3;

        assertThat(Answers.of(reader.read(2, 5, 1_000))).hasSize(5);

        assertThat(handle.calls).containsExactly("unconfirmed 2-6");
        assertBuffersReleased();
    }

    @Test
    void doesNotRetryAFailedBatch() {
        handle.batch = CompletableFuture.failedFuture(new BKException.BKNoSuchEntryException());

        Answers.failure(reader.read(0, 5, 1_000), CompletionException.class);

        assertThat(handle.calls).hasSize(1);
    }

    @Test
    void failsTheReadIfTheHandleThrows() {
        BatchHandle broken = new BatchHandle() {
            @Override
            public CompletableFuture<LedgerEntries> batchReadAsync(long first, int count, long bytes) {
                throw new IllegalStateException("broken");
            }
        };

        CompletionException failure =
                Answers.failure(new LedgerReader(broken, 4, BATCHES).read(0, 5, 1_000), CompletionException.class);

        assertThat(failure).hasRootCauseInstanceOf(IllegalStateException.class);
    }

    @Test
    void releasesTheBuffersOfUnexpectedEntries() {
        handle.batch = handle.entries(4, 6);

        Answers.failure(reader.read(3, 5, 1_000), CompletionException.class);

        assertBuffersReleased();
    }

    @Test
    void readsEntryByEntryAfterATimeoutAndReleasesTheLateBatch() {
        CompletableFuture<LedgerEntries> late = new CompletableFuture<>();
        handle.batch = late;

        assertThat(Answers.of(reader.read(0, 3, 1_000))).hasSize(3);
        late.complete(Answers.of(handle.entries(0, 2)));

        assertThat(handle.calls).containsExactly("batch 0+3 of 1000", "read 0-2");
        assertBuffersReleased();
    }

    @Test
    void releasesBuffersThatArriveAfterClose() {
        CompletableFuture<LedgerEntries> late = new CompletableFuture<>();
        handle.batch = late;
        CompletableFuture<List<LogEntry>> read = reader.read(0, 3, 1_000);

        Answers.of(reader.close());
        late.complete(Answers.of(handle.entries(0, 2)));

        assertThat(Answers.of(read)).hasSize(3);
        assertBuffersReleased();
    }

    @Test
    void copiesThePayloads() {
        LogEntry read = Answers.of(reader.read(0, 1, 1_000)).get(0);
        ByteBuf source = handle.buffers.get(0);

        assertThat(source.refCnt()).isZero();
        assertThat(read.payload()).isEqualTo(PAYLOADS.get(0)).isNotSameAs(PAYLOADS.get(0));
    }

    @Test
    void limitsEntriesByTheirAverageSize() {
        assertThat(reader.entriesPerRead(100, 50, 40)).isEqualTo(10);
        assertThat(reader.entriesPerRead(5, 50, 40)).isEqualTo(5);
        assertThat(reader.entriesPerRead(100, 2, 40)).isEqualTo(2);
        assertThat(reader.entriesPerRead(100, 50, 1)).isEqualTo(1);
    }

    @Test
    void requestsAHundredEntriesWithoutBatchesUnlessTheWholeLedgerFits() {
        List<byte[]> largeThenSmall = IntStream.range(0, 10_000)
                .mapToObj(i -> new byte[i < 500 ? 100 : 1])
                .toList();
        LedgerReader skewed = new LedgerReader(new FakeHandle(LEDGER, largeThenSmall), 6, BATCHES);

        assertThat(Answers.of(skewed.read(0, 1_000, 6_000)))
                .as("after a refused batch")
                .hasSize(100);
        assertThat(Answers.of(skewed.read(9_500, 1_000, 6_000)))
                .as("unconfirmed")
                .hasSize(100);
        assertThat(skewed.entriesPerRead(10_000, 1_000, 6_000)).isEqualTo(100);
        assertThat(skewed.entriesPerRead(10_000, 1_000, 60_000)).isEqualTo(1_000);
    }

    @Test
    void learnsTheEntrySizeFromTheFirstRead() {
        LedgerReader unknown = new LedgerReader(handle, 0, BATCHES);
        assertThat(unknown.entriesPerRead(100, 50, 40)).isEqualTo(1);

        Answers.of(unknown.read(0, 1, 40));

        assertThat(unknown.entriesPerRead(100, 50, 40)).isEqualTo(10);
    }
}
