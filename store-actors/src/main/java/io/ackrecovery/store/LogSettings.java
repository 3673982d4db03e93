package io.ackrecovery.store;

import com.typesafe.config.Config;
import io.ackrecovery.log.bookkeeper.ReadSettings;
import io.ackrecovery.supervisor.settings.SettingsBinder;
import io.ackrecovery.supervisor.settings.SettingsBinder.Bounds;
import io.ackrecovery.supervisor.settings.SettingsBinder.Section;
import java.time.Duration;

/** Reads {@code ack-recovery.log}: how logs are read from BookKeeper. */
@Section("ack-recovery.log")
record LogSettings(
        boolean batchReads,
        Duration batchTimeout,
        Duration batchRecheck,
        @Bounds(min = "0", max = "1GiB") int pipelineBytes) {

    LogSettings {
        SettingsBinder.check(LogSettings.class, batchReads, batchTimeout, batchRecheck, pipelineBytes);
    }

    /** @param readTimeout the deadline of a whole read, which must leave time to repeat an unanswered batch entry by entry */
    static ReadSettings create(Config config, Duration readTimeout) {
        LogSettings log = SettingsBinder.read(config, LogSettings.class);
        ReadSettings settings = new ReadSettings(log.batchReads, log.batchTimeout, log.batchRecheck, log.pipelineBytes);
        if (log.batchReads && log.batchTimeout.multipliedBy(2).compareTo(readTimeout) > 0) {
            throw new IllegalArgumentException(
                    "ack-recovery.log.batch-timeout must be at most half of ack-recovery.store.read-timeout: %d ms of %d ms"
                            .formatted(log.batchTimeout.toMillis(), readTimeout.toMillis()));
        }
        return settings;
    }
}
