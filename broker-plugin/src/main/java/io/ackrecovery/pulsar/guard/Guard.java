package io.ackrecovery.pulsar.guard;

import io.ackrecovery.pulsar.compat.Compatibility;
import io.ackrecovery.pulsar.compat.Feature;
import io.ackrecovery.pulsar.compat.Provider;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pulsar.broker.ServiceConfiguration;

/** The guards, each of which is the class of the same name. Settings have the names, so they never change. */
public enum Guard {
    ABORT_DEADLOCK,
    REPEATED_END,
    LATE_ACK,
    ENDED_HOLDER,
    LOGGED_REFUSAL,
    COMMIT_BEHIND_CURSOR,
    IGNORED_ABORT,
    LATE_MESSAGE,
    SKIPPED_TOPIC,
    GIVEN_UP_END;

    /**
     * All guards except those with these names, in any letter case, the guards that need a named guard, those
     * whose defect Pulsar has fixed, and those for which it lacks a member.
     *
     * @throws IllegalArgumentException if a name is unknown
     */
    public static Set<Guard> allExcept(List<String> names) {
        Set<Guard> guards = EnumSet.allOf(Guard.class);
        names.forEach(name -> guards.remove(named(name)));
        guards.removeIf(Guard::isFixedInPulsar);
        if (!Compatibility.ofBroker().supports(Feature.GIVEN_UP_END)) {
            guards.remove(GIVEN_UP_END);
        }
        if (!guards.contains(REPEATED_END)) {
            guards.removeIf(Guard::needsRepeatedEnd);
        }
        return Collections.unmodifiableSet(guards);
    }

    private static Guard named(String name) {
        return Stream.of(values())
                .filter(guard -> guard.toString().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "ack-recovery.broker.disabled-guards has the unknown guard '%s'; use any of %s"
                                .formatted(name, List.of(values()))));
    }

    /** Whether this release of Pulsar has corrected the defect, so that the guard would only add work. */
    public boolean isFixedInPulsar() {
        return this == SKIPPED_TOPIC && FixedInPulsar.SKIPPED_TOPIC;
    }

    /** Whether the guard ends transactions itself, so that a subscription can get the same end twice at once. */
    private boolean needsRepeatedEnd() {
        return this == LATE_ACK || this == ENDED_HOLDER || this == GIVEN_UP_END;
    }

    /** Whether the broker uses the providers of this guard and of the guard that it needs. */
    public boolean hasProviders(ServiceConfiguration conf) {
        return Stream.of(Provider.values())
                        .anyMatch(provider -> provider.recovery() == recovery() && provider.isActive(conf))
                && (!needsRepeatedEnd() || REPEATED_END.hasProviders(conf));
    }

    /** The recovery whose provider has this guard. */
    public Feature recovery() {
        return switch (this) {
            case ABORT_DEADLOCK, REPEATED_END, LATE_ACK, ENDED_HOLDER, LOGGED_REFUSAL, COMMIT_BEHIND_CURSOR ->
                Feature.PENDING_ACK_RECOVERY;
            case IGNORED_ABORT, LATE_MESSAGE -> Feature.BUFFER_RECOVERY;
            case SKIPPED_TOPIC, GIVEN_UP_END -> Feature.COORDINATOR_RECOVERY;
        };
    }

    /** The name in settings and logs. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
