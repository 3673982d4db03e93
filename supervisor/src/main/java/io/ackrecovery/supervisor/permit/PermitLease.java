package io.ackrecovery.supervisor.permit;

import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.Objects;

/**
 * The permits that a supervisor may use for recoveries that are not urgent, until the lease expires. After that, new attempts are limited to the fallback permits, and running
 * attempts may continue for {@code attemptLimit}.
 *
 * @param share for recoveries that have not failed
 * @param retries for recoveries that have failed
 * @param expiresAt on the supervisor's {@link Ticker}
 * @param attemptLimit time from the expiry until the attempts beyond the fallback permits are ended; the oldest ones continue
 * @param grows whether the permits are only a start, to which the supervisor adds while its reads do not wait. Such a
 *     lease does not limit stalled attempts, nor a kind of recovery for which it has no permits
 */
public record PermitLease(
        PermitShare share, PermitShare retries, long expiresAt, Duration attemptLimit, boolean grows) {
    public PermitLease {
        Objects.requireNonNull(share, "share");
        Objects.requireNonNull(retries, "retries");
        Objects.requireNonNull(attemptLimit, "attemptLimit");
    }

    /** A lease that is an upper limit. */
    public PermitLease(PermitShare share, PermitShare retries, long expiresAt, Duration attemptLimit) {
        this(share, retries, expiresAt, attemptLimit, false);
    }

    /** The same lease with the limit for retries as its share. */
    public PermitLease ofRetries() {
        return new PermitLease(retries, retries, expiresAt, attemptLimit, grows);
    }
}
