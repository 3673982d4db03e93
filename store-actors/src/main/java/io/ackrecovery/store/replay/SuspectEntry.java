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
    private boolean searching;

    SuspectEntry(int suspectAfter) {
        this.suspectAfter = suspectAfter;
    }

    void beginAttempt() {
        evidence = null;
        searching = false;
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

    /** The end of the last failed read; any entry before it may be the unreadable one. */
    LogPosition requestedUntil() {
        return new LogPosition(suspect.ledgerId(), suspect.entryId() + requested);
    }

    void onEvidence(String found) {
        evidence = found;
    }

    /** There is no evidence; the next request follows after {@code suspect-after} more failed attempts. */
    void onNoEvidence() {
        failuresAtLastCheck = failures;
        searching = true;
    }

    /**
     * Without evidence against the first entry of the failed read, a later one may be unreadable. The current attempt
     * then reads the entries before this position one at a time. Later attempts do not, so an outage ends at full speed.
     */
    LogPosition searchesUntil() {
        return searching ? requestedUntil() : LogPosition.EARLIEST;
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
