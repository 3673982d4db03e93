package io.ackrecovery.pulsar.compat;

import java.util.Collection;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pulsar.PulsarVersion;

/** The error with which a broker refuses to start. Links with any release of Pulsar. */
public final class UnsupportedPulsar {

    /** The oldest supported patch release of each line. */
    static final String OLDEST = "4.0.8, 4.2.4 or 5.0.1";

    private static final Pattern VERSION = Pattern.compile("(\\d+\\.\\d+)\\.(\\d+)");

    private UnsupportedPulsar() {}

    /** Throws {@link IllegalStateException} unless nothing is missing. */
    public static void refuse(Class<?> provider, Collection<String> missing) {
        if (!missing.isEmpty()) {
            String more = missing.size() == 1 ? "" : " and " + (missing.size() - 1) + " more";
            throw new IllegalStateException("Ack Recovery does not support Pulsar " + PulsarVersion.getVersion()
                    + ", which lacks " + missing.iterator().next() + more + ": use Pulsar " + OLDEST
                    + " (older patch releases are not supported), upgrade Ack Recovery, or remove the plug-in's "
                    + provider.getSimpleName() + " from broker.conf");
        }
    }

    /** Whether the version is one of the oldest supported releases, or a later patch of such a release. */
    public static boolean isSupported(String version) {
        Matcher release = VERSION.matcher(version);
        return release.lookingAt()
                && VERSION.matcher(OLDEST)
                        .results()
                        .anyMatch(oldest -> oldest.group(1).equals(release.group(1))
                                && Long.parseLong(oldest.group(2)) <= Long.parseLong(release.group(2)));
    }
}
