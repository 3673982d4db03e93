package io.ackrecovery.log.bookkeeper;

import com.google.common.base.Suppliers;
import io.ackrecovery.log.EntrySet;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogClosed;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogRead;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.ReadLoop;
import io.ackrecovery.log.internal.bookie.EntrySource;
import io.ackrecovery.log.internal.bookie.FailedRange;
import io.ackrecovery.log.internal.bookie.LedgerSkip;
import io.ackrecovery.log.internal.budget.Account;
import io.ackrecovery.log.internal.budget.Budgeted;
import io.ackrecovery.log.internal.budget.Claim;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.offload.OffloaderCalls;
import io.ackrecovery.log.internal.offload.TieredStorage;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Offloaded;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;

/**
 * A log that reads its ledgers with the BookKeeper client. Keeps one ledger open, and opens the next ones while the last
 * entries of the current one are read. Subclasses define who owns the log. Stages complete on threads of BookKeeper and
 * the managed ledger. Thread-safe.
 */
abstract class BookKeeperLog implements PendingAckLog, Budgeted.View {

    /** One call of {@link #read}: its limits, and its state. */
    private record Reading(int entries, int bytes, BookKeeperRead state) {
        Claim claim() {
            return state.claim();
        }
    }

    private final LedgerOpener opener;
    private volatile LedgerChain chain;
    private volatile LogPosition markDelete;
    private volatile LogPosition first;
    private final LedgerReader.Lane lane;
    private final Set<Long> abandoned;
    private volatile Account account;
    private final ReaderSlot slot = new ReaderSlot();

    /** Null unless the latest read was from tiered storage. */
    private volatile AtomicReference<OffloadedLedger> offloaded = new AtomicReference<>();

    /** Offloaded copies of ledgers that the bookies have deleted since the log was opened. */
    private final Map<Long, Offloaded> offloadedSinceOpen = new ConcurrentHashMap<>();

    /** Ledgers whose offloaded copy is lost, but which the bookies may still have, with the settings that did not find it. */
    private final Map<Long, Integer> lostCopies = new ConcurrentHashMap<>();

    private final AtomicReference<CompletableFuture<Void>> closed = new AtomicReference<>();

    /** Numbers the requests and scans. One with a lower number is outdated. */
    private final AtomicLong reads = new AtomicLong();

    private final Losses losses;

    private final Supplier<Set<Long>> approvedLedgers =
            Suppliers.memoize(() -> approved().ledgers());

    /** The entries that no read requests: the {@link #losses}, and what the caller has skipped in this instance. */
    private final AtomicReference<Losses> omitted;

    BookKeeperLog(LedgerOpener opener, LedgerChain chain, LogPosition markDelete, Set<Long> abandoned, Losses losses) {
        this.losses = losses;
        omitted = new AtomicReference<>(losses);
        this.opener = opener;
        this.abandoned = Set.copyOf(abandoned);
        setBounds(chain, markDelete);
        lane = opener.lane(chain.log(), chain.bytes(first));
        account = opener.batches().budget().newAccount(lane.priority(), () -> replaceOffloaded(null));
    }

    /** Lets the log consist of these ledgers, after this position. No read may be outstanding. */
    final void setBounds(LedgerChain ledgers, LogPosition after) {
        chain = ledgers;
        markDelete = after;
        first = ledgers.nextValid(after.next());
    }

    /** Called when a read reaches a trimmed ledger. Returns true to continue with the next ledger, or false to fail. */
    boolean onTrimmed(Ledger ledger) {
        return followsTrims();
    }

    /** The ledger as currently listed; empty if it was trimmed or has no entries after the mark-delete position. */
    abstract CompletableFuture<Optional<Ledger>> stillNeeded(Ledger ledger);

    /** The first entry at or after this one that was not deleted individually. Not necessarily an existing position. */
    LogPosition skipDeleted(LogPosition from) {
        return from;
    }

    /** Why this process can no longer read the log; empty if it can. */
    Optional<Exception> closedReason() {
        return closedByCaller();
    }

    /** Whether an update of policies reaches the open log, so that a missing offloader can still appear. */
    boolean followsPolicies() {
        return false;
    }

    /** How many entries a read has found in a ledger that has an offloaded copy. Called before that read completes. */
    void onStoredCount(long ledger, long storedEntries) {}

    /** What was read while the log was being opened. The log closes it. */
    EarlyReads early() {
        return EarlyReads.none();
    }

    /** Parts to close after the ledgers. */
    List<Supplier<CompletableFuture<Void>>> partsToClose() {
        return List.of();
    }

    final LedgerChain chain() {
        return chain;
    }

    @Override
    public final String name() {
        return chain.log();
    }

    @Override
    public final LogPosition first() {
        return first;
    }

    @Override
    public final LogPosition end() {
        return chain.end();
    }

    @Override
    public final long size() {
        return chain.count(first);
    }

    @Override
    public final LogGap restOfLedger(LogPosition from) {
        return chain.restFrom(from);
    }

    @Override
    public final List<LogGap> givenUp() {
        return losses.gaps(
                Math.max(markDelete.ledgerId(), chain.firstLedger()),
                entry -> entry.isAfter(markDelete)
                        && chain.ledger(entry.ledgerId()) != null
                        && skipDeleted(entry).equals(entry));
    }

    private LogPosition skipUnneeded(LogPosition from) {
        return omitted.get().skipGone(skipDeleted(from));
    }

    private boolean isLost(LogPosition entry) {
        return omitted.get().isGone(entry);
    }

    private boolean isNeeded(LogPosition entry) {
        return !isLost(entry) && skipDeleted(entry).equals(entry);
    }

    @Override
    public final void omit(Set<LogPosition> entries) {
        EntrySet.copyOf(entries)
                .byLedger()
                .forEach((ledger, lost) -> omitted.updateAndGet(before -> before.withGone(ledger, lost.ids())));
    }

    @Override
    public final CompletionStage<Set<LogPosition>> unreadableFrom(
            LogPosition entry, boolean orUnavailable, Duration patience) {
        Ledger ledger = chain.ledger(entry.ledgerId());
        if (ledger == null || offloadedCopy(ledger).isPresent()) {
            return CompletableFuture.completedFuture(Set.of());
        }
        long number = reads.incrementAndGet();
        ScanReads scan = new ScanReads(lane, patience, () -> reads.get() == number && closed.get() == null);
        BookKeeperRead state = newRead();
        state.await(scan.asRead());
        LongPredicate isNeeded = id -> isNeeded(new LogPosition(ledger.id(), id));
        CompletableFuture<Set<LogPosition>> result = whileOpen(
                "find the unreadable entries from " + entry,
                () -> opener.open(ledger, lane)
                        .thenCompose(reader -> Stages.call(() ->
                                        reader.unreadable(chain.restOf(ledger, entry), isNeeded, orUnavailable, scan))
                                .whenComplete((found, failure) -> reader.close()))
                        .thenApply(found -> EntrySet.of(Map.of(ledger.id(), found))));
        return LogRead.of(result, state);
    }

    private BookKeeperRead newRead() {
        return new BookKeeperRead(account.claim(), this::nextNeeded);
    }

    @Override
    public final long reserve(long bytes) {
        return account.reserve(bytes);
    }

    @Override
    public final Optional<Account> budgetAccount() {
        return Optional.of(account);
    }

    @Override
    public final void joinBudgetOf(Budgeted.View other) {
        account = ((BookKeeperLog) other).account;
        offloaded = ((BookKeeperLog) other).offloaded;
    }

    @Override
    public final CompletionStage<LogBatch> read(LogPosition from, int maxEntries, int maxBytes) {
        if (maxEntries < 1 || maxBytes < 1) {
            return CompletableFuture.failedFuture(
                    refused("read " + maxEntries + " entries, " + maxBytes + " bytes: both must be at least 1"));
        }
        Reading reading = new Reading(maxEntries, maxBytes, newRead());
        return LogRead.of(
                whileOpen("read from " + from, () -> read(from, reading).thenApply(this::failIfClosed)),
                reading.state());
    }

    @Override
    public final CompletionStage<Optional<String>> evidenceAgainst(LogPosition position) {
        return whileOpen(
                "check the bookies of entry " + position,
                () -> closedReason()
                        .map(CompletableFuture::<Optional<String>>failedFuture)
                        .orElseGet(() -> findEvidence(position))
                        .thenApply(this::failIfClosed));
    }

    /** A read from a deleted entry starts at a later one, so its failure says nothing about this entry. */
    private CompletableFuture<Optional<String>> findEvidence(LogPosition position) {
        return skipUnneeded(position).equals(position)
                ? new LossEvidence(opener, chain, this::stillNeeded).against(position)
                : CompletableFuture.completedFuture(Optional.empty());
    }

    private CompletableFuture<LogBatch> read(LogPosition from, Reading reading) {
        Optional<Exception> reason = closedReason();
        if (reason.isPresent()) {
            return CompletableFuture.failedFuture(reason.get());
        }
        LogPosition start = nextNeeded(from);
        if (start.isAfter(chain.end())) {
            return CompletableFuture.completedFuture(new LogBatch(List.of(), from));
        }
        Ledger ledger = chain.ledger(start.ledgerId());
        Optional<Offloaded> copy = offloadedCopy(ledger);
        int settings = copy.isPresent() ? TieredStorage.settingsOf(opener.config()) : 0;
        return readLedger(ledger, copy, start, reading).exceptionallyCompose(failure -> {
            if (!(FailureClassifier.unwrap(failure) instanceof LedgerLost lost)) {
                return CompletableFuture.failedFuture(failure);
            }
            // An object that the old settings have not found may exist with the corrected ones.
            return copy.isPresent() && settings != TieredStorage.settingsOf(opener.config())
                    ? read(start, reading)
                    : skipOrReadOffloaded(lost, ledger, copy.isPresent(), start, reading);
        });
    }

    private LogPosition nextNeeded(LogPosition from) {
        LogPosition next = chain.nextValid(from);
        LogPosition needed = skipUnneeded(next);
        while (needed.isAfter(next) && !next.isAfter(chain.end())) {
            next = chain.nextValid(needed);
            needed = skipUnneeded(next);
        }
        return next;
    }

    /** The offloaded copy, if it has priority or the bookies no longer have the ledger. */
    private Optional<Offloaded> offloadedCopy(Ledger ledger) {
        return Optional.ofNullable(offloadedSinceOpen.get(ledger.id()))
                .or(() -> TieredStorage.preferredCopy(ledger, opener.config()).filter(copy -> !isCopyLost(ledger)));
    }

    private boolean isCopyLost(Ledger ledger) {
        Integer settings = lostCopies.get(ledger.id());
        return settings != null && settings == TieredStorage.settingsOf(opener.config());
    }

    /** Waits for room if necessary. An entry that has found none is read again, alone. */
    private CompletableFuture<LogBatch> readLedger(
            Ledger ledger, Optional<Offloaded> copy, LogPosition start, Reading reading) {
        CompletableFuture<Void> room = CompletableFuture.completedFuture(null);
        // A call to tiered storage may have the entry already, and the overdraft with it.
        if (copy.isEmpty()) {
            replaceOffloaded(null);
            room = reading.claim()
                    .awaitRoomFor(opener.keepsHeaders() ? 0 : ledger.bytes() / Math.max(1, ledger.entries()));
        }
        return room.thenCompose(free -> readUntilKept(ledger, copy, start, reading));
    }

    private CompletableFuture<LogBatch> readUntilKept(
            Ledger ledger, Optional<Offloaded> copy, LogPosition start, Reading reading) {
        return readOnce(ledger, copy, start, reading)
                .thenCompose(batch -> batch.next().isAfter(start)
                        ? CompletableFuture.completedFuture(batch)
                        : reading.claim()
                                .awaitRoomForDropped()
                                .thenCompose(free -> readUntilKept(
                                        ledger, copy, start, new Reading(1, reading.bytes(), reading.state()))));
    }

    private CompletableFuture<LogBatch> readOnce(
            Ledger ledger, Optional<Offloaded> copy, LogPosition start, Reading reading) {
        long number = reads.incrementAndGet();
        LogGap rest = chain.restOf(ledger, start);
        reading.state().turnTo(FailedRange.whole(rest), Duration.ZERO);
        if (chain.isMissing(ledger.id())) {
            return CompletableFuture.failedFuture(new LedgerLost(
                    FailureContext.openingLedger(name(), rest).what() + ": it does not exist", rest, null));
        }
        if (copy.isPresent()) {
            return readOffloaded(ledger, copy.get(), rest, reading);
        }
        CompletableFuture<LedgerReader> reader = slot.reader(ledger.id(), () -> opener.open(ledger, lane));
        return Stages.classified(reader, FailureContext.openingLedger(name(), rest))
                .thenCompose(open -> {
                    if (ledger.offloaded().isPresent() && open.metadata() != null) {
                        onStoredCount(ledger.id(), open.metadata().getLastEntryId() + 1);
                    }
                    return readOpen(open, start, rest, reading);
                })
                .whenComplete((batch, failure) -> {
                    // A later read may be using the reader.
                    if (failure != null && reads.get() == number) {
                        slot.discard(reader);
                    }
                });
    }

    private CompletableFuture<LogBatch> readOffloaded(Ledger ledger, Offloaded copy, LogGap rest, Reading reading) {
        String storage = TieredStorage.nameOf(copy);
        ManagedLedgerConfig config = opener.config();
        if (!TieredStorage.hasOffloader(config)) {
            replaceOffloaded(null);
            return CompletableFuture.failedFuture(lacksOffloader(ledger, storage));
        }
        OffloadedLedger reader = readerOf(ledger, copy, TieredStorage.settingsOf(config));
        reading.state().await(reader);
        LogPosition start = rest.first();
        long end = Math.min(start.entryId() + rest.entries(), omitted.get().nextGone(start));
        LedgerRead read = reader.read(start.entryId(), end, reading.entries(), reading.bytes(), reading.claim());
        LogGap requested = new LogGap(start, chain.nextValid(new LogPosition(ledger.id(), read.end())), read.count());
        return read.entries()
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        FailureClassifier.classifyOffloaded(failure, name(), storage, rest, requested)))
                .thenApply(entries -> {
                    onStoredCount(ledger.id(), reader.storedEntries());
                    return batchOf(start, entries);
                });
    }

    /** The same reader as long as ledger and settings stay, so that a repeated read waits for the same call. */
    private OffloadedLedger readerOf(Ledger ledger, Offloaded copy, int settings) {
        OffloadedLedger reader = offloaded.get();
        if (reader == null || !reader.reads(ledger, settings)) {
            reader = new OffloadedLedger(
                    opener, name(), ledger, copy, settings, lane.priority(), OffloaderCalls.OF_PROCESS);
            replaceOffloaded(reader);
            if (closed.get() != null) {
                replaceOffloaded(null);
            }
        }
        return reader;
    }

    private LogException lacksOffloader(Ledger ledger, String storage) {
        String what =
                "ledger " + ledger.id() + " is in tiered storage only, and there is no offloader here for " + storage;
        Throwable cause = TieredStorage.cause(storage, null);
        return followsPolicies() ? new LogUnavailable(what, cause) : new LogRefused(what, cause);
    }

    /** @param next may be null */
    private void replaceOffloaded(OffloadedLedger next) {
        Optional.ofNullable(offloaded.getAndSet(next)).ifPresent(OffloadedLedger::close);
    }

    /** To be called when a replay has read all that it needs, so that an idle log keeps no entries or unread ledgers. */
    final void releaseUnread() {
        replaceOffloaded(null);
        slot.dropPrepared();
        early().close();
    }

    private CompletableFuture<LogBatch> readOpen(LedgerReader reader, LogPosition start, LogGap rest, Reading reading) {
        reading.state().turnTo(reader.ifFailed(rest), opener.batches().failoverTime(reader.metadata()));
        long available = Math.min(rest.entries(), omitted.get().nextGone(start) - start.entryId());
        return early().entries(
                        reader.metadata(),
                        start,
                        (int) Math.min(available, reading.entries()),
                        reading.bytes(),
                        reading.state())
                .thenCompose(entries -> {
                    if (failIfClosed(entries).isEmpty()) {
                        return readEntries(reader, start, rest, reading);
                    }
                    if (entries.size() == rest.entries()) {
                        openInAdvance(rest.resumeAt());
                    }
                    return CompletableFuture.completedFuture(batchOf(start, entries));
                });
    }

    private CompletableFuture<LogBatch> readEntries(
            LedgerReader reader, LogPosition start, LogGap rest, Reading reading) {
        long nextLost = reader.omit(unneededIn(start.ledgerId()))
                ? Long.MAX_VALUE
                : omitted.get().nextGone(start);
        long end = Math.min(start.entryId() + rest.entries(), nextLost);
        LedgerRead read =
                reader.pipeline().read(start.entryId(), end, reading.entries(), reading.bytes(), reading.claim());
        reading.state().await(read);
        int count = read.count();
        LogPosition last = new LogPosition(start.ledgerId(), start.entryId() + count - 1);
        LogGap requested = new LogGap(start, chain.nextValid(last.next()), count);
        if (count == rest.entries() || reader.pipeline().reaches(end)) {
            openInAdvance(rest.resumeAt());
        }
        return Stages.classified(read.entries(), FailureContext.reading(name(), rest, requested))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof LogUnavailable unavailable
                                ? new LogUnavailable(
                                                unavailable.getMessage(),
                                                unavailable.gap(),
                                                reader.bookies(start.entryId(), last.entryId()),
                                                unavailable.getCause())
                                        .at(start)
                                : failure))
                .thenApply(entries -> batchOf(start, entries));
    }

    private LogBatch batchOf(LogPosition start, List<LogEntry> entries) {
        List<LogEntry> needed = new ArrayList<>(entries);
        needed.removeIf(entry ->
                entry == EntrySource.OMITTED || !skipDeleted(entry.position()).equals(entry.position()));
        LogPosition next = chain.nextValid(new LogPosition(start.ledgerId(), start.entryId() + entries.size()));
        if (next.isAfter(chain.end()) || next.ledgerId() != start.ledgerId()) {
            lane.windows().onLedgerEnded(lane.priority());
        }
        return new LogBatch(needed, next);
    }

    /**
     * The entry ids that a read need not request. Deleted entries of an approved ledger are requested,
     * because the failure of one can be where its {@link LedgerSkip} begins.
     */
    private LongPredicate unneededIn(long ledger) {
        boolean readsDeleted = approvedLedgers.get().contains(ledger);
        return id -> readsDeleted ? isLost(new LogPosition(ledger, id)) : !isNeeded(new LogPosition(ledger, id));
    }

    /** Goes on past short ledgers, which are read in less time than it takes to open one. */
    private void openInAdvance(LogPosition from) {
        long entries = 0;
        for (int left = slot.reach(); left > 0 && entries < ReadLoop.ENTRIES; left--) {
            LogPosition start = nextNeeded(from);
            Ledger next = start.isAfter(chain.end()) ? null : chain.ledger(start.ledgerId());
            if (next == null || offloadedCopy(next).isPresent()) {
                return;
            }
            slot.prepare(next.id(), () -> opener.open(next, lane));
            entries += next.entries();
            from = chain.afterLedger(next.id());
        }
    }

    /** Skips a ledger that was abandoned or is no longer needed, and reads the offloaded copy of one that was offloaded. */
    private CompletableFuture<LogBatch> skipOrReadOffloaded(
            LedgerLost lost, Ledger ledger, boolean wasOffloaded, LogPosition start, Reading reading) {
        LogLoss exact = reading.state()
                .ifFailed()
                .map(failed -> failed.narrow(lost, reading.entries()))
                .orElse(lost);
        if (abandoned.contains(ledger.id()) && !exact.gap().isWithinLedger()) {
            return read(chain.afterLedger(ledger.id()), reading);
        }
        return Stages.call(() -> stillNeeded(ledger)).thenCompose(needed -> {
            if (needed.isEmpty()) {
                return onTrimmed(ledger)
                        ? read(chain.afterLedger(ledger.id()), reading)
                        : CompletableFuture.failedFuture(LedgerLost.trimmed(name(), chain.restOf(ledger, start)));
            }
            Optional<Offloaded> copy = needed.get().offloaded();
            if (wasOffloaded && copy.filter(Offloaded::only).isEmpty() && !isCopyLost(ledger)) {
                lostCopies.put(ledger.id(), TieredStorage.settingsOf(opener.config()));
                return read(start, reading);
            }
            if (copy.isEmpty() || wasOffloaded) {
                return CompletableFuture.failedFuture(exact);
            }
            offloadedSinceOpen.put(ledger.id(), copy.get());
            return readLedger(ledger, copy, start, reading);
        });
    }

    @Override
    public final CompletionStage<Void> close() {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        if (!closed.compareAndSet(null, answer)) {
            return closed.get();
        }
        account.close();
        early().close();
        replaceOffloaded(null);
        List<Supplier<CompletableFuture<Void>>> closing = new ArrayList<>();
        closing.add(slot::close);
        closing.addAll(partsToClose());
        Stages.forward(Stages.classified(Stages.all(closing), FailureContext.of(name(), "close")), answer);
        return answer;
    }

    /** Makes the call unless the log is closed. Classifies failures. */
    final <T> CompletableFuture<T> whileOpen(String operation, Supplier<CompletableFuture<T>> call) {
        return Stages.classified(
                closedByCaller().map(CompletableFuture::<T>failedFuture).orElseGet(() -> Stages.call(call)),
                FailureContext.of(name(), operation));
    }

    /** Discards a result that arrives after the log was closed. */
    private <T> T failIfClosed(T answer) {
        closedByCaller().ifPresent(reason -> {
            throw new CompletionException(reason);
        });
        return answer;
    }

    private Optional<Exception> closedByCaller() {
        return closed.get() == null
                ? Optional.empty()
                : Optional.of(new LogClosed("log " + name() + " is closed", null));
    }

    final LogException refused(String what) {
        return new LogRefused("log " + name() + ": cannot " + what, null);
    }
}
