package io.ackrecovery.log.internal.budget;

import org.jspecify.annotations.Nullable;

/**
 * The heap for the entries of one request to storage. Each entry must get its room before it is copied. The room is free
 * again when its creator has {@linkplain #release released} it, and no {@link Claim} waits for it. Thread-safe.
 */
public final class Room {

    private final Account account;
    private final ReadBudget budget;
    private final boolean isLimited;
    private final boolean isInAdvance;

    /** The latest read that has waited for the request. */
    private @Nullable Claim claim;

    /** What the room itself has taken from the shared part. */
    private long prepaid;

    /** What the entries take beyond that. It counts towards the log's account. */
    private long chargedToAccount;

    /** The heap of the entries that were added. */
    private long filled;

    private long largestDropped;

    /** The creator until it releases the room, and each read that has waited for it and not ended. */
    private int holders = 1;

    private boolean isReleased;

    Room(Account account, boolean isLimited, boolean isInAdvance) {
        this.account = account;
        this.isLimited = isLimited;
        this.isInAdvance = isInAdvance;
        budget = account.budget();
    }

    /** Takes up to this many bytes of the shared part, and returns how many. Only once, before the request is sent. */
    public long reserve(long bytes) {
        synchronized (budget) {
            prepay(holders == 0 ? 0 : Math.min(bytes, budget.parts().sharedLimit(0)));
            return prepaid;
        }
    }

    /**
     * Returns whether an entry with this payload may be copied.
     *
     * @param mayOverdraw only if the entry reaches the replay without any further answer from storage
     */
    public boolean tryAdd(int payloadBytes, boolean mayOverdraw) {
        if (!isLimited) {
            return true;
        }
        long bytes = (long) payloadBytes + ReadBudget.ENTRY_BYTES;
        synchronized (budget) {
            long lacking = filled + bytes - prepaid - chargedToAccount;
            if (holders > 0 && (lacking <= 0 || tryGrow(lacking, mayOverdraw))) {
                filled += bytes;
                return true;
            }
            largestDropped = Math.max(largestDropped, bytes);
            return false;
        }
    }

    private boolean tryGrow(long bytes, boolean mayOverdraw) {
        if (isInAdvance && claim == null) {
            return tryPrepayInAdvance(bytes, prepaid);
        }
        if (!account.fits(bytes) && !(mayOverdraw && account.awaits(claim) && account.mayOverdraw())) {
            return false;
        }
        chargedToAccount += bytes;
        account.changeHeldInRooms(bytes);
        account.settle();
        return true;
    }

    /** The creator no longer refers to the entries. Can be repeated. */
    public void release() {
        synchronized (budget) {
            if (!isReleased) {
                isReleased = true;
                removeHolder();
                account.settle();
            }
        }
    }

    boolean tryPrepayInAdvance(long bytes, long hasInAdvance) {
        boolean fits = budget.parts().fitsInAdvance(bytes, hasInAdvance);
        if (fits) {
            prepay(bytes);
        }
        return fits;
    }

    private void prepay(long bytes) {
        prepaid += bytes;
        budget.parts().prepay(bytes, isInAdvance);
    }

    boolean tryRetainFor(Claim read) {
        if (holders == 0) {
            return false;
        }
        holders++;
        claim = read;
        return true;
    }

    /** Returns how much of the shared part that has freed. The caller must settle the account. */
    long removeHolder() {
        if (--holders > 0) {
            return 0;
        }
        long freed = prepaid;
        prepaid = 0;
        budget.parts().refund(freed, isInAdvance);
        account.changeHeldInRooms(-chargedToAccount);
        return freed;
    }

    long largestDropped() {
        return largestDropped;
    }
}
