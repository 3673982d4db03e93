package io.ackrecovery.store.replay;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Progress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The progress of one replay across its attempts. Used by its actor only. */
final class Replay {

    /**
     * Lost data at which the last attempt failed and which the next attempt can skip.
     *
     * @param atOpen whether the log could not be opened: entries before the gap may be readable and not applied yet
     */
    private record SkippableLoss(LogGap gap, boolean isRange, boolean atOpen, boolean mayReturn) {

        /** The approval with which a later replay skips the same loss without asking. */
        ApprovedGaps approval() {
            return isRange ? ApprovedGaps.ofRange(gap) : new ApprovedGaps(Set.of(), Set.of(gap.first()));
        }
    }

    private final LogSlot slot;
    private final SuspectEntry suspectEntry;

    private Optional<LogPosition> startingPoint = Optional.empty();
    private LogPosition next;
    private LogPosition end;
    private LogPosition lastApplied = LogPosition.EARLIEST;
    private LogPosition singleReadsUntil = LogPosition.EARLIEST;
    private long handedOver;
    private long applied;
    private long expected;

    private List<Gap> gaps = List.of();
    private Set<Long> abandonedLedgers = Set.of();

    private ApprovedGaps approved;
    private ApprovedGaps skipped = ApprovedGaps.NONE;

    private int attemptsWithoutProgress;
    private boolean progressed;
    private SkippableLoss skippable;

    /** What the latest failed read has found unavailable; null if that is not known. */
    private LogGap unavailable;

    /** @param approved in addition to the approvals stored with the log */
    Replay(LogSlot slot, SuspectEntry suspectEntry, ApprovedGaps approved) {
        this.slot = slot;
        this.suspectEntry = suspectEntry;
        this.approved = approved;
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

    /** Whether the entries of that loss are only unavailable. */
    boolean mayReturn() {
        return canSkip() && skippable.mayReturn();
    }

    /** Whether that loss may be skipped without asking. */
    boolean isApproved() {
        return canSkip() && approved.covers(skippable.approval());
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
        next = next == null || log.first().isAfter(next) ? log.first() : next;
        LogGap rest = log.restOfLedger(next);
        if (rest != null && rest.entries() == 0 && log.end().isAfter(next)) {
            // The last fragment of a ledger was skipped.
            next = rest.resumeAt();
        }
        end = end == null || log.end().isAfter(end) ? log.end() : end;
        expected = Math.max(expected, log.size());
        approved = approved.and(log.approved());
    }

    void handedOver(int entries) {
        handedOver += entries;
    }

    void applied(int entries, LogPosition last) {
        applied += entries;
        lastApplied = last;
        progressed = true;
    }

    void continueFrom(LogPosition position) {
        progressed |= position.isAfter(next);
        next = position;
    }

    void beginAttempt() {
        progressed = false;
        suspectEntry.beginAttempt();
    }

    void attemptFailed() {
        attemptsWithoutProgress = progressed ? 0 : attemptsWithoutProgress + 1;
        suspectEntry.attemptFailed(progressed);
    }

    /**
     * There is evidence that one entry is unreadable. Reads the whole range of the failed read one entry at a time, so that only
     * that entry is reported as lost.
     */
    void onEvidence(String evidence) {
        suspectEntry.onEvidence(evidence);
        extendSingleReads(suspectEntry.requestedUntil());
    }

    private void extendSingleReads(LogPosition position) {
        singleReadsUntil = position.isAfter(singleReadsUntil) ? position : singleReadsUntil;
    }

    void beginReopen() {
        attemptsWithoutProgress = 0;
    }

    void clearSkippable() {
        skippable = null;
    }

    /** The target has failed at exactly this entry, which has had no effect. */
    void onRejected(LogGap entry) {
        skippable = new SkippableLoss(entry, false, false, false);
    }

    void onLossAtOpen(LogLoss loss) {
        if (loss instanceof LedgerLost && loss.gap() != null) {
            skippable = new SkippableLoss(loss.gap(), true, true, false);
        }
    }

    /** @param requested how many entries the failed read requested; if more than one, the first of them is not necessarily the lost one */
    void onLossInRead(LogLoss loss, int requested) {
        LogGap gap = loss.gap();
        if (gap == null || !gap.resumeAt().isAfter(next)) {
            return;
        }
        if (loss instanceof LedgerLost) {
            skippable = new SkippableLoss(gap, true, false, false);
            return;
        }
        // Even if the loss is known to be a single entry: a larger read would report a range again.
        extendSingleReads(gap.resumeAt());
        if (gap.isSingleEntry() && (requested == 1 || gap.first().equals(next))) {
            skippable = new SkippableLoss(gap, false, false, false);
        }
    }

    /** A read of this many entries was unavailable. Finds out what a skip would leave out. */
    void onUnavailableRead(PendingAckLog log, int requested) {
        LogGap gap = log.unavailableFrom(next);
        boolean isVague = gap != null && gap.isWithinLedger() && gap.isSingleEntry() && requested > 1;
        unavailable = isVague ? null : gap;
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
        if (unavailable == null || !unavailable.resumeAt().isAfter(next)) {
            return failure;
        }
        SkippableLoss range = new SkippableLoss(unavailable, true, false, true);
        if (!suspectEntry.isPersistent() && !approved.covers(range.approval())) {
            return failure;
        }
        skippable = range;
        String what = "ledger " + unavailable.first().ledgerId() + " stays unavailable: ";
        return new LogUnavailable(what + failure.getMessage(), unavailable, failure.bookies(), failure.getCause());
    }

    /** Skips the loss at which the last attempt failed and records the gap. */
    LogGap skip() {
        LogGap lost = skippable.gap();
        skipped = skipped.and(skippable.approval());
        if (skippable.isRange() && !lost.isWithinLedger()) {
            Set<Long> more = new HashSet<>(abandonedLedgers);
            more.add(lost.first().ledgerId());
            abandonedLedgers = Set.copyOf(more);
        }
        boolean reached = next != null && !lost.first().isAfter(next);
        if (reached || !skippable.atOpen()) {
            next = lost.resumeAt();
        }
        progressed = true;
        skippable = null;
        remember(LogReplay.describe(lost));
        return lost;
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
