package io.ackrecovery.pulsar.runtime;

import io.ackrecovery.supervisor.settings.SettingsBinder;
import io.ackrecovery.supervisor.settings.SettingsBinder.Bounds;
import io.ackrecovery.supervisor.settings.SettingsBinder.Section;
import java.time.Duration;

/** The settings of diagnoses, explained in {@code reference.conf}. */
@Section("ack-recovery.diagnose")
public record DiagnoseSettings(
        @Bounds(min = "100ms", max = "7d") Duration heldBackAfter) {

    public DiagnoseSettings {
        SettingsBinder.check(DiagnoseSettings.class, heldBackAfter);
    }
}
