package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.internal.Read;
import io.ackrecovery.log.internal.ReadWindows;
import io.ackrecovery.log.internal.bookie.EntryCopy;
import io.ackrecovery.log.internal.bookie.EntrySource;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.client.api.ReadHandle;

/**
 * Reads through a handle whose servers are unknown, such as one of a custom BookKeeper client. All its reads count
 * against one destination.
 *
 * @param keptBytes how many bytes of an entry are needed
 */
record HandleSource(ReadHandle handle, String destination, ToIntFunction<ByteBuf> keptBytes) implements EntrySource {
    static final String UNKNOWN_BOOKIES = "bookies";

    @Override
    public int entriesPerRead(long first, ReadWindows windows) {
        return Math.min(MAX_SINGLE_READS, windows.entriesPerRead(List.of(destination)));
    }

    @Override
    public boolean readsBatch(long first) {
        return false;
    }

    /** Nothing limits the bytes of such a read, so a larger one could take much memory. */
    @Override
    public boolean gainsFromLargerReads() {
        return false;
    }

    @Override
    public Range range(long first, int count, int maxBatchBytes, long averageBytes, IntPredicate takeRoom) {
        return new HandleRange(
                first, Math.min(count, MAX_SINGLE_READS), averageBytes, EntryCopy.within(keptBytes, takeRoom));
    }

    private final class HandleRange implements Range, Read.Probed {
        private final long first;
        private final int count;
        private final EntryCopy copy;
        private volatile long averageBytes;
        private volatile List<LogEntry> entries = List.of();
        private volatile Throwable failure = EntrySource.abandoned();

        HandleRange(long first, int count, long averageBytes, EntryCopy copy) {
            this.copy = copy;
            this.first = first;
            this.count = count;
            this.averageBytes = averageBytes;
        }

        @Override
        public List<Read> parts() {
            return List.of(this);
        }

        @Override
        public List<String> copies() {
            return List.of(destination);
        }

        @Override
        public boolean timesOut() {
            return false;
        }

        @Override
        public Request requestTo(String only) {
            return new Request(count, count * averageBytes, count, onResponse -> send());
        }

        @Override
        public long ledger() {
            return handle.getId();
        }

        /** A failure is left to the read, which will meet it too. */
        @Override
        public CompletionStage<Result> probe(String only) {
            return HandleEntries.read(handle, first, 1, entry -> null)
                    .handle((read, failed) -> failed == null ? Result.COMPLETE : Result.INCOMPLETE);
        }

        private CompletionStage<Result> send() {
            return HandleEntries.read(handle, first, count, copy)
                    .thenApply(this::onRead)
                    .exceptionally(failed -> {
                        failure = mayHideAnIntactCopy(failed)
                                ? new IOException("one copy has a wrong digest, and the others were not read", failed)
                                : failed;
                        // One ledger's failure says nothing about the other ledgers of this destination.
                        return Result.INCOMPLETE;
                    });
        }

        /** A handle reports a wrong digest even if the bookie of another copy is away. */
        private boolean mayHideAnIntactCopy(Throwable failed) {
            if (FailureClassifier.kindOf(failed) != FailureKind.DIGEST_MISMATCH) {
                return false;
            }
            LedgerMetadata metadata = handle.getLedgerMetadata();
            return metadata == null || metadata.getWriteQuorumSize() > 1;
        }

        private Result onRead(HandleEntries read) {
            averageBytes = read.averageBytes();
            entries = read.entries();
            return Result.COMPLETE;
        }

        @Override
        public List<LogEntry> entries() {
            return entries;
        }

        @Override
        public List<LogEntry> entriesWithout(Read part) throws Throwable {
            throw failure;
        }

        @Override
        public long averageBytes() {
            return averageBytes;
        }

        @Override
        public void release() {
            entries = List.of();
        }
    }
}
