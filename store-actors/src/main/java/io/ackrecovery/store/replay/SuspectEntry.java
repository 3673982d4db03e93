package io.ackrecovery.store.replay;

import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;

/**
 * Detects a single unreadable entry that blocks a replay: counts consecutive attempts that made no progress because the same
 * position was unavailable, and keeps the evidence for the current attempt. Used by its actor only.
 */
final class SuspectEntry {

    private final int suspectAfter;
    private LogPosition suspect;
    private int requested;
    private int failures;
    private int failuresAtLastCheck;
    private String evidence;
    private boolean readFailed;

    /** The failed read about whose first entry evidence was requested last, from its second entry on. */
    private LogPosition uncheckedFrom = LogPosition.EARLIEST;

    private LogPosition uncheckedUntil = LogPosition.EARLIEST;
    private LogPosition searchesUntil = LogPosition.EARLIEST;
    private LogPosition nextSearchUntil = LogPosition.EARLIEST;

    SuspectEntry(int suspectAfter) {
        this.suspectAfter = suspectAfter;
    }

    void beginAttempt() {
        evidence = null;
        searchesUntil = nextSearchUntil;
        nextSearchUntil = LogPosition.EARLIEST;
        readFailed = false;
    }

    /** Whether to gather evidence before the next entry is read again. */
    boolean isEvidenceDue(LogPosition next) {
        return failuresSinceLastCheck() >= suspectAfter && suspect.equals(next);
    }

    /** Whether the position is still unavailable after evidence was requested. */
    boolean isPersistent() {
        return failures > suspectAfter;
    }

    private int failuresSinceLastCheck() {
        return failures - failuresAtLastCheck;
    }

    void onEvidence(String found) {
        evidence = found;
        onChecked();
    }

    /** There is no evidence; the next request follows after {@code suspect-after} more failed attempts. */
    void onNoEvidence() {
        failuresAtLastCheck = failures;
        onChecked();
    }

    private void onChecked() {
        LogPosition requestedUntil = new LogPosition(suspect.ledgerId(), suspect.entryId() + requested);
        uncheckedFrom = suspect.next();
        uncheckedUntil = requestedUntil.isAfter(uncheckedUntil) ? requestedUntil : uncheckedUntil;
        searchesUntil = uncheckedFrom.isAfter(searchesUntil) ? uncheckedFrom : searchesUntil;
    }

    /**
     * The current attempt reads the entries before this position one at a time. After a request for evidence, that is
     * only the first entry of the failed read, so a log that has healed goes on in batches. If the rest of that read
     * fails again, one of its entries may be unreadable, and the next attempt searches for it.
     */
    LogPosition searchesUntil() {
        return searchesUntil;
    }

    /** A read that was never sent neither counts nor resets the count. */
    void onHeldBack() {
        readFailed = true;
    }

    /** Counts like a failed read. */
    void onGatheringFailed() {
        readFailed = true;
        failures++;
        onNoEvidence();
    }

    /**
     * A read failed with {@link LogUnavailable}. Returns the failure to report: an {@link EntryLost} if there is evidence that only
     * this entry is unreadable.
     */
    LogException onUnavailable(String log, LogPosition from, int entries, LogUnavailable failure) {
        readFailed = true;
        if (!from.equals(suspect)) {
            reset();
        }
        failures++;
        suspect = from;
        requested = entries;
        if (entries > 1 && !uncheckedFrom.isAfter(from) && uncheckedUntil.isAfter(from)) {
            nextSearchUntil = uncheckedUntil;
            uncheckedUntil = LogPosition.EARLIEST;
        }
        if (evidence == null || entries != 1 || failuresSinceLastCheck() <= suspectAfter) {
            return failure;
        }
        return new EntryLost(
                "log %s: entry %s could not be read in %d attempts in a row without progress, while %s; last failure: %s"
                        .formatted(log, from, failures, evidence, failure.getMessage()),
                new LogGap(from, from.next(), 1),
                failure);
    }

    /** Resets the count if the attempt made progress, or failed for a reason other than an unavailable position. */
    void attemptFailed(boolean progressed) {
        if (progressed || !readFailed) {
            reset();
        }
    }

    private void reset() {
        failures = 0;
        failuresAtLastCheck = 0;
    }
}
