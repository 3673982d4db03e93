package io.ackrecovery.pulsar.runtime;

import io.ackrecovery.supervisor.settings.SettingsBinder;
import io.ackrecovery.supervisor.settings.SettingsBinder.Section;
import java.util.List;

/** Who may read the admin API, explained in {@code reference.conf}. */
@Section("ack-recovery.access")
public record AccessSettings(String reads, List<String> monitoringRoles) {

    public AccessSettings {
        SettingsBinder.check(AccessSettings.class, reads, monitoringRoles);
        if (!reads.isEmpty() && !reads.equalsIgnoreCase("authorized")) {
            throw new IllegalArgumentException("ack-recovery.access.reads can only be authorized, not '" + reads
                    + "': remove the line, and name the roles that may read everything in"
                    + " ackRecoveryAccessMonitoringRoles");
        }
    }
}
