package io.ackrecovery.benchmark;

import com.google.common.collect.Iterables;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.client.api.ReadHandle;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;

/** Reads ledgers with several reads in flight, in batches unless they are striped, and discards the entries. Blocking. */
final class BareReads {

    private static final int BATCH = 1_000;
    private static final int BATCH_BYTES = 4 << 20;
    private static final int STRIPED_BATCH = 100;
    private static final int IN_FLIGHT = 8;

    private BareReads() {}

    /** @return seconds */
    static double run(BookKeeper client, ManagedLedgerConfig config, List<Long> ledgers, long entries)
            throws Exception {
        long began = System.nanoTime();
        long read = 0;
        for (long ledger : ledgers) {
            ReadHandle handle = client.newOpenLedgerOp()
                    .withLedgerId(ledger)
                    .withDigestType(config.getDigestType())
                    .withPassword(config.getPassword())
                    .withRecovery(false)
                    .execute()
                    .get();
            read += all(handle);
            handle.close();
        }
        if (read != entries) {
            throw new IllegalStateException("read " + read + " entries of " + entries);
        }
        return (System.nanoTime() - began) / 1e9;
    }

    private static long all(ReadHandle handle) throws Exception {
        LedgerMetadata metadata = handle.getLedgerMetadata();
        int batch = metadata.getEnsembleSize() == metadata.getWriteQuorumSize() ? BATCH : STRIPED_BATCH;
        Queue<CompletableFuture<Integer>> running = new ArrayDeque<>();
        long end = handle.getLastAddConfirmed() + 1;
        long read = 0;
        for (long next = 0; next < end; next += batch) {
            // A bookie would also return the entries after the last confirmed one.
            int count = (int) Math.min(batch, end - next);
            running.add(handle.batchReadAsync(next, count, BATCH_BYTES).thenApply(entries -> {
                try (entries) {
                    return Iterables.size(entries);
                }
            }));
            while (running.size() >= (next + count == end ? 1 : IN_FLIGHT)) {
                read += running.remove().get();
            }
        }
        return read;
    }
}
