package io.ackrecovery.log.bookkeeper;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.EarlyPlan.Span;
import io.ackrecovery.log.bookkeeper.LedgerReader.Lane;
import io.ackrecovery.log.bookkeeper.ReadPipeline.Request;
import io.ackrecovery.log.internal.Timing;
import io.ackrecovery.log.internal.budget.Account;
import io.ackrecovery.log.internal.budget.Room;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the first entries of a log's closed ledgers while Pulsar opens the log. These are reads in advance, for the
 * windows and the budget. They decide nothing: the opened log chooses its positions and opens its ledgers as always, and
 * then asks here before it asks a bookie. The first question without an answer closes this, and so does the expiry.
 *
 * <p>Thread-safe. A call of a reader can complete other reads, so it is made without the monitor.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failure only means that the log reads those entries itself.
public final class EarlyReads {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyReads.class);

    /**
     * For a request in flight, which the windows hedge like any other. A second one would double the load of a slow bookie,
     * and would not be answered sooner. Long, because a window that has had no answer yet cannot tell slow from hanging.
     */
    static final Duration PATIENCE = Duration.ofSeconds(10);

    /** A bookie counts the headers and the digest of an entry towards the size of a batch. */
    private static final int HEADER_BYTES = 64;

    /** When many logs open at once, CPU time limits their load, and early reads only add requests. */
    static final int MAX_LOGS = 2;

    private static final EarlyReads NONE = new EarlyReads(true, Timing.SYSTEM);

    /** @param ledger as it was when the request was made */
    private record Requested(LedgerMetadata ledger, Request request) {
        LedgerRead read() {
            return request.read();
        }

        List<LogEntry> arrived() {
            return read().entries().exceptionally(failure -> List.of()).getNow(List.of());
        }
    }

    /** By their first entries. */
    private final NavigableMap<LogPosition, Requested> requests = new TreeMap<>();

    private final List<Runnable> cleanUps = new ArrayList<>();
    private final Timing timing;
    private volatile boolean closed;

    private EarlyReads(boolean closed, Timing timing) {
        this.closed = closed;
        this.timing = timing;
    }

    /** Has no entries. */
    static EarlyReads none() {
        return NONE;
    }

    /**
     * Never throws.
     *
     * @param last the metadata of the last listed ledger; null if it was not read
     */
    static EarlyReads start(
            StoredMetadata stored, BatchReads batches, String log, List<Ledger> listed, @Nullable LedgerMetadata last) {
        List<Ledger> ledgers = last == null || !batches.readsInAdvance() ? List.of() : EarlyPlan.closed(listed, last);
        if (ledgers.isEmpty() || !batches.earlyReads().tryAcquire()) {
            return none();
        }
        EarlyReads early = new EarlyReads(false, batches.timing());
        early.onClose(batches.earlyReads()::release);
        batches.timing().after(ReadPipeline.EXPIRY.toNanos(), early::close);
        LedgerOpener opener = new LedgerOpener(stored.client(), stored.config(), batches);
        Stages.call(() -> stored.storedMarkDelete(log, LogKind.of(log).cursor()))
                .thenCompose(markDelete -> early.readAfter(markDelete, opener, log, ledgers))
                .exceptionally(failure -> {
                    LOG.debug("Cannot read during the open: log={}", log, failure);
                    return null;
                });
        return early;
    }

    /** After a crash, only the ledger of the cursor may have its position. */
    private CompletableFuture<Void> readAfter(
            LogPosition markDelete, LedgerOpener opener, String log, List<Ledger> ledgers) {
        List<Span> spans = markDelete.equals(LogPosition.EARLIEST) ? List.of() : EarlyPlan.spans(ledgers, markDelete);
        if (spans.isEmpty()) {
            return completedFuture(null);
        }
        Span first = spans.get(0);
        long bytes = LedgerChain.counted(log, ledgers)
                .bytes(new LogPosition(first.ledger().id(), first.first()));
        Lane lane = opener.lane(log, bytes);
        onClose(() -> lane.windows().onLedgerEnded(lane.priority()));
        return new Sender(opener, lane).read(spans);
    }

    /** Makes the requests, until one finds no room in the budget. */
    private final class Sender {
        private final LedgerOpener opener;
        private final Lane lane;
        private final Account account;

        Sender(LedgerOpener opener, Lane lane) {
            this.opener = opener;
            this.lane = lane;
            account = opener.batches().budget().newAccount(lane.priority(), () -> {});
        }

        /** The others follow only if the first request succeeds, so that an open in an outage costs one. */
        CompletableFuture<Void> read(List<Span> spans) {
            Span first = spans.get(0);
            return open(first)
                    .thenCompose(reader -> request(reader, first, first.first())
                            .map(LedgerRead::entries)
                            .orElseGet(() -> completedFuture(List.of()))
                            .thenAccept(entries -> {
                                if (!entries.isEmpty()) {
                                    requestRest(reader, first, first.first() + entries.size());
                                    spans.subList(1, spans.size()).forEach(this::readWhole);
                                }
                            }));
        }

        private void readWhole(Span span) {
            open(span).thenAccept(reader -> requestRest(reader, span, span.first()));
        }

        private CompletableFuture<LedgerReader> open(Span span) {
            return closed
                    ? new CompletableFuture<>()
                    : opener.open(span.ledger(), lane).thenApply(reader -> {
                        onClose(reader::close);
                        return reader;
                    });
        }

        private void requestRest(LedgerReader reader, Span span, long from) {
            Optional<LedgerRead> read = request(reader, span, from);
            while (read.isPresent()) {
                read = request(reader, span, read.get().end());
            }
        }

        private Optional<LedgerRead> request(LedgerReader reader, Span span, long from) {
            LedgerMetadata metadata = reader.metadata();
            if (closed || from >= span.end() || !isComplete(metadata, span.ledger()) || !reader.isWorthBatches()) {
                return Optional.empty();
            }
            int count = reader.entriesPerRead(from, span.end() - from, EarlyPlan.MAX_ENTRIES, EarlyPlan.MAX_BYTES);
            // Twice the average, because a batch that is cut short makes the later ones useless.
            long each = span.ledger().bytes() / span.ledger().entries() + HEADER_BYTES;
            int maxBytes = (int) (2L * count * each);
            long cost = reader.cost(count, maxBytes);
            return account.roomInAdvance(cost, held()).map(room -> {
                Request request = new Request(reader.read(from, count, maxBytes, false, room), room, cost);
                if (!add(new LogPosition(span.ledger().id(), from), new Requested(metadata, request))) {
                    ReadPipeline.drop(request);
                }
                return request.read();
            });
        }
    }

    private static boolean isComplete(@Nullable LedgerMetadata stored, Ledger listed) {
        return stored != null && stored.isClosed() && stored.getLastEntryId() + 1 >= listed.entries();
    }

    private synchronized long held() {
        return requests.values().stream()
                .mapToLong(each -> each.request().cost())
                .sum();
    }

    private synchronized boolean add(LogPosition first, Requested requested) {
        if (!closed) {
            requests.put(first, requested);
        }
        return !closed;
    }

    private void onClose(Runnable cleanUp) {
        synchronized (this) {
            if (!closed) {
                cleanUps.add(cleanUp);
                return;
            }
        }
        cleanUp.run();
    }

    /**
     * Consecutive entries from this position on, or none. Never fails.
     *
     * @param opened the metadata of the position's ledger, as the opened log has found them
     * @param state of the log's read, in whose claim the entries must find room
     */
    CompletableFuture<List<LogEntry>> entries(
            @Nullable LedgerMetadata opened, LogPosition from, int maxEntries, int maxBytes, BookKeeperRead state) {
        if (closed) {
            return completedFuture(List.of());
        }
        dropBefore(from);
        LedgerRead read = requestOf(from, opened).map(Requested::read).orElse(null);
        if (read == null || read.isUnsent()) {
            close();
            return completedFuture(List.of());
        }
        if (!read.entries().isDone()) {
            state.await(read);
            read.promote();
        }
        return whenEndedOrHanging(read).thenApply(any -> {
            List<LogEntry> entries = admit(
                    arrived(from, opened, maxEntries), maxBytes, state.claim().newRoom());
            if (entries.isEmpty()) {
                close();
            }
            return entries;
        });
    }

    private CompletableFuture<Void> whenEndedOrHanging(LedgerRead read) {
        CompletableFuture<Boolean> inTime = read.entries().handle((entries, failure) -> true);
        if (!inTime.isDone()) {
            timing.after(PATIENCE.toNanos(), () -> inTime.complete(false));
        }
        return inTime.thenCompose(
                ended -> ended || !read.isQueued() ? completedFuture(null) : whenEndedOrHanging(read));
    }

    private synchronized Optional<Requested> requestOf(LogPosition entry, @Nullable LedgerMetadata opened) {
        return Optional.ofNullable(requests.floorEntry(entry))
                .filter(found -> found.getKey().ledgerId() == entry.ledgerId())
                .map(Map.Entry::getValue)
                .filter(found -> entry.entryId() < found.read().end())
                .filter(found -> opened != null && isSame(found.ledger(), opened));
    }

    /** Whether the entries of the one are those of the other. A ledger can be deleted, and created again with its id. */
    private static boolean isSame(LedgerMetadata early, LedgerMetadata opened) {
        return opened.isClosed()
                && BatchReads.isSameLedger(early, opened)
                && early.getLastEntryId() == opened.getLastEntryId()
                && early.getCToken() == opened.getCToken();
    }

    private List<LogEntry> arrived(LogPosition from, @Nullable LedgerMetadata opened, int maxEntries) {
        List<LogEntry> found = new ArrayList<>();
        while (found.size() < maxEntries) {
            long next = from.entryId() + found.size();
            List<LogEntry> more = requestOf(new LogPosition(from.ledgerId(), next), opened)
                    .map(request -> request.arrived().stream()
                            .skip(next - request.read().first())
                            .limit(maxEntries - found.size())
                            .toList())
                    .orElse(List.of());
            if (!found.addAll(more)) {
                break;
            }
        }
        return found;
    }

    /** As if the entries arrived from a bookie now. */
    private static List<LogEntry> admit(List<LogEntry> entries, int maxBytes, Room room) {
        List<LogEntry> admitted = new ArrayList<>(entries.size());
        long bytes = 0;
        for (LogEntry entry : entries) {
            bytes += entry.payload().length;
            if ((bytes > maxBytes && !admitted.isEmpty()) || !room.tryAdd(entry.payload().length, false)) {
                break;
            }
            admitted.add(entry);
        }
        room.release();
        return admitted;
    }

    /** The request with this entry stays, because a read can be repeated. */
    private void dropBefore(LogPosition entry) {
        List<Requested> passed;
        synchronized (this) {
            LogPosition kept = requests.floorKey(entry);
            passed = removeAll(requests.headMap(kept == null ? entry : kept));
        }
        passed.forEach(each -> ReadPipeline.drop(each.request()));
    }

    private static List<Requested> removeAll(Map<LogPosition, Requested> some) {
        List<Requested> removed = List.copyOf(some.values());
        some.clear();
        return removed;
    }

    /** Releases the entries and the ledgers, and sends nothing more. Does not block. Can be repeated. */
    public void close() {
        List<Requested> dropped;
        List<Runnable> pending;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            dropped = removeAll(requests);
            pending = List.copyOf(cleanUps);
            cleanUps.clear();
        }
        dropped.forEach(each -> ReadPipeline.drop(each.request()));
        pending.forEach(Runnable::run);
    }
}
