package io.ackrecovery.log.internal;

import java.util.Comparator;

/** The request of one {@link Ticket} to one bookie, waiting or in flight. Guarded by {@link ReadWindows}. */
final class Turn {
    /**
     * Reads in advance get only the room that awaited reads leave. A bookie serves each ledger on one thread, so a
     * window of several ledgers is also answered sooner. Within a group, the oldest log goes first, so that shorter logs
     * which keep coming cannot starve it.
     */
    static final Comparator<Turn> ORDER = Comparator.<Turn, Boolean>comparing(turn -> !turn.ticket.awaited)
            .thenComparingInt(turn -> turn.group)
            .thenComparingLong(turn -> turn.ticket.priority.number())
            .thenComparingLong(turn -> turn.ticket.number);

    final Ticket ticket;
    final int group;
    final Window window;
    final Read.Request request;
    final boolean isHedge;
    long sentAt;

    /** Whether the window was full enough for a prompt answer to be a reason to grow. */
    boolean testsLimit;

    /** The time since {@link #sentAt}. Written without the monitor. */
    volatile long firstResponseNanos = Long.MAX_VALUE;

    /** Whether there was a response since the window has found the turn hanging. Written without the monitor. */
    volatile boolean resumed;

    Turn(Ticket ticket, Window window, boolean isHedge) {
        this.ticket = ticket;
        this.window = window;
        this.isHedge = isHedge;
        group = ticket.priority.group();
        request = ticket.read.requestTo(window.bookie);
    }

    long entries() {
        return request.entries();
    }

    /** Notes that the bookie has responded. Called for each entry, so it takes no lock. */
    void onResponse(long now) {
        if (firstResponseNanos == Long.MAX_VALUE) {
            firstResponseNanos = now - sentAt;
        }
        resumed = true;
        window.onResponse(now);
    }
}
