package io.ackrecovery.admin.brokers;

import io.ackrecovery.supervisor.settings.SettingsBinder;
import io.ackrecovery.supervisor.settings.SettingsBinder.Bounds;
import io.ackrecovery.supervisor.settings.SettingsBinder.Section;
import java.time.Duration;

/** The limits of {@link Brokers}, explained in this module's {@code reference.conf}. */
@Section("ack-recovery.gather")
public record GatherSettings(
        @Bounds(min = "100ms", max = "5m") Duration timeout,
        @Bounds(min = "8", max = "10000") int maxRequests,
        @Bounds(min = "1KiB", max = "256MiB") int maxAnswerBytes,
        @Bounds(min = "1KiB", max = "1GiB") int maxBytes,
        @Bounds(min = "1", max = "100000") int maxPageSize) {

    public GatherSettings {
        SettingsBinder.check(GatherSettings.class, timeout, maxRequests, maxAnswerBytes, maxBytes, maxPageSize);
    }
}
