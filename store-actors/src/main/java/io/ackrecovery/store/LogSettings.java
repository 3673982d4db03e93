package io.ackrecovery.store;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.bookkeeper.ReadSettings;
import io.ackrecovery.supervisor.settings.SettingsBinder;
import io.ackrecovery.supervisor.settings.SettingsBinder.Bounds;
import io.ackrecovery.supervisor.settings.SettingsBinder.Section;
import java.time.Duration;
import java.util.List;

/** Reads {@code ack-recovery.log}: how logs are read from BookKeeper. */
@Section("ack-recovery.log")
record LogSettings(
        boolean batchReads,
        Duration batchTimeout,
        Duration batchRecheck,
        @Bounds(min = "0", max = "1GiB") int pipelineBytes,
        @Bounds(min = "0", max = "1GiB") int replayBytes) {

    private static final int HEAP_PER_BUDGET = 16;

    /** About 100 small entries, which is one read of a stock broker. */
    private static final int MIN_GUARANTEED_BYTES = 32 << 10;

    /** The default budget would undo an increase of one of these. */
    private static final List<String> SIZES = List.of(
            "ack-recovery.log.pipeline-bytes",
            "ack-recovery.store.max-batch-bytes",
            "ack-recovery.store.max-batch-entries",
            "ack-recovery.store.read-ahead");

    LogSettings {
        SettingsBinder.check(LogSettings.class, batchReads, batchTimeout, batchRecheck, pipelineBytes, replayBytes);
    }

    /** @param maxHeap in bytes */
    static ReadSettings create(Config config, int maxPermits, long maxHeap) {
        LogSettings log = SettingsBinder.read(config, LogSettings.class);
        if (log.replayBytes == 0 && hasRaisedSize(config)) {
            return new ReadSettings(log.batchReads, log.batchTimeout, log.batchRecheck, log.pipelineBytes);
        }
        long half = (log.replayBytes == 0 ? maxHeap / HEAP_PER_BUDGET : log.replayBytes) / 2;
        return new ReadSettings(
                log.batchReads,
                log.batchTimeout,
                log.batchRecheck,
                log.pipelineBytes,
                half,
                Math.max(MIN_GUARANTEED_BYTES, half / maxPermits));
    }

    private static boolean hasRaisedSize(Config config) {
        Config defaults = ConfigFactory.defaultReferenceUnresolved(LogSettings.class.getClassLoader());
        return SIZES.stream().anyMatch(key -> defaults.hasPath(key) && config.getBytes(key) > defaults.getBytes(key));
    }
}
