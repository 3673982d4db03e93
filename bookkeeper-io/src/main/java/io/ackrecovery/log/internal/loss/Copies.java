package io.ackrecovery.log.internal.loss;

import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieProtocol;

/**
 * Asks single bookies what they have of one ledger. Each answer comes within the client's timeout, on any thread, and a
 * failure of a bookie is an answer too.
 */
public interface Copies {

    LedgerMetadata ledger();

    CompletableFuture<Copy> of(BookieId bookie, long entry);

    /** The entry with the highest id on this bookie. An unknown reply has the header of the highest that it has kept. */
    default CompletableFuture<Copy> last(BookieId bookie) {
        return of(bookie, BookieProtocol.LAST_ADD_CONFIRMED);
    }

    /** Like {@link #last}, and the bookie refuses further entries. */
    CompletableFuture<Copy> fence(BookieId bookie);

    /**
     * Whether the bookie has written its cookie after the ledger was created, as it does when it starts with empty
     * disks. False if that is not known, as with etcd, which records no times.
     */
    CompletableFuture<Boolean> isYounger(BookieId bookie);

    /** Among this many of its bookies, at least one has stored an entry that was confirmed. */
    default int witnesses() {
        return ledger().getWriteQuorumSize() - ledger().getAckQuorumSize() + 1;
    }
}
