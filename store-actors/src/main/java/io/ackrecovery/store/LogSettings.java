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

    static ReadSettings create(Config config) {
        LogSettings log = SettingsBinder.read(config, LogSettings.class);
        return new ReadSettings(log.batchReads, log.batchTimeout, log.batchRecheck, log.pipelineBytes);
    }
}
