package io.ackrecovery.pulsar.store;

import io.ackrecovery.supervisor.settings.SettingsBinder;
import io.ackrecovery.supervisor.settings.SettingsBinder.Bounds;
import io.ackrecovery.supervisor.settings.SettingsBinder.Section;
import java.time.Duration;

/** The settings of {@link CheckpointSchedule}, explained in {@code reference.conf}. */
@Section("ack-recovery.checkpoint")
record CheckpointSettings(
        boolean enabled,
        boolean forSize,
        @Bounds(min = "100", max = "100000000") int minEntries,
        @Bounds(min = "100ms", max = "1h") Duration interval,
        @Bounds(min = "1ms", max = "1s") Duration maxHold,
        @Bounds(min = "100", max = "10000000") int maxRate,
        @Bounds(min = "1s", max = "1h") Duration timeout) {

    CheckpointSettings {
        SettingsBinder.check(
                CheckpointSettings.class, enabled, forSize, minEntries, interval, maxHold, maxRate, timeout);
    }
}
