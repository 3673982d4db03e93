package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;

/**
 * A log over an open managed ledger, which provides the ledgers, the end, the mark-delete position and the ownership.
 */
public final class ManagedLedgerLog extends BookKeeperLog {

    private final LogParts parts;
    private final LogPosition topicStart;
    private final boolean owning;
    private volatile UnaryOperator<LogPosition> skipDeleted;
    private final Consumer<LogPosition> beforeTrim;
    private final List<Long> missing;
    private final AtomicReference<LogPosition> trimmedByCaller = new AtomicReference<>(LogPosition.EARLIEST);

    /** The entries that the cursor had deleted individually. */
    private record Deletions(UnaryOperator<LogPosition> skip) implements Scope {}

    private ManagedLedgerLog(
            LogParts parts,
            Set<Long> abandoned,
            Losses losses,
            boolean owning,
            boolean withDeleted,
            Consumer<LogPosition> beforeTrim) {
        super(
                new LedgerOpener(parts.client(), parts.managedLedger().getConfig(), parts.batches()),
                LedgerChain.of(parts.managedLedger()),
                parts.markDelete(),
                abandoned,
                losses);
        this.parts = parts;
        this.topicStart = null;
        this.owning = owning;
        this.skipDeleted =
                withDeleted ? UnaryOperator.identity() : DeletedEntries.of(parts.cursor(), chain(), first())::skip;
        this.beforeTrim = beforeTrim;
        this.missing = MissingLedgers.inReplay(
                MissingLedgers.remembered(parts.metaStore(), name()), LogPosition.EARLIEST, abandoned, losses);
    }

    /**
     * A log over parts that the caller has opened and will close. {@link #close()} closes only the ledgers that were opened for reading.
     * A trim keeps the last entry. Only this call and a trim take the lock of the cursor. Reads therefore return the entries
     * that the cursor deletes after this call.
     *
     * @param abandoned ledgers to skip if they are lost
     * @param losses what a repair has given up, which the log leaves out
     * @param beforeTrim receives each position before the log is trimmed up to it; must not block
     */
    public static PendingAckLog asOfNow(
            LogParts parts, Set<Long> abandoned, Losses losses, Consumer<LogPosition> beforeTrim) {
        return new ManagedLedgerLog(parts, abandoned, losses, false, false, beforeTrim);
    }

    /** Like {@link #asOfNow}, but with the entries that were deleted individually. They are stored until a trim. */
    public static PendingAckLog withDeleted(LogParts parts, Set<Long> abandoned, Losses losses) {
        return new ManagedLedgerLog(parts, abandoned, losses, false, true, upTo -> {});
    }

    private ManagedLedgerLog(
            LogParts parts,
            LedgerOpener opener,
            LedgerChain chain,
            LogPosition after,
            Set<Long> abandoned,
            Losses losses) {
        super(opener, chain, after, abandoned, losses);
        this.parts = parts;
        this.topicStart = after;
        this.owning = false;
        this.skipDeleted = UnaryOperator.identity();
        this.beforeTrim = upTo -> {};
        this.missing = List.of();
    }

    /**
     * The messages of an open topic, without their payloads. Includes {@link UncountedEntries}. Cannot be trimmed.
     *
     * @param parts without a cursor
     * @param after the log starts after this position
     * @param abandoned ledgers to skip if they are lost
     */
    public static CompletableFuture<PendingAckLog> ofTopic(
            LogParts parts, LogPosition after, Set<Long> abandoned, Losses losses) {
        LedgerOpener opener =
                LedgerOpener.ofMessages(parts.client(), parts.managedLedger()::getConfig, parts.batches());
        return new UncountedEntries(parts.managedLedger(), opener)
                .chain(after.ledgerId())
                .thenApply(chain -> new ManagedLedgerLog(parts, opener, chain, after, abandoned, losses));
    }

    /** Whether the managed ledger lists a copy of this ledger in tiered storage. Makes no remote call. */
    public static boolean isOffloaded(ManagedLedger log, long ledger) {
        return StoredMetadata.FORMAT.ledgers(log).stream()
                .anyMatch(listed -> listed.id() == ledger && listed.offloaded().isPresent());
    }

    @Override
    public Optional<LogPosition> startingPoint() {
        return Optional.ofNullable(topicStart);
    }

    private LogPosition start() {
        return topicStart == null ? parts.markDelete() : topicStart;
    }

    /** A log that also closes the cursor and the managed ledger. */
    static PendingAckLog owning(LogParts parts, Set<Long> abandoned) {
        return new ManagedLedgerLog(parts, abandoned, Losses.NONE, true, false, upTo -> {});
    }

    @Override
    EarlyReads early() {
        return parts.early();
    }

    @Override
    Optional<Exception> closedReason() {
        return super.closedReason().or(parts::closedReason);
    }

    /** As in Pulsar, whose replays read through cursors that a trim moves. */
    @Override
    public boolean followsTrims() {
        return !owning;
    }

    @Override
    boolean onTrimmed(Ledger ledger) {
        return followsTrims() || !LedgerChain.hasEntriesAfter(ledger, trimmedByCaller.get());
    }

    @Override
    public Optional<Scope> scope() {
        return owning ? Optional.of(new Deletions(skipDeleted)) : Optional.empty();
    }

    @Override
    public void resume(Scope earlier) {
        if (earlier instanceof Deletions deletions) {
            skipDeleted = deletions.skip();
        }
    }

    /** Pulsar replaces the configuration of no other managed ledger. */
    @Override
    boolean followsPolicies() {
        return topicStart != null;
    }

    @Override
    void onStoredCount(long ledger, long storedEntries) {
        if (topicStart != null && storedEntries > chain().ledger(ledger).entries()) {
            UncountedEntries.remember(parts.managedLedger(), ledger, storedEntries);
            chain().extend(ledger, storedEntries);
        }
    }

    /** The owner of a coordinator's log deletes the entries of each transaction that has ended. */
    @Override
    LogPosition skipDeleted(LogPosition from) {
        return skipDeleted.apply(from);
    }

    /** Uses the state of the managed ledger in memory, without a remote call. */
    @Override
    CompletableFuture<Optional<Ledger>> stillNeeded(Ledger ledger) {
        return CompletableFuture.completedFuture(StoredMetadata.FORMAT.ledgers(parts.managedLedger()).stream()
                .filter(listed -> listed.id() == ledger.id())
                .filter(listed -> LedgerChain.hasEntriesAfter(ledger, start()))
                .findFirst());
    }

    @Override
    List<Supplier<CompletableFuture<Void>>> partsToClose() {
        return owning
                ? List.of(() -> Callbacks.close(parts.cursor()), () -> Callbacks.close(parts.managedLedger()))
                : List.of();
    }

    /**
     * The stored ledgers of a topic do not show its owner: a terminated topic, a shadow topic and one that replaces an
     * empty ledger all drop ledgers from memory alone. A topic notices another owner itself, when it writes.
     */
    @Override
    public CompletionStage<Void> confirmOwned() {
        releaseUnread();
        return whileOpen("confirm its ownership", topicStart == null ? this::confirmReplayed : parts::confirmOpen);
    }

    /** A replay asks for the owner after it has reported the missing ledgers. */
    private CompletableFuture<Void> confirmReplayed() {
        return parts.confirmOwned().thenRun(() -> MissingLedgers.forget(parts.metaStore(), name()));
    }

    @Override
    public List<Long> missingLedgers() {
        return missing;
    }

    @Override
    public ApprovedGaps approved() {
        return StoredApprovals.read(name(), parts.managedLedger().getProperties(), start());
    }

    @Override
    public CompletionStage<Void> approve(ApprovedGaps gaps) {
        return whileOpen(
                "store its approved gaps",
                () -> StoredApprovals.write(parts.managedLedger(), approved().and(gaps)));
    }

    @Override
    public CompletionStage<Void> trim(LogPosition upTo) {
        if (topicStart != null) {
            return CompletableFuture.failedFuture(refused("trim up to " + upTo + ": it is a topic"));
        }
        return whileOpen(
                "trim up to " + upTo,
                () -> Stages.call(() -> markDelete(upTo)).exceptionallyCompose(this::checkBadVersion));
    }

    /**
     * A bad version does not prove that there is another owner. The cursor has read the new version by now, so the next
     * trim can succeed.
     */
    private CompletableFuture<Void> checkBadVersion(Throwable failure) {
        return FailureClassifier.kindOf(failure) == FailureKind.BAD_VERSION
                ? parts.confirmOwned()
                        .thenCompose(owned -> CompletableFuture.failedFuture(new LogUnavailable(
                                "log " + name()
                                        + ": cannot trim: the metadata of its cursor was changed concurrently, but this"
                                        + " node still owns the log; a retry can succeed",
                                FailureClassifier.unwrap(failure))))
                : CompletableFuture.failedFuture(failure);
    }

    private CompletableFuture<Void> markDelete(LogPosition upTo) {
        LogPosition last = Positions.fromManagedLedger(parts.managedLedger().getLastConfirmedEntry());
        if (upTo.isAfter(last)) {
            return CompletableFuture.failedFuture(refused("trim up to " + upTo + ": the log has no such entry"));
        }
        LogPosition target = owning || !upTo.equals(last) ? upTo : beforeLast(last);
        if (!target.isAfter(Positions.fromManagedLedger(parts.cursor().getPersistentMarkDeletedPosition()))) {
            return CompletableFuture.completedFuture(null);
        }
        // After a failed trim, the cursor is ahead of its durable position and cannot move back.
        LogPosition reached = parts.markDelete();
        LogPosition next = target.isAfter(reached) ? target : reached;
        beforeTrim.accept(next);
        trimmedByCaller.accumulateAndGet(target, BinaryOperator.maxBy(LogPosition::compareTo));
        return Callbacks.markDelete(parts.cursor(), Positions.toManagedLedger(next));
    }

    /** For a broker that continues to write to the log: its own replay never ends if the log has no entries. */
    private LogPosition beforeLast(LogPosition last) {
        return parts.managedLedger() instanceof ManagedLedgerImpl managedLedger
                ? Positions.fromManagedLedger(managedLedger.getPreviousPosition(Positions.toManagedLedger(last)))
                : last;
    }
}
