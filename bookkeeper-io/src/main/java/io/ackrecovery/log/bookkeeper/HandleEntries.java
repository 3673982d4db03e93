package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.bookkeeper.client.api.LedgerEntries;
import org.apache.bookkeeper.client.api.LedgerEntry;
import org.apache.bookkeeper.client.api.ReadHandle;

/**
 * The result of one read through a handle.
 *
 * @param entries consecutive, and at least one
 * @param averageBytes of the entries as stored
 */
record HandleEntries(List<LogEntry> entries, long averageBytes) {

    /**
     * Copies the payloads and releases the buffers in the callback of the read, on every path.
     *
     * @param copy returns the needed bytes of an entry
     */
    static CompletableFuture<HandleEntries> read(
            ReadHandle handle, long first, int count, Function<ByteBuf, byte[]> copy) {
        long last = first + count - 1;
        return Stages.call(() -> last > handle.getLastAddConfirmed()
                        ? handle.readUnconfirmedAsync(first, last)
                        : handle.readAsync(first, last))
                .thenApply(read -> copyOf(read, handle.getId(), first, copy));
    }

    private static HandleEntries copyOf(LedgerEntries read, long ledger, long first, Function<ByteBuf, byte[]> copy) {
        List<LogEntry> copies = new ArrayList<>();
        long bytes = 0;
        try (read) {
            for (LedgerEntry entry : read) {
                long expected = first + copies.size();
                if (entry.getEntryId() != expected) {
                    throw new IllegalStateException("expected entry " + expected + ", received " + entry.getEntryId());
                }
                bytes += entry.getEntryBuffer().readableBytes();
                copies.add(new LogEntry(new LogPosition(ledger, expected), copy.apply(entry.getEntryBuffer())));
            }
        }
        if (copies.isEmpty()) {
            throw new IllegalStateException("expected entry " + first + ", received none");
        }
        return new HandleEntries(copies, bytes / copies.size());
    }
}
