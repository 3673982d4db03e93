package io.ackrecovery.log.internal;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.internal.Read.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadWindowsTest {
    private static final Duration HEDGE_AFTER = ofMillis(500);
    private static final int STOCK_LOAD = 800;
    private static final long LARGE_LOG_BYTES = 10_000_000;

    private final VirtualTiming time = new VirtualTiming();
    private final ReadWindows windows = new ReadWindows(time);
    private final List<Sent> sent = new ArrayList<>();

    private record Sent(Read read, String bookie, CompletableFuture<Result> answer) {}

    private class TestRead implements Read {
        private final int entries;
        private final long bytes;
        private final int messages;
        private final List<String> copies;

        TestRead(int entries, long bytes, int messages, String... copies) {
            this.entries = entries;
            this.bytes = bytes;
            this.messages = messages;
            this.copies = List.of(copies);
        }

        @Override
        public List<String> copies() {
            return copies;
        }

        @Override
        public Request requestTo(String copy) {
            return new Request(entries, bytes, messages, onResponse -> {
                Sent request = new Sent(this, copy, new CompletableFuture<>());
                sent.add(request);
                return request.answer();
            });
        }
    }

    private Ticket submit(Read read) {
        return windows.submit(read, windows.priority(false, 400), true, HEDGE_AFTER);
    }

    /** Each is a batch of 100 entries. */
    private List<Ticket> submit(int reads, String... copies) {
        return Stream.generate(() -> submit(new TestRead(100, 0, 1, copies)))
                .limit(reads)
                .toList();
    }

    private List<Sent> unanswered(String bookie) {
        return sent.stream()
                .filter(request ->
                        request.bookie().equals(bookie) && !request.answer().isDone())
                .toList();
    }

    /** Answers what the bookie has now, after this time. */
    private void answer(String bookie, Duration after, Result result) {
        List<Sent> requests = unanswered(bookie);
        time.advance(after);
        requests.forEach(request -> request.answer().complete(result));
    }

    private void answerRounds(int rounds, String bookie, Duration after) {
        for (int round = 0; round < rounds; round++) {
            answer(bookie, after, Result.COMPLETE);
        }
    }

    @Test
    void beginsWithTheLoadOfAStockBroker() {
        submit(30, "a");

        assertThat(windows.use()).containsExactly(new ReadWindows.Use("a", STOCK_LOAD, 3_000 - STOCK_LOAD));
    }

    @Test
    void oneLogBeginsWithTheLoadOfOneReplayThread() {
        Priority log = windows.priority(false, 10_000);
        for (int i = 0; i < 30; i++) {
            windows.submit(new TestRead(25, 0, 25, "a"), log, i == 0, HEDGE_AFTER);
        }

        assertThat(unanswered("a")).hasSize(4);
    }

    private Ticket submitLargeEntry(Priority log, String bookie) {
        return windows.submit(new TestRead(1, 100_000, 1, bookie), log, true, HEDGE_AFTER);
    }

    /** As many logs as may read large entries at once. Each has a read at bookie "a". */
    private List<Priority> largeLogs() {
        List<Priority> logs = Stream.generate(() -> windows.priority(false, LARGE_LOG_BYTES))
                .limit(8)
                .toList();
        logs.forEach(log -> submitLargeEntry(log, "a"));
        return logs;
    }

    @Test
    void aLogWithLargeEntriesWaitsUntilAnEarlierOneEnds() {
        List<Priority> earlier = largeLogs();
        Ticket later = submitLargeEntry(windows.priority(false, LARGE_LOG_BYTES), "a");
        for (int round = 0; round < 10; round++) {
            answer("a", ofMillis(100), Result.COMPLETE);
            earlier.forEach(log -> submitLargeEntry(log, "a"));
        }
        assertThat(later).matches(Ticket::isUnsent).matches(Ticket::isQueued);

        windows.onLedgerEnded(earlier.get(0));
        assertThat(later.isUnsent()).isFalse();
    }

    @Test
    void aLogThatNoLongerExpectsLargeEntriesLeavesItsPlace() {
        List<Priority> earlier = Stream.generate(() -> windows.priority(false, LARGE_LOG_BYTES))
                .limit(8)
                .toList();
        earlier.forEach(log -> windows.submitBeforeLargeEntries(new TestRead(1, 40, 1, "a"), log, true, HEDGE_AFTER));
        Ticket later = submitLargeEntry(windows.priority(false, LARGE_LOG_BYTES), "a");
        assertThat(later.isUnsent()).isTrue();

        windows.submit(new TestRead(1, 2_000, 1, "a"), earlier.get(0), true, HEDGE_AFTER);

        assertThat(later.isUnsent()).isFalse();
    }

    @Test
    void aLogWithLargeEntriesDoesNotWaitForLogsAtOtherBookies() {
        largeLogs();

        submitLargeEntry(windows.priority(false, LARGE_LOG_BYTES), "b");

        assertThat(unanswered("b")).hasSize(1);
    }

    @Test
    void stripedLedgersNeedNoPlace() {
        largeLogs();

        Ticket striped =
                windows.submit(new StripedRead(100_000), windows.priority(false, LARGE_LOG_BYTES), true, HEDGE_AFTER);

        assertThat(striped.isUnsent()).isFalse();
    }

    @ParameterizedTest(name = "{0} threads, {1} MiB, {2} entries")
    @CsvSource({"64, 8, 100, 1", "64, 8, 10, 2", "64, 64, 100, 4", "8, 1024, 100, 4", "64, 1024, 100, 32"})
    void twoBookiesDivideAsManyPlacesAsThreadsAndBudgetAllow(int threads, long mebibytes, int entries, int places) {
        windows.matchStockThreads(threads);
        windows.matchBudget(mebibytes << 20);
        submit(1, "b");

        for (int log = 0; log < 50; log++) {
            submitLargeEntry(windows.priority(false, entries * 100_000L), "a");
        }

        assertThat(unanswered("a")).hasSize(places);
    }

    @Test
    void aToolWithoutABudgetAddsNoPlaces() {
        windows.matchStockThreads(64);
        windows.matchBudget(8 << 20);
        windows.matchBudget(Long.MAX_VALUE);

        for (int log = 0; log < 50; log++) {
            submitLargeEntry(windows.priority(false, LARGE_LOG_BYTES), "a");
        }

        assertThat(unanswered("a")).hasSize(2);
    }

    @Test
    void aLargerBudgetAddsPlaces() {
        windows.matchStockThreads(64);
        windows.matchBudget(8 << 20);
        windows.matchBudget(64 << 20);

        for (int log = 0; log < 50; log++) {
            submitLargeEntry(windows.priority(false, LARGE_LOG_BYTES), "a");
        }

        assertThat(unanswered("a")).hasSize(8);
    }

    @Test
    void aLogWithLargeEntriesFindsOutThatItsBookieIsBack() {
        submit(1, "a");
        answer("a", Duration.ZERO, Result.UNREACHABLE);
        largeLogs();

        Ticket later = submitLargeEntry(windows.priority(false, LARGE_LOG_BYTES), "a");

        assertThat(later.isUnsent()).isFalse();
    }

    @Test
    void shorterLogsCoordinatorsAndSmallEntriesDoNotWaitForLargeEntries() {
        largeLogs();

        List<Ticket> others = List.of(
                submitLargeEntry(windows.priority(false, LARGE_LOG_BYTES - 1), "a"),
                submitLargeEntry(windows.priority(true, 10 * LARGE_LOG_BYTES), "a"),
                submit(new TestRead(10, 1_000, 1, "a")));

        assertThat(others).noneMatch(Ticket::isUnsent);
    }

    @ParameterizedTest
    @CsvSource({"bookie hangs, , 600", "target hangs, COMPLETE, 600", "entry is lost, INCOMPLETE, 100"})
    void sickLogsWithLargeEntriesLetOthersRead(String fault, Result answer, int millis) {
        largeLogs();
        Ticket later = submitLargeEntry(windows.priority(false, LARGE_LOG_BYTES), "a");
        assertThat(later.isUnsent()).isTrue();

        if (answer != null) {
            answer("a", Duration.ZERO, answer);
        }
        time.advance(ofMillis(millis));

        assertThat(later.isUnsent()).as(fault).isFalse();
    }

    private Ticket submitSmallEntries(Priority log) {
        return windows.submit(new TestRead(50, 100_000, 1, "a"), log, true, HEDGE_AFTER);
    }

    /** With two places and two threads. A bookie reads 2 MB ahead for each, so four may begin. */
    private List<Priority> logsWithSmallEntries() {
        windows.matchStockThreads(2);
        List<Priority> logs = Stream.generate(() -> windows.priority(false, LARGE_LOG_BYTES))
                .limit(4)
                .toList();
        logs.forEach(this::submitSmallEntries);
        answer("a", ofMillis(1), Result.COMPLETE);
        return logs;
    }

    @Test
    void logsWithSmallEntriesBeginAtOnce() {
        logsWithSmallEntries();

        List<Ticket> others = List.of(
                submitSmallEntries(windows.priority(false, LARGE_LOG_BYTES)),
                submitSmallEntries(windows.priority(true, LARGE_LOG_BYTES)),
                submitSmallEntries(windows.priority(false, 8 * LARGE_LOG_BYTES)),
                windows.submit(
                        new TestRead(50, 5_000, 1, "a"), windows.priority(false, LARGE_LOG_BYTES), true, HEDGE_AFTER));

        assertThat(others).noneMatch(Ticket::isUnsent);
    }

    @Test
    void aTimeoutHalvesTheWindow() {
        submit(100, "a");

        answer("a", ofSeconds(5), Result.UNREACHABLE);

        assertThat(unanswered("a")).hasSize(STOCK_LOAD / 200);
    }

    @Test
    void hedgesFromAHangingBookieToABusyOne() {
        Ticket hanging = submit(1, "a", "b").get(0);
        submit(100, "b");

        answerRounds(4, "b", ofMillis(450));

        assertThat(hanging.done()).isCompletedWithValue(true);
    }

    @Test
    void aHedgeThatNeedsTwoBookiesCostsNoMoreThanOne() {
        List<Ticket> hanging = Stream.generate(() -> submit(new TestRead(10, 0, 5, "a", "b", "c")))
                .limit(30)
                .toList();

        for (int round = 0; round < 20; round++) {
            answer("b", ofMillis(50), Result.PARTIAL);
            answer("c", ofMillis(50), Result.COMPLETE);
        }

        assertThat(hanging).allSatisfy(ticket -> assertThat(ticket.done()).isCompletedWithValue(true));
    }

    @Test
    void busyBookiesShareThatLoad() {
        windows.matchStockThreads(4);
        for (int i = 0; i < 30; i++) {
            submit(1, "a");
            submit(1, "b");
        }

        assertThat(windows.use()).extracting(ReadWindows.Use::inFlight).containsExactly(200L, 200L);
    }

    @Test
    void largeEntriesGetTheShareOfAStockBrokerIfTheyFit() {
        windows.limitBytes(128 << 20);
        for (int i = 0; i < 30; i++) {
            submit(new TestRead(100, 100 * 128_000, 100, "a"));
        }

        assertThat(unanswered("a")).hasSize(STOCK_LOAD / 100);
    }

    @Test
    void theBookiesShareTheLimitInBytesHoweverPromptTheyAre() {
        windows.limitBytes(64 << 20);
        windows.matchStockThreads(250);
        for (int i = 0; i < 500; i++) {
            windows.submit(
                    new TestRead(1, 1 << 20, 1, "bookie" + i % 2), windows.priority(false, 1), true, HEDGE_AFTER);
        }
        answerRounds(3, "bookie0", ofMillis(1));

        assertThat(windows.use()).extracting(ReadWindows.Use::inFlight).containsExactly(32L, 32L);
        assertThat(windows.bytesPerRead()).isEqualTo(8 << 20);
    }

    /** Each log has far more entries of this size than fit, and a read for each. */
    private void fill(List<Priority> logs, int entryBytes) {
        for (int i = 0; i < 100; i++) {
            for (Priority log : logs) {
                windows.submit(new StripedRead(entryBytes), log, true, HEDGE_AFTER);
            }
        }
    }

    /** One entry, which needs no place. */
    private final class StripedRead extends TestRead {
        StripedRead(int bytes) {
            super(1, bytes, 1, "a");
        }

        @Override
        public boolean isStriped() {
            return true;
        }
    }

    private List<Priority> topics(int count, int namespaces) {
        return IntStream.range(0, count)
                .mapToObj(topic -> windows.priorityOfTopic("namespace" + topic % namespaces, 1 << 30))
                .toList();
    }

    /** By hash, 4 namespaces use 3.8 of 32 threads, and 12 use 3.9 of 4. */
    @ParameterizedTest(name = "{0} namespaces, {1} threads")
    @CsvSource({"1, 32, 6", "4, 32, 22", "12, 4, 23", "12, 1, 6", "24, 32, 64"})
    void topicsGetOneBatchForEachThreadThatStockWouldUse(int namespaces, int threads, int mebibytes) {
        windows.limitBytes(64 << 20);
        windows.matchStockBatches(6 << 20);
        windows.matchStockThreads(threads);

        fill(topics(24, namespaces), 1 << 20);

        assertThat(unanswered("a")).hasSize(mebibytes);
    }

    @Test
    void logsWithSmallEntriesAddOnlyWhatStockWouldReadOfThem() {
        windows.matchStockBatches(6 << 20);
        for (int log = 0; log < 4; log++) {
            windows.submit(new TestRead(100, 3_000, 1, "a"), windows.priority(false, 1 << 30), true, HEDGE_AFTER);
        }

        fill(topics(1, 1), 1 << 20);

        assertThat(Window.READS * windows.bytesPerRead()).isBetween(6L << 20, (6L << 20) + 4 * 3_000);
    }

    @Test
    void theLimitInBytesFallsWhenReplaysEnd() {
        windows.matchStockBatches(6 << 20);
        fill(topics(4, 4), 1 << 20);
        answerRounds(400, "a", ofMillis(1));

        fill(topics(1, 1), 1 << 20);

        assertThat(unanswered("a")).hasSize(6);
    }

    @ParameterizedTest(name = "urgent: {0}, {1} MiB next to urgent: {2}, 512 MiB")
    @CsvSource({
        "false, 64, false, 1",
        "false, 128, false, 0",
        "false, 1023, false, 0",
        "false, 4096, false, 1",
        "true, 512, false, 1",
        "false, 512, true, 1",
        "true, 512, true, 0"
    })
    void aFullWindowHasAQuarterMoreForLogsOfAnotherGroup(
            boolean urgent, long mebibytes, boolean othersAreUrgent, int quarters) {
        windows.limitBytes(8 << 20);
        fill(List.of(windows.priority(othersAreUrgent, 512 << 20)), 1 << 20);

        fill(List.of(windows.priority(urgent, mebibytes << 20)), 1 << 20);

        assertThat(unanswered("a")).hasSize(8 + 2 * quarters);
    }

    @Test
    void aLongLogGetsTheBytesThatWaitingShortLogsDoNotNeed() {
        windows.limitBytes(8 << 20);
        submit(30, "a");
        int ofShortLogs = unanswered("a").size();

        fill(List.of(windows.priority(false, 1 << 30)), 1 << 20);

        assertThat(unanswered("a")).hasSize(ofShortLogs + 8);
    }

    @Test
    void groupsDoNotRaiseEachOthersRoom() {
        windows.limitBytes(8 << 20);
        fill(List.of(windows.priority(false, 1 << 30), windows.priority(false, 100 << 20)), 1 << 20);

        for (int read = 0; read < 50; read++) {
            unanswered("a").get(0).answer().complete(Result.COMPLETE);
            assertThat(unanswered("a")).hasSizeBetween(8, 8 + 2);
        }
    }

    @Test
    void laterLogsOfItsGroupDoNotOvertakeALongerLog() {
        submit(8, "a");
        Ticket longer = windows.submit(new TestRead(100, 0, 1, "a"), windows.priority(false, 500), true, HEDGE_AFTER);
        submit(30, "a");

        unanswered("a").get(0).answer().complete(Result.COMPLETE);

        assertThat(longer.isUnsent()).isFalse();
    }

    @Test
    void readsInAdvanceOfAShortLogLeaveTheRestOfTheWindowToAwaitedReads() {
        windows.limitBytes(8 << 20);
        Priority longLog = windows.priority(false, 1 << 30);
        Priority shortLog = windows.priority(false, 100 << 20);
        windows.submit(new StripedRead(1 << 20), longLog, true, HEDGE_AFTER);
        Ticket ofWholeWindow = windows.submit(new StripedRead(8 << 20), longLog, true, HEDGE_AFTER);

        for (int i = 0; i < 10; i++) {
            windows.submit(new StripedRead(1 << 20), shortLog, false, HEDGE_AFTER);
        }
        assertThat(unanswered("a")).hasSize(1 + 2);

        answer("a", ofMillis(1), Result.COMPLETE);
        assertThat(ofWholeWindow.isUnsent()).isFalse();
    }

    @Test
    void aSingleLogFillsItsWindowWithTwoReads() {
        assertThat(windows.entriesPerRead(List.of("a"))).isEqualTo(ReadWindows.STOCK_ENTRIES_PER_THREAD / 2);

        submit(8, "a");
        assertThat(windows.entriesPerRead(List.of("a"))).isEqualTo(STOCK_LOAD / 4);
    }

    @Test
    void manyLogsReadAsMuchAtOnceAsStockIfTwoSuchReadsFit() {
        List.of("a", "b", "c", "d").forEach(bookie -> submit(8, bookie));
        assertThat(windows.entriesPerRead(List.of("a"))).isEqualTo(ReadWindows.STOCK_ENTRIES_PER_THREAD);

        List.of("e", "f", "g", "h").forEach(bookie -> submit(8, bookie));
        assertThat(windows.entriesPerRead(List.of("a"))).isEqualTo(ReadWindows.STOCK_ENTRIES_PER_THREAD / 2);
    }

    @Test
    void eachBookieOfAStripedLedgerGetsTwoReads() {
        Priority log = windows.priority(false, 10_000);
        for (int i = 0; i < 30; i++) {
            windows.submit(new TestRead(Limit.MIN, 0, Limit.MIN, "bookie" + i % 3), log, i < 3, HEDGE_AFTER);
        }

        assertThat(sent)
                .extracting(Sent::bookie)
                .containsExactlyInAnyOrder("bookie0", "bookie0", "bookie1", "bookie1", "bookie2", "bookie2");
    }

    @Test
    void anEmptyWindowTakesAReadOfAnySize() {
        submit(new TestRead(1, 1L << 30, 1, "a"));

        assertThat(unanswered("a")).hasSize(1);
    }

    @Test
    void growsWhileAnswersArePromptAndFallsBackWhenTheyQueue() {
        submit(2_000, "a");

        answerRounds(20, "a", ofMillis(5));
        assertThat(unanswered("a")).hasSize(Limit.MAX / 100);

        answerRounds(10, "a", ofMillis(300));
        assertThat(unanswered("a")).hasSize(STOCK_LOAD / 100);
    }

    @Test
    void aDistantBookieIsPromptToo() {
        submit(2_000, "a");

        answerRounds(20, "a", ofMillis(200));

        assertThat(unanswered("a")).hasSize(Limit.MAX / 100);
    }

    @Test
    void singleReadsNeverComeNearTheQueueLimitOfABookie() {
        for (int i = 0; i < 2_000; i++) {
            submit(new TestRead(100, 0, 100, "a"));
        }

        answerRounds(30, "a", ofMillis(5));

        assertThat(unanswered("a")).hasSize(Window.MAX_MESSAGES / 100);
    }

    @Test
    void forgetsItsGrowthAfterAPause() {
        submit(500, "a");
        answerRounds(50, "a", ofMillis(5));
        time.advance(ofSeconds(2));

        submit(100, "a");

        assertThat(unanswered("a")).hasSize(STOCK_LOAD / 100);
    }

    @Test
    void aRefusalHalvesTheWindowOncePerRoundTrip() {
        submit(100, "a");

        answer("a", ofMillis(5), Result.REFUSED);

        assertThat(unanswered("a")).hasSize(STOCK_LOAD / 200);
    }

    @Test
    void anAbandonedReadCountsUntilItIsAnswered() {
        List<Ticket> tickets = submit(10, "a", "b");

        tickets.subList(0, 9).forEach(Ticket::abandon);
        assertThat(windows.use().get(0)).isEqualTo(new ReadWindows.Use("a", STOCK_LOAD, 100));
        assertThat(tickets.get(8).done()).isCompletedWithValue(false);

        answer("a", ofMillis(5), Result.INCOMPLETE);
        assertThat(sent).hasSize(9).allMatch(request -> request.bookie().equals("a"));
    }

    @Test
    void servesAwaitedReadsFirstThenCoordinatorsThenShortLogs() {
        windows.limitBytes(8 << 20);
        // Each group has used its quarter.
        Stream.of(
                        windows.priority(false, 1),
                        windows.priority(false, 10),
                        windows.priority(false, 1_000),
                        windows.priority(true, 1_000_000))
                .forEach(log -> windows.submit(new StripedRead(2 << 20), log, true, HEDGE_AFTER));
        List<Read> expected =
                Stream.<Read>generate(() -> new TestRead(1, 1, 1, "a")).limit(5).toList();
        windows.submit(expected.get(4), windows.priority(true, 1_000_000), false, HEDGE_AFTER);
        windows.submit(expected.get(3), windows.priority(false, 1_000), true, HEDGE_AFTER);
        windows.submit(expected.get(1), windows.priority(false, 10), false, HEDGE_AFTER)
                .promote();
        windows.submit(expected.get(2), windows.priority(false, 10), true, HEDGE_AFTER);
        windows.submit(expected.get(0), windows.priority(true, 1_000_000), true, HEDGE_AFTER);

        unanswered("a").get(0).answer().complete(Result.COMPLETE);

        assertThat(unanswered("a")).extracting(Sent::read).endsWith(expected.toArray(Read[]::new));
    }

    @Test
    void asksEachCopyOnceBeforeItFails() {
        Ticket ticket = submit(1, "a", "b", "c").get(0);

        answer("a", ofMillis(1), Result.UNREACHABLE);
        answer("b", ofMillis(1), Result.REFUSED);
        assertThat(ticket.done()).isNotDone();
        answer("c", ofMillis(1), Result.INCOMPLETE);

        assertThat(ticket.done()).isCompletedWithValue(false);
        assertThat(sent).extracting(Sent::bookie).containsExactly("a", "b", "c");
    }

    @Test
    void avoidsABookieThatHasFailedOnlyForAWhile() {
        submit(1, "a");
        answer("a", ofMillis(1), Result.UNREACHABLE);

        assertThat(submit(1, "a", "b").get(0).bookie()).contains("b");
        answer("b", ofMillis(1), Result.COMPLETE);
        time.advance(ofSeconds(6));
        assertThat(submit(1, "a", "b").get(0).bookie()).contains("a");
    }

    @Test
    void aHangingBookieFillsOnlyItsOwnWindow() {
        List<Ticket> tickets = submit(100, "a", "b");

        answerRounds(100, "b", ofMillis(20));

        assertThat(tickets).allMatch(ticket -> ticket.done().getNow(false));
        assertThat(windows.use())
                .containsExactly(new ReadWindows.Use("a", STOCK_LOAD, 0), new ReadWindows.Use("b", 0, 0));
    }

    @Test
    void aReadIsQueuedOnlyWhileItsBookieAnswers() {
        Ticket last = submit(100, "a").get(99);

        answerRounds(5, "a", ofMillis(400));
        assertThat(last.isQueued()).isTrue();

        time.advance(ofSeconds(2));
        assertThat(last.isQueued()).isFalse();
        assertThat(last.bookie()).contains("a");

        answer("a", ofSeconds(30), Result.UNREACHABLE);
        assertThat(last.isQueued()).as("after the client's timeout").isFalse();
    }

    @Test
    void doesNotHedgeAgainstLoad() {
        for (int i = 0; i < 20; i++) {
            submit(1, "a", "b");
            submit(1, "b", "a");
        }

        for (int round = 0; round < 10; round++) {
            answer("a", ofSeconds(2), Result.COMPLETE);
            answer("b", Duration.ZERO, Result.COMPLETE);
        }

        assertThat(sent).hasSize(40).allMatch(request -> request.answer().isDone());
    }

    @Test
    void hedgesThatDoNotWinUseUpTheAllowance() {
        for (int i = 0; i < 100; i++) {
            submit(new TestRead(1, 0, 1, "a", "b"));
        }

        time.advance(ofSeconds(5));

        assertThat(unanswered("b")).hasSize(10);
    }

    @Test
    void aReadThatIsNeverAnsweredGivesUpItsRoomInTheEnd() {
        submit(9, "a");

        time.advance(ofSeconds(59));
        assertThat(sent).hasSize(8);
        time.advance(ofSeconds(2));
        assertThat(sent).hasSize(9);
    }

    @Test
    void keepsNothingOnceItIsIdle() {
        submit(1, "a");
        answer("a", ofMillis(1), Result.COMPLETE);

        time.advance(ofSeconds(1));
        assertThat(time.hasTimers()).isFalse();
        time.advance(ofSeconds(60));
        assertThat(windows.use()).isEmpty();
    }

    @Test
    void anyNumberOfRequestsMayThrow() {
        submit(new TestRead(STOCK_LOAD, 0, 1, "a"));
        Read throwing = new Read() {
            @Override
            public List<String> copies() {
                return List.of("a");
            }

            @Override
            public Request requestTo(String copy) {
                return new Request(STOCK_LOAD, 0, 1, onResponse -> {
                    throw new IllegalStateException("on purpose");
                });
            }
        };
        List<Ticket> tickets =
                Stream.generate(() -> submit(throwing)).limit(20_000).toList();

        answer("a", ofMillis(1), Result.COMPLETE);

        assertThat(tickets).allMatch(ticket -> ticket.done().isCompletedExceptionally());
    }
}
