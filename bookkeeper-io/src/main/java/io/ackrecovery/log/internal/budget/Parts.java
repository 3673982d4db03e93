package io.ackrecovery.log.internal.budget;

import com.google.common.math.LongMath;

/**
 * The three parts of a {@link ReadBudget}: their sizes, and the node's only counters of what is in use, in bytes. The
 * caller must hold the budget's monitor.
 */
final class Parts {

    /** What one {@link Account} has of each part. */
    record Charge(long guaranteed, long shared, long overdraft) {
        static final Charge NONE = new Charge(0, 0, 0);
    }

    private final long guaranteedPerLog;
    private final long sharedSize;
    private final long maxInAdvance;

    private long guaranteedInUse;

    /** The charges of accounts, and what {@link Room}s have prepaid. */
    private long sharedInUse;

    /** The portion of {@link #sharedInUse} that is for requests in advance. */
    private long sharedInAdvance;

    private long overdraftInUse;

    Parts(long guaranteedPerLog, long sharedSize, long maxInAdvance) {
        this.guaranteedPerLog = guaranteedPerLog;
        this.sharedSize = sharedSize;
        this.maxInAdvance = maxInAdvance;
    }

    long sharedSize() {
        return sharedSize;
    }

    long totalInUse() {
        return guaranteedInUse + sharedInUse + overdraftInUse;
    }

    long overdraftInUse() {
        return overdraftInUse;
    }

    /** The most that an account with this charge can have without an overdraft. */
    long capacity(Charge charge, boolean isParked) {
        return LongMath.saturatedAdd(guaranteedLimit(charge, isParked), sharedLimit(charge.shared()));
    }

    /** Replaces an account's charge with one for these bytes. It fills the guaranteed part first, and the overdraft last. */
    Charge recharge(Charge before, long bytes, boolean isParked) {
        long guaranteed = Math.min(bytes, guaranteedLimit(before, isParked));
        long shared = Math.min(bytes - guaranteed, sharedLimit(before.shared()));
        return replace(before, new Charge(guaranteed, shared, bytes - guaranteed - shared));
    }

    /** Charges an account with bytes that a {@link Room} has just returned, so that no other log takes them. */
    Charge takeOver(Charge before, long sharedBytes) {
        return replace(before, new Charge(before.guaranteed(), before.shared() + sharedBytes, before.overdraft()));
    }

    private Charge replace(Charge before, Charge after) {
        guaranteedInUse += after.guaranteed() - before.guaranteed();
        sharedInUse += after.shared() - before.shared();
        overdraftInUse += after.overdraft() - before.overdraft();
        return after;
    }

    /** Takes bytes of the shared part for a {@link Room}. The caller has checked that they fit. */
    void prepay(long bytes, boolean isInAdvance) {
        sharedInUse += bytes;
        sharedInAdvance += isInAdvance ? bytes : 0;
    }

    void refund(long bytes, boolean isInAdvance) {
        prepay(-bytes, isInAdvance);
    }

    /** A holder can have half of what the others leave free of the shared part, and never loses what it has now. */
    long sharedLimit(long hasNow) {
        return Math.max(hasNow, (sharedSize - sharedInUse + hasNow) / 2);
    }

    /** Whether a log can request more in advance, and still leave as much free as it then has in advance. */
    boolean fitsInAdvance(long bytes, long hasInAdvance) {
        long free = Math.min(maxInAdvance - sharedInAdvance, sharedSize - sharedInUse);
        return hasInAdvance + bytes <= free - bytes;
    }

    /** Permits bound the sum of the guaranteed parts. A parked attempt has none, so it cannot grow once that sum is large. */
    private long guaranteedLimit(Charge charge, boolean isParked) {
        return isParked && guaranteedInUse >= sharedSize ? charge.guaranteed() : guaranteedPerLog;
    }
}
