package io.ackrecovery.log.internal.budget;

import io.ackrecovery.log.internal.Priority;
import io.ackrecovery.log.internal.budget.Parts.Charge;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What one open log has of the {@link ReadBudget}, in bytes. The public methods are for that log; its replay goes through
 * {@link ReplayMemory}. Thread-safe.
 */
public final class Account {

    private final ReadBudget budget;
    private final Parts parts;
    private final Priority priority;
    private final Runnable dropKeptEntries;

    /** What the replay was granted for the batches that it holds or is about to read. */
    private long reserved;

    /** The batches that the replay has received and not yet applied. */
    private long heldByReplay;

    /** The entries that have arrived in the log's {@link Room}s, beyond what those have prepaid. */
    private long heldInRooms;

    /** Covers the reservation, or what is held if that is more. */
    private Charge charge = Charge.NONE;

    /** The read that the replay waits for. */
    private @Nullable Claim claim;

    private long yieldsUntilNanos;
    private boolean hasYielded;
    private boolean isParked;
    private boolean isClosed;

    Account(ReadBudget budget, Priority priority, Runnable dropKeptEntries) {
        this.budget = budget;
        this.priority = priority;
        this.dropKeptEntries = dropKeptEntries;
        parts = budget.parts();
        yieldsUntilNanos = budget.nanos();
    }

    /** Replaces the reservation, and returns how many of the bytes it has. Asking for more never loses any. */
    public long reserve(long bytes) {
        synchronized (budget) {
            reserved = Math.min(bytes, parts.capacity(charge, isParked));
            settle();
            return reserved;
        }
    }

    /** For a read of the log that begins now. One that no replay has announced never waits, and keeps all entries. */
    public Claim claim() {
        synchronized (budget) {
            return claim == null ? new Claim(this, false) : claim;
        }
    }

    /** Like {@link Claim#roomInAdvance}, for a request before the log's first read. */
    public Optional<Room> roomInAdvance(long bytes, long hasInAdvance) {
        synchronized (budget) {
            return new Claim(this, true).roomInAdvance(bytes, hasInAdvance);
        }
    }

    /** A reservation that comes later takes nothing from others. */
    public void close() {
        synchronized (budget) {
            isClosed = true;
        }
        hold(0, false);
    }

    // ReplayMemory calls and explains the following methods.

    void beginRead() {
        synchronized (budget) {
            claim = new Claim(this, true);
        }
    }

    void hold(long bytes, boolean isReading) {
        Claim ended = null;
        synchronized (budget) {
            heldByReplay = bytes;
            if (!isReading && claim != null) {
                ended = claim;
                claim = null;
                // What the read has prepaid passes to the replay, which now holds its entries.
                charge = parts.takeOver(charge, ended.leave());
            }
            settle();
        }
        if (ended != null) {
            ended.cancelWait();
        }
        budget.resume();
    }

    void park() {
        synchronized (budget) {
            isParked = true;
        }
    }

    void unpark() {
        synchronized (budget) {
            isParked = false;
        }
    }

    boolean isOverdrawn() {
        synchronized (budget) {
            return charge.overdraft() > 0;
        }
    }

    boolean blocksOthers() {
        synchronized (budget) {
            return isOverdrawn() && budget.isOverdraftAwaited();
        }
    }

    void yieldFor(Duration pause) {
        synchronized (budget) {
            yieldsUntilNanos = budget.nanos() + pause.toNanos();
            hasYielded = true;
        }
    }

    void returnOverdraft() {
        if (isOverdrawn()) {
            dropKeptEntries.run();
        }
    }

    // The callers of the following methods hold the budget's monitor.

    ReadBudget budget() {
        return budget;
    }

    Priority priority() {
        return priority;
    }

    boolean hasYielded() {
        return hasYielded;
    }

    boolean awaits(@Nullable Claim read) {
        return read != null && read == claim;
    }

    /** Whether the log leaves the overdraft to others: after it has yielded, or while its target still has entries. */
    boolean standsBack() {
        return heldByReplay > 0 || (parts.overdraftInUse() > 0 && yieldsUntilNanos - budget.nanos() > 0);
    }

    boolean mayOverdraw() {
        return parts.overdraftInUse() < ReadBudget.MAX_OVERDRAFT && !standsBack();
    }

    /** Whether the log can hold this much more without an overdraft. */
    boolean fits(long more) {
        return held() + more <= parts.capacity(charge, isParked);
    }

    boolean tryReserveMore(long bytes) {
        boolean fits = fits(bytes);
        if (fits) {
            reserve(held() + bytes);
        }
        return fits;
    }

    void cancelReservation() {
        reserved = 0;
        settle();
    }

    /** The caller must {@link #settle}. */
    void changeHeldInRooms(long difference) {
        heldInRooms += difference;
    }

    /** Brings the charge up to date with what the log has reserved and holds. */
    void settle() {
        charge = parts.recharge(charge, isClosed ? 0 : Math.max(reserved, held()), isParked);
    }

    private long held() {
        return heldByReplay + heldInRooms;
    }
}
