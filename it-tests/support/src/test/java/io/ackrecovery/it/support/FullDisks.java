package io.ackrecovery.it.support;

import java.util.HashSet;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.bookkeeper.bookie.BookieStateManager;
import org.apache.bookkeeper.bookie.StateManager;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;

/** Makes bookies read-only, as a full disk does, and writable again. Bookies are counted from 0. Blocking. */
public record FullDisks(BrokerCluster cluster) {

    public void fill(int bookie) throws Exception {
        setWritable(bookie, false);
    }

    public void free(int bookie) throws Exception {
        setWritable(bookie, true);
    }

    public void setWritable(int bookie, boolean isWritable) throws Exception {
        StateManager state = cluster.bookies().get(bookie).getBookie().getStateManager();
        // Otherwise a bookie's first disk check, ten seconds after its start, makes it writable again.
        ((AtomicBoolean) Interception.field(BookieStateManager.class, "forceReadOnly", state)).set(!isWritable);
        (isWritable ? state.transitionToWritableMode() : state.transitionToReadOnlyMode()).get();
    }

    /** Asks the client's placement policy, which learns of a change later than the registry. */
    public static void awaitWritable(BookKeeper client, int count) {
        Pause.until(() -> (count == 0 || canPlace(client, count)) && !canPlace(client, count + 1));
    }

    private static boolean canPlace(BookKeeper client, int count) {
        try {
            return client.getClientCtx()
                            .getPlacementPolicy()
                            .newEnsemble(count, 1, 1, Map.of(), new HashSet<>())
                            .getResult()
                            .size()
                    == count;
        } catch (BKException.BKNotEnoughBookiesException tooFew) {
            return false;
        }
    }
}
