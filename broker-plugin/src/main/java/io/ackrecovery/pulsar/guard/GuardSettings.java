package io.ackrecovery.pulsar.guard;

import java.time.Duration;
import java.util.Set;

/** Which guards are on, and their settings, which {@code reference.conf} explains. */
public record GuardSettings(Set<Guard> active, Duration markDeleteTimeout, Duration conflictCheckInterval) {

    public boolean isOn(Guard guard) {
        return active.contains(guard);
    }
}
