package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.apache.bookkeeper.client.api.LedgerEntries;
import org.apache.bookkeeper.client.api.LedgerEntry;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.client.api.ReadHandle;
import org.apache.bookkeeper.net.BookieId;

/**
 * Reads one ledger, in batches if its handle supports them, otherwise entry by entry. Copies the payloads and releases
 * the buffers in the callback of the read, on every path.
 */
final class LedgerReader {
    /** Only a batch read has a limit in bytes. Others request no more entries than Pulsar's own replays do. */
    private static final int MAX_SINGLE_READS = 100;

    /** Only in a ledger up to this length may more single reads be in flight: their entries cannot be huge. */
    private static final long SHORT_LEDGER_BYTES = 128 << 20;

    /** So that the budget also bounds the requests: a bookie refuses reads when a few thousand wait for one thread. */
    private static final long MIN_REQUEST_COST = 32 << 10;

    private final ReadHandle handle;
    private final ReadPipeline pipeline;
    private final boolean isPipelined;
    private final Optional<HedgedReads> hedge;
    private final Duration batchTimeout;
    private final ToIntFunction<ByteBuf> neededBytes;

    /** Of the whole ledger; 0 if unknown. The entries that were read last say little about the next ones. */
    private final long ledgerAverageBytes;

    private volatile boolean batches;
    private volatile long averageBytes;

    /** Copies whole entries. */
    LedgerReader(ReadHandle handle, long averageBytes, ReadSettings settings) {
        this(handle, averageBytes, settings, ByteBuf::readableBytes);
    }

    /**
     * @param averageBytes average size of an entry; 0 if unknown, in which case the first read returns a single entry
     * @param settings whether to use batch reads, and their timeout
     * @param neededBytes how many bytes of an entry to copy
     */
    LedgerReader(ReadHandle handle, long averageBytes, ReadSettings settings, ToIntFunction<ByteBuf> neededBytes) {
        this(handle, averageBytes, settings, neededBytes, Optional.empty(), new ReadBudget(0));
    }

    /** @param hedge repeats slow reads, entry by entry */
    LedgerReader(
            ReadHandle handle,
            long averageBytes,
            ReadSettings settings,
            ToIntFunction<ByteBuf> neededBytes,
            Optional<HedgedReads> hedge,
            ReadBudget budget) {
        this.hedge = hedge;
        this.neededBytes = neededBytes;
        batchTimeout = settings.batchTimeout();
        this.handle = handle;
        this.averageBytes = averageBytes;
        ledgerAverageBytes =
                averageBytes > 0 ? averageBytes : handle.getLength() / Math.max(1, handle.getLastAddConfirmed() + 1);
        batches = settings.batches() && !isStriped(handle.getLedgerMetadata());
        isPipelined = settings.pipelineBytes() > 0;
        pipeline = new ReadPipeline(this, budget, ReadPipeline.EXPIRY);
    }

    ReadPipeline pipeline() {
        return pipeline;
    }

    /** The first entry that must not be requested in advance while the caller waits for this one. */
    long limitOfAdvance(long first) {
        long unconfirmed = handle.getLastAddConfirmed() + 1;
        return readsBatches() || handle.getLength() <= SHORT_LEDGER_BYTES
                ? unconfirmed
                : Math.min(unconfirmed, first + MAX_SINGLE_READS);
    }

    private boolean readsBatches() {
        return batches && !hedge.map(HedgedReads::isSpeculativeFirst).orElse(false);
    }

    /** What a read takes from the {@link ReadBudget}, in bytes. */
    long cost(int count, int maxBytes) {
        long expected = count * Math.max(averageBytes, ledgerAverageBytes);
        return Math.max(expected, readsBatches() ? Math.max(maxBytes, MIN_REQUEST_COST) : count * MIN_REQUEST_COST);
    }

    /**
     * No bookie of a striped ledger has consecutive entries. The client would fall back to single reads and ignore the
     * size limit.
     */
    static boolean isStriped(LedgerMetadata metadata) {
        return metadata != null && metadata.getEnsembleSize() != metadata.getWriteQuorumSize();
    }

    /** Null if the handle has none. */
    LedgerMetadata metadata() {
        return handle.getLedgerMetadata();
    }

    /** The ids of the bookies in the ensembles of these entries; empty if the handle has no metadata. */
    Set<String> bookies(long first, long last) {
        LedgerMetadata metadata = handle.getLedgerMetadata();
        Long start = metadata == null ? null : metadata.getAllEnsembles().floorKey(first);
        return start == null
                ? Set.of()
                : metadata.getAllEnsembles().subMap(start, true, last, true).values().stream()
                        .flatMap(List::stream)
                        .map(BookieId::toString)
                        .collect(Collectors.toSet());
    }

    /** The number of entries to request; at least 1. */
    int entriesPerRead(long available, int maxEntries, int maxBytes) {
        long average = averageBytes;
        long bySize = average == 0 ? 1 : Math.max(1, maxBytes / Math.max(average, ledgerAverageBytes));
        int count = (int) Math.min(Math.min(available, maxEntries), bySize);
        return readsBatches() ? count : withoutBatch(count, maxBytes);
    }

    /** An average does not bound the next entries. The length of the ledger does. A pipeline needs no large reads. */
    private int withoutBatch(int count, int maxBytes) {
        long length = handle.getLength();
        return !isPipelined && length > 0 && length <= maxBytes ? count : Math.min(count, MAX_SINGLE_READS);
    }

    /** Returns 1 to {@code count} consecutive entries, starting at {@code first}. */
    CompletableFuture<List<LogEntry>> read(long first, int count, int maxBytes) {
        return read(first, count, maxBytes, CompletableFuture.completedFuture(true));
    }

    /** @param wanted whether the caller needs the entries. Only then is a slow read repeated, which has no budget */
    CompletableFuture<List<LogEntry>> read(long first, int count, int maxBytes, CompletableFuture<Boolean> wanted) {
        if (first + count - 1 > handle.getLastAddConfirmed()) {
            long last = first + Math.min(count, MAX_SINGLE_READS) - 1;
            return copyPayloads(first, count, Stages.call(() -> handle.readUnconfirmedAsync(first, last)));
        }
        long last = first + withoutBatch(count, maxBytes) - 1;
        Function<ReadHandle, CompletableFuture<List<LogEntry>>> read = from -> batches && count > 1 && from == handle
                ? readBatch(first, last, count, maxBytes, wanted)
                : copyPayloads(first, count, Stages.call(() -> from.readAsync(first, last)));
        return hedge.map(both -> both.read(read, wanted)).orElseGet(() -> read.apply(handle));
    }

    /** @param last where to end if the entries must be read one by one after all */
    private CompletableFuture<List<LogEntry>> readBatch(
            long first, long last, int count, int maxBytes, CompletableFuture<Boolean> wanted) {
        // The timeout applies to a copy, so that the buffers of a late response are still released.
        CompletableFuture<List<LogEntry>> batch = copyPayloads(
                        first, count, Stages.call(() -> handle.batchReadAsync(first, count, maxBytes)))
                .copy();
        wanted.thenRun(() -> batch.orTimeout(batchTimeout.toMillis(), TimeUnit.MILLISECONDS));
        return batch.exceptionallyCompose(failure -> {
            if (!needsSingleReads(FailureClassifier.unwrap(failure)) || !wanted.getNow(true)) {
                return CompletableFuture.failedFuture(failure);
            }
            batches = false;
            return copyPayloads(first, count, Stages.call(() -> handle.readAsync(first, last)));
        });
    }

    private static boolean needsSingleReads(Throwable failure) {
        return failure instanceof UnsupportedOperationException || failure instanceof TimeoutException;
    }

    private CompletableFuture<List<LogEntry>> copyPayloads(
            long first, int count, CompletableFuture<LedgerEntries> read) {
        return read.thenApply(entries -> {
            try (entries) {
                return copy(first, count, entries);
            }
        });
    }

    private List<LogEntry> copy(long first, int count, LedgerEntries entries) {
        List<LogEntry> copies = new ArrayList<>(count);
        long bytes = 0;
        for (LedgerEntry entry : entries) {
            long expected = first + copies.size();
            if (entry.getEntryId() != expected) {
                throw new IllegalStateException("expected entry " + expected + ", received " + entry.getEntryId());
            }
            ByteBuf buffer = entry.getEntryBuffer();
            byte[] payload = new byte[neededBytes.applyAsInt(buffer)];
            buffer.getBytes(buffer.readerIndex(), payload);
            copies.add(new LogEntry(new LogPosition(handle.getId(), expected), payload));
            bytes += buffer.readableBytes();
        }
        if (copies.isEmpty()) {
            throw new IllegalStateException("expected entry " + first + ", received none");
        }
        averageBytes = Math.max(1, bytes / copies.size());
        return copies;
    }

    /** Safe while a read is outstanding: its buffers are still released. */
    CompletableFuture<Void> close() {
        pipeline.stop();
        hedge.ifPresent(HedgedReads::close);
        return Stages.call(handle::closeAsync);
    }
}
