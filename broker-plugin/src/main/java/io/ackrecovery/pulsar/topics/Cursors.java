package io.ackrecovery.pulsar.topics;

import io.ackrecovery.supervisor.policy.Causes;
import java.util.List;
import org.apache.bookkeeper.mledger.AsyncCallbacks.DeleteCallback;
import org.apache.bookkeeper.mledger.AsyncCallbacks.MarkDeleteCallback;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.impl.AckSetStateUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Acknowledgements on the cursor of a subscription or log. */
public final class Cursors {

    private static final Logger LOG = LoggerFactory.getLogger(Cursors.class);

    private static final MarkDeleteCallback IGNORED = new MarkDeleteCallback() {
        @Override
        public void markDeleteComplete(Object context) {}

        @Override
        public void markDeleteFailed(ManagedLedgerException failure, Object context) {}
    };

    private Cursors() {}

    /** Where a cumulative acknowledgement moves the mark-delete position. */
    public static Position markDeleteOf(ManagedCursor cursor, Position last) {
        return AckSetStateUtil.hasAckSet(last) ? cursor.getManagedLedger().getPreviousPosition(last) : last;
    }

    /** Deletes the entries of a log up to this position. If that fails, the next trim or replay deletes them. */
    public static void trim(ManagedCursor log, Position last) {
        if (last.compareTo(log.getMarkDeletedPosition()) > 0) {
            log.asyncMarkDelete(last, IGNORED, null);
        }
    }

    /** Takes effect at once, and only logs a failure to store it. */
    public static void delete(ManagedCursor cursor, List<Position> entries) {
        cursor.asyncDelete(
                entries,
                new DeleteCallback() {
                    @Override
                    public void deleteComplete(Object context) {}

                    @Override
                    public void deleteFailed(ManagedLedgerException failure, Object context) {
                        LOG.warn("Cannot store the acknowledgements of {}: {}", cursor, Causes.text(failure));
                    }
                },
                null);
    }
}
