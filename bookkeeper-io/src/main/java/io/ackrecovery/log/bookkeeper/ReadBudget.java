package io.ackrecovery.log.bookkeeper;

/**
 * The heap for the entries that the replays of a node have requested and not yet applied. Each {@link Account} has a part
 * that no other can take, so that sick logs cannot use up the budget. The rest is shared: nothing takes more of it than
 * it leaves free. Never waits. Thread-safe, and calls nothing under its monitor.
 */
final class ReadBudget {

    private final long maxInAdvance;
    private final long shared;
    private final long guaranteed;

    /** Of the shared part, like {@link #inAdvance}, which it includes. */
    private long used;

    private long inAdvance;

    /** All in bytes; see {@link ReadSettings}. */
    ReadBudget(long maxInAdvance, long shared, long guaranteed) {
        this.maxInAdvance = maxInAdvance;
        this.shared = shared;
        this.guaranteed = guaranteed;
    }

    /**
     * Takes the bytes for a read in advance, or none.
     *
     * @param held what the asking {@link ReadPipeline} has already
     */
    synchronized boolean tryTake(long bytes, long held) {
        boolean fits = held + bytes <= Math.min(maxInAdvance - inAdvance, shared - used) - bytes;
        if (fits) {
            used += bytes;
            inAdvance += bytes;
        }
        return fits;
    }

    synchronized void release(long bytes) {
        used -= bytes;
        inAdvance -= bytes;
    }

    synchronized long used() {
        return used;
    }

    Account newAccount() {
        return new Account();
    }

    /** What one holder of entries has reserved. */
    final class Account {

        private long taken;
        private boolean isClosed;

        private Account() {}

        /** Replaces the reservation, and returns how many of the bytes it has. Asking for more never loses any. */
        long reserve(long bytes) {
            synchronized (ReadBudget.this) {
                long wanted = isClosed ? 0 : Math.max(0, bytes - guaranteed);
                used -= taken;
                taken = Math.min(wanted, Math.max(taken, (shared - used) / 2));
                used += taken;
                return Math.min(bytes, guaranteed) + taken;
            }
        }

        /** A reservation that comes later takes nothing from others. */
        void close() {
            synchronized (ReadBudget.this) {
                isClosed = true;
                reserve(0);
            }
        }
    }
}
