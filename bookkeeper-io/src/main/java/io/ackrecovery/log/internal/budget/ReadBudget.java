package io.ackrecovery.log.internal.budget;

import io.ackrecovery.log.internal.Priority;
import io.ackrecovery.log.internal.Timing;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The heap for the entries that the replays of a node have requested and not yet applied, in bytes. It has three parts:
 *
 * <ul>
 *   <li>Each {@link Account} has a <i>guaranteed</i> part, so that sick logs cannot use up the budget.
 *   <li>Nothing takes more of the <i>shared</i> part than it leaves free.
 *   <li>The <i>overdraft</i> is for entries that fit neither. Reads wait only for this part. It holds only entries that
 *       have arrived, so it empties without any help from storage.
 * </ul>
 *
 * <p>{@link Parts} counts them, and this class has the queue of the reads that wait. It is bounded by the logs, each
 * of which has one read. Thread-safe, and calls nothing under its monitor.
 */
public final class ReadBudget {

    /** What a status names in place of a server while a read waits for room. */
    public static final String NAME = "replay-memory";

    /** The heap of a decoded record, in a JVM without compressed pointers. */
    public static final int RECORD_BYTES = 96;

    /** The heap of an entry with one record, besides the payload. */
    public static final int ENTRY_BYTES = 96 + RECORD_BYTES;

    /**
     * An entry of any size is accepted below this overdraft. It exceeds Pulsar's default limit for an entry, so that one
     * stuck entry blocks no other.
     */
    public static final long MAX_OVERDRAFT = 6 << 20;

    private static final long TICK = TimeUnit.MILLISECONDS.toNanos(200);

    private final Timing timing;
    private final Parts parts;
    private final NavigableSet<Claim> waiting = new TreeSet<>(Claim.ORDER);

    /** The reads that were resumed for the overdraft. They hold back others only until the next tick, since they may hang. */
    private final Set<Claim> resumed = new HashSet<>();

    private long lastClaimNumber;
    private boolean ticking;

    /** See {@code ReadSettings} for the sizes. */
    public ReadBudget(long maxInAdvance, long shared, long guaranteed, Timing timing) {
        this.timing = timing;
        parts = new Parts(guaranteed, shared, maxInAdvance);
    }

    /** @param dropKeptEntries releases the entries that the log keeps for its next read; runs without the monitor */
    public Account newAccount(Priority log, Runnable dropKeptEntries) {
        return new Account(this, log, dropKeptEntries);
    }

    /** The size of the shared part. */
    public long shared() {
        return parts.sharedSize();
    }

    /** What is held or reserved, in all three parts. */
    public synchronized long total() {
        return parts.totalInUse();
    }

    Parts parts() {
        return parts;
    }

    long nanos() {
        return timing.nanos();
    }

    long nextClaimNumber() {
        return ++lastClaimNumber;
    }

    /** Whether a read would be resumed if the overdraft had room. */
    boolean isOverdraftAwaited() {
        return waiting.stream().anyMatch(claim -> !claim.account().standsBack());
    }

    void enqueue(Claim claim) {
        waiting.add(claim);
    }

    void dequeue(Claim claim) {
        waiting.remove(claim);
        resumed.remove(claim);
    }

    /** Resumes the first reads for which there is room. Call this without the monitor. */
    void resume() {
        resume(false);
    }

    /** Only a tick looks at the whole queue, for smaller entries that fit by now. */
    private void resume(boolean isTick) {
        List<CompletableFuture<Void>> ready = new ArrayList<>();
        boolean needsTick;
        synchronized (this) {
            if (isTick) {
                ticking = false;
                resumed.clear();
            }
            for (Iterator<Claim> queue = waiting.iterator(); queue.hasNext(); ) {
                Claim claim = queue.next();
                if (claim.account().tryReserveMore(claim.awaitedBytes()) || tryResumeForOverdraft(claim)) {
                    queue.remove();
                    ready.add(claim.resumption());
                } else if (!isTick && !claim.account().standsBack()) {
                    break;
                }
            }
            needsTick = !ticking && !waiting.isEmpty();
            ticking |= needsTick;
        }
        if (needsTick) {
            timing.after(TICK, () -> resume(true));
        }
        ready.forEach(room -> room.complete(null));
    }

    private boolean tryResumeForOverdraft(Claim claim) {
        return claim.account().mayOverdraw()
                && parts.overdraftInUse()
                                + resumed.stream()
                                        .mapToLong(Claim::awaitedBytes)
                                        .sum()
                        < MAX_OVERDRAFT
                && resumed.add(claim);
    }
}
