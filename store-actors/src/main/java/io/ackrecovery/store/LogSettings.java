package io.ackrecovery.store;

import com.typesafe.config.Config;
import io.ackrecovery.log.bookkeeper.ReadSettings;
import io.ackrecovery.store.internal.BudgetSize;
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
        @Bounds(min = "0", max = "1GiB") int pipelineBytes,
        @Bounds(min = "0", max = "1GiB") int replayBytes) {

    LogSettings {
        SettingsBinder.check(LogSettings.class, batchReads, batchTimeout, batchRecheck, pipelineBytes, replayBytes);
    }

    /** @param maxHeap in bytes */
    static ReadSettings create(Config config, long maxHeap) {
        LogSettings log = SettingsBinder.read(config, LogSettings.class);
        BudgetSize budget = BudgetSize.of(config, maxHeap);
        return new ReadSettings(
                log.batchReads,
                log.batchTimeout,
                log.batchRecheck,
                log.pipelineBytes,
                budget.shared(),
                budget.guaranteed());
    }
}
