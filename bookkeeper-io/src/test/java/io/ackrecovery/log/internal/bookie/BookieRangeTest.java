package io.ackrecovery.log.internal.bookie;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.bookkeeper.FailureClassifier;
import io.ackrecovery.log.bookkeeper.FailureContext;
import io.ackrecovery.log.internal.Read;
import io.ackrecovery.log.internal.Read.Result;
import io.ackrecovery.log.internal.Reply;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BKException.Code;
import org.apache.bookkeeper.net.BookieId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BookieRangeTest {
    private static final BookieId A = BookieId.parse("a");
    private static final BookieId B = BookieId.parse("b");
    private static final BookieId C = BookieId.parse("c");

    /** With the quorums 3/2/2, B has the entries 0 and 1, 6 and 7, and so on. */
    private static final Stripes RUNS_ON_B = new Stripes(0, 6, List.of(List.of(A, B), List.of(B, C)));

    private static final LogGap GAP = new LogGap(new LogPosition(1, 0), new LogPosition(1, 1), 1);

    private final FakeBookies bookies = new FakeBookies();
    private boolean hasMoved;

    /** Each bookie has every entry, unless a code is set for that copy. An entry contains its id, or -1 if damaged. */
    private static final class FakeBookies implements BookieLedger {
        final Map<String, Integer> codes = new HashMap<>();
        final Set<BookieId> withBatches = new HashSet<>();
        final List<String> requests = new ArrayList<>();
        boolean closesAtBatches;

        int code(BookieId bookie, long entryId) {
            return codes.getOrDefault(bookie.toString() + entryId, Code.OK);
        }

        private ByteBuf stored(BookieId bookie, long entryId) {
            int code = code(bookie, entryId);
            return code == Code.OK || code == Code.DigestMatchException
                    ? Unpooled.copyLong(code == Code.OK ? entryId : -1)
                    : null;
        }

        @Override
        public long id() {
            return 7;
        }

        @Override
        public void read(BookieId bookie, long[] entryIds, EntryCallback callback) {
            requests.add(bookie + " " + entryIds.length + " from " + entryIds[0]);
            for (long entryId : entryIds) {
                ByteBuf entry = stored(bookie, entryId);
                callback.onResponse(entry == null ? code(bookie, entryId) : Code.OK, entryId, entry);
            }
        }

        @Override
        public boolean supportsBatches(BookieId bookie) {
            return withBatches.contains(bookie);
        }

        @Override
        public void readBatch(BookieId bookie, long first, int count, int maxBytes, BatchCallback callback) {
            requests.add(bookie + " batch of " + count);
            List<ByteBuf> entries = LongStream.range(first, first + count)
                    .mapToObj(entryId -> stored(bookie, entryId))
                    .takeWhile(entry -> entry != null && !closesAtBatches)
                    .toList();
            int failure = closesAtBatches ? Code.BookieHandleNotAvailableException : code(bookie, first);
            callback.onResponse(entries.isEmpty() ? failure : Code.OK, entries);
        }

        @Override
        public ByteBuf verify(long entryId, ByteBuf entry) throws BKException.BKDigestMatchException {
            if (entry.getLong(0) != entryId) {
                throw new BKException.BKDigestMatchException();
            }
            return entry;
        }
    }

    private BookieRange range(int count) {
        BookieRange range = new BookieRange(bookies, ByteBufUtil::getBytes, 0, count, 1 << 20, Long.BYTES);
        range.addPart(new Stripes(0, 1, List.of(List.of(A, B))), served -> {}, () -> hasMoved);
        return range;
    }

    private static Result ask(Read part, String copy) {
        return part.requestTo(copy).send().apply(() -> {}).toCompletableFuture().getNow(null);
    }

    /** Asks one copy after the other, as the windows do. */
    private List<Long> read(int count) throws Throwable {
        BookieRange range = range(count);
        Read part = range.parts().get(0);
        boolean complete = part.copies().stream().anyMatch(copy -> ask(part, copy) == Result.COMPLETE);
        List<LogEntry> entries = complete ? range.entries() : range.entriesWithout(part);
        entries.forEach(
                entry -> assertThat(Unpooled.wrappedBuffer(entry.payload()).readLong())
                        .isEqualTo(entry.position().entryId()));
        return entries.stream().map(entry -> entry.position().entryId()).toList();
    }

    private static List<Long> upTo(long end) {
        return LongStream.range(0, end).boxed().toList();
    }

    @ParameterizedTest
    @CsvSource({"0, false", "3, false", "0, true", "3, true"})
    void anEntryWithoutRoomEndsTheRangeAndIsNoFailureOfItsCopy(int dropped, boolean batches) {
        bookies.withBatches.addAll(batches ? List.of(A) : List.of());
        AtomicInteger offered = new AtomicInteger();
        EntryCopy copy = EntryCopy.within(ByteBuf::readableBytes, bytes -> offered.getAndIncrement() != dropped);
        BookieRange range = new BookieRange(bookies, copy, 0, 10, 1 << 20, Long.BYTES);
        range.addPart(new Stripes(0, 1, List.of(List.of(A, B))), served -> {}, () -> false);

        assertThat(ask(range.parts().get(0), "a")).isEqualTo(Result.COMPLETE);

        assertThat(range.entries())
                .extracting(entry -> entry.position().entryId())
                .isEqualTo(upTo(dropped));
        assertThat(offered).hasValue(dropped + 1);
        assertThat(range.hasMetHole()).isFalse();
    }

    @Test
    void aRequestThatOutlivesItsRangeKeepsNoEntries() {
        BookieRange range = range(10);
        Read.Request hanging = range.parts().get(0).requestTo("a");
        ask(range.parts().get(0), "b");
        WeakReference<LogEntry> entry = new WeakReference<>(range.entries().get(0));

        range.release();
        System.gc();

        assertThat(entry.get()).isNull();
        assertThat(hanging.send().apply(() -> {})).isCompleted();
    }

    @Test
    void asksTheNextCopyOnlyForWhatIsMissing() throws Throwable {
        bookies.codes.put("a3", Code.NoSuchEntryException);
        bookies.codes.put("a4", Code.DigestMatchException);
        bookies.codes.put("b7", Code.NoSuchEntryException);

        assertThat(read(10)).isEqualTo(upTo(10));
        assertThat(bookies.requests).containsExactly("a 10 from 0", "b 2 from 3");
    }

    @ParameterizedTest
    @CsvSource({
        "NoSuchEntryException, NoSuchLedgerExistsException, NoSuchEntryException",
        "NoSuchLedgerExistsException, NoSuchLedgerExistsException, NoSuchLedgerExistsException",
        "NoSuchEntryException, TimeoutException, TimeoutException",
        "BookieHandleNotAvailableException, NoSuchEntryException, BookieHandleNotAvailableException",
        "TooManyRequestsException, NoSuchEntryException, TooManyRequestsException",
        "DigestMatchException, BookieHandleNotAvailableException, BookieHandleNotAvailableException",
        "DigestMatchException, TimeoutException, TimeoutException",
        "DigestMatchException, TooManyRequestsException, TooManyRequestsException",
        "DigestMatchException, ReadException, ReadException",
        "DigestMatchException, DigestMatchException, DigestMatchException",
        "DigestMatchException, NoSuchEntryException, DigestMatchException"
    })
    void failsWithTheCodeThatLeavesTheMostHope(String one, String other, String expected) throws Exception {
        assertFailure(one, other, expected);
        assertFailure(other, one, expected);
    }

    private void assertFailure(String ofA, String ofB, String expected) throws Exception {
        bookies.codes.put("a2", Code.class.getField(ofA).getInt(null));
        bookies.codes.put("b2", Code.class.getField(ofB).getInt(null));
        int code = Code.class.getField(expected).getInt(null);

        assertThatThrownBy(() -> read(5))
                .isInstanceOfSatisfying(
                        BKException.class,
                        failed -> assertThat(failed.getCode()).isEqualTo(code));
    }

    @Test
    void bookiesFromWhichTheLedgerHasMovedProveNoLoss() {
        bookies.codes.put("a0", Code.NoSuchLedgerExistsException);
        bookies.codes.put("b0", Code.NoSuchLedgerExistsException);
        hasMoved = true;

        assertThatThrownBy(() -> read(5))
                .matches(failure -> FailureClassifier.classify(failure, FailureContext.reading("log", GAP, GAP))
                        instanceof LogUnavailable);
    }

    @Test
    void aBatchEndsBeforeADamagedEntry() throws Throwable {
        bookies.withBatches.add(A);
        bookies.codes.put("a150", Code.DigestMatchException);

        assertThat(read(500)).isEqualTo(upTo(150));
        assertThat(bookies.requests).containsExactly("a batch of 500");
    }

    @Test
    void aBatchBecomesAHundredSingleReadsAtMost() throws Throwable {
        bookies.withBatches.add(A);
        bookies.closesAtBatches = true;

        assertThat(read(1_000)).isEqualTo(upTo(100));
        assertThat(bookies.requests).containsExactly("a batch of 1000", "a 100 from 0");
    }

    @Test
    void tellsTheWindowsHowABookieHasFailed() {
        bookies.codes.put("a0", Code.TooManyRequestsException);
        bookies.codes.put("b0", Code.TimeoutException);
        Read part = range(2).parts().get(0);

        assertThat(ask(part, "a")).isEqualTo(Result.REFUSED);
        assertThat(ask(part, "b")).isEqualTo(Result.UNREACHABLE);
    }

    @Test
    void aFailureToCopyIsNoLoss() {
        Error full = new OutOfMemoryError("on purpose");
        BookieRange range = new BookieRange(
                bookies,
                entry -> {
                    throw full;
                },
                0,
                3,
                0,
                1);
        range.addPart(new Stripes(0, 1, List.of(List.of(A))), served -> {}, () -> false);
        Read part = range.parts().get(0);

        assertThat(ask(part, "a")).isEqualTo(Result.INCOMPLETE);
        assertThatThrownBy(() -> range.entriesWithout(part)).isSameAs(full);
    }

    /** A replay would stop, or skip data, because of such a failure. */
    @Test
    void failsOnlyIfAnEntryHasNoReadableCopy() throws Throwable {
        int[] faults = {Code.NoSuchEntryException, Code.DigestMatchException, Code.TimeoutException};
        for (int seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            bookies.codes.clear();
            bookies.withBatches.clear();
            for (BookieId bookie : List.of(A, B)) {
                if (random.nextBoolean()) {
                    bookies.withBatches.add(bookie);
                }
                random.ints(3, 0, 8)
                        .forEach(id -> bookies.codes.put(bookie.toString() + id, faults[random.nextInt(3)]));
            }
            long readable = LongStream.range(0, 8)
                    .takeWhile(id -> bookies.code(A, id) == Code.OK || bookies.code(B, id) == Code.OK)
                    .count();
            try {
                List<Long> read = read(8);
                assertThat(read).as("seed %d", seed).isNotEmpty().isEqualTo(upTo(Math.min(read.size(), readable)));
            } catch (BKException failed) {
                assertThat(readable).as("seed %d", seed).isLessThan(8);
            }
        }
    }

    private BookieRange runs() {
        BookieRange range = new BookieRange(bookies, ByteBufUtil::getBytes, 0, 8, 1 << 20, Long.BYTES);
        range.addPart(RUNS_ON_B, served -> {}, () -> false);
        return range;
    }

    @Test
    void aBookieOfAStripedLedgerGetsOneRequestForEachRun() {
        bookies.withBatches.addAll(List.of(A, B, C));
        Read part = runs().parts().get(0);

        assertThat(part.copies()).containsExactly("b", "a", "c");
        assertThat(part.requestTo("b").messages()).isEqualTo(2);
        assertThat(ask(part, "b")).isEqualTo(Result.COMPLETE);
        assertThat(bookies.requests).containsExactly("b batch of 2", "b batch of 2");
    }

    @Test
    void theOtherCopiesOfARunAreAskedOnlyForWhatTheyStore() {
        bookies.withBatches.addAll(List.of(A, B, C));
        Read part = runs().parts().get(0);

        assertThat(ask(part, "c")).isEqualTo(Result.PARTIAL);
        assertThat(ask(part, "a")).isEqualTo(Result.COMPLETE);
        assertThat(bookies.requests).containsExactly("c 2 from 1", "a 2 from 0");
    }

    @Test
    void aRunCountsAsLostOnlyIfEachCopyOfAnEntryHasDeniedIt() {
        int[] faults = {Code.NoSuchEntryException, Code.NoSuchEntryException, Code.TimeoutException};
        List<Integer> entries = List.of(0, 1, 6, 7);
        bookies.withBatches.addAll(List.of(A, B, C));
        for (int seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            bookies.codes.clear();
            for (BookieId bookie : List.of(A, B, C)) {
                random.ints(3, 0, 8)
                        .forEach(id -> bookies.codes.put(bookie.toString() + id, faults[random.nextInt(3)]));
            }
            BookieRange range = runs();
            Read part = range.parts().get(0);
            List<String> copies = new ArrayList<>(part.copies());
            Collections.shuffle(copies, random);

            boolean complete = copies.stream().anyMatch(copy -> ask(part, copy) == Result.COMPLETE);

            for (int entry : entries) {
                List<Integer> codes = RUNS_ON_B.bookiesOf(entry).stream()
                        .map(bookie -> bookies.code(bookie, entry))
                        .toList();
                Reply reply = range.replyFor(entry);
                assertThat(!reply.isDenial() || Set.copyOf(codes).equals(Set.of(Code.NoSuchEntryException)))
                        .as("seed %d: %s for %s", seed, reply, codes)
                        .isTrue();
                assertThat(!complete || reply == Reply.INTACT)
                        .as("seed %d", seed)
                        .isTrue();
            }
            if (!complete) {
                assertThatThrownBy(() -> range.entriesWithout(part))
                        .as("seed %d", seed)
                        .isInstanceOf(BKException.class);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 2, 2", "4, 3, 3", "5, 2, 2", "4, 2, 1", "6, 4, 1", "9, 3, 2", "3, 1, 1"})
    void runsGiveEachBookieItsTurn(int ensemble, int writeQuorum, int length) {
        assertThat(Stripes.runLength(ensemble, writeQuorum)).isEqualTo(length);
    }

    @Test
    void aFailedProbeIsTheFailureOfItsCopy() {
        bookies.codes.put("a2", Code.DigestMatchException);
        bookies.codes.put("b2", Code.TimeoutException);
        BookieRange range = range(5);
        Read.OfLedger part = (Read.OfLedger) range.parts().get(0);
        ask(part, "a");

        assertThat(part.probe("b")).isCompletedWithValue(Result.UNREACHABLE);

        assertThat(bookies.requests).containsExactly("a 5 from 0", "b 1 from 2");
        assertThatThrownBy(() -> range.entriesWithout(part)).isInstanceOf(BKException.BKTimeoutException.class);
    }
}
