package io.ackrecovery.pulsar.logs;

import io.ackrecovery.supervisor.policy.Causes;
import java.util.List;
import org.apache.bookkeeper.mledger.AsyncCallbacks.DeleteCallback;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.impl.AckSetStateUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Acknowledgements on the cursor of a subscription. */
public final class Cursors {

    private static final Logger LOG = LoggerFactory.getLogger(Cursors.class);

    private Cursors() {}

    /** Where a cumulative acknowledgement moves the mark-delete position. */
    public static Position markDeleteOf(ManagedCursor cursor, Position last) {
        return AckSetStateUtil.hasAckSet(last) ? cursor.getManagedLedger().getPreviousPosition(last) : last;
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
