package io.ackrecovery.log.internal.bookie;

import static io.ackrecovery.log.internal.bookie.EntrySource.MAX_SINGLE_READS;

import com.google.common.collect.Lists;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.internal.Read;
import io.ackrecovery.log.internal.Reply;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BKException.Code;
import org.apache.bookkeeper.net.BookieId;
import org.jspecify.annotations.Nullable;

/**
 * Collects consecutive entries of one ensemble from its bookies. Each copy is asked only for what the others have not
 * delivered, since with an ack quorum below the write quorum no bookie needs to have every entry. An entry fails only
 * when all its copies have, and then with the code that leaves the most hope.
 *
 * <p>Thread-safe. Its monitor may be taken while the monitor of the windows is held, so it takes no lock while it holds
 * its own.
 */
final class BookieRange implements EntrySource.Range {
    /** Stands for an entry that has arrived intact and is not kept. No other copy is asked for it. */
    private static final LogEntry DROPPED = new LogEntry(LogPosition.EARLIEST, new byte[0]);

    private final BookieLedger ledger;
    private final EntryCopy copy;
    private final long first;
    private final int maxBatchBytes;
    private final long expectedBytes;
    private final List<Part> parts = new ArrayList<>();

    /** By offset from {@link #first}, like the following two. */
    private final @Nullable LogEntry[] received;

    private final int[] failedCopies;
    private final int[] codes;
    /** The first offset that is not kept. */
    private int keptUntil;

    private boolean isLedgerDenied;
    private int receivedCount;
    private long receivedBytes;

    /** What has prevented copying an entry, such as a lack of memory. */
    private volatile @Nullable Throwable broken;

    /**
     * @param maxBatchBytes 0 if the range must be read entry by entry
     * @param expectedBytes of each entry
     */
    BookieRange(BookieLedger ledger, EntryCopy copy, long first, int count, int maxBatchBytes, long expectedBytes) {
        this.ledger = ledger;
        this.copy = copy;
        this.first = first;
        this.maxBatchBytes = maxBatchBytes;
        this.expectedBytes = expectedBytes;
        received = new LogEntry[count];
        keptUntil = count;
        failedCopies = new int[Math.min(count, MAX_SINGLE_READS)];
        codes = new int[failedCopies.length];
    }

    static List<String> names(List<BookieId> bookies) {
        return Lists.transform(bookies, BookieId::toString);
    }

    /** Returns these entry ids as {@link EntrySource#OMITTED}, and asks no bookie for them. Only before parts are added. */
    void omit(LongPredicate isOmitted) {
        for (int offset = 0; offset < received.length; offset++) {
            if (isOmitted.test(first + offset)) {
                received[offset] = EntrySource.OMITTED;
            }
        }
    }

    /**
     * Adds the entries of these stripes. Only before the range is read.
     *
     * @param onServed receives the bookie that has completed the part
     * @param hasMoved whether the metadata name other bookies by now, so that the answers of these prove no loss
     */
    void addPart(Stripes stripes, Consumer<BookieId> onServed, BooleanSupplier hasMoved) {
        Part part = new Part(stripes, onServed, hasMoved);
        if (part.missing().length > 0) {
            parts.add(part);
        }
    }

    @Override
    public List<? extends Read> parts() {
        return parts;
    }

    @Override
    public synchronized List<LogEntry> entries() {
        List<LogEntry> entries = new ArrayList<>(received.length);
        for (LogEntry entry : received) {
            if (entry == null || entries.size() == keptUntil) {
                break;
            }
            entries.add(entry);
        }
        return entries;
    }

    @Override
    public synchronized List<LogEntry> entriesWithout(Read failed) throws Throwable {
        Throwable thrown = broken;
        if (thrown != null) {
            throw thrown;
        }
        Part part = (Part) failed;
        for (int offset : part.missing()) {
            if (failedCopies[offset] >= part.stripes.bookiesOf(offset).size()) {
                throw part.hasMoved.getAsBoolean() ? EntrySource.abandoned() : failureAt(offset);
            }
        }
        // A bookie that lacks the first entry of a batch has not been asked for the others.
        if (received[0] == null) {
            throw EntrySource.abandoned();
        }
        return entries();
    }

    /** The failure of an entry. For {@link LedgerSkip}, it also shows whether any copy has denied the whole ledger. */
    private BKException failureAt(int offset) {
        BKException failure = BKException.create(codes[offset]);
        if (isLedgerDenied && codes[offset] == Code.NoSuchEntryException) {
            failure.addSuppressed(BKException.create(Code.NoSuchLedgerExistsException));
        }
        return failure;
    }

    /** What the bookies have replied for this entry so far. Throws if one was too busy, which says nothing. */
    synchronized Reply replyFor(long entry) {
        int offset = (int) (entry - first);
        if (codes[offset] == Code.TooManyRequestsException || broken != null) {
            throw EntrySource.abandoned();
        }
        if (received[offset] != null) {
            return Reply.INTACT;
        }
        return failedCopies[offset] == 0 ? Reply.NONE : ReadCodes.replyOf(codes[offset]);
    }

    @Override
    public synchronized long averageBytes() {
        return receivedBytes / Math.max(1, receivedCount);
    }

    @Override
    public synchronized void release() {
        keptUntil = 0;
        Arrays.setAll(received, offset -> received[offset] == null ? null : DROPPED);
    }

    /** Whether a bookie has answered that it lacks an entry, or cannot read it. */
    synchronized boolean hasMetHole() {
        for (int code : codes) {
            if (code != Code.OK && resultOf(code) == Read.Result.INCOMPLETE) {
                return true;
            }
        }
        return false;
    }

    synchronized boolean hasLastEntry() {
        return received[received.length - 1] != null;
    }

    /** Returns the code of the response, unless the entry does not match its digest. */
    private int receive(int offset, int code, @Nullable ByteBuf stored) {
        if (stored == null) {
            return code == Code.OK ? Code.ReadException : code;
        }
        try {
            ByteBuf payload = ledger.verify(first + offset, stored);
            int bytes = payload.readableBytes();
            add(offset, isWanted(offset) ? copy.of(payload) : null, bytes);
            return Code.OK;
        } catch (BKException.BKDigestMatchException damaged) {
            return Code.DigestMatchException;
        } catch (RuntimeException | Error thrown) {
            broken = thrown;
            return Code.UnexpectedConditionException;
        }
    }

    private synchronized boolean isWanted(int offset) {
        return offset < keptUntil && received[offset] == null;
    }

    private synchronized void add(int offset, byte @Nullable [] payload, int bytes) {
        if (received[offset] != null) {
            return;
        }
        if (payload == null || offset >= keptUntil) {
            keptUntil = Math.min(keptUntil, offset);
            received[offset] = DROPPED;
        } else {
            received[offset] = new LogEntry(new LogPosition(ledger.id(), first + offset), payload);
        }
        receivedCount++;
        receivedBytes += bytes;
    }

    /** Unlike in BookKeeper's client, a wrong digest does not hide that another copy has given no answer. */
    private synchronized void addFailure(int offset, int code) {
        if (codes[offset] == Code.OK || ReadCodes.replyOf(code).outweighs(ReadCodes.replyOf(codes[offset]))) {
            codes[offset] = code;
        }
        failedCopies[offset]++;
        isLedgerDenied |= code == Code.NoSuchLedgerExistsException;
        if (code == Code.NoSuchEntryException || code == Code.DigestMatchException || code == Code.ReadException) {
            ledger.onHole(first + offset);
        }
    }

    private static Read.Result resultOf(int code) {
        if (code == Code.TooManyRequestsException) {
            return Read.Result.REFUSED;
        }
        return ReadCodes.isNoResponse(code) ? Read.Result.UNREACHABLE : Read.Result.INCOMPLETE;
    }

    /** Consecutive offsets. */
    private record Run(int start, int length) {

        static List<Run> of(int[] ascending) {
            List<Run> runs = new ArrayList<>();
            int from = 0;
            for (int to = 1; to <= ascending.length; to++) {
                if (to == ascending.length || ascending[to] != ascending[to - 1] + 1) {
                    runs.add(new Run(ascending[from], to - from));
                    from = to;
                }
            }
            return runs;
        }
    }

    private final class Part implements Read.OfLedger {
        private final Stripes stripes;
        private final List<BookieId> bookies;
        private final List<String> names;
        private final Consumer<BookieId> onServed;
        private final BooleanSupplier hasMoved;

        Part(Stripes stripes, Consumer<BookieId> onServed, BooleanSupplier hasMoved) {
            this.hasMoved = hasMoved;
            this.stripes = stripes;
            bookies = stripes.all();
            this.onServed = onServed;
            names = names(bookies);
        }

        @Override
        public List<String> copies() {
            return names;
        }

        /** The offsets that have not arrived, among the first {@link EntrySource#MAX_SINGLE_READS} of the range. */
        int[] missing() {
            return missing(offset -> true);
        }

        private int[] missingOn(BookieId bookie) {
            return stripes.width() == 1 ? missing() : missing(offset -> stores(bookie, offset));
        }

        private boolean stores(BookieId bookie, int offset) {
            return stripes.contains(offset) && stripes.bookiesOf(offset).contains(bookie);
        }

        private int[] missing(IntPredicate isWanted) {
            synchronized (BookieRange.this) {
                int[] offsets = new int[codes.length];
                int count = 0;
                for (int offset = stripes.start(); offset < codes.length; offset++) {
                    if (received[offset] == null && stripes.contains(offset) && isWanted.test(offset)) {
                        offsets[count++] = offset;
                    }
                }
                return Arrays.copyOf(offsets, count);
            }
        }

        @Override
        public Request requestTo(String name) {
            BookieId bookie = bookies.get(names.indexOf(name));
            int[] offsets = missingOn(bookie);
            int missing = offsets.length;
            boolean mayBatch = maxBatchBytes > 0 && missing > 1 && ledger.supportsBatches(bookie);
            List<Run> runs = mayBatch && stripes.width() > 1 ? Run.of(offsets) : List.of();
            if (!runs.isEmpty() && runs.size() < missing) {
                return new Request(
                        missing,
                        missing * expectedBytes,
                        runs.size(),
                        onResponse -> served(bookie, batches(bookie, runs, onResponse)));
            }
            if (mayBatch && missing == codes.length) {
                int count = received.length;
                return new Request(
                        count, count * expectedBytes, 1, onResponse -> served(bookie, batch(bookie, onResponse)));
            }
            return new Request(
                    missing,
                    missing * expectedBytes,
                    missing,
                    onResponse -> served(bookie, singles(bookie, onResponse)));
        }

        @Override
        public boolean isStriped() {
            return stripes.step() > 1;
        }

        @Override
        public long ledger() {
            return ledger.id();
        }

        @Override
        public CompletionStage<Result> probe(String name) {
            BookieId bookie = bookies.get(names.indexOf(name));
            int offset = IntStream.of(missingOn(bookie)).findFirst().orElse(stripes.start());
            CompletableFuture<Result> answer = new CompletableFuture<>();
            ledger.read(bookie, new long[] {first + offset}, (code, entryId, unused) -> {
                Result result = resultOf(code);
                if (!result.isServed() && stores(bookie, offset)) {
                    addFailure(offset, code);
                }
                answer.complete(result);
            });
            return answer;
        }

        private CompletionStage<Result> served(BookieId bookie, CompletionStage<Result> answer) {
            return answer.thenApply(result -> {
                if (result == Result.COMPLETE) {
                    onServed.accept(bookie);
                }
                return result;
            });
        }

        /** Returns the code for the first entry. */
        private CompletableFuture<Integer> readBatch(BookieId bookie, Run run) {
            CompletableFuture<Integer> answer = new CompletableFuture<>();
            ledger.readBatch(bookie, first + run.start(), run.length(), maxBatchBytes, (code, entries) -> {
                int ofFirst = receive(run.start(), code, entries.isEmpty() ? null : entries.get(0));
                int latest = ofFirst;
                for (int i = 1; latest == Code.OK && i < Math.min(entries.size(), run.length()); i++) {
                    latest = receive(run.start() + i, code, entries.get(i));
                }
                answer.complete(ofFirst);
            });
            return answer;
        }

        /** What the batches leave out is requested entry by entry, so that each entry gets its own answer. */
        private CompletionStage<Result> batches(BookieId bookie, List<Run> runs, Runnable onResponse) {
            AtomicInteger unserved = new AtomicInteger(Code.OK);
            CompletableFuture<?>[] answers = runs.stream()
                    .map(run -> readBatch(bookie, run).thenAccept(code -> {
                        if (!ReadCodes.isNoResponse(code)) {
                            onResponse.run();
                        }
                        if (code != Code.BookieHandleNotAvailableException
                                && !resultOf(code).isServed()) {
                            unserved.set(code);
                        }
                    }))
                    .toArray(CompletableFuture<?>[]::new);
            return CompletableFuture.allOf(answers).thenCompose(all -> {
                if (unserved.get() == Code.OK) {
                    return singles(bookie, onResponse);
                }
                IntStream.of(missingOn(bookie)).forEach(offset -> addFailure(offset, unserved.get()));
                return CompletableFuture.completedFuture(resultOf(unserved.get()));
            });
        }

        private CompletionStage<Result> batch(BookieId bookie, Runnable onResponse) {
            return readBatch(bookie, new Run(0, received.length)).thenCompose(code -> {
                if (code == Code.BookieHandleNotAvailableException) {
                    // A bookie older than 4.17 closes the connection when it receives a batch read.
                    return singles(bookie, onResponse);
                }
                if (code != Code.OK) {
                    addFailure(0, code);
                }
                return CompletableFuture.completedFuture(code == Code.OK ? Result.COMPLETE : resultOf(code));
            });
        }

        private CompletionStage<Result> singles(BookieId bookie, Runnable onResponse) {
            int[] offsets = missingOn(bookie);
            long[] entryIds = new long[offsets.length];
            Arrays.setAll(entryIds, i -> first + offsets[i]);
            if (entryIds.length == 0) {
                return CompletableFuture.completedFuture(outcome(bookie, Result.INCOMPLETE));
            }
            CompletableFuture<Result> answer = new CompletableFuture<>();
            AtomicInteger outstanding = new AtomicInteger(entryIds.length);
            AtomicReference<Result> failure = new AtomicReference<>(Result.INCOMPLETE);
            ledger.read(bookie, entryIds, (response, entryId, entry) -> {
                int offset = (int) (entryId - first);
                int code = receive(offset, response, entry);
                if (!ReadCodes.isNoResponse(code)) {
                    onResponse.run();
                }
                if (code != Code.OK) {
                    addFailure(offset, code);
                    failure.compareAndSet(Result.INCOMPLETE, resultOf(code));
                }
                if (outstanding.decrementAndGet() == 0) {
                    answer.complete(outcome(bookie, Objects.requireNonNull(failure.get())));
                }
            });
            return answer;
        }

        private Result outcome(BookieId bookie, Result ifFailed) {
            if (missing().length == 0) {
                return Result.COMPLETE;
            }
            return missingOn(bookie).length == 0 ? Result.PARTIAL : ifFailed;
        }
    }
}
