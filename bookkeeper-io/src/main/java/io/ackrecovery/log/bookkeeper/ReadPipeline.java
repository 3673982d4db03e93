package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogEntry;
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
 * advance until the caller continues where a read has ended, so a retry in an outage costs one read. The window then
 * grows whenever the caller has to wait. The read that the caller asks for needs no budget.
 *
 * <p>Thread-safe. Takes its monitor before that of the budget, and calls BookKeeper without it.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The callbacks only keep the accounts.
final class ReadPipeline {

    /** A read that is not asked for within this time shows slow bookies, or a caller that has stopped. */
    static final Duration EXPIRY = Duration.ofSeconds(5);

    private static final int MAX_WINDOW = 64;
    private static final int WINDOW_STEP = 2;

    /** More would only queue in the bookie, which serves a ledger on one thread, and make the reads look slow. */
    private static final int MAX_ENTRIES = 3_000;

    /** @param count the requested entries, to which a failure applies; a success can have fewer */
    record Read(long first, int count, CompletableFuture<List<LogEntry>> entries) {

        long end() {
            return first + count;
        }
    }

    /** @param wanted true when the caller asks for the read; false when it is dropped or has expired */
    private record Request(Read read, long cost, CompletableFuture<Boolean> wanted) {}

    private final LedgerReader reader;
    private final ReadBudget budget;
    private final Duration expiry;
    private final Deque<Request> ahead = new ArrayDeque<>();
    private int window;
    private boolean stopped;

    /** Completes with the entry after the latest read, if that read succeeds. */
    private CompletableFuture<Long> expected = new CompletableFuture<>();

    ReadPipeline(LedgerReader reader, ReadBudget budget, Duration expiry) {
        this.reader = reader;
        this.budget = budget;
        this.expiry = expiry;
    }

    /** @param end the first entry that must not be read */
    Read read(long first, long end, int maxEntries, int maxBytes) {
        List<Request> unsent = new ArrayList<>();
        CompletableFuture<Long> ended = new CompletableFuture<>();
        Read read;
        synchronized (this) {
            boolean continues = first == expected.getNow(-1L) && maxEntries > 1;
            expected = ended;
            if (!ahead.isEmpty() && (!continues || ahead.element().read().count() > maxEntries)) {
                // A caller that jumps, as over deleted entries, would make us read much of the ledger twice.
                stop();
            }
            read = take(first).orElseGet(() -> {
                // After a batch with fewer entries than requested, the window starts later.
                long next = ahead.isEmpty() ? end : ahead.element().read().first();
                int count = reader.entriesPerRead(next - first, maxEntries, maxBytes);
                Read missing = new Read(first, count, new CompletableFuture<>());
                unsent.add(new Request(missing, 0, CompletableFuture.completedFuture(true)));
                return missing;
            });
            if (continues && !stopped && !hasFailed(read)) {
                window = read.entries().isDone() ? window : Math.min(MAX_WINDOW, window + WINDOW_STEP);
                unsent.addAll(fill(read, end, maxEntries, maxBytes));
            }
        }
        for (Request request : unsent) {
            Read next = request.read();
            Stages.forward(
                    Stages.call(() -> reader.read(next.first(), next.count(), maxBytes, request.wanted())),
                    next.entries());
        }
        return new Read(first, read.count(), read.entries().thenApply(entries -> {
            ended.complete(first + entries.size());
            return entries;
        }));
    }

    private Optional<Read> take(long first) {
        if (ahead.isEmpty() || ahead.element().read().first() != first) {
            return Optional.empty();
        }
        Request taken = ahead.remove();
        return taken.wanted().complete(true) ? Optional.of(taken.read()) : Optional.empty();
    }

    private boolean hasFailed(Read current) {
        return current.entries().isCompletedExceptionally()
                || ahead.stream().anyMatch(next -> next.read().entries().isCompletedExceptionally());
    }

    private List<Request> fill(Read current, long end, int maxEntries, int maxBytes) {
        List<Request> added = new ArrayList<>();
        long held = ahead.stream().mapToLong(Request::cost).sum();
        long from = ahead.isEmpty() ? current.end() : ahead.getLast().read().end();
        long limit = Math.min(end, reader.limitOfAdvance(current.first()));
        while (ahead.size() < window && from < limit && from - current.end() < MAX_ENTRIES) {
            // A bookie counts its headers towards the size of a batch. Each batch that it cuts short costs a round
            // trip.
            int count = reader.entriesPerRead(limit - from, maxEntries, maxBytes - maxBytes / 4);
            long cost = reader.cost(count, maxBytes);
            if (!budget.tryTake(cost, held)) {
                break;
            }
            Read read = new Read(from, count, new CompletableFuture<>());
            added.add(enqueue(read, cost));
            held += cost;
            from = read.end();
        }
        return added;
    }

    /** A dropped read keeps its part of the budget until the response has arrived. */
    private Request enqueue(Read read, long cost) {
        CompletableFuture<Boolean> wanted = new CompletableFuture<>();
        Request request = new Request(read, cost, wanted);
        ahead.add(request);
        CompletableFuture.allOf(read.entries(), wanted).whenComplete((both, failure) -> budget.release(cost));
        wanted.thenAccept(isWanted -> {
            if (!isWanted) {
                stop();
            }
        });
        wanted.completeOnTimeout(false, expiry.toMillis(), TimeUnit.MILLISECONDS);
        return request;
    }

    /** Whether the window contains the entry before this one. */
    synchronized boolean reaches(long end) {
        return !ahead.isEmpty() && ahead.getLast().read().end() >= end;
    }

    /** Drops the window. Later reads are sent one at a time. */
    synchronized void stop() {
        stopped = true;
        List<Request> dropped = List.copyOf(ahead);
        ahead.clear();
        dropped.forEach(request -> request.wanted().complete(false));
    }
}
