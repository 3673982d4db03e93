package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.supervisor.settings.SettingsBinder;
import io.ackrecovery.supervisor.settings.SettingsBinder.Bounds;
import io.ackrecovery.supervisor.settings.SettingsBinder.Section;
import java.time.Duration;

/** The settings of {@link CheckpointSchedule}, explained in {@code reference.conf}. */
@Section("ack-recovery.checkpoint")
public record CheckpointSettings(
        boolean enabled,
        boolean forSize,
        boolean afterSeek,
        @Bounds(min = "100", max = "100000000") int minEntries,
        @Bounds(min = "64KiB", max = "512MiB") int maxBytes,
        @Bounds(min = "100ms", max = "1h") Duration interval,
        @Bounds(min = "1ms", max = "1s") Duration maxHold,
        @Bounds(min = "100", max = "10000000") int maxRate,
        @Bounds(min = "1s", max = "1h") Duration timeout) {

    public CheckpointSettings {
        SettingsBinder.check(
                CheckpointSettings.class,
                enabled,
                forSize,
                afterSeek,
                minEntries,
                maxBytes,
                interval,
                maxHold,
                maxRate,
                timeout);
    }

    boolean isAnyOn() {
        return enabled && (forSize || afterSeek);
    }

    public CheckpointSettings disabled() {
        return new CheckpointSettings(
                false, forSize, afterSeek, minEntries, maxBytes, interval, maxHold, maxRate, timeout);
    }
}
