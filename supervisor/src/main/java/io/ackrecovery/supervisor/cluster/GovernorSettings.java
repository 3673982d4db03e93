package io.ackrecovery.supervisor.cluster;

import io.ackrecovery.supervisor.permit.PermitShare;
import io.ackrecovery.supervisor.settings.SettingsBinder;
import io.ackrecovery.supervisor.settings.SettingsBinder.Bounds;
import io.ackrecovery.supervisor.settings.SettingsBinder.Section;
import java.time.Duration;

/**
 * The settings of the recovery governor; documented in this module's {@code reference.conf}. Must be the same on all nodes of a cluster.
 */
@Section("ack-recovery.cluster")
public record GovernorSettings(
        @Bounds(min = "1", max = "1000000") int maxAttempts,
        @Bounds(min = "1", max = "1000000") int maxRetriesPerSecond,
        @Bounds(min = "1", max = "max-attempts") int fallbackPermits,
        Duration leaseTerm,
        @Bounds(min = "1s", max = "1d") Duration attemptLimit,
        @Bounds(min = "attempt-limit", max = "7d") Duration rememberFor,
        @Bounds(min = "10ms", max = "10s") Duration reportInterval,
        boolean fixedLimits) {

    public GovernorSettings {
        SettingsBinder.check(
                GovernorSettings.class,
                maxAttempts,
                maxRetriesPerSecond,
                fallbackPermits,
                leaseTerm,
                attemptLimit,
                rememberFor,
                reportInterval,
                fixedLimits);
        SettingsBinder.check(
                "ack-recovery.cluster.lease-term", leaseTerm, reportInterval.multipliedBy(6), Duration.ofHours(1));
    }

    /** Starts per second are shared in proportion to the permits, which keeps their sum below {@code max-retries-per-second}. */
    double retriesPerSecond(int permits) {
        return (double) permits * maxRetriesPerSecond / maxAttempts;
    }

    /** The limit of a node without a lease; a second limit of the same size applies to retries. */
    public PermitShare fallback() {
        return fixedLimits ? PermitShare.unpaced(fallbackPermits) : PermitShare.UNLIMITED;
    }

    /** Time from sending a lease until the last attempt under it has ended. */
    Duration aftermath() {
        return leaseTerm.plus(attemptLimit);
    }
}
