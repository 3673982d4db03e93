package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.internal.bookie.EntryCopy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.api.LedgerEntries;
import org.apache.bookkeeper.client.api.LedgerEntry;
import org.apache.bookkeeper.client.api.ReadHandle;

/**
 * The result of one read through a handle.
 *
 * @param entries consecutive; empty only if the first has found no room
 * @param averageBytes of the entries as stored
 */
record HandleEntries(List<LogEntry> entries, long averageBytes) {

    /** Copies the payloads and releases the buffers in the callback of the read, on every path. */
    static CompletableFuture<HandleEntries> read(ReadHandle handle, long first, int count, EntryCopy copy) {
        long last = first + count - 1;
        return Stages.call(() -> last > handle.getLastAddConfirmed()
                        ? handle.readUnconfirmedAsync(first, last)
                        : handle.readAsync(first, last))
                .thenApply(read -> copyOf(read, handle.getId(), first, copy));
    }

    private static HandleEntries copyOf(LedgerEntries read, long ledger, long first, EntryCopy copy) {
        List<LogEntry> copies = new ArrayList<>();
        long bytes = 0;
        int received = 0;
        try (read) {
            for (LedgerEntry entry : read) {
                long expected = first + received;
                if (entry.getEntryId() != expected) {
                    throw new IllegalStateException("expected entry " + expected + ", received " + entry.getEntryId());
                }
                bytes += entry.getEntryBuffer().readableBytes();
                byte[] payload = copies.size() == received ? copy.of(entry.getEntryBuffer()) : null;
                if (payload != null) {
                    copies.add(new LogEntry(new LogPosition(ledger, expected), payload));
                }
                received++;
            }
        }
        if (received == 0) {
            throw new IllegalStateException("expected entry " + first + ", received none");
        }
        return new HandleEntries(copies, bytes / received);
    }
}
