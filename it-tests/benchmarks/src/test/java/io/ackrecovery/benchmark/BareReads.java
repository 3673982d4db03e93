package io.ackrecovery.benchmark;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieClient;
import org.apache.bookkeeper.proto.BookieProtocol;

/**
 * Reads closed ledgers on the connections of a client, and only copies the entries: the least that a replay must do.
 * Blocking.
 *
 * @param inBatches whether a request asks for the consecutive entries that its bookie has, or for one entry
 */
record BareReads(BookKeeper client, boolean inBatches) {

    /** Four numbers and a CRC32C. */
    private static final int HEADER_BYTES = 4 * Long.BYTES + Integer.BYTES;

    private static final int ENTRIES_IN_FLIGHT = 2_000;
    private static final int MAX_BATCH = 500;
    private static final int MAX_BATCH_BYTES = 4 << 20;

    /** Returns the payloads in order. */
    List<byte[]> read(List<Long> ledgers) throws Exception {
        List<byte[]> all = new ArrayList<>();
        for (long ledger : ledgers) {
            all.addAll(read(client.getLedgerMetadata(ledger).get()));
        }
        return all;
    }

    private List<byte[]> read(LedgerMetadata ledger) throws Exception {
        byte[][] entries = new byte[(int) ledger.getLastEntryId() + 1][];
        boolean isStriped = ledger.getEnsembleSize() > ledger.getWriteQuorumSize();
        int run = !inBatches ? 1 : isStriped ? ledger.getWriteQuorumSize() : MAX_BATCH;
        Semaphore room = new Semaphore(ENTRIES_IN_FLIGHT);
        for (int first = 0; first < entries.length; first += run) {
            int count = Math.min(run, entries.length - first);
            List<BookieId> ensemble = ledger.getEnsembleAt(first);
            // The first bookie of an entry also has the entries just before it.
            BookieId bookie = ensemble.get(isStriped ? (first + count - 1) % ensemble.size() : 0);
            room.acquire(count);
            request(bookie, ledger.getLedgerId(), first, count, entries, () -> room.release(count));
        }
        room.acquire(ENTRIES_IN_FLIGHT);
        if (Arrays.asList(entries).contains(null)) {
            throw new IOException("a read of ledger " + ledger.getLedgerId() + " has failed");
        }
        return List.of(entries);
    }

    private void request(BookieId bookie, long ledger, int first, int count, byte[][] entries, Runnable done) {
        BookieClient bookies = client.getClientCtx().getBookieClient();
        if (count == 1) {
            bookies.readEntry(
                    bookie,
                    ledger,
                    first,
                    (code, id, entry, stored, context) -> {
                        entries[first] = code == BKException.Code.OK ? payload(stored) : null;
                        done.run();
                    },
                    null,
                    BookieProtocol.FLAG_NONE);
            return;
        }
        bookies.batchReadEntries(
                bookie,
                ledger,
                first,
                count,
                MAX_BATCH_BYTES,
                (code, id, entry, batch, context) -> {
                    if (code == BKException.Code.OK) {
                        batch.retain();
                        for (int i = 0; i < batch.size(); i++) {
                            entries[first + i] = payload(batch.getBuffer(i));
                            batch.getBuffer(i).release();
                        }
                    }
                    done.run();
                },
                null,
                BookieProtocol.FLAG_NONE);
    }

    private static byte[] payload(ByteBuf stored) {
        return ByteBufUtil.getBytes(stored, stored.readerIndex() + HEADER_BYTES, stored.readableBytes() - HEADER_BYTES);
    }
}
