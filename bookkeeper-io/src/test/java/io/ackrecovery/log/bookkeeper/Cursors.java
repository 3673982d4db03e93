package io.ackrecovery.log.bookkeeper;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerFactory;
import org.apache.bookkeeper.mledger.impl.ManagedCursorImpl;
import org.apache.commons.lang3.function.Failable;
import org.apache.commons.lang3.reflect.MethodUtils;

/** Prepares cursors that a test moves and then closes. */
public final class Cursors {
    private Cursors() {}

    /**
     * Creates the ledger of the cursor, and blocks until it is open. Pulsar leaves that to the first move, and creates
     * a second ledger in the background if the move is stored before the cursor has left the state {@code
     * SwitchingLedger}. A close at that time fails with a bad version.
     */
    public static ManagedCursor withLedger(ManagedCursor cursor) {
        ManagedCursorImpl impl = (ManagedCursorImpl) cursor;
        if (impl.getState().equals("NoLedger")) {
            Failable.run(() -> MethodUtils.invokeMethod(impl, true, "startCreatingNewMetadataLedger"));
        }
        await().pollInterval(Duration.ofMillis(1)).until(() -> impl.getState().equals("Open"));
        return cursor;
    }

    /** Applies {@link #withLedger} to the cursors of the log, if this owner has it open. */
    static void createLedgers(ManagedLedgerFactory owner, String log) {
        ManagedLedger open = owner.getManagedLedgers().get(log);
        if (open != null) {
            open.getCursors().forEach(Cursors::withLedger);
        }
    }
}
