package io.ackrecovery.log.internal;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.internal.Read.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The windows of bookies that serve some ledgers and not others. Each read has 100 entries of its own ledger. */
class HangingLedgersTest {
    private static final int READS_PER_WINDOW = 8;

    private final VirtualTiming time = new VirtualTiming();
    private final ReadWindows windows = new ReadWindows(time);
    private final List<Sent> unanswered = new ArrayList<>();
    private long lastLedger;

    private record Sent(String bookie, int entries, Runnable onResponse, CompletableFuture<Result> answer) {}

    private class TestRead implements Read.OfLedger {
        private final long ledger = ++lastLedger;
        private final Predicate<Sent> hangs;
        private final List<String> copies;

        TestRead(Predicate<Sent> hangs, String... copies) {
            this.hangs = hangs;
            this.copies = List.of(copies);
        }

        @Override
        public long ledger() {
            return ledger;
        }

        @Override
        public List<String> copies() {
            return copies;
        }

        @Override
        public Request requestTo(String copy) {
            return new Request(100, 0, 100, onResponse -> send(copy, 100, onResponse));
        }

        @Override
        public CompletionStage<Result> probe(String copy) {
            return send(copy, 1, () -> {});
        }

        CompletionStage<Result> send(String copy, int entries, Runnable onResponse) {
            Sent sent = new Sent(copy, entries, onResponse, new CompletableFuture<>());
            if (hangs.test(sent)) {
                unanswered.add(sent);
            } else {
                time.after(ofMillis(5).toNanos(), () -> sent.answer().complete(Result.COMPLETE));
            }
            return sent.answer();
        }
    }

    private List<Ticket> submit(int reads, Predicate<Sent> hangs, String... copies) {
        return Stream.generate(() ->
                        windows.submit(new TestRead(hangs, copies), windows.priority(false, 100), true, ofMillis(500)))
                .limit(reads)
                .toList();
    }

    private List<Ticket> hanging(int reads) {
        return submit(reads, sent -> true, "a");
    }

    private List<Ticket> healthy(int reads) {
        return submit(reads, sent -> false, "a");
    }

    private int unansweredEntries() {
        return unanswered.stream().mapToInt(Sent::entries).sum();
    }

    private void endAll(Result result) {
        List<Sent> ending = List.copyOf(unanswered);
        unanswered.clear();
        ending.forEach(sent -> sent.answer().complete(result));
    }

    private static void assertComplete(List<Ticket> tickets) {
        assertThat(tickets).allMatch(ticket -> ticket.done().getNow(false));
    }

    @Test
    void otherLedgersPassThoseThatFillTheWindowOrWaitBeforeThem() {
        hanging(READS_PER_WINDOW + 12);
        List<Ticket> others = healthy(50);

        time.advance(ofSeconds(1));

        assertComplete(others);
        assertThat(unansweredEntries()).isEqualTo(READS_PER_WINDOW * 100 + 12);
    }

    @Test
    void aLogThatWaitsForLargeEntriesDoesNotKeepOthersFromTheirProbes() {
        windows.matchStockThreads(1);
        hanging(1);
        time.advance(ofSeconds(1));
        largeEntry("a");
        largeEntry("a");
        Ticket held = largeEntry("a");
        time.advance(ofMillis(20));

        List<Ticket> others = healthy(1);
        time.advance(ofMillis(20));

        assertThat(held.isUnsent()).isTrue();
        assertComplete(others);
    }

    private Ticket largeEntry(String bookie) {
        Read read = new TestRead(sent -> false, bookie) {
            @Override
            public Request requestTo(String copy) {
                return new Request(1, 100_000, 1, onResponse -> send(copy, 1, onResponse));
            }
        };
        return windows.submit(read, windows.priority(false, 5_000_000), true, ofMillis(500));
    }

    @Test
    void otherLedgersPassInAWindowThatTimeoutsHaveShrunk() {
        for (int round = 0; round < 6; round++) {
            hanging(4);
            time.advance(ofSeconds(2));
            endAll(Result.UNREACHABLE);
        }
        hanging(4);
        List<Ticket> others = healthy(8);

        time.advance(ofSeconds(1));

        assertComplete(others);
    }

    @Test
    void aSilentBookieGetsABoundedNumberOfProbes() {
        List<Ticket> tickets = hanging(1_000);

        time.advance(ofSeconds(15));

        assertThat(unansweredEntries()).isEqualTo(2 * Window.MAX_MESSAGES);
        assertThat(tickets.get(READS_PER_WINDOW).isHeldBack()).isFalse();
        assertThat(tickets.get(999).isHeldBack()).isTrue();
    }

    @Test
    void aSlowBookieThatAnswersProbesGetsOnlyAQuarterMore() {
        submit(50, sent -> sent.entries() > 1, "a");
        time.advance(ofSeconds(1));
        assertThat(unansweredEntries()).isEqualTo(1_000);

        endAll(Result.COMPLETE);
        assertThat(unansweredEntries()).isEqualTo(800);
    }

    @Test
    void aLedgerWithAnAnsweringCopyNeedsNoProbe() {
        List<Ticket> tickets = submit(50, sent -> sent.bookie().equals("a"), "a", "b");

        time.advance(ofSeconds(1));

        assertComplete(tickets);
        assertThat(unanswered).hasSize(READS_PER_WINDOW);
    }

    @Test
    void aLedgerWhoseProbeHangsTriesAnotherSilentBookie() {
        hanging(READS_PER_WINDOW);
        submit(READS_PER_WINDOW, sent -> true, "b");
        List<Ticket> onBoth = submit(1, sent -> sent.bookie().equals("a"), "a", "b");

        time.advance(ofSeconds(2));

        assertComplete(onBoth);
    }

    @Test
    void answersForOtherLedgersDoNotMakeAHangingOneQueued() {
        List<Ticket> hanging = hanging(READS_PER_WINDOW + 1);
        time.advance(ofSeconds(2));

        List<Ticket> other = healthy(1);
        time.advance(ofMillis(20));

        assertComplete(other);
        assertThat(hanging).noneMatch(Ticket::isQueued);
    }

    @Test
    void aReadFailsWithItsProbeAndNothingIsKept() {
        Ticket probed = hanging(READS_PER_WINDOW + 1).get(READS_PER_WINDOW);
        time.advance(ofSeconds(1));

        unanswered.get(READS_PER_WINDOW).answer().complete(Result.REFUSED);
        assertThat(probed.done()).isCompletedWithValue(false);

        time.advance(ofSeconds(125));
        assertThat(windows.use()).isEmpty();
        assertThat(time.hasTimers()).isFalse();
    }

    @Test
    void afterAPauseOfTheBookieItsFirstResponseMakesAllReadsQueued() {
        List<Ticket> tickets = hanging(2 * READS_PER_WINDOW);
        time.advance(ofSeconds(2));

        unanswered.get(0).onResponse().run();
        time.advance(ofMillis(100));

        assertThat(tickets).allMatch(Ticket::isQueued);
    }
}
