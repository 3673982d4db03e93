package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.internal.bookie.BookieLedger;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BKException.Code;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieClient;
import org.apache.bookkeeper.proto.BookieProtocol;
import org.apache.bookkeeper.proto.BookkeeperInternalCallbacks.BatchedReadEntryCallback;
import org.apache.bookkeeper.proto.BookkeeperInternalCallbacks.ReadEntryCallback;
import org.apache.bookkeeper.proto.checksum.DigestManager;
import org.apache.bookkeeper.util.ByteBufList;

/**
 * A {@link BookieLedger} on the connections of BookKeeper's clients. Requests leave on a thread of the client, because
 * connecting resolves a name.
 *
 * @param batchClient completes when the client for batch reads is known; empty if there is none for this ledger
 */
record ClientLedger(
        long id,
        BookKeeper client,
        DigestManager digests,
        BatchReads batches,
        CompletableFuture<Optional<BookKeeper>> batchClient,
        AtomicLong lastHole)
        implements BookieLedger.OfClient {

    @Override
    public void read(BookieId bookie, long[] entryIds, EntryCallback callback) {
        ReadEntryCallback response = (code, ledger, entryId, entry, context) ->
                callback.onResponse(code, (Long) context, code == Code.OK ? entry : null);
        boolean sent = execute(client, () -> {
            for (long entryId : entryIds) {
                client.getClientCtx()
                        .getBookieClient()
                        .readEntry(bookie, id, entryId, response, entryId, BookieProtocol.FLAG_NONE);
            }
        });
        for (int i = 0; !sent && i < entryIds.length; i++) {
            callback.onResponse(Code.ClientClosedException, entryIds[i], null);
        }
    }

    @Override
    public void probe(BookieId bookie) {
        batchClient.getNow(Optional.empty()).ifPresent(own -> batches.probe(own, bookie));
    }

    @Override
    public boolean supportsBatches(BookieId bookie) {
        return batchClient.getNow(Optional.empty()).isPresent() && batches.supports(bookie);
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void readBatch(BookieId bookie, long first, int count, int maxBytes, BatchCallback callback) {
        BookKeeper own = batchClient.getNow(Optional.empty()).orElseThrow();
        // The first answer counts. One that comes too late is only released.
        CompletableFuture<Boolean> inTime = new CompletableFuture<>();
        if (own != client) {
            batches.watch(bookie, inTime, () -> callback.onResponse(Code.BookieHandleNotAvailableException, List.of()));
        }
        BatchedReadEntryCallback response = (code, ledger, entryId, list, context) -> {
            if (code == Code.BookieHandleNotAvailableException) {
                batches.onDisconnected(bookie);
            }
            List<ByteBuf> entries = code == Code.OK ? take(list) : List.of();
            try {
                if (inTime.complete(true)) {
                    callback.onResponse(code, entries);
                }
            } finally {
                entries.forEach(ByteBuf::release);
            }
        };
        int bytes = Math.min(maxBytes, batches.maxBatchBytes(own));
        Runnable send = () -> {
            BookieClient connections = own.getClientCtx().getBookieClient();
            LateBatches.watch(connections, bookie, id);
            connections.batchReadEntries(bookie, id, first, count, bytes, response, null, BookieProtocol.FLAG_NONE);
        };
        if (!execute(own, send) && inTime.complete(true)) {
            callback.onResponse(Code.BookieHandleNotAvailableException, List.of());
        }
    }

    /**
     * As in BookKeeper's own batch read, the list is retained, and the caller releases its buffers. That reference also
     * keeps {@link LateBatches} from releasing them.
     */
    private static List<ByteBuf> take(ByteBufList list) {
        list.retain();
        List<ByteBuf> entries = new ArrayList<>(list.size());
        for (int i = 0; i < list.size(); i++) {
            entries.add(list.getBuffer(i));
        }
        return entries;
    }

    /** False if the client is closed. */
    private boolean execute(BookKeeper sender, Runnable send) {
        if (sender.getClientCtx().isClientClosed()) {
            return false;
        }
        try {
            sender.getMainWorkerPool().executeOrdered(id, send);
            return true;
        } catch (RejectedExecutionException closed) {
            return false;
        }
    }

    @Override
    public ByteBuf verify(long entryId, ByteBuf entry) throws BKException.BKDigestMatchException {
        return digests.verifyDigestAndReturnData(entryId, entry);
    }

    @Override
    public void onHole(long entryId) {
        lastHole.accumulateAndGet(entryId, Math::max);
    }
}
