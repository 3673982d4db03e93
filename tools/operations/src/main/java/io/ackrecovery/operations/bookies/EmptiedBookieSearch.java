package io.ackrecovery.operations.bookies;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.internal.loss.BookKeeperMetadata;
import io.ackrecovery.log.internal.loss.RegisteredBookies;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.meta.LedgerManager.LedgerRangeIterator;
import org.apache.bookkeeper.net.BookieId;
import org.jspecify.annotations.Nullable;

/**
 * Finds {@link EmptiedBookies}. It reads each range of ledger ids in order, until the ledgers are younger than each
 * cookie. A bookie that lacks nothing is not examined again until it writes another cookie. Thread-safe.
 */
public final class EmptiedBookieSearch {

    private static final int AT_ONCE = 64;

    /** The search ends after this many ledgers that lack a copy, because it is repeated while they do. */
    private static final int MAX_LEDGERS = 1_000;

    private static final long LIST_TIMEOUT_MILLIS = 30_000;

    /**
     * The cookie of a bookie.
     *
     * @param written milliseconds since 1970; 0 if the metadata store does not show that
     * @param wasKept whether the bookie has overwritten an earlier one, as the data integrity check does
     */
    record Cookie(BookieId bookie, long written, boolean wasKept, boolean isRunning) {

        /** Whether a search that has found nothing with this cookie also holds for the later one. */
        boolean covers(Cookie later) {
            return written == later.written && (isRunning || !later.isRunning);
        }
    }

    private final Map<BookieId, Cookie> complete = new ConcurrentHashMap<>();
    private @Nullable CompletableFuture<EmptiedBookies> latest;
    private volatile EmptiedBookies known = EmptiedBookies.NONE;

    /** Starts a search, or joins the one that is running. Fails only with the metadata store. */
    public synchronized CompletableFuture<EmptiedBookies> run(CopyChecks checks, StoredMetadata stored) {
        if (latest == null || latest.isDone()) {
            latest = cookies(checks)
                    .thenCompose(cookies -> cookies.stream().anyMatch(cookie -> cookie.written() <= 0)
                            ? completedFuture(EmptiedBookies.PROTECTION_OFF)
                            : search(new LackingCopies(
                                    checks,
                                    stored,
                                    cookies.stream().filter(this::needsSearch).toList(),
                                    known.bookies(),
                                    ConcurrentHashMap.newKeySet(),
                                    ConcurrentHashMap.newKeySet())));
        }
        return latest.copy();
    }

    /** The result of the last search that has ended. */
    public EmptiedBookies known() {
        return known;
    }

    private static CompletableFuture<List<Cookie>> cookies(CopyChecks checks) {
        return RegisteredBookies.of(checks.client())
                .thenCompose(bookies -> Stages.forEach(
                        List.copyOf(bookies.withCookie()),
                        AT_ONCE,
                        bookie -> cookie(checks, bookie, bookies.running().contains(bookie))))
                .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
    }

    /** Leaves out a stopped bookie that has kept its cookie, because only it knows how far its refill has come. */
    private boolean needsSearch(Cookie cookie) {
        return (cookie.isRunning() || !cookie.wasKept()) && !isComplete(cookie);
    }

    private static CompletableFuture<Optional<Cookie>> cookie(CopyChecks checks, BookieId bookie, boolean isRunning) {
        return BookKeeperMetadata.of(checks.client())
                .cookie(bookie)
                .thenApply(found -> found.map(
                        written -> new Cookie(bookie, written.modified(), written.wasOverwritten(), isRunning)));
    }

    private boolean isComplete(Cookie cookie) {
        Cookie examined = complete.get(cookie.bookie());
        return examined != null && examined.covers(cookie);
    }

    private CompletableFuture<EmptiedBookies> search(LackingCopies lacking) {
        CompletableFuture<EmptiedBookies> result = lacking.cookies().isEmpty()
                ? completedFuture(EmptiedBookies.NONE)
                : CompletableFuture.supplyAsync(
                                () -> lacking.checks()
                                        .client()
                                        .getLedgerManager()
                                        .getLedgerRanges(LIST_TIMEOUT_MILLIS),
                                Stages.BLOCKING)
                        .thenCompose(ranges -> new Scan(lacking, ranges).from(List.of(), EmptiedBookies.NONE));
        return result.thenApply(scanned -> {
            EmptiedBookies found = lacking.silent().stream()
                    .map(cookie -> EmptiedBookies.notExamined("bookie " + cookie.bookie() + " does not answer"))
                    .reduce(scanned, EmptiedBookies::plus);
            if (found.notExamined() == null && found.ledgers() < MAX_LEDGERS) {
                lacking.cookies().stream()
                        .filter(cookie ->
                                !found.bookies().contains(cookie.bookie().getId()))
                        .filter(cookie -> !lacking.undecided().contains(cookie))
                        .forEach(cookie -> complete.put(cookie.bookie(), cookie));
            }
            known = found;
            return found;
        });
    }

    private record Scan(LackingCopies lacking, LedgerRangeIterator ranges) {

        /** Examines these ledgers, and then those of the remaining ranges. */
        CompletableFuture<EmptiedBookies> from(List<Long> ids, EmptiedBookies before) {
            if (ids.isEmpty()) {
                return CompletableFuture.supplyAsync(this::nextRange, Stages.BLOCKING)
                        .thenCompose(
                                next -> next.map(more -> from(more, before)).orElse(completedFuture(before)));
            }
            int size = Math.min(AT_ONCE, ids.size());
            return Stages.forEach(ids.subList(0, size), AT_ONCE, lacking.stored()::ledgerMetadata)
                    .thenApply(read -> read.stream().flatMap(Optional::stream).toList())
                    .thenCompose(ledgers -> Stages.forEach(ledgers, AT_ONCE, lacking::of)
                            .thenCompose(each -> {
                                EmptiedBookies found = each.stream().reduce(before, EmptiedBookies::plus);
                                return found.ledgers() >= MAX_LEDGERS
                                        ? completedFuture(found)
                                        : from(areTooYoung(ledgers) ? List.of() : ids.subList(size, ids.size()), found);
                            }));
        }

        private boolean areTooYoung(List<LedgerMetadata> ledgers) {
            return !ledgers.isEmpty()
                    && ledgers.stream()
                            .allMatch(ledger -> lacking.youngerThan(ledger).isEmpty());
        }

        /** Blocks. */
        private Optional<List<Long>> nextRange() {
            try {
                return ranges.hasNext() ? Optional.of(List.copyOf(ranges.next().getLedgers())) : Optional.empty();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }
}
