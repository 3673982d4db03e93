package io.ackrecovery.pulsar.operations.hanging.access;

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
}
