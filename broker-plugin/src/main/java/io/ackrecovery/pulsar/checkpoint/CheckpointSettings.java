package io.ackrecovery.pulsar.checkpoint;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.supervisor.settings.SettingsBinder;
import io.ackrecovery.supervisor.settings.SettingsBinder.Bounds;
import io.ackrecovery.supervisor.settings.SettingsBinder.Section;
import java.time.Duration;
import java.util.Map;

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

    /**
     * Turns on {@code for-size} if other settings ask for it, unless its own switch is set.
     *
     * @param given the operator's settings, without defaults
     */
    public static Config withImplied(Config given) {
        String section = "ack-recovery.checkpoint.";
        // With the value false, it overrides what is implied here.
        boolean isEnabledGiven = given.hasPath(section + "enabled");
        boolean hasThreshold = given.hasPath(section + "min-entries") || given.hasPath(section + "max-rate");
        return given.withFallback(ConfigFactory.parseMap(Map.of(section + "for-size", isEnabledGiven || hasThreshold)));
    }

    boolean isAnyOn() {
        return enabled && (forSize || afterSeek);
    }

    public CheckpointSettings disabled() {
        return new CheckpointSettings(
                false, forSize, afterSeek, minEntries, maxBytes, interval, maxHold, maxRate, timeout);
    }
}
