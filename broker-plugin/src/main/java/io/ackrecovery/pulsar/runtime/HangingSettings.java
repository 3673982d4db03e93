package io.ackrecovery.pulsar.runtime;

import io.ackrecovery.supervisor.settings.SettingsBinder;
import io.ackrecovery.supervisor.settings.SettingsBinder.Bounds;
import io.ackrecovery.supervisor.settings.SettingsBinder.Section;
import java.time.Duration;

/** The settings of the check and the commands, explained in {@code reference.conf}. */
@Section("ack-recovery.hanging")
public record HangingSettings(
        boolean enabled,
        @Bounds(min = "100ms", max = "1h") Duration interval,
        @Bounds(min = "100ms", max = "24h") Duration minAge,
        @Bounds(min = "1", max = "10000000") int maxTransactions,
        @Bounds(min = "1", max = "200") int maxQueries,
        @Bounds(min = "1", max = "10000000") int maxSearchEntries,
        @Bounds(min = "1s", max = "10m") Duration timeout) {

    /** A command waits for the coordinator, the topics, their logs and the participants in turn. */
    private static final int WAITS_OF_A_COMMAND = 5;

    public HangingSettings {
        SettingsBinder.check(
                HangingSettings.class,
                enabled,
                interval,
                minAge,
                maxTransactions,
                maxQueries,
                maxSearchEntries,
                timeout);
    }

    public Duration commandTimeout() {
        return timeout.multipliedBy(WAITS_OF_A_COMMAND);
    }
}
