package io.ackrecovery.log.internal.loss;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.apache.bookkeeper.proto.BookieProtocol.LAST_ADD_CONFIRMED;

import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.log.internal.bookie.Digests;
import io.ackrecovery.log.internal.bookie.Striping;
import io.ackrecovery.log.internal.loss.BookKeeperMetadata.Written;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;

/** The {@link Copies} on real bookies. */
public record LedgerCopies(BookKeeper client, LedgerMetadata ledger) implements Copies {

    /** Repeats a failed read in the protocol of the client: in protocol 3, an unreadable last entry fails each read. */
    @Override
    public CompletableFuture<Copy> of(BookieId bookie, long entry) {
        CopyReads reads = reads();
        return reads.readInV3(bookie, entry)
                .thenCompose(copy -> copy.isReadError() ? reads.read(bookie, entry) : completedFuture(copy))
                .thenCompose(copy -> copy.isUnknown() ? inLimbo(bookie, entry) : completedFuture(copy));
    }

    @Override
    public CompletableFuture<Copy> fence(BookieId bookie) {
        return reads().readFencing(bookie, LAST_ADD_CONFIRMED, ledger.getPassword())
                .thenCompose(copy -> copy.isUnknown() ? inLimbo(bookie, LAST_ADD_CONFIRMED) : completedFuture(copy));
    }

    /**
     * Reads from a ledger in limbo, which still has entries if the bookie has lost only its journal. Protocol 3 returns
     * them only to a fencing read. That takes nothing from a writer, because the bookie has fenced the ledger itself.
     */
    private CompletableFuture<Copy> inLimbo(BookieId bookie, long entry) {
        return entry == LAST_ADD_CONFIRMED
                ? searchLast(bookie, Copy.none(Reply.UNKNOWN), 1)
                : reads().readFencing(bookie, entry, ledger.getPassword());
    }

    /** Searches the last fragment after {@code found}, in steps that double at an entry and halve without one. */
    private CompletableFuture<Copy> searchLast(BookieId bookie, Copy found, long step) {
        long from = Math.max(found.entry(), ledger.getAllEnsembles().lastKey() - 1) + step;
        OptionalLong next = Striping.firstOn(ledger, bookie, from);
        return next.isEmpty()
                ? completedFuture(found)
                : inLimbo(bookie, next.getAsLong()).thenCompose(copy -> {
                    if (copy.exists()) {
                        return searchLast(
                                bookie,
                                new Copy(Reply.UNKNOWN, copy.entry(), copy.confirmed(), copy.length()),
                                2 * step);
                    }
                    if (!copy.isMissing()) {
                        return completedFuture(copy);
                    }
                    return step == 1 ? completedFuture(found) : searchLast(bookie, found, step / 2);
                });
    }

    private CopyReads reads() {
        return new CopyReads(client, ledger.getLedgerId(), Digests.of(ledger));
    }

    /** A formatted bookie creates its cookie again, and one with the data integrity check overwrites it. */
    @Override
    public CompletableFuture<Boolean> isYounger(BookieId bookie) {
        return hasLaterCookie(bookie, Written::modified);
    }

    /** Like {@link #isYounger}, but false if the bookie has kept its cookie: it then never denies the end of a ledger. */
    public CompletableFuture<Boolean> isFormattedSince(BookieId bookie) {
        return hasLaterCookie(bookie, Written::created);
    }

    private CompletableFuture<Boolean> hasLaterCookie(BookieId bookie, ToLongFunction<Written> time) {
        return BookKeeperMetadata.of(client)
                .cookie(bookie)
                .thenApply(cookie -> ledger.getCtime() > 0
                        && cookie.isPresent()
                        && time.applyAsLong(cookie.get()) > ledger.getCtime());
    }
}
