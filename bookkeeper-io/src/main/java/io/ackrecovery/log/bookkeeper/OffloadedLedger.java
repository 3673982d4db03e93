package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.internal.Priority;
import io.ackrecovery.log.internal.ReadWindows;
import io.ackrecovery.log.internal.bookie.EntryCopy;
import io.ackrecovery.log.internal.bookie.EntrySource;
import io.ackrecovery.log.internal.budget.Claim;
import io.ackrecovery.log.internal.budget.ReadBudget;
import io.ackrecovery.log.internal.budget.Room;
import io.ackrecovery.log.internal.offload.OffloaderCalls;
import io.ackrecovery.log.internal.offload.TieredStorage;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Offloaded;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.bookkeeper.client.api.ReadHandle;
import org.jspecify.annotations.Nullable;

/**
 * Reads one ledger from tiered storage as a stock broker does: 100 entries in each call, and nothing in advance. Smaller
 * calls would download more, because the jclouds offloader begins each one by reading the previous entry again.
 *
 * <p>Reads are served from the latest call. So a caller with smaller batches needs no more calls, and a caller that has
 * timed out waits for the same call again. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A handle closes on the offloader's thread, which may be blocked.
final class OffloadedLedger {
    /** Of messages, whose payloads stay in direct memory only until the call is answered. */
    private static final long MAX_FETCHED_BYTES = 128 << 20;

    /** Of other entries, which stay on the heap until the next call. */
    private static final long MAX_KEPT_BYTES = 16 << 20;

    /** From the overdraft if necessary: the jclouds offloader downloads this much at a time. */
    private static final long MIN_KEPT_BYTES = 1 << 20;

    private record Fetch(long first, int count, Room room, OffloaderCalls.Call<List<LogEntry>> call) {
        boolean serves(long entry) {
            // An offloader can return fewer entries than requested.
            int entries = call.answer().isDone()
                    ? call.answer()
                            .thenApply(List::size)
                            .exceptionally(failure -> 0)
                            .getNow(0)
                    : 1;
            return entry >= first && entry < first + entries;
        }
    }

    private final LedgerOpener opener;
    private final String log;
    private final Ledger ledger;
    private final Offloaded copy;
    private final int settings;
    private final Priority priority;
    private final OffloaderCalls calls;

    /** The handle between two calls. A running call owns it. */
    private final AtomicReference<@Nullable ReadHandle> idle = new AtomicReference<>();

    private final AtomicReference<@Nullable Fetch> latest = new AtomicReference<>();
    private volatile long recentAverageBytes;
    private volatile long storedEntries;
    private volatile long failedUntil;
    private volatile boolean hasFetched;
    private volatile boolean closed;

    /** @param settings see {@link TieredStorage#settingsOf} */
    OffloadedLedger(
            LedgerOpener opener,
            String log,
            Ledger ledger,
            Offloaded copy,
            int settings,
            Priority priority,
            OffloaderCalls calls) {
        this.opener = opener;
        this.log = log;
        this.ledger = ledger;
        this.copy = copy;
        this.settings = settings;
        this.priority = priority;
        this.calls = calls;
    }

    boolean reads(Ledger other, int withSettings) {
        return other.id() == ledger.id() && withSettings == settings;
    }

    /** How many entries the copy has, which can be more than are listed. Known once a read has succeeded. */
    long storedEntries() {
        return storedEntries;
    }

    String storage() {
        return TieredStorage.nameOf(copy);
    }

    /** The latest call, until it is answered. */
    Optional<OffloaderCalls.Call<List<LogEntry>>> awaited() {
        return Optional.ofNullable(latest.get())
                .map(Fetch::call)
                .filter(call -> !call.answer().isDone());
    }

    /**
     * Returns no entries if the first has found no room.
     *
     * @param end the first entry that must not be read
     */
    LedgerRead read(long first, long end, int maxEntries, int maxBytes, Claim claim) {
        Fetch fetch = Optional.ofNullable(latest.get())
                .filter(earlier -> earlier.serves(first))
                .orElseGet(() -> fetch(first, maxEntries == 1 && maySearch(first) ? 1 : end - first, claim));
        claim.adopt(fetch.room());
        int offset = (int) (first - fetch.first());
        int most = (int) Math.min(maxEntries, end - first);
        CompletableFuture<List<LogEntry>> entries = fetch.call().answer().thenApply(all -> {
            List<LogEntry> prefix = prefix(all.subList(offset, all.size()), most, maxBytes);
            if (offset + prefix.size() == all.size() && claim.isOpen() && latest.compareAndSet(fetch, null)) {
                fetch.room().release();
            }
            return prefix;
        });
        return new LedgerRead(first, fetch.count() - offset, entries, List.of());
    }

    /** Whether a caller may be looking for the entry at which a call has failed, also before the log was reopened. */
    private boolean maySearch(long entry) {
        return entry < failedUntil || !hasFetched;
    }

    private static List<LogEntry> prefix(List<LogEntry> entries, int maxEntries, int maxBytes) {
        List<LogEntry> prefix = new ArrayList<>();
        long bytes = 0;
        for (LogEntry entry : entries) {
            bytes += entry.payload().length;
            if (prefix.size() == maxEntries || (bytes > maxBytes && !prefix.isEmpty())) {
                break;
            }
            prefix.add(entry);
        }
        return prefix;
    }

    private long averageBytes() {
        return Math.max(1, Math.max(recentAverageBytes, ledger.bytes() / Math.max(1, ledger.entries())));
    }

    /** Returns for how many of the entries there is room; at least 1. The size of their headers is not known yet. */
    private int reserve(int count, Room room) {
        long each = averageBytes() + ReadBudget.ENTRY_BYTES;
        return opener.keepsHeaders()
                ? count
                : (int) Math.max(1, Math.min(count, Math.max(MIN_KEPT_BYTES, room.reserve(count * each)) / each));
    }

    /** All entries of a call arrive at once, so several may use the overdraft. */
    private EntryCopy copyInto(Room room) {
        AtomicLong copied = new AtomicLong();
        return EntryCopy.within(opener::keptBytes, bytes -> {
            long before = copied.getAndAdd(bytes);
            return room.tryAdd(bytes, before == 0 || before + bytes <= MIN_KEPT_BYTES);
        });
    }

    private Fetch fetch(long first, long available, Claim claim) {
        withdraw(latest.getAndSet(null));
        hasFetched = true;
        Room room = claim.newRoom();
        long average = averageBytes();
        long maxBytes = Math.min(calls.maxBytes(), opener.keepsHeaders() ? MAX_FETCHED_BYTES : MAX_KEPT_BYTES);
        int count = (int)
                Math.min(Math.min(available, ReadWindows.STOCK_ENTRIES_PER_THREAD), Math.max(1, maxBytes / average));
        OffloaderCalls.Request request =
                new OffloaderCalls.Request(storage(), copy.id(), settings, count, count * average, priority);
        Fetch fetch = new Fetch(first, count, room, calls.submit(request, () -> send(first, count, room)));
        withdraw(latest.getAndSet(fetch));
        fetch.call().answer().whenComplete((entries, failure) -> {
            if (failure != null || closed) {
                room.release();
            }
        });
        return fetch;
    }

    private CompletableFuture<List<LogEntry>> send(long first, int count, Room room) {
        ReadHandle open = idle.getAndSet(null);
        return (open == null ? opener.openOffloaded(log, ledger, copy) : CompletableFuture.completedFuture(open))
                .thenCompose(handle -> readFrom(handle, first, count, room)
                        // After a failure, the handle's stream can stand anywhere.
                        .whenComplete((entries, failure) ->
                                release(handle, failure == null && first + entries.size() < storedEntries)));
    }

    private CompletableFuture<List<LogEntry>> readFrom(ReadHandle handle, long first, int count, Room room) {
        if (closed) {
            return CompletableFuture.failedFuture(EntrySource.abandoned());
        }
        return HandleEntries.read(handle, first, reserve(count, room), copyInto(room))
                .thenApply(read -> {
                    recentAverageBytes = read.averageBytes();
                    storedEntries = handle.getLastAddConfirmed() + 1;
                    return read.entries();
                })
                .whenComplete((entries, failure) -> {
                    if (failure != null) {
                        failedUntil = first + count;
                    }
                });
    }

    private void release(ReadHandle handle, boolean isReusable) {
        close(isReusable ? idle.getAndSet(handle) : handle);
        if (closed) {
            close(idle.getAndSet(null));
        }
    }

    /** Does not wait. A running call closes its handle when it ends. */
    void close() {
        closed = true;

        withdraw(latest.getAndSet(null));
        close(idle.getAndSet(null));
    }

    private static void close(@Nullable ReadHandle handle) {
        if (handle != null) {
            Stages.call(handle::closeAsync);
        }
    }

    private static void withdraw(@Nullable Fetch fetch) {
        if (fetch != null) {
            fetch.room().release();
            fetch.call().withdraw();
        }
    }
}
