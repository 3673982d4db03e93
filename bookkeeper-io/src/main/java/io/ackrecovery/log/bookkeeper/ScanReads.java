package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.internal.Read;
import io.ackrecovery.log.internal.Ticket;
import io.ackrecovery.log.internal.bookie.EntrySource;
import io.ackrecovery.log.internal.bookie.GapScan;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Sends the reads of one {@link GapScan} through the windows, and gives up those of silent bookies. Thread-safe. */
final class ScanReads {

    private final LedgerReader.Lane lane;
    private final Duration patience;
    private final BooleanSupplier isWanted;
    private final List<Ticket> open = new CopyOnWriteArrayList<>();

    ScanReads(LedgerReader.Lane lane, Duration patience, BooleanSupplier isWanted) {
        this.lane = lane;
        this.patience = patience;
        this.isWanted = isWanted;
    }

    /** Shows what the scan waits for at any time. */
    LedgerRead asRead() {
        return new LedgerRead(0, 0, new CompletableFuture<>(), open);
    }

    CompletableFuture<Void> send(Read read) {
        if (!isWanted.getAsBoolean()) {
            return CompletableFuture.failedFuture(EntrySource.abandoned());
        }
        Ticket ticket = lane.windows().submit(read, lane.priority(), true, lane.hedgeAfter());
        open.add(ticket);
        return endOf(ticket).whenComplete((ended, failure) -> {
            ticket.abandon();
            open.remove(ticket);
        });
    }

    private CompletableFuture<Void> endOf(Ticket ticket) {
        return ticket.done()
                .thenApply(complete -> true)
                .completeOnTimeout(false, patience.toMillis(), TimeUnit.MILLISECONDS)
                .thenCompose(isDone -> !isDone && (ticket.isQueued() || ticket.isHeldBack())
                        ? waitAgain(ticket)
                        : CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<Void> waitAgain(Ticket ticket) {
        return isWanted.getAsBoolean() ? endOf(ticket) : CompletableFuture.failedFuture(EntrySource.abandoned());
    }
}
