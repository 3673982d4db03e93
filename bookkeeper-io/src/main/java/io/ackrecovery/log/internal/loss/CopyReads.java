package io.ackrecovery.log.internal.loss;

import static org.apache.bookkeeper.proto.BookieProtocol.FLAG_DO_FENCING;
import static org.apache.bookkeeper.proto.BookieProtocol.FLAG_NONE;
import static org.apache.bookkeeper.proto.BookieProtocol.LAST_ADD_CONFIRMED;

import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.log.internal.bookie.ReadCodes;
import io.netty.buffer.ByteBuf;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieClient;
import org.apache.bookkeeper.proto.BookkeeperInternalCallbacks.ReadEntryCallback;
import org.apache.bookkeeper.proto.checksum.DigestManager;
import org.jspecify.annotations.Nullable;

/**
 * Asks one bookie for its copy of an entry. Bypasses the read windows. A failure of the bookie is an answer too.
 *
 * @param digests empty if the entries cannot be checked; each then counts as intact
 */
public record CopyReads(BookKeeper client, long ledger, Optional<DigestManager> digests) {

    /** The ids of ledger and entry, the last-add-confirmed, and the length of the ledger. */
    private static final int HEADER_BYTES = 4 * Long.BYTES;

    /** What a reader of this client gets from the bookie. Never fails. */
    public CompletableFuture<Reply> reply(BookieId bookie, long entry) {
        return CompletableFuture.completedFuture(entry)
                .thenCompose(id -> read(bookie, id))
                .thenApply(Copy::reply)
                .exceptionally(failure -> Reply.NONE);
    }

    /** In the wire protocol of the client. */
    CompletableFuture<Copy> read(BookieId bookie, long entry) {
        return send(bookie, entry, false, null);
    }

    /** In protocol 2 the client cannot decode {@link Reply#UNKNOWN}, and fails all requests on that connection. */
    CompletableFuture<Copy> readInV3(BookieId bookie, long entry) {
        return send(bookie, entry, true, null);
    }

    /** Like {@link #readInV3}, and the bookie refuses further entries. */
    CompletableFuture<Copy> readFencing(BookieId bookie, long entry, byte[] password) {
        return send(bookie, entry, true, password);
    }

    private CompletableFuture<Copy> send(BookieId bookie, long entry, boolean needsV3, byte @Nullable [] fenceWith) {
        CompletableFuture<Copy> answer = new CompletableFuture<>();
        ReadEntryCallback callback = (code, ledgerId, entryId, stored, context) -> {
            try {
                answer.complete(
                        code == BKException.Code.OK
                                ? examine(entry, stored.slice())
                                : Copy.none(ReadCodes.replyOf(code)));
            } catch (RuntimeException | LinkageError failed) {
                answer.completeExceptionally(failed);
            }
        };
        // On a thread of the client, because connecting resolves a name.
        client.getMainWorkerPool().executeOrdered(ledger, () -> {
            try {
                int flags = fenceWith == null ? FLAG_NONE : FLAG_DO_FENCING;
                byte[] key = fenceWith == null ? null : DigestManager.generateMasterKey(fenceWith);
                BookieClient bookies = client.getClientCtx().getBookieClient();
                if (!needsV3 || !V3Reads.send(bookies, bookie, ledger, entry, callback, flags, key)) {
                    bookies.readEntry(bookie, ledger, entry, callback, null, flags, key);
                }
            } catch (NoSuchAlgorithmException | RuntimeException failed) {
                answer.completeExceptionally(failed);
            }
        });
        return answer;
    }

    private Copy examine(long asked, ByteBuf stored) {
        if (stored.readableBytes() < HEADER_BYTES) {
            return Copy.none(Reply.READ_ERROR);
        }
        long entry = asked == LAST_ADD_CONFIRMED ? stored.getLong(Long.BYTES) : asked;
        return new Copy(verify(entry, stored), entry, stored.getLong(2 * Long.BYTES), stored.getLong(3 * Long.BYTES));
    }

    private Reply verify(long entry, ByteBuf stored) {
        try {
            if (digests.isPresent()) {
                digests.get().verifyDigestAndReturnData(entry, stored);
            }
            return Reply.INTACT;
        } catch (BKException.BKDigestMatchException corrupt) {
            return Reply.WRONG_DIGEST;
        }
    }
}
