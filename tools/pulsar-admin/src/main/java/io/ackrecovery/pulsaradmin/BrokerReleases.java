package io.ackrecovery.pulsaradmin;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pulsar.client.admin.PulsarAdminException;

/** Refuses brokers before release 3.0.0, whose answers lack fields that the commands read. Asks each broker once. Thread-safe. */
final class BrokerReleases {

    private static final Pattern TOO_OLD = Pattern.compile("[012]\\.");
    private static final Pattern FORWARDED = Pattern.compile("brokers/[^/]+/");

    private final BrokerApi.Call get;

    /** The beginnings of the paths whose broker was asked. */
    private final Set<String> checked = ConcurrentHashMap.newKeySet();

    BrokerReleases(BrokerApi.Call get) {
        this.get = get;
    }

    static PulsarAdminException tooOld() {
        return AckRecoveryCommands.refusal("A broker runs a release of the plug-in before 3.0.0."
                + " Upgrade all brokers to 3.0.0 first, and use the extension of their release until then");
    }

    /** Checks the broker that gets a request for this path, and the one to which it forwards that. */
    void require(String path) throws Exception {
        check("");
        Matcher forwarded = FORWARDED.matcher(path);
        if (forwarded.lookingAt()) {
            check(forwarded.group());
        }
    }

    private void check(String prefix) throws Exception {
        if (!checked.contains(prefix) && isTooOld(prefix)) {
            throw tooOld();
        }
        checked.add(prefix);
    }

    private boolean isTooOld(String prefix) throws Exception {
        try {
            return TOO_OLD.matcher(get.send(prefix + "version").path("version").asText())
                    .lookingAt();
        } catch (PulsarAdminException failed) {
            if (failed.getStatusCode() / 100 != 4) {
                throw failed;
            }
            // A tenant may not read the version, and a stock broker has none. The request itself then shows what works.
            return "no such path".equals(failed.getMessage());
        }
    }
}
