package io.ackrecovery.log.internal.bookie;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.internal.Read;
import io.ackrecovery.log.internal.ReadWindows;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/** Turns ranges of one ledger into reads for the {@link ReadWindows}. Thread-safe. */
public interface EntrySource {
    /** Only a batch read has a limit in bytes. Other reads request no more entries than Pulsar's own replays do. */
    int MAX_SINGLE_READS = ReadWindows.STOCK_ENTRIES_PER_THREAD;

    /** Takes the place of an entry that was not requested, so that the entries of a range stay consecutive. */
    LogEntry OMITTED = new LogEntry(LogPosition.EARLIEST, new byte[0]);

    /** A range of entries, and what has arrived of it. */
    interface Range {
        /** One read for each set of bookies that stores a part of the range. None if all entries are omitted. */
        List<? extends Read> parts();

        /** The entries from the first one on, once all parts are complete. Empty only if the first has found no room. */
        List<LogEntry> entries();

        /**
         * Like {@link #entries}, if no copy has completed this part. Throws the part's failure, unless the entries
         * before the failure can be used.
         */
        List<LogEntry> entriesWithout(Read part) throws Throwable;

        /** The mean size of the stored entries that have arrived. */
        long averageBytes();

        /** Forgets the entries. An unanswered request to another copy would otherwise keep them until it times out. */
        void release();
    }

    /** The failure of a range that was given up before all copies were asked. A retry can succeed. */
    static RuntimeException abandoned() {
        return new RejectedExecutionException("the read was abandoned");
    }

    /** How many entries a range from this entry on should have at most; at least 1. */
    int entriesPerRead(long first, ReadWindows windows);

    /** Whether a range from this entry on would be read as a batch, whose size the bookie limits. */
    boolean readsBatch(long first);

    /** Whether a range should have more entries because only a part of each entry is kept. */
    boolean gainsFromLargerReads();

    /**
     * @param maxBatchBytes 0 to read entry by entry
     * @param averageBytes the expected size of an entry
     * @param takeRoom see {@link EntryCopy#within}
     */
    Range range(long first, int count, int maxBatchBytes, long averageBytes, IntPredicate takeRoom);

    /** Lets later ranges return these entry ids as {@link #OMITTED}. Returns false if this source cannot do that. */
    default boolean omit(LongPredicate isOmitted) {
        return false;
    }

    /**
     * Empty if this source cannot ask single bookies.
     *
     * @param send completes when the read has ended, or was given up
     */
    default Optional<GapScan.Questions> questions(long averageBytes, Function<Read, CompletableFuture<Void>> send) {
        return Optional.empty();
    }

    /** See {@link FailedRange#lastHole}; -1 if there is none, or the bookies are unknown. */
    default LongSupplier lastHole() {
        return () -> -1;
    }
}
