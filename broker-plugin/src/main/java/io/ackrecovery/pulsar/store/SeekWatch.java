package io.ackrecovery.pulsar.store;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.store.checkpoint.Checkpoint;
import io.ackrecovery.store.checkpoint.Checkpoints;
import org.apache.bookkeeper.mledger.AsyncCallbacks.MarkDeleteCallback;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.Position;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices when a subscription was moved by a seek. Its log and its stored state then still acknowledge messages that it must deliver again. The
 * log needs a checkpoint, and both must be stored before the broker crashes. Thread-safe.
 */
final class SeekWatch {
    private static final Logger LOG = LoggerFactory.getLogger(SeekWatch.class);

    private final Checkpoints checkpoints;
    private final CheckpointedHandle log;
    private final LogGrowth growth;
    private final ManagedCursor subscription;
    private boolean needsCheckpoint;
    /** How many seeks were noticed. */
    private long noticed;
    /** Whether the subscription has yet to be stored. */
    private boolean unstored;

    private long writesBefore;
    /** The position up to which the log has yet to be trimmed; null if there is none. */
    private LogPosition untrimmed;

    SeekWatch(Checkpoints checkpoints, CheckpointedHandle log, LogGrowth growth) {
        this.checkpoints = checkpoints;
        this.log = log;
        this.growth = growth;
        this.subscription = log.cursor();
    }

    /** Call this periodically. Returns whether the log needs a checkpoint because of a seek. */
    synchronized boolean check() {
        if (checkpoints.wasMovedBack() && growth.hasAcknowledgements()) {
            noticed++;
            needsCheckpoint = true;
            unstored = true;
            writesBefore = writes();
        }
        if (isRepairing()) {
            repair();
        }
        return needsCheckpoint;
    }

    /** Pulsar skips writes that follow each other too fast, and reports them as successful. So this repeats them until they have been made. */
    private void repair() {
        unstored &= writes() == writesBefore;
        if (unstored || needsCheckpoint && checkpoints.needsStoredSubscription()) {
            storeSubscription();
        }
        if (untrimmed != null && isTrimmed()) {
            untrimmed = null;
        } else if (untrimmed != null) {
            log.trim(untrimmed);
        }
        if (!isRepairing()) {
            LOG.info(
                    "Deleted the acknowledgements from before a seek: log={}",
                    log.log().managedLedger().getName());
        }
    }

    private boolean isRepairing() {
        return needsCheckpoint || unstored || untrimmed != null;
    }

    private long writes() {
        return subscription.getStats().getPersistLedgerSucceed();
    }

    private boolean isTrimmed() {
        Position stored = log.log().cursor().getPersistentMarkDeletedPosition();
        return stored != null && !untrimmed.isAfter(Positions.fromManagedLedger(stored));
    }

    /** After a seek, Pulsar has stored the new position with the old acknowledgements. The next write corrects that. */
    private void storeSubscription() {
        subscription.asyncMarkDelete(
                subscription.getMarkDeletedPosition(),
                subscription.getProperties(),
                new MarkDeleteCallback() {
                    @Override
                    public void markDeleteComplete(Object context) {}

                    @Override
                    public void markDeleteFailed(ManagedLedgerException failure, Object context) {
                        LOG.debug("Cannot store subscription {}", subscription.getName(), failure);
                    }
                },
                null);
    }

    synchronized long noticed() {
        return noticed;
    }

    /**
     * A checkpoint of the log has ended.
     *
     * @param noticedBefore {@link #noticed} at its start: it may have repeated acknowledgements that a later seek has undone
     */
    synchronized void ended(Checkpoint.Result result, long noticedBefore) {
        if (needsCheckpoint && result.shortened() && noticedBefore == noticed) {
            needsCheckpoint = false;
            untrimmed = result.trimmedUpTo();
        }
    }
}
