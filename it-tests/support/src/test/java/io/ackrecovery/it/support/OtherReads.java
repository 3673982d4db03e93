package io.ackrecovery.it.support;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.DigestType;
import org.apache.bookkeeper.client.api.ReadHandle;
import org.apache.bookkeeper.client.api.WriteHandle;

/** A neighbour of the recoveries: reads other ledgers through a broker's client, as its consumers do. Blocking. */
public final class OtherReads {
    private static final int LEDGERS = 16;
    private static final int BACKLOG = 100;
    private static final int COPIES = 2;
    private static final int INTERVAL_MILLIS = 50;

    private final List<ReadHandle> ledgers = new ArrayList<>();

    /** What the neighbour has seen during some work, and the result of that work. */
    public record Seen<T>(T result, int reads, int failed, double slowestSeconds) {}

    private record Read(boolean failed, long nanos) {}

    /** Writes the ledgers. */
    public OtherReads(BookKeeper client) throws Exception {
        for (int i = 0; i < LEDGERS; i++) {
            WriteHandle ledger = client.newCreateLedgerOp()
                    .withEnsembleSize(COPIES)
                    .withWriteQuorumSize(COPIES)
                    .withAckQuorumSize(COPIES)
                    .withDigestType(DigestType.CRC32C)
                    .withPassword(new byte[0])
                    .execute()
                    .get(1, TimeUnit.MINUTES);
            CompletableFuture.allOf(Stream.generate(() -> ledger.appendAsync(new byte[100]))
                            .limit(2 * BACKLOG)
                            .toArray(CompletableFuture<?>[]::new))
                    .get(1, TimeUnit.MINUTES);
            ledger.close();
            ledgers.add(ledger);
        }
    }

    /** Reads until the work is done, and then waits for all responses. */
    public <T> Seen<T> during(Callable<T> work) throws Exception {
        Queue<CompletableFuture<Read>> reads = new ConcurrentLinkedQueue<>();
        AtomicInteger next = new AtomicInteger();
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        ScheduledFuture<?> reading = timer.scheduleAtFixedRate(
                () -> reads.add(readOne(next.getAndIncrement())), 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        T result;
        try {
            result = work.call();
        } finally {
            reading.cancel(false);
            timer.shutdown();
        }
        List<Read> answered = reads.stream().map(CompletableFuture::join).toList();
        return new Seen<>(
                result,
                answered.size(),
                (int) answered.stream().filter(Read::failed).count(),
                answered.stream().mapToLong(Read::nanos).max().orElse(0) / 1e9);
    }

    /** Keeps the bookies busy until the work is done: each ledger is read again and again, as a backlog is. */
    public <T> T withBacklogs(Callable<T> work) throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        List<CompletableFuture<Void>> readers =
                ledgers.stream().map(ledger -> readUntil(done, ledger)).toList();
        try {
            return work.call();
        } finally {
            done.set(true);
            readers.forEach(CompletableFuture::join);
        }
    }

    /** No two requests in flight are for the same entry, because the client lets the later one take the response. */
    private CompletableFuture<Read> readOne(int number) {
        int entry = BACKLOG + number / LEDGERS % BACKLOG;
        return read(ledgers.get(number % LEDGERS), entry, entry);
    }

    private static CompletableFuture<Void> readUntil(AtomicBoolean done, ReadHandle ledger) {
        return read(ledger, 0, BACKLOG - 1).thenCompose(read -> {
            if (read.failed()) {
                throw new IllegalStateException("a read of ledger " + ledger.getId() + " has failed");
            }
            return done.get() ? CompletableFuture.completedFuture(null) : readUntil(done, ledger);
        });
    }

    private static CompletableFuture<Read> read(ReadHandle ledger, int first, int last) {
        long began = System.nanoTime();
        return ledger.readAsync(first, last).handle((entries, failure) -> {
            if (failure == null) {
                entries.close();
            }
            return new Read(failure != null, System.nanoTime() - began);
        });
    }
}
