package io.ackrecovery.supervisor;

import com.typesafe.config.Config;
import io.ackrecovery.supervisor.permit.OutageSettings;
import io.ackrecovery.supervisor.policy.Pacing;
import io.ackrecovery.supervisor.settings.SettingsBinder;
import io.ackrecovery.supervisor.settings.SettingsBinder.Bounds;
import io.ackrecovery.supervisor.settings.SettingsBinder.Section;
import java.time.Duration;

/**
 * The settings of a {@link RecoverySupervisor}; documented in this module's {@code reference.conf}. The constructors throw {@link
 * IllegalArgumentException} naming the key of a value that is out of bounds.
 */
@Section("ack-recovery.supervisor")
public record SupervisorSettings(
        @Bounds(min = "1", max = "100000") int maxPermits,
        @Bounds(min = "1", max = "100000") int maxRetryPermits,
        @Bounds(min = "10ms", max = "1h") Duration stalledAfter,
        @Bounds(min = "1", max = "10000000") int maxRecoveries,
        @Bounds(min = "1", max = "100000") int maxGaps,
        Pacing pacing,
        @Bounds(min = "100ms", max = "1d") Duration housekeepingInterval,
        @Bounds(min = "100ms", max = "1h") Duration closeTimeout,
        @Bounds(min = "1", max = "100000") int statusPageSize,
        @Bounds(min = "1", max = "10000") int warningsPerSecond,
        OutageSettings outage,
        boolean paceRetries,
        @Bounds(min = "100ms", max = "7d") Duration attemptTimeout) {

    public SupervisorSettings {
        SettingsBinder.check(
                SupervisorSettings.class,
                maxPermits,
                maxRetryPermits,
                stalledAfter,
                maxRecoveries,
                maxGaps,
                pacing,
                housekeepingInterval,
                closeTimeout,
                statusPageSize,
                warningsPerSecond,
                outage,
                paceRetries,
                attemptTimeout);
    }

    /**
     * Reads {@code ack-recovery.supervisor}.
     *
     * @param config must include this module's {@code reference.conf}, as the configuration of an actor system does
     * @throws IllegalArgumentException naming the key that is missing, unknown, of the wrong type or out of bounds
     */
    public static SupervisorSettings create(Config config) {
        return SettingsBinder.read(config, SupervisorSettings.class);
    }
}
