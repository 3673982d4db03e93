package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.log.internal.bookie.ReadCodes;
import io.ackrecovery.log.internal.bookie.Striping;
import io.ackrecovery.log.internal.loss.CopyReads;
import io.ackrecovery.log.internal.loss.RegisteredBookies;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieProtocol;
import org.apache.bookkeeper.proto.BookkeeperInternalCallbacks.ReadEntryCallback;

/** Sends requests to individual bookies. A ledger handle would accept the response of any bookie with the entry. */
public final class Bookies {

    private static final int MAX_PARALLEL = 16;

    private Bookies() {}

    /** Checks which bookies of the Pulsar cluster have the entry. Used for a ledger without metadata, whose ensemble is unknown. */
    static CompletableFuture<Map<BookieId, Reply>> copies(BookKeeper client, LogPosition entry) {
        return RegisteredBookies.of(client).thenCompose(bookies -> {
            Map<BookieId, Reply> copies = new ConcurrentHashMap<>();
            return Stages.forEach(
                            List.copyOf(bookies.withCookie()),
                            MAX_PARALLEL,
                            bookie -> (bookies.running().contains(bookie)
                                            ? copy(client, bookie, entry)
                                            : CompletableFuture.completedFuture(Reply.NONE))
                                    .thenAccept(copy -> copies.put(bookie, copy)))
                    .thenApply(done -> copies);
        });
    }

    /**
     * Whether so many bookies lack the entry that the others are no ack quorum. The recovery of a ledger ends before
     * such an entry. Does not wait for the other bookies then, and never fails.
     */
    static CompletableFuture<Boolean> neverAcknowledged(BookKeeper client, LedgerMetadata metadata, LogPosition entry) {
        AtomicInteger needed = new AtomicInteger(metadata.getWriteQuorumSize() - metadata.getAckQuorumSize() + 1);
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        List<BookieId> bookies = Striping.bookiesOf(metadata, entry.entryId());
        Stages.forEach(
                        bookies,
                        bookies.size(),
                        bookie -> copy(client, bookie, entry).thenAccept(copy -> {
                            if (copy == Reply.INTACT) {
                                answer.complete(false);
                            } else if (copy.isDenial() && needed.decrementAndGet() == 0) {
                                answer.complete(true);
                            }
                        }))
                .whenComplete((all, failure) -> answer.complete(false));
        return answer;
    }

    /** Checks no digest: a corrupt entry shows just as well that it was written. */
    private static CompletableFuture<Reply> copy(BookKeeper client, BookieId bookie, LogPosition entry) {
        return new CopyReads(client, entry.ledgerId(), Optional.empty()).reply(bookie, entry.entryId());
    }

    /**
     * Whether the bookie responds to the read of a ledger that does not exist. An error is a response too: repeating it
     * would make the client quarantine the bookie. Runs on a thread of the client, because connecting resolves a name.
     */
    static CompletableFuture<Boolean> responds(BookKeeper client, BookieId bookie) {
        return CompletableFuture.completedFuture(new LogPosition(BatchReads.NO_LEDGER, 0))
                .thenComposeAsync(entry -> read(client, bookie, entry), client.getMainWorkerPool())
                .handle((bytes, failure) -> failure == null
                        || FailureClassifier.unwrap(failure) instanceof BKException error
                                && !ReadCodes.isNoResponse(error.getCode()));
    }

    /**
     * Reads header, digest and payload from one bookie. Fails with a {@link BKException}. Does not fence the ledger.
     */
    public static CompletableFuture<byte[]> read(BookKeeper client, BookieId bookie, LogPosition entry) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        ReadEntryCallback callback = (code, ledgerId, entryId, buffer, context) -> {
            try {
                if (code != BKException.Code.OK) {
                    throw BKException.create(code);
                }
                byte[] bytes = new byte[buffer.readableBytes()];
                buffer.getBytes(buffer.readerIndex(), bytes);
                answer.complete(bytes);
            } catch (Throwable failure) {
                answer.completeExceptionally(failure);
            }
        };
        client.getClientCtx()
                .getBookieClient()
                .readEntry(bookie, entry.ledgerId(), entry.entryId(), callback, null, BookieProtocol.FLAG_NONE);
        return answer;
    }
}
