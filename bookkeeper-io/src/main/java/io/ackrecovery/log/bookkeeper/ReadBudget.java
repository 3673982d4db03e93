package io.ackrecovery.log.bookkeeper;

/** The bytes that all {@link ReadPipeline}s of a node may have requested in advance. Never waits. Thread-safe. */
final class ReadBudget {

    private final long limit;
    private long used;

    ReadBudget(long limit) {
        this.limit = limit;
    }

    /**
     * A pipeline gets no more than it leaves free, so that the first one cannot take all.
     *
     * @param held what the asking pipeline has already
     */
    synchronized boolean tryTake(long bytes, long held) {
        boolean fits = held + bytes <= limit - used - bytes;
        if (fits) {
            used += bytes;
        }
        return fits;
    }

    synchronized void release(long bytes) {
        used -= bytes;
    }

    synchronized long used() {
        return used;
    }
}
