package io.ackrecovery.store.replay;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.EntrySet;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.ObjectMissing;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.ReadState;
import io.ackrecovery.log.internal.bookie.LedgerSkip;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Progress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The progress of one replay across its attempts. Used by its actor only. */
final class Replay {

    private final LogSlot slot;
    private final SuspectEntry suspectEntry;
    private final ApprovedGaps approvedIfLost;

    private Optional<LogPosition> startingPoint = Optional.empty();
    private Optional<PendingAckLog.Scope> scope = Optional.empty();
    private LogPosition next;
    private LogPosition end;
    private LogPosition lastApplied = LogPosition.EARLIEST;
    private LogPosition singleReadsUntil = LogPosition.EARLIEST;
    private long handedOver;
    private long applied;
    private long expected;
    private long appliedWhenOvertaken;

    private List<Gap> gaps = List.of();
    private Set<Long> abandonedLedgers = Set.of();

    private ApprovedGaps approved;
    private ApprovedGaps skipped = ApprovedGaps.NONE;

    private int attemptsWithoutProgress;
    private int yields;
    private boolean progressed;
    private boolean keepsLogOpen;
    private SkippableLoss skippable;

    /** What the latest failed read has found unavailable; null if that is not known. */
    private SkippableLoss unavailable;

    /** The scattered entries that were skipped, as far as the replay has not passed them. */
    private EntrySet omitted = EntrySet.EMPTY;

    /**
     * @param approved in addition to the approvals stored with the log
     * @param approvedIfLost the same, but not for entries that are only unavailable
     */
    Replay(LogSlot slot, SuspectEntry suspectEntry, ApprovedGaps approved, ApprovedGaps approvedIfLost) {
        this.slot = slot;
        this.suspectEntry = suspectEntry;
        this.approved = approved;
        this.approvedIfLost = approvedIfLost;
    }

    LogSlot slot() {
        return slot;
    }

    SuspectEntry suspectEntry() {
        return suspectEntry;
    }

    /** The position from which to continue reading, after everything that was applied or skipped. */
    LogPosition next() {
        return next;
    }

    LogPosition end() {
        return end;
    }

    LogPosition lastApplied() {
        return lastApplied;
    }

    /** Entries before this position are read one at a time, to find out which of them is lost. */
    LogPosition singleReadsUntil() {
        LogPosition ofAttempt = suspectEntry.searchesUntil();
        return ofAttempt.isAfter(singleReadsUntil) ? ofAttempt : singleReadsUntil;
    }

    Progress progress() {
        return new Progress(handedOver, applied, expected);
    }

    List<Gap> gaps() {
        return gaps;
    }

    Optional<PendingAckLog.Scope> scope() {
        return scope;
    }

    Set<Long> abandonedLedgers() {
        return abandonedLedgers;
    }

    int attemptsWithoutProgress() {
        return attemptsWithoutProgress;
    }

    /** Whether the current attempt applied or skipped anything. */
    boolean progressed() {
        return progressed;
    }

    /** Whether the next attempt can skip the loss at which the last one failed. */
    boolean canSkip() {
        return skippable != null;
    }

    /** Whether that loss may be skipped without asking. */
    boolean isApproved() {
        return canSkip()
                && skippable.kind() != SkippableLoss.Kind.TRIMMED
                && approvedForSkippable().covers(skippable.approval());
    }

    private ApprovedGaps approvedForSkippable() {
        return skippable.mayReturn() ? approved : approved.and(approvedIfLost);
    }

    /** Everything that was skipped, to be stored with the log. */
    ApprovedGaps skipped() {
        return skipped;
    }

    /** The log was opened. The first call determines where the replay begins; later calls never move the end back. */
    void opened(PendingAckLog log) {
        if (next != null && !startingPoint.equals(log.startingPoint())) {
            throw new IllegalStateException("log " + log.name()
                    + " was opened again with another starting point: recover it with a new target");
        }
        startingPoint = log.startingPoint();
        scope.ifPresent(log::resume);
        scope = log.scope();
        if (next == null || (log.first().isAfter(next) && !needsEntriesBeforeFirst(log))) {
            next = log.first();
        }
        LogGap rest = log.restOfLedger(next);
        if (rest != null && rest.entries() == 0 && log.end().isAfter(next)) {
            // The last fragment of a ledger was skipped.
            next = rest.resumeAt();
        }
        end = end == null || log.end().isAfter(end) ? log.end() : end;
        expected = Math.max(expected, log.size());
        approved = approved.and(log.approved());
        omitted = omitted.after(lastApplied);
        log.omit(omitted);
    }

    /**
     * After a replay has passed the last entry, another owner may have added and trimmed more. That is impossible to
     * rule out once the log begins and ends later.
     */
    private boolean needsEntriesBeforeFirst(PendingAckLog log) {
        return !log.followsTrims()
                && (!next.isAfter(end) || (log.end().isAfter(end) && log.end().entryId() >= 0));
    }

    /** The loss if the log that was {@link #opened} again begins after entries that are still needed. It can be skipped. */
    Optional<LedgerLost> trimmedSinceLastOpen(PendingAckLog log) {
        if (!log.first().isAfter(next)) {
            return Optional.empty();
        }
        LogGap gap = new LogGap(next, log.first(), LogGap.UNKNOWN);
        skippable = SkippableLoss.trimmed(gap);
        return Optional.of(LedgerLost.trimmed(log.name(), gap));
    }

    /** Whether the owner has trimmed everything that was applied, and this position follows that trim. True once for each trim. */
    boolean passesTrim(LogPosition position) {
        LogPosition start = slot.log().trimmedBefore();
        boolean passes = applied > appliedWhenOvertaken && start.isAfter(lastApplied) && !start.isAfter(position);
        appliedWhenOvertaken = passes ? applied : appliedWhenOvertaken;
        return passes;
    }

    void handedOver(int entries) {
        handedOver += entries;
    }

    void applied(int entries, LogPosition last) {
        applied += entries;
        lastApplied = last;
        yields = 0;
        progressed = true;
    }

    void continueFrom(LogPosition position) {
        progressed |= position.isAfter(next);
        next = position;
    }

    void beginAttempt() {
        progressed = false;
        keepsLogOpen = false;
        suspectEntry.beginAttempt();
    }

    /** Reopening the log would not help after this attempt. It would start a slow read over, again and again. */
    void keepLogOpen() {
        keepsLogOpen = true;
    }

    /** How often the replay has left its memory to others since it has last applied an entry. */
    int yields() {
        return yields;
    }

    void onYielded() {
        yields++;
        keepLogOpen();
    }

    void attemptFailed() {
        attemptsWithoutProgress = progressed || keepsLogOpen ? 0 : attemptsWithoutProgress + 1;
        suspectEntry.attemptFailed(progressed);
    }

    /** There is evidence that the next entry is unreadable. Reads it alone from now on, so that only it is reported as lost. */
    void onEvidence(String evidence) {
        suspectEntry.onEvidence(evidence);
        extendSingleReads(next.next());
    }

    private void extendSingleReads(LogPosition position) {
        singleReadsUntil = position.isAfter(singleReadsUntil) ? position : singleReadsUntil;
    }

    /** A broker may delete the entry at which its log has stopped. A retry must not insist on that entry. */
    void onStopped() {
        if (slot.log() != null && slot.log().followsTrims()) {
            scope = Optional.empty();
        }
    }

    void beginReopen() {
        attemptsWithoutProgress = 0;
    }

    void clearSkippable() {
        skippable = null;
    }

    /** The target has failed at exactly this entry, which has had no effect. */
    void onRejected(LogGap entry) {
        skippable = SkippableLoss.entry(entry);
    }

    void onLossAtOpen(LogLoss loss) {
        if (loss instanceof LedgerLost && loss.gap() != null) {
            skippable = SkippableLoss.atOpen(loss.gap());
        }
    }

    /** @param requested how many entries the failed read requested; if more than one, the first of them is not necessarily the lost one */
    void onLossInRead(LogLoss loss, int requested) {
        LogGap gap = loss.gap();
        if (gap == null || !gap.resumeAt().isAfter(next)) {
            return;
        }
        Optional<LogGap> rest = LedgerSkip.beyond(gap, loss, slot.log(), approved);
        if (rest.isPresent()) {
            skippable = SkippableLoss.restOfLedger(
                    rest.get(), loss instanceof LedgerLost ? gap.entries() : LogGap.UNKNOWN, false);
            return;
        }
        if (loss instanceof LedgerLost) {
            skippable = SkippableLoss.range(gap, loss instanceof ObjectMissing);
            return;
        }
        // Even if the loss is known to be a single entry: a larger read would report a range again.
        extendSingleReads(gap.resumeAt());
        if (gap.isSingleEntry() && (requested == 1 || gap.first().equals(next))) {
            skippable = SkippableLoss.entry(gap);
        }
    }

    /** A read of this many entries was unavailable. Finds out what a skip would leave out. */
    void onUnavailableRead(PendingAckLog log, ReadState read, LogUnavailable failure, int requested) {
        LogGap gap = read.unavailableFrom(next, log);
        boolean isVague = gap != null && gap.isWithinLedger() && gap.isSingleEntry() && requested > 1;
        Optional<LogGap> rest = LedgerSkip.beyond(gap, failure, log, approved);
        if (rest.isPresent()) {
            unavailable = SkippableLoss.restOfLedger(rest.get(), isVague ? LogGap.UNKNOWN : gap.entries(), true);
            return;
        }
        unavailable = isVague || gap == null ? null : SkippableLoss.range(gap, true);
        if (isVague && !approved.isEmpty()) {
            extendSingleReads(
                    new LogPosition(gap.first().ledgerId(), gap.first().entryId() + requested));
        } else if (isVague && suspectEntry.isPersistent()) {
            extendSingleReads(gap.resumeAt());
        }
    }

    /**
     * The next entry is unavailable. If it has been unavailable for many attempts, or a skip is approved, it can be
     * skipped with the entries that share its fate, and the returned failure has that gap.
     */
    LogUnavailable onUnavailable(LogUnavailable failure) {
        if (unavailable == null || !unavailable.gap().resumeAt().isAfter(next)) {
            return failure;
        }
        if (!suspectEntry.isPersistent() && !approved.covers(unavailable.approval())) {
            return failure;
        }
        skippable = unavailable;
        LogGap gap = unavailable.gap();
        boolean isScattered = unavailable.kind() == SkippableLoss.Kind.SCATTERED;
        // An operator's skip names this text, so it must change with the extent.
        String what = "ledger " + gap.first().ledgerId() + " stays unavailable: "
                + (isScattered ? gap.entries() + " entries: " : "");
        LogUnavailable offer =
                new LogUnavailable(what + failure.getMessage(), gap, failure.bookies(), failure.getCause());
        return isScattered ? offer.extendedTo(unavailable.approval().entries()) : offer;
    }

    /** The single entry that the next attempt can skip, if its skip could take others with it. */
    Optional<LogPosition> skippableEntry() {
        return Optional.ofNullable(skippable)
                .map(SkippableLoss::gap)
                .filter(LogGap::isSingleEntry)
                .map(LogGap::first)
                .filter(entry -> !approvedForSkippable().entries().contains(entry)
                        || EntrySet.copyOf(approvedForSkippable().entries())
                                .after(entry)
                                .byLedger()
                                .containsKey(entry.ledgerId()));
    }

    /**
     * Extends the skip of {@link #skippableEntry} to the entries that share its fate, and returns the failure to report.
     * An approved skip takes only approved entries with it, so that a later loss gets its own verdict.
     */
    LogException onMeasured(LogException failure, Set<LogPosition> unreadable) {
        LogPosition first = skippable.gap().first();
        EntrySet entries = EntrySet.copyOf(unreadable);
        if (isApproved()) {
            entries = entries.coveredBy(approvedForSkippable());
        }
        boolean isMore = entries.size() > 1 && entries.span().first().equals(first);
        skippable = isMore ? skippable.extendedTo(entries) : skippable;
        if (failure instanceof LogUnavailable away) {
            unavailable = skippable;
            return onUnavailable(away);
        }
        return isMore && failure instanceof EntryLost lost ? lost.extendedTo(entries) : failure;
    }

    /** Skips the loss at which the last attempt failed and records the gap. */
    SkippableLoss skip() {
        SkippableLoss loss = skippable;
        LogGap lost = loss.gap();
        skipped = skipped.and(loss.approval());
        if (!loss.approval().ledgers().isEmpty()) {
            Set<Long> more = new HashSet<>(abandonedLedgers);
            more.add(lost.first().ledgerId());
            abandonedLedgers = Set.copyOf(more);
        }
        boolean reached = next != null && !lost.first().isAfter(next);
        if (loss.kind() == SkippableLoss.Kind.SCATTERED) {
            omitted = omitted.plus(loss.approval().entries());
            singleReadsUntil = LogPosition.EARLIEST;
            unavailable = null;
            next = lost.first().next();
        } else if (reached || loss.kind() == SkippableLoss.Kind.REACHED) {
            next = lost.resumeAt();
        }
        progressed = true;
        skippable = null;
        remember(loss.describe());
        return loss;
    }

    /** The entries lost at the end of the log since an earlier attempt opened it, unless they were applied, skipped or trimmed. */
    Optional<Gap> missingTail(PendingAckLog log) {
        boolean skippedOrTrimmed = next.isAfter(end) || abandonedLedgers.contains(end.ledgerId());
        if (skippedOrTrimmed || !end.isAfter(lastApplied) || !end.isAfter(log.end())) {
            return Optional.empty();
        }
        return Optional.of(new Gap("missing tail after " + log.end() + " up to " + end, Gap.UNKNOWN));
    }

    void remember(Gap gap) {
        List<Gap> more = new ArrayList<>(gaps);
        more.add(gap);
        gaps = List.copyOf(more);
    }
}
