package io.ackrecovery.log.internal.budget;

import com.google.common.math.LongMath;
import io.ackrecovery.log.internal.Priority;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** What one open log has of the {@link ReadBudget}, in bytes. Thread-safe. */
public final class Account {

    final ReadBudget budget;
    final Priority priority;

    /** For what the replay holds or is about to read. */
    private long reserved;

    /** By the replay. */
    private long held;

    /** In the log's {@link Room}s, beyond what those have paid for. */
    private long arrived;

    /** These three cover the reservation, or else what is held and has arrived. */
    private long own;

    private long taken;
    private long overdraft;

    private @Nullable Claim claim;
    private long yieldsUntil;
    boolean hasYielded;
    private boolean isParked;
    private boolean isClosed;

    Account(ReadBudget budget, Priority priority) {
        this.budget = budget;
        this.priority = priority;
        yieldsUntil = budget.timing.nanos();
    }

    /** Replaces the reservation, and returns how many of the bytes it has. Asking for more never loses any. */
    public long reserve(long bytes) {
        synchronized (budget) {
            reserved = Math.min(bytes, capacity());
            settle();
            return reserved;
        }
    }

    /** The replay is about to read. That read returns only what fits, and may wait for room. */
    public void beginRead() {
        synchronized (budget) {
            claim = new Claim(this, true);
        }
    }

    /** For a read of the log that begins now. Without {@link #beginRead}, it never waits, and keeps all entries. */
    public Claim claim() {
        synchronized (budget) {
            return claim == null ? new Claim(this, false) : claim;
        }
    }

    /**
     * Records what the replay holds, whether it fits or not.
     *
     * @param isReading false if the bytes include the result of the latest read, or that read was given up
     */
    public void hold(long bytes, boolean isReading) {
        Claim ended = null;
        synchronized (budget) {
            held = bytes;
            if (!isReading && claim != null) {
                ended = claim;
                claim = null;
                // What the read has paid for passes to the replay.
                long paid = ended.leave();
                taken += paid;
                budget.used += paid;
            }
            settle();
        }
        if (ended != null) {
            ended.cancelWait();
        }
        budget.resume();
    }

    /** Whether the attempt has given up its permit. Permits no longer bound the sum of the guaranteed parts then. */
    public void setParked(boolean parked) {
        synchronized (budget) {
            isParked = parked;
        }
    }

    public boolean isWaiting() {
        synchronized (budget) {
            return claim != null && !claim.room.isDone();
        }
    }

    public boolean isOverdrawn() {
        synchronized (budget) {
            return overdraft > 0;
        }
    }

    /** Whether a read waits for the overdraft that this log has. */
    public boolean blocksOthers() {
        synchronized (budget) {
            return overdraft > 0 && budget.isAwaited();
        }
    }

    /** Leaves the overdraft to other logs for this time, unless none uses it. */
    public void yieldFor(Duration pause) {
        synchronized (budget) {
            yieldsUntil = budget.timing.nanos() + pause.toNanos();
            hasYielded = true;
        }
    }

    /** A reservation that comes later takes nothing from others. */
    public void close() {
        synchronized (budget) {
            isClosed = true;
        }
        hold(0, false);
    }

    boolean awaits(@Nullable Claim read) {
        return read != null && read == claim;
    }

    /** Whether the log leaves the overdraft to others: after it has yielded, or while its target still has entries. */
    boolean standsBack() {
        return held > 0 || (budget.overdraft > 0 && yieldsUntil - budget.timing.nanos() > 0);
    }

    boolean mayOverdraw() {
        return budget.overdraft < ReadBudget.MAX_OVERDRAFT && !standsBack();
    }

    boolean fits(long more) {
        return held + arrived + more <= capacity();
    }

    boolean tryReserveMore(long bytes) {
        boolean fits = fits(bytes);
        if (fits) {
            reserve(held + arrived + bytes);
        }
        return fits;
    }

    /** The caller must {@link #settle}. */
    void addArrived(long bytes) {
        arrived += bytes;
    }

    private long capacity() {
        return LongMath.saturatedAdd(guaranteed(), budget.shareFor(taken));
    }

    private long guaranteed() {
        return isParked && budget.usedOfGuaranteed >= budget.shared() ? own : budget.guaranteed;
    }

    /** Divides what the log needs among the three parts. */
    void settle() {
        long needed = isClosed ? 0 : Math.max(reserved, held + arrived);
        long newOwn = Math.min(needed, guaranteed());
        long newTaken = Math.min(needed - newOwn, budget.shareFor(taken));
        long newOverdraft = needed - newOwn - newTaken;
        budget.usedOfGuaranteed += newOwn - own;
        budget.used += newTaken - taken;
        budget.overdraft += newOverdraft - overdraft;
        own = newOwn;
        taken = newTaken;
        overdraft = newOverdraft;
    }
}
