package io.ackrecovery.store;

import com.typesafe.config.Config;
import io.ackrecovery.log.bookkeeper.ReadSettings;
import io.ackrecovery.store.replay.StoreSettings;
import io.ackrecovery.supervisor.SupervisorSettings;
import io.ackrecovery.supervisor.settings.SettingsBinder;

/**
 * All settings of pending-ack recoveries. The {@code reference.conf} of each module explains them.
 *
 * @param skipLostData the default of {@code skipAllowed} for a Recover command
 */
public record RecoverySettings(
        SupervisorSettings supervisor, StoreSettings store, ReadSettings log, boolean skipLostData) {

    /**
     * Reads everything under {@code ack-recovery}.
     *
     * @param config with the {@code reference.conf} of all modules merged in, as an actor system's configuration is
     * @throws IllegalArgumentException naming the key that is missing, unknown, of the wrong type or out of bounds
     */
    public static RecoverySettings create(Config config) {
        StoreSettings store = StoreSettings.create(config);
        SupervisorSettings supervisor = SupervisorSettings.create(config);
        return new RecoverySettings(
                supervisor,
                store,
                LogSettings.create(config, Runtime.getRuntime().maxMemory()),
                SettingsBinder.flag(config, "ack-recovery.skip-lost-data"));
    }
}
