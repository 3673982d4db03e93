package io.ackrecovery.log.internal;

import java.util.Comparator;

/** The request of one {@link Ticket} to one bookie, waiting or in flight. Guarded by {@link ReadWindows}. */
final class Turn {
    /**
     * Reads in advance get only the room that awaited reads leave. A bookie serves each ledger on one thread, so a
     * window of several ledgers is also answered sooner. Among logs of similar size, the oldest goes first, so that
     * shorter logs which keep coming cannot starve it.
     */
    static final Comparator<Turn> ORDER = Comparator.<Turn, Boolean>comparing(turn -> !turn.ticket.awaited)
            .thenComparingInt(turn -> turn.sizeClass)
            .thenComparingLong(turn -> turn.ticket.priority.number())
            .thenComparingLong(turn -> turn.ticket.number);

    /** A bookie with Pulsar's settings reads so many entries ahead, up to half of its cache. */
    private static final int READ_AHEAD_ENTRIES = 1_000;

    private static final long MAX_PROBED_BYTES = 256 << 10;

    final Ticket ticket;
    final int sizeClass;
    final Window window;
    final Read.Request request;
    final boolean isHedge;
    final Pace pace;
    long sentAt;

    /** That of its log when the turn was sent. It stays, so that a group never has more in flight than it was allowed. */
    Pace.Speed speed = Pace.Speed.UNKNOWN;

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
        sizeClass = ticket.priority.sizeClass();
        pace = window.paceOf(ticket);
        request = ticket.read.requestTo(window.bookie);
    }

    long entries() {
        return request.entries();
    }

    /**
     * Estimates how much the bookie reads if it misses these entries in its cache. 0 if that is no reason to wait: the log
     * is urgent, this read hedges or is the log's only one, or the bookie does not read ahead.
     */
    long readAheadBytes() {
        Priority log = ticket.priority;
        return log.urgent() || isHedge || ticket.read.isStriped() || entries() == 0 || request.bytes() >= log.bytes()
                ? 0
                : Math.min(log.bytes(), READ_AHEAD_ENTRIES * request.bytes() / entries());
    }

    /** Whether one entry is a small part of this read. */
    boolean isCheapToProbe() {
        return entries() >= Limit.MIN && request.bytes() <= MAX_PROBED_BYTES;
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
