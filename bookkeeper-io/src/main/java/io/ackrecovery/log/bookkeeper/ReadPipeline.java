package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.internal.bookie.EntrySource;
import io.ackrecovery.log.internal.budget.Claim;
import io.ackrecovery.log.internal.budget.ReadBudget;
import io.ackrecovery.log.internal.budget.Room;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Keeps several reads of one ledger in flight for a caller that asks for one after the other. Nothing is requested in
 * advance until the caller continues where a read has ended, so a retry in an outage costs one read. The depth then
 * grows whenever the caller has to wait for a bookie whose window has room. The {@link ReadBudget} bounds the memory.
 *
 * <p>Thread-safe. A call of the reader can complete reads of other pipelines, so it is made without the monitor.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The callbacks only keep the accounts.
final class ReadPipeline {
    /** A caller that has its entries and does not ask for more within this time loses its part of the budget. */
    static final Duration EXPIRY = Duration.ofSeconds(30);

    private static final int DEPTH_STEP = 2;

    /** A caller that jumps, as over deleted entries, must make this many reads in order for each that it has wasted. */
    private static final int READS_PER_WASTED = 10;

    /** @param cost what a read in advance has taken from the budget */
    record Request(LedgerRead read, Room room, long cost) {}

    private final LedgerReader reader;

    private final Duration expiry;
    private final Deque<Request> ahead = new ArrayDeque<>();

    /** The read that the caller has asked for last, until it ends. An idle log must not keep its entries. */
    private Optional<Request> current = Optional.empty();

    /** The entry after the result of that read; -1 while it has none. */
    private long expected = -1;

    /** How many reads may be ahead. Negative while the caller makes up for wasted reads. */
    private int depth;

    private boolean closed;

    /** Completes when the caller asks for another read. Reads in advance that were planned before are outdated then. */
    private CompletableFuture<Boolean> askedAgain = new CompletableFuture<>();

    ReadPipeline(LedgerReader reader, Duration expiry) {
        this.reader = reader;

        this.expiry = expiry;
    }

    /**
     * Returns no entries if the first has found no room.
     *
     * @param end the first entry that must not be read
     */
    LedgerRead read(long first, long end, int maxEntries, int maxBytes, Claim claim) {
        CompletableFuture<Boolean> call = new CompletableFuture<>();
        Optional<Request> previous;
        boolean continues;
        boolean jumps;
        synchronized (this) {
            continues = first == expected && maxEntries > 1;
            jumps = expected >= 0 && first > expected;
            expected = -1;
            askedAgain.complete(true);
            askedAgain = call;
            previous = current;
        }
        // A caller that has given up a read and asks again keeps its place in the queue, and its reads in advance.
        Optional<Request> givenUp = previous.filter(
                last -> last.read().first() == first && last.read().count() <= maxEntries);
        Optional<Request> repeated =
                givenUp.filter(last -> last.read().isUnsent() || last.read().isQueued());
        if (repeated.isPresent()) {
            claim.adopt(repeated.get().room());
        } else {
            givenUp.ifPresent(ReadPipeline::drop);
        }
        if ((!continues && givenUp.isEmpty())
                || nextAhead().filter(next -> next.count() > maxEntries).isPresent()) {
            dropAhead(jumps);
        }
        Request request = repeated.or(() -> take(first, claim)).orElseGet(() -> {
            // After a batch with fewer entries than requested, the reads in advance start later.
            long next = nextAhead().map(LedgerRead::first).orElse(end);
            int count = reader.entriesPerRead(first, next - first, maxEntries, maxBytes);
            Room room = claim.newRoom();
            return new Request(reader.read(first, count, maxBytes, true, room), room, 0);
        });
        LedgerRead read = request.read();
        if (!setCurrent(request)) {
            read.abandon();
        } else if (continues && adjustDepth(read)) {
            fill(read, end, maxEntries, maxBytes, call, claim);
        }
        CompletableFuture<List<LogEntry>> noted = read.entries().whenComplete((entries, failure) -> {
            request.room().release();
            if (failure == null && entries.isEmpty() && !call.isDone()) {
                // The caller waits for room now, and must hold none meanwhile.
                dropAhead(false);
            }
            onEnded(call, failure == null ? first + entries.size() : -1);
            expireUnless(call);
        });
        return new LedgerRead(first, read.count(), noted, read.tickets());
    }

    private synchronized void onEnded(CompletableFuture<Boolean> call, long next) {
        if (askedAgain == call) {
            current = Optional.empty();
            expected = next;
        }
    }

    private synchronized Optional<LedgerRead> nextAhead() {
        return Optional.ofNullable(ahead.peek()).map(Request::read);
    }

    private Optional<Request> take(long first, Claim claim) {
        Request taken;
        synchronized (this) {
            if (ahead.isEmpty() || ahead.element().read().first() != first) {
                return Optional.empty();
            }
            taken = ahead.remove();
        }
        claim.adopt(taken.room());
        taken.read().promote();
        return Optional.of(taken);
    }

    private synchronized boolean setCurrent(Request request) {
        current = Optional.of(request);
        return !closed;
    }

    /**
     * Returns whether more reads are of use. Reads are useless behind a failure, or behind a read that waits for room.
     */
    private boolean adjustDepth(LedgerRead awaited) {
        List<LedgerRead> reads = new ArrayList<>(List.of(awaited));
        synchronized (this) {
            ahead.forEach(next -> reads.add(next.read()));
        }
        if (reads.get(reads.size() - 1).isUnsent()
                || reads.stream().anyMatch(read -> read.entries().isCompletedExceptionally())) {
            return false;
        }
        synchronized (this) {
            // Few large entries fit into one read, so a stock broker's read takes many of them.
            int likeStock =
                    reader.isWorthBatches() || depth < 0 ? depth : EntrySource.MAX_SINGLE_READS / awaited.count();
            depth = awaited.entries().isDone() ? depth : Math.max(likeStock, depth + DEPTH_STEP);
        }
        return true;
    }

    private void fill(
            LedgerRead awaited, long end, int maxEntries, int maxBytes, CompletableFuture<Boolean> call, Claim claim) {
        long limit = Math.min(end, reader.limitOfAdvance(awaited.first()));
        long from;
        long held;
        int more;
        synchronized (this) {
            from = ahead.isEmpty() ? awaited.end() : ahead.getLast().read().end();
            held = ahead.stream().mapToLong(Request::cost).sum();
            more = depth - ahead.size();
        }
        for (; more > 0 && from < limit; more--) {
            // A bookie counts its headers towards the size of a batch. Each batch that it cuts short costs a round
            // trip.
            int count = reader.entriesPerRead(
                    from, limit - from, maxEntries, reader.isWorthBatches() ? maxBytes - maxBytes / 4 : maxBytes);
            long cost = reader.cost(count, maxBytes);
            Room room = claim.roomInAdvance(cost, held).orElse(null);
            if (room == null) {
                return;
            }
            Request next = new Request(reader.read(from, count, maxBytes, false, room), room, cost);
            if (!append(next, call)) {
                drop(next);
                return;
            }
            if (next.read().isUnsent()) {
                return;
            }
            held += cost;
            from = next.read().end();
        }
    }

    private synchronized boolean append(Request next, CompletableFuture<Boolean> call) {
        return !closed && !call.isDone() && ahead.add(next);
    }

    private void expireUnless(CompletableFuture<Boolean> call) {
        if (nextAhead().isPresent()) {
            call.completeOnTimeout(false, expiry.toMillis(), TimeUnit.MILLISECONDS)
                    .thenAccept(asked -> {
                        if (!asked) {
                            dropAhead(false);
                        }
                    });
        }
    }

    private void dropAhead(boolean afterJump) {
        List<Request> dropped;
        synchronized (this) {
            dropped = List.copyOf(ahead);
            ahead.clear();
            depth = Math.min(depth, 0) - (afterJump ? dropped.size() * READS_PER_WASTED * DEPTH_STEP : 0);
        }
        dropped.forEach(ReadPipeline::drop);
    }

    /** A dropped read keeps its part of the budget until the response has arrived. */
    static void drop(Request dropped) {
        dropped.read()
                .entries()
                .whenComplete((entries, failure) -> dropped.room().release());
        dropped.read().abandon();
    }

    /** Whether the reads in advance contain the entry before {@code end}. */
    synchronized boolean reaches(long end) {
        return !ahead.isEmpty() && ahead.getLast().read().end() >= end;
    }

    /** Sends nothing more. */
    void close() {
        Optional<Request> last;
        synchronized (this) {
            closed = true;
            askedAgain.complete(true);
            last = current;
        }
        dropAhead(false);
        last.ifPresent(ReadPipeline::drop);
    }
}
