package io.ackrecovery.supervisor.permit;

import io.ackrecovery.supervisor.policy.Ticker;
import java.util.concurrent.TimeUnit;

/**
 * Applies the current {@link PermitLease}: how many attempts may run, and how many may start per second. Without a valid lease the
 * fallback applies.
 */
public final class LeaseLimit {
    /** Unused starts accumulate for up to this time, since timers are no more precise. At least one can always accumulate. */
    private static final double BURST_SECONDS = 0.1;

    private static final double SECOND = TimeUnit.SECONDS.toNanos(1);
    /** Tolerance for rounding errors in the sum of fractions. */
    private static final double ROUNDING_ERROR = 1e-6;

    private final PermitShare own;
    private final boolean paced;
    private final Ticker ticker;
    private PermitLease lease;
    private double starts = 1;
    private long filledAt;

    public LeaseLimit(PermitShare own, Ticker ticker) {
        this(own, false, ticker);
    }

    /** @param paced whether the permits grow from one while there is no growing lease */
    LeaseLimit(PermitShare own, boolean paced, Ticker ticker) {
        this.own = own;
        this.paced = paced;
        this.ticker = ticker;
        this.filledAt = ticker.nanos();
    }

    void lease(PermitLease next) {
        fill();
        lease = next;
    }

    int permits() {
        return share().permits();
    }

    int leased() {
        return isLeased() ? lease.share().permits() : 0;
    }

    /** The permits that {@link LeaseGrowth} adds to, or 0 if it does not apply. */
    int growsFrom() {
        int leased = leased();
        if (leased > 0 && lease.grows()) {
            return leased;
        }
        return paced ? 1 : 0;
    }

    /** Returns whether an attempt may start now. If so, counts it as started. */
    boolean tryStart() {
        fill();
        if (starts < 1 - ROUNDING_ERROR) {
            return false;
        }
        starts = Math.max(0, starts - 1);
        return true;
    }

    /** Nanoseconds until the next start or the end of the lease, whichever is first; {@link Long#MAX_VALUE} for never. */
    long nanosToNextPermit() {
        fill();
        double rate = share().startsPerSecond();
        double untilStart = starts < 1 && rate > 0 ? (1 - starts) / rate * SECOND : Long.MAX_VALUE;
        long untilExpiry = isLeased() ? lease.expiresAt() - ticker.nanos() : Long.MAX_VALUE;
        return Math.max(1, Math.min((long) Math.ceil(untilStart), untilExpiry));
    }

    /** The number of permits without a lease. */
    int fallbackPermits() {
        return own.permits();
    }

    private PermitShare share() {
        if (!isLeased()) {
            return own;
        }
        return lease.grows() ? PermitShare.UNLIMITED : lease.share();
    }

    private boolean isLeased() {
        return lease != null && lease.expiresAt() - ticker.nanos() > 0;
    }

    private void fill() {
        long now = ticker.nanos();
        double rate = share().startsPerSecond();
        double most = Math.max(1, rate * BURST_SECONDS);
        double gained = now == filledAt ? 0 : (now - filledAt) / SECOND * rate;
        starts = Double.isInfinite(rate) ? Double.POSITIVE_INFINITY : Math.min(most, starts + gained);
        filledAt = now;
    }
}
