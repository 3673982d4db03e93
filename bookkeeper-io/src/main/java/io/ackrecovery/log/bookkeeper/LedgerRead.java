package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.internal.Ticket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A read of consecutive entries that has been handed to the windows. See {@link Ticket} for the methods.
 *
 * @param count the requested entries, to which a failure applies; a success can have fewer
 * @param tickets one for each set of bookies that stores some of the entries
 */
record LedgerRead(long first, int count, CompletableFuture<List<LogEntry>> entries, List<Ticket> tickets) {
    long end() {
        return first + count;
    }

    void promote() {
        tickets.forEach(Ticket::promote);
    }

    void abandon() {
        tickets.forEach(Ticket::abandon);
    }

    boolean isUnsent() {
        for (Ticket ticket : tickets) {
            if (ticket.isUnsent()) {
                return true;
            }
        }
        return false;
    }

    boolean isHeldBack() {
        return tickets.stream().anyMatch(Ticket::isHeldBack);
    }

    /** False if any part waits for a bookie that has stopped answering. */
    boolean isQueued() {
        List<Ticket> open =
                tickets.stream().filter(ticket -> ticket.bookie().isPresent()).toList();
        return !open.isEmpty() && open.stream().allMatch(Ticket::isQueued);
    }

    /** Prefers a bookie that has stopped answering. */
    Optional<String> bookie() {
        return tickets.stream()
                .filter(ticket -> !ticket.isQueued())
                .flatMap(ticket -> ticket.bookie().stream())
                .findFirst()
                .or(() -> tickets.stream()
                        .flatMap(ticket -> ticket.bookie().stream())
                        .findFirst());
    }
}
