package io.ackrecovery.log.internal.bookie;

import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.net.BookieId;
import org.jspecify.annotations.Nullable;

/**
 * The requests that a {@link BookieRange} sends to single bookies about one ledger. No method blocks. Each request gets
 * one response, on any thread, with a code of {@link BKException.Code}. The buffers are valid only during the callback.
 */
public interface BookieLedger {
    /** The entry is null unless the code is OK. */
    interface EntryCallback {
        void onResponse(int code, long entryId, @Nullable ByteBuf entry);
    }

    /** There can be fewer entries than requested, and there are none unless the code is OK. */
    interface BatchCallback {
        void onResponse(int code, List<ByteBuf> entries);
    }

    long id();

    /** Sends one request for each entry. */
    void read(BookieId bookie, long[] entryIds, EntryCallback callback);

    /** Has no effect, and takes no lock. */
    boolean supportsBatches(BookieId bookie);

    void readBatch(BookieId bookie, long first, int count, int maxBytes, BatchCallback callback);

    /** Returns the payload of a stored entry, in the same buffer. */
    ByteBuf verify(long entryId, ByteBuf entry) throws BKException.BKDigestMatchException;

    /** A bookie that has the ledger lacks this entry, or cannot read it. */
    default void onHole(long entryId) {}

    /** What a {@link BookieSource} needs to choose bookies. */
    interface OfClient extends BookieLedger {
        BookKeeper client();

        /** The highest entry that {@link #onHole} has received. */
        AtomicLong lastHole();

        /** Finds out in the background whether the bookie supports batch reads. */
        void probe(BookieId bookie);
    }
}
