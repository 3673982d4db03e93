package io.ackrecovery.log.internal.bookie;

import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;

/** Which bookies store which entries of a ledger, by BookKeeper's round-robin schedule. */
public final class Striping {

    private Striping() {}

    /** A bookie of a striped ledger has only short runs of consecutive entries. */
    static boolean isStriped(LedgerMetadata ledger) {
        return ledger.getEnsembleSize() != ledger.getWriteQuorumSize();
    }

    /** The entries of a fragment whose ids differ by a multiple of this have the same bookies. */
    public static int stripes(LedgerMetadata ledger) {
        return isStriped(ledger) ? ledger.getEnsembleSize() : 1;
    }

    /** The bookies that the entry was written to. */
    public static List<BookieId> bookiesOf(LedgerMetadata ledger, long entry) {
        List<BookieId> ensemble = ledger.getEnsembleAt(entry);
        return IntStream.range(0, ledger.getWriteQuorumSize())
                .mapToObj(copy -> ensemble.get((int) ((entry + copy) % ensemble.size())))
                .toList();
    }

    /** The first entry from this one on that belongs on the bookie, within one round of stripes. */
    public static OptionalLong firstOn(LedgerMetadata ledger, BookieId bookie, long from) {
        return LongStream.range(from, from + stripes(ledger))
                .filter(entry -> bookiesOf(ledger, entry).contains(bookie))
                .findFirst();
    }
}
