package io.ackrecovery.log.internal.loss;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.bookkeeper.Stages;
import io.netty.buffer.ByteBuf;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieProtocol;
import org.apache.bookkeeper.proto.BookkeeperInternalCallbacks.ReadEntryCallback;
import org.apache.bookkeeper.proto.checksum.DigestManager;
import org.apache.pulsar.metadata.api.MetadataStore;

/**
 * Asks single bookies what they have of one ledger. Each answer comes within the client's timeout, and a failure of a
 * bookie is an answer too. Checks no digest, so a damaged copy counts as one.
 *
 * @param store the local metadata store of the Pulsar cluster
 */
public record LedgerCopies(BookKeeper client, MetadataStore store, LedgerMetadata ledger) {

    private static final String COOKIES = "/ledgers/cookies/";

    /**
     * The answer of one bookie, with the header of the entry. The numbers are -1 without an entry.
     *
     * @param confirmed the last entry that was confirmed when this one was written
     * @param length the bytes of the ledger up to and including this entry
     */
    public record Copy(int code, long entry, long confirmed, long length) {

        public boolean exists() {
            return code == BKException.Code.OK;
        }

        public boolean isMissing() {
            return code == BKException.Code.NoSuchEntryException
                    || code == BKException.Code.NoSuchLedgerExistsException;
        }

        public boolean isReadError() {
            return code == BKException.Code.ReadException;
        }

        public boolean isAnswer() {
            return exists() || isMissing() || isReadError();
        }

        /** For the answer to {@link #last}. */
        public boolean endsBefore(long first) {
            return isMissing() || (exists() && entry < first);
        }
    }

    /** The bookies that the entry was written to. */
    public static List<BookieId> bookiesOf(LedgerMetadata ledger, long entry) {
        List<BookieId> ensemble = ledger.getEnsembleAt(entry);
        return IntStream.range(0, ledger.getWriteQuorumSize())
                .mapToObj(copy -> ensemble.get((int) ((entry + copy) % ensemble.size())))
                .toList();
    }

    /** Among this many of its bookies, at least one has stored an entry that was confirmed. */
    public int witnesses() {
        return ledger.getWriteQuorumSize() - ledger.getAckQuorumSize() + 1;
    }

    public CompletableFuture<Copy> of(BookieId bookie, long entry) {
        return ask(bookie, entry, BookieProtocol.FLAG_NONE);
    }

    /** The entry with the highest id on this bookie. */
    public CompletableFuture<Copy> last(BookieId bookie) {
        return of(bookie, BookieProtocol.LAST_ADD_CONFIRMED);
    }

    /** Like {@link #last}, and the bookie refuses further entries. */
    public CompletableFuture<Copy> fence(BookieId bookie) {
        return ask(bookie, BookieProtocol.LAST_ADD_CONFIRMED, BookieProtocol.FLAG_DO_FENCING);
    }

    private CompletableFuture<Copy> ask(BookieId bookie, long entry, int flags) {
        CompletableFuture<Copy> answer = new CompletableFuture<>();
        ReadEntryCallback callback = (code, ledgerId, entryId, stored, context) ->
                answer.complete(code == BKException.Code.OK ? header(stored) : new Copy(code, -1, -1, -1));
        // On a thread of the client, because connecting resolves a name.
        client.getMainWorkerPool().executeOrdered(ledger.getLedgerId(), () -> {
            try {
                byte[] key = flags == BookieProtocol.FLAG_NONE
                        ? null
                        : DigestManager.generateMasterKey(ledger.getPassword());
                client.getClientCtx()
                        .getBookieClient()
                        .readEntry(bookie, ledger.getLedgerId(), entry, callback, null, flags, key);
            } catch (NoSuchAlgorithmException | RuntimeException failed) {
                answer.completeExceptionally(failed);
            }
        });
        return answer;
    }

    /** The id of the ledger comes first. */
    private static Copy header(ByteBuf stored) {
        int start = stored.readerIndex();
        return stored.readableBytes() < 4 * Long.BYTES
                ? new Copy(BKException.Code.ReadException, -1, -1, -1)
                : new Copy(
                        BKException.Code.OK,
                        stored.getLong(start + Long.BYTES),
                        stored.getLong(start + 2 * Long.BYTES),
                        stored.getLong(start + 3 * Long.BYTES));
    }

    /**
     * Whether the bookie has begun with empty disks after the ledger was created. False if that is not known: etcd
     * records no times, and BookKeeper may have its own metadata store.
     */
    public CompletableFuture<Boolean> isYounger(BookieId bookie) {
        return store.get(COOKIES + bookie)
                .thenApply(cookie -> ledger.getCtime() > 0
                        && cookie.isPresent()
                        && cookie.get().getStat().getCreationTimestamp() > ledger.getCtime());
    }

    /**
     * Fails with {@link LogUnavailable} if bookies have come back empty, and BookKeeper would believe them that this open
     * ledger has no more entries, although another bookie may have some. Asks no bookie unless the cookies give a reason.
     */
    public CompletableFuture<Void> requireRecoverable(String log) {
        return misleading()
                .thenCompose(emptied -> emptied.isEmpty()
                        ? completedFuture(null)
                        : failedFuture(new LogUnavailable(
                                "log " + log + ": cannot find the end of ledger " + ledger.getLedgerId() + ": bookies "
                                        + emptied + " have come back empty",
                                null,
                                emptied.stream().map(BookieId::getId).collect(Collectors.toSet()),
                                null)));
    }

    private CompletableFuture<List<BookieId>> misleading() {
        if (ledger.isClosed()) {
            return completedFuture(List.of());
        }
        return emptied().thenCompose(emptied -> {
            // A bookie that has joined the ledger later may simply be new.
            List<BookieId> original =
                    emptied.stream().filter(ledger.getEnsembleAt(0)::contains).toList();
            return original.size() < witnesses()
                    ? completedFuture(List.of())
                    : emptyAmong(lastEnsemble())
                            .thenApply(empty -> empty.equals(lastEnsemble()) ? List.of() : original);
        });
    }

    /**
     * The bookies of the last fragment that are younger than the ledger and have nothing of that fragment, if they are
     * enough to make BookKeeper close the ledger before it. Otherwise none.
     */
    public CompletableFuture<List<BookieId>> emptied() {
        return select(lastEnsemble(), this::isYounger)
                .thenCompose(younger -> younger.size() < witnesses() ? completedFuture(List.of()) : emptyAmong(younger))
                .thenApply(emptied -> emptied.size() < witnesses() ? List.of() : emptied);
    }

    private List<BookieId> lastEnsemble() {
        return ledger.getAllEnsembles().lastEntry().getValue();
    }

    private CompletableFuture<List<BookieId>> emptyAmong(List<BookieId> bookies) {
        long first = ledger.getAllEnsembles().lastKey();
        return select(bookies, bookie -> last(bookie).thenApply(copy -> copy.endsBefore(first)));
    }

    private static CompletableFuture<List<BookieId>> select(
            List<BookieId> bookies, Function<BookieId, CompletableFuture<Boolean>> test) {
        return Stages.forEach(bookies, bookies.size(), test)
                .thenApply(passed -> IntStream.range(0, bookies.size())
                        .filter(passed::get)
                        .mapToObj(bookies::get)
                        .toList());
    }
}
