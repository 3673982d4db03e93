package io.ackrecovery.pulsar.runtime;

import io.ackrecovery.supervisor.settings.SettingsBinder;
import io.ackrecovery.supervisor.settings.SettingsBinder.Section;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.pulsar.broker.ServiceConfiguration;

/** Who may read the admin API, explained in {@code reference.conf}. */
@Section("ack-recovery.access")
public record AccessSettings(String reads, List<String> monitoringRoles) {

    private static final String AUTHORIZED = "authorized";
    private static final String ANY_ROLE = "any-role";

    public AccessSettings {
        SettingsBinder.check(AccessSettings.class, reads, monitoringRoles);
        reads = reads.toLowerCase(Locale.ROOT);
        if (!List.of("", AUTHORIZED, ANY_ROLE).contains(reads)) {
            throw new IllegalArgumentException(
                    "ack-recovery.access.reads must be " + AUTHORIZED + " or " + ANY_ROLE + ", not '" + reads + "'");
        }
    }

    /** Like Pulsar's own API, a broker authorizes only if it also authenticates. */
    public boolean authorizesReads(ServiceConfiguration conf) {
        return reads.equals(AUTHORIZED) && authorizes(conf);
    }

    /** Empty if the operator has chosen, or there is nothing to expose. */
    Optional<String> warning(ServiceConfiguration conf) {
        boolean hasServlet =
                conf.getProperties().getProperty("additionalServlets", "").contains("ack-recovery");
        return reads.isEmpty() && authorizes(conf) && hasServlet
                ? Optional.of("ackRecoveryAccessReads is not set, so any authenticated role can read the topics,"
                        + " subscriptions and transactions of all tenants: set ackRecoveryAccessReads=" + AUTHORIZED
                        + ", or " + ANY_ROLE + " to keep that")
                : Optional.empty();
    }

    private static boolean authorizes(ServiceConfiguration conf) {
        return conf.isAuthenticationEnabled() && conf.isAuthorizationEnabled();
    }
}
